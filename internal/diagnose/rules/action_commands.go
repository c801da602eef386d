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
// how to reach the cluster. Where kstate lacks a value, it prints one of three stand-ins:
//
//	placeholder  an address or a file   zookeeper-shell.sh ... get /controller
//	blank        a whole argument       set /config/topics/orders <NEW_VALUE>
//	gap          part of an argument    '{"retention.ms":"'<NEW_VALUE>'"}'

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

// placeholder stands for an address or a file that kstate doesn't know. It is harmless if the
// operator leaves it in, because no tool will find anything there.
const placeholder = "..."

// A blank stands for a value that the operator must supply and that a tool would accept literally.
// Blanks are printed without quotes, so a shell rejects the command until they are filled in.
const (
	blankValue       = "<NEW_VALUE>"
	blankACL         = "<NEW_ACL>"
	blankAdminConfig = "<ADMIN_PROPERTIES>"
	BlankLogin       = "<USER:PASSWORD>"
)

func isBlank(arg string) bool {
	return arg == blankValue || arg == blankACL || arg == blankAdminConfig || arg == BlankLogin
}

// gap marks a blank in the middle of an argument, such as one value in a JSON config. It is printed
// as blankValue. A real argument can't contain this byte.
const gap = "\x00"

// A program identifies the tool that runs a command and how the tool connects to the cluster.
type program uint8

const (
	noProgram             program = iota // the action has no command
	kstateProgram                        // kstate
	configsByBroker                      // kafka-configs.sh --bootstrap-server
	configsByZooKeeper                   // kafka-configs.sh --zookeeper
	zookeeperShell                       // zookeeper-shell.sh
	consumerGroupsProgram                // kafka-consumer-groups.sh
	transactionsProgram                  // kafka-transactions.sh
)

// A commandLine is a program and its arguments. It lacks the connection options, which come from a Target.
type commandLine struct {
	program program
	args    []string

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
	connectionFlags := target.Flags
	if connectionFlags == nil {
		connectionFlags = shell.Literals("--zookeeper", placeholder)
	}
	printed := finding.Action{Command: c.shellArgs(target)}
	argv = printed.CommandLine(connectionFlags).Values()

	// The connection options can have stand-ins too.
	needsInput := c.hasBlank() || slices.Contains(argv, placeholder) || slices.ContainsFunc(argv, isBlank)
	return argv, !needsInput
}

// hasBlank reports whether c.args has a blank or a gap for the operator to fill in.
func (c commandLine) hasBlank() bool {
	return slices.ContainsFunc(c.args, func(arg string) bool { return isBlank(arg) || strings.Contains(arg, gap) })
}

// shellArgs returns the program name and arguments, each with the quoting that it needs in a shell.
func (c commandLine) shellArgs(target Target) shell.Args {
	// The arguments of "kstate replay" are globs such as server.log*, which the shell must expand.
	hasGlobs := c.program == kstateProgram && c.args[0] == "replay"

	var quoted shell.Args
	for _, arg := range c.programAndArgs(target) {
		switch {
		case hasGlobs || isBlank(arg):
			quoted = append(quoted, shell.Unquoted(arg))
		case strings.Contains(arg, gap):
			quoted = append(quoted, quoteAroundGaps(arg))
		default:
			quoted = append(quoted, shell.Literal(arg))
		}
	}
	return quoted
}

// quoteAroundGaps quotes arg for a shell, and puts an unquoted blankValue in place of each gap.
func quoteAroundGaps(arg string) shell.Arg {
	pieces := strings.Split(arg, gap)
	quoted := shell.Quoted(pieces[0])
	for _, piece := range pieces[1:] {
		quoted = shell.Concat(quoted, shell.Unquoted(blankValue), shell.Quoted(piece))
	}
	return quoted
}

// programAndArgs returns the program name and arguments, including the connection options for Kafka's tools.
// It omits kstate's own connection flags, which finding.Action.CommandLine adds.
func (c commandLine) programAndArgs(target Target) []string {
	zookeeper := cmp.Or(target.ZooKeeper, placeholder)
	commandConfig := option("--command-config", target.CommandConfig)

	switch c.program {
	case kstateProgram:
		return slices.Concat([]string{"kstate"}, c.args, c.bootstrap.flags(target))
	case configsByBroker:
		return slices.Concat([]string{"kafka-configs.sh"}, c.args, commandConfig)
	case consumerGroupsProgram:
		return slices.Concat([]string{"kafka-consumer-groups.sh"}, c.args, commandConfig)
	case transactionsProgram:
		// Ask for an admin's login. The user that kstate logs in as may not be allowed to see all
		// transactions, and the tool would then miss the same ones.
		if target.CommandConfig != "" {
			commandConfig = option("--command-config", blankAdminConfig)
		}
		return slices.Concat([]string{"kafka-transactions.sh"}, commandConfig, c.args)
	case configsByZooKeeper:
		tls := option("--zk-tls-config-file", target.ZooKeeperTLS)
		return slices.Concat([]string{"kafka-configs.sh", "--zookeeper", zookeeper}, tls, c.args)
	case zookeeperShell:
		tls := option("-zk-tls-config-file", target.ZooKeeperTLS) // this tool's flag has only one dash
		return slices.Concat([]string{"zookeeper-shell.sh", zookeeper}, tls, c.args)
	}
	return nil
}
