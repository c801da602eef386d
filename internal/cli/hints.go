package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/debug/replay"
	"kstate/internal/util/shell"
	"kstate/model"
	"kstate/zkwatch"
)

// This file works out what a misplaced word on the command line was meant to be. The results only
// appear in error messages: kstate doesn't act on a guess.

// withHint adds a hint to err if an argument looks like something other than what it was taken for.
// Otherwise it returns err unchanged.
func (inv *invocation) withHint(err error) error {
	if err == nil || isBareExitCode(err) {
		return err
	}

	hint := cmp.Or(inv.sourceHint(), inv.topicHint(err), inv.strayArgumentHint())
	if hint == "" {
		return err
	}

	// A usage error is printed from its own text, so a wrapper's text would not appear.
	if usage, ok := errors.AsType[*usageError](err); ok {
		usage.text += hint
		return err
	}
	return fmt.Errorf("%w%s", err, hint)
}

// sourceHint returns the corrected command line if an argument looks like a cluster's address or
// file, and no flag names a cluster. Otherwise it returns "".
func (inv *invocation) sourceHint() string {
	readsCluster := inv.accepts(zookeeperFlag)
	clusterFlags := flags{zookeeperFlag, treeFlag, zookeeperDataFlag, forkFlag, contextFlag}
	namesCluster := slices.ContainsFunc(clusterFlags, inv.onCommandLine)

	// An argument after --override may be a part of a password, which must not be printed.
	if !readsCluster || namesCluster || inv.has(overrideFlag) {
		return ""
	}

	for i, arg := range inv.args {
		flag := sourceFlagFor(arg)
		if flag != nil && !inv.onCommandLine(flag) {
			return "\nDid you mean this?\n  " + inv.commandWithFlag(i, flag)
		}
	}
	return ""
}

// commandWithFlag returns the command line in which argument i has become the value of a source
// flag. If the command can't read a cluster with that flag, it returns a command line for audit.
func (inv *invocation) commandWithFlag(i int, flag anyFlag) string {
	value := inv.args[i]
	canRead := inv.accepts(flag)

	// The lab writes to its --zookeeper and --zookeeper-data, and reads a live cluster with --fork.
	if commandName(inv.command) == "lab" {
		canRead = sameFlag(flag, zookeeperFlag) || sameFlag(flag, treeFlag)
		if sameFlag(flag, zookeeperFlag) {
			flag = forkFlag
		}
	}
	if !canRead {
		return inv.offer(auditWith(flag, value))
	}

	words := []string{inv.command.CommandPath()}
	if takesArguments(inv.command) {
		for _, name := range slices.Concat(inv.args[:i], inv.args[i+1:]) {
			words = append(words, shell.Word(name))
		}
	}
	words = append(words, "--"+flag.Name(), shell.Word(value))
	return inv.offer(strings.Join(words, " "))
}

// offer returns the command lines as alternatives, with the flags that were typed.
func (inv *invocation) offer(lines ...string) string {
	return withTypedFlags(inv.command.Root(), lines, inv.typedFlags())
}

func auditWith(flag anyFlag, value string) string {
	return "kstate audit --" + flag.Name() + " " + shell.Word(value)
}

// sourceFlagFor returns the flag that would read a cluster from arg, or nil. It checks a file's
// contents, so that a reassignment plan is not mistaken for a tree file.
func sourceFlagFor(arg string) anyFlag {
	_, err := os.Stat(arg)
	exists := err == nil

	switch {
	case !exists && looksLikeAddress(arg):
		return zookeeperFlag
	case !exists:
		return nil
	case strings.HasSuffix(arg, ".properties"):
		return propertiesFlag
	case replay.HoldsTree(arg):
		return treeFlag
	case looksLikeDataDir(arg):
		return zookeeperDataFlag
	}
	return nil
}

// looksLikeAddress reports whether arg is a ZooKeeper address with a port. Without a port, almost
// any word would be a valid address.
func looksLikeAddress(arg string) bool {
	_, err := zkwatch.ParseServers(trimServerComma(arg))
	return err == nil && strings.Contains(arg, ":")
}

// looksLikeDataDir reports whether path is ZooKeeper's version-2 directory, or is at most two
// levels above it.
func looksLikeDataDir(path string) bool {
	const name = "version-2"

	children, _ := filepath.Glob(filepath.Join(path, name)) // A malformed pattern matches nothing.
	grandchildren, _ := filepath.Glob(filepath.Join(path, "*", name))
	return filepath.Base(path) == name || len(children) > 0 || len(grandchildren) > 0
}

// subjectKindOf returns the kind of subject that name looks like, such as a partition for orders-0.
func subjectKindOf(name string) model.SubjectKind {
	for _, kind := range []model.SubjectKind{model.ReplicaSubject, model.PartitionSubject, model.BrokerSubject} {
		if _, err := model.ParseSubject(kind, name); err == nil {
			return kind
		}
	}
	return model.TopicSubject
}

// strategyFlagFor returns the flag for a strategy that was typed without it, or "" if c has no such flag.
func strategyFlagFor(c *cobra.Command, word string) string {
	strategy, err := model.ParseStrategy(strings.ToLower(word))
	if err != nil || !usesFlag(c, strategyFlag) {
		return ""
	}
	return "--strategy " + strategy.String()
}

// commandsForStrategy returns the command lines for a strategy that was typed as a subcommand of elect.
func commandsForStrategy(group *cobra.Command, word string) []string {
	strategy, err := model.ParseStrategy(strings.ToLower(word))
	if group.Name() != "elect" || err != nil {
		return nil
	}

	// Only the controller itself can start the other kinds of election.
	flag := " --strategy " + strategy.String()
	preview := "kstate elect preview" + flag
	if strategy != model.PreferredStrategy && strategy != model.OfflineUncleanStrategy {
		return []string{preview}
	}
	return []string{"kstate elect run" + flag, preview}
}
