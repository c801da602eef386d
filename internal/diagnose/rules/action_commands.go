package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/shell"
	"kstate/model"
	"kstate/model/finding"
)

// This file builds the command lines that remedies print. A commandLine says what to run, and a Target says
// how to reach the cluster.

// A Target holds the connection options to include in the commands that remedies suggest. With the
// zero Target, the operator has to fill in the cluster's address.
type Target struct {
	// Options for kstate.
	Flags    shell.Args // the connection flags
	WhyFlags shell.Args // the flags for "kstate why", which can also read a saved cluster; nil to use Flags

	// Options for Kafka's tools.
	ZooKeeper     string // the connection string
	ZooKeeperTLS  string // the value of --zk-tls-config-file
	CommandConfig string // the value of --command-config
}

// A program identifies the tool that runs a command and how the tool connects to the cluster.
type program uint8

const (
	noProgram                  program = iota // the action has no command
	kstateProgram                             // kstate
	configsViaBrokerProgram                   // kafka-configs.sh, with a broker's address in its args
	configsViaZooKeeperProgram                // kafka-configs.sh, with ZooKeeper's address from the Target
	zookeeperShellProgram                     // zookeeper-shell.sh
	consumerGroupsProgram                     // kafka-consumer-groups.sh
	transactionsProgram                       // kafka-transactions.sh
)

// A commandLine is a program and its arguments. It lacks the connection options that come from a Target.
type commandLine struct {
	program  program
	args     []string
	hasGlobs bool // args are patterns such as server.log*, which the shell must expand

	// bootstrap is set for a kstate command that sends an admin request instead of writing a znode.
	bootstrap bootstrapServer
}

// kstate returns a command that runs kstate. The subcommand is split at spaces, so it may include constant
// flags. The elements of args are appended unchanged, so they may contain any text:
//
//	kstate("topics delete --cancel", option("--topic", topic))
func kstate(subcommand string, args ...[]string) commandLine {
	return commandLine{program: kstateProgram, args: append(strings.Fields(subcommand), slices.Concat(args...)...)}
}

// option returns a flag and its value as command-line arguments, or nil if value is empty.
func option(name, value string) []string {
	if value == "" {
		return nil
	}
	return []string{name, value}
}

// partitionOptions returns the --topic and --partition flags that select the given partitions,
// which must all belong to one topic.
func partitionOptions(partitions ...model.TopicPartition) []string {
	args := option("--topic", partitions[0].Topic)
	for _, tp := range partitions {
		args = append(args, "--partition", fmt.Sprint(tp.Partition))
	}
	return args
}

// argv returns the complete command as a program would run it, without a shell. It also reports
// whether the command is ready to run, with no values left for the operator to fill in.
func (c commandLine) argv(target Target) (argv []string, ready bool) {
	argv = c.withKstateFlags(target).Values()
	isUnfilled := func(arg string) bool { return arg == unknownLocation || isPlaceholder(arg) }
	return argv, !c.hasPlaceholder() && !slices.ContainsFunc(argv, isUnfilled)
}

// withKstateFlags returns c.shellArgs, followed by the target's flags if c is a kstate command that needs them. It
// leaves that to finding.Action, which adds the flags when a remedy is printed, so that both forms agree.
func (c commandLine) withKstateFlags(target Target) shell.Args {
	flags := target.Flags
	if flags == nil {
		flags = shell.Literals("--zookeeper", unknownLocation)
	}
	return finding.Action{Command: c.shellArgs(target)}.CommandLine(flags)
}

// hasPlaceholder reports whether any of c.args is or contains a placeholder for the operator to fill in.
func (c commandLine) hasPlaceholder() bool {
	return slices.ContainsFunc(c.args, func(arg string) bool {
		return isPlaceholder(arg) || strings.Contains(arg, embeddedPlaceholder)
	})
}

// shellArgs returns the program name and arguments, each with the quoting that it needs in a shell.
func (c commandLine) shellArgs(target Target) shell.Args {
	var quoted shell.Args
	for _, arg := range c.programAndArgs(target) {
		switch {
		case c.hasGlobs || isPlaceholder(arg):
			quoted = append(quoted, shell.Unquoted(arg))
		case strings.Contains(arg, embeddedPlaceholder):
			quoted = append(quoted, quoteAroundPlaceholders(arg))
		default:
			quoted = append(quoted, shell.Literal(arg))
		}
	}
	return quoted
}

// programAndArgs returns the program name and arguments, including the connection options for Kafka's tools.
func (c commandLine) programAndArgs(target Target) []string {
	zookeeper := cmp.Or(target.ZooKeeper, unknownLocation)
	commandConfig := option("--command-config", target.CommandConfig)

	switch c.program {
	case kstateProgram:
		return slices.Concat([]string{"kstate"}, c.args, c.bootstrap.flags(target))
	case configsViaBrokerProgram:
		return slices.Concat([]string{"kafka-configs.sh"}, c.args, commandConfig)
	case consumerGroupsProgram:
		return slices.Concat([]string{"kafka-consumer-groups.sh"}, c.args, commandConfig)
	case transactionsProgram:
		// Ask for an admin's login. The user that kstate logs in as may not be allowed to see all
		// transactions, and the tool would then miss the same ones.
		if target.CommandConfig != "" {
			commandConfig = option("--command-config", adminConfigPlaceholder)
		}
		return slices.Concat([]string{"kafka-transactions.sh"}, commandConfig, c.args)
	case configsViaZooKeeperProgram:
		tls := option("--zk-tls-config-file", target.ZooKeeperTLS)
		return slices.Concat([]string{"kafka-configs.sh", "--zookeeper", zookeeper}, tls, c.args)
	case zookeeperShellProgram:
		tls := option("-zk-tls-config-file", target.ZooKeeperTLS) // this tool's flag has only one dash
		return slices.Concat([]string{"zookeeper-shell.sh", zookeeper}, tls, c.args)
	}
	return nil
}
