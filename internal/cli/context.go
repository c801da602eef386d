package cli

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/config/contexts"
	"kstate/internal/util/userfile"
)

// A context is a set of connection flags that is saved under a name, as in kubectl. It can also
// carry two guards: the cluster's id, which detects another cluster at the same address, and a
// read-only mark. This file loads and validates contexts, and enforces the read-only mark.

var contextFlag = stringFlag("context", "NAME",
	"saved context to connect with, or none to disable (default: $KSTATE_CONTEXT); see kstate context").
	withCompletion(completeContexts)

func completeContexts(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	_, all, _ := readContexts() // after an error, there are no names to offer
	return all.Names(), cobra.ShellCompDirectiveNoFileComp
}

// readContexts returns the user's file of contexts and its contents.
func readContexts() (contexts.File, contexts.Set, error) {
	file, err := contexts.DefaultFile()
	if err != nil {
		return file, nil, err
	}
	all, err := file.Read()
	return file, all, err
}

// contextInUse describes the saved context that a command is using. It doesn't include the
// context's connection flags.
type contextInUse struct {
	name      string
	clusterID string // empty if the context hasn't recorded one yet
	readOnly  bool
	connect   string // zookeeper.connect in --properties when the context was saved
}

// loadContext reads a context, and returns it with its validated flags.
func loadContext(name string) (contextInUse, flagLayer, error) {
	file, all, err := readContexts()
	if err != nil {
		return contextInUse{}, nil, err
	}
	c, err := all.Get(name)
	if err != nil {
		return contextInUse{}, nil, err
	}

	addTimeoutUnit(c.Flags)
	savedFlags, err := storableFlags(c.Flags, file.Resolve)
	if err != nil {
		return contextInUse{}, nil, fmt.Errorf("%s: context %s: %w", file, name, err)
	}
	return contextInUse{name: name, clusterID: c.ClusterID, readOnly: c.ReadOnly, connect: c.Connect}, savedFlags, nil
}

// addTimeoutUnit gives a saved timeout the unit that the command line requires. Stored contexts may
// have a small bare number, which means milliseconds.
func addTimeoutUnit(saved flagLayer) {
	timeouts := saved[zookeeperTimeoutFlag.Name()]
	for i, text := range timeouts {
		if inMilliseconds.isAmbiguous(text) {
			timeouts[i] += inMilliseconds.suffix
		}
	}
}

func (inv *invocation) useContext(c contextInUse) {
	inv.savedContext = c
	if c.readOnly {
		inv.readOnlyContext = c.name
	}
}

// storableFlags checks that a context may store the given flags: they must be connection flags,
// include an address and contain no password. It returns them with each path passed through resolve.
func storableFlags(given flagLayer, resolve func(path string) string) (flagLayer, error) {
	result := flagLayer{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		flag := connectionFlags.find(name)
		if flag == nil {
			return nil, fmt.Errorf("%q is not a connection flag; kstate help context save lists them", name)
		}
		if _, err := parseFlagValues(flag.spec(), given[name]); err != nil {
			return nil, fmt.Errorf("--%s %w", name, err)
		}

		for _, text := range given[name] {
			stored, err := storableValue(flag, text, resolve)
			if err != nil {
				return nil, fmt.Errorf("--%s: %w", name, err)
			}
			result[name] = append(result[name], stored)
		}
	}

	if !result.has(zookeeperFlag) {
		return nil, errors.New("--zookeeper is missing")
	}
	return result, nil
}

// storableValue returns one value of a flag in the form that a context stores.
func storableValue(f anyFlag, text string, resolve func(string) string) (string, error) {
	spec := f.spec()
	isAddress := clusterNamingFlags.contains(f) && !spec.isPath

	if err := userfile.CheckValue(text); err != nil {
		return "", err
	}

	switch {
	case sameFlag(f, zookeeperDigestFlag):
		path, inFile := strings.CutPrefix(text, "@")
		if !inFile {
			return "", errors.New("contexts don't store passwords. Put USER:PASSWORD in a file and pass @FILE")
		}
		return "@" + resolve(path), nil
	case isAddress && strings.ContainsAny(text, "@="):
		return "", errors.New("contexts don't store passwords, and this is more than an address")
	case spec.isPath && text == "-":
		return "", errors.New("a context needs a file, not standard input")
	case spec.isPath && !slices.Contains(spec.nonPathWords, text):
		return resolve(text), nil
	}
	return text, nil
}

// absolutePath resolves a path from the command line. It returns the path unchanged if that fails.
func absolutePath(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// readOnly reports whether KSTATE_READ_ONLY or a context forbids all writes.
func (inv *invocation) readOnly() bool { return inv.readOnlyByEnv || inv.readOnlyContext != "" }

// The errors for a write that is forbidden.
const (
	msgReadOnlyByEnv         = "nothing was written: %s is set. Unset it to let kstate %s write"
	msgUnusedContextReadOnly = "nothing was written: %s is %s, which is read-only. If this is another cluster, add --context %s"
	msgReadOnlyTryDryRun     = "nothing was written: context %s is read-only. --dry-run shows the plan"
	msgReadOnlyTryObserve    = "context %s is read-only, and kstate %s writes. To watch the cluster: kstate observe --context %[1]s"
)

// checkWritable returns an error if writes are forbidden. The connections would reject the writes
// anyway, but later and with a less helpful message. If writes are allowed, it warns about a
// context that can't verify the cluster's id.
func (inv *invocation) checkWritable() error {
	switch {
	case inv.readOnlyByEnv:
		return fmt.Errorf(msgReadOnlyByEnv, envVarName(readOnlyFlag), commandName(inv.command))

	case inv.readOnlyContext == "":
		if inv.savedContext.name != "" && inv.savedContext.clusterID == "" {
			inv.notify(noClusterIDWarning(inv.savedContext.name))
		}
		return nil

	case inv.savedContext.name == "":
		// The context in KSTATE_CONTEXT is not in use, but may be the same cluster under another name.
		return fmt.Errorf(msgUnusedContextReadOnly, envVarName(contextFlag), inv.readOnlyContext, contexts.None)

	case inv.accepts(dryRunFlag):
		return fmt.Errorf(msgReadOnlyTryDryRun, inv.readOnlyContext)

	default:
		return fmt.Errorf(msgReadOnlyTryObserve, inv.readOnlyContext, commandName(inv.command))
	}
}

func noClusterIDWarning(name string) string {
	return fmt.Sprintf("context %s does not know its cluster's id, so it would not notice another cluster at its address. To learn it: kstate context test %[1]s", name)
}
