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

// This file builds the command lines that remedies print. Where kstate lacks a value, a command has
// one of three stand-ins: a placeholder for an address or a file, a blank for a whole argument, or a gap
// for part of one.

// A Target holds the connection options to include in the commands that remedies suggest. With the
// zero Target, the operator has to fill in the cluster's address.
type Target struct {
	// Options for kstate.
	Flags    shell.Args // the connection flags
	WhyFlags shell.Args // the flags for kstate why, which can also read a saved cluster; nil if the same as Flags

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

// gap marks a blank in the middle of an argument, such as one value in a JSON config. It is printed
// as blankValue. A real argument can't contain this byte.
const gap = "\x00"

func isBlank(word string) bool {
	return word == blankValue || word == blankACL || word == blankAdminConfig || word == BlankLogin
}

// A program identifies the tool that runs a command and how the tool connects to the cluster.
type program uint8

const (
	noProgram          program = iota // the action has no command
	kstateProgram                     // kstate
	configsByBroker                   // kafka-configs.sh --bootstrap-server
	configsByZooKeeper                // kafka-configs.sh --zookeeper
	zookeeperShell                    // zookeeper-shell.sh
	consumerGroups                    // kafka-consumer-groups.sh
	transactions                      // kafka-transactions.sh
)

// A commandLine is a program and its arguments. It lacks the connection options, which come from a Target.
type commandLine struct {
	program program
	args    []string

	// broker is set for a kstate command that sends its change to the controller.
	broker bootstrapServer
}

// kstate returns a command that runs kstate with the given arguments. The first parameter is split
// at spaces. The elements of args are appended unchanged, so they may contain any text.
func kstate(words string, args ...[]string) commandLine {
	return commandLine{program: kstateProgram, args: append(strings.Fields(words), slices.Concat(args...)...)}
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
func partitionOptions(list ...model.TopicPartition) []string {
	args := option("--topic", list[0].Topic)
	for _, tp := range list {
		args = append(args, "--partition", fmt.Sprint(tp.Partition))
	}
	return args
}

// words returns the program name and arguments, including the connection options for Kafka's tools.
// It omits kstate's own connection flags, which finding.Action.CommandLine adds.
func (c commandLine) words(to Target) []string {
	zookeeper := cmp.Or(to.ZooKeeper, placeholder)
	commandConfig := option("--command-config", to.CommandConfig)

	switch c.program {
	case kstateProgram:
		return slices.Concat([]string{"kstate"}, c.args, c.broker.flags(to))
	case configsByBroker:
		return slices.Concat([]string{"kafka-configs.sh"}, c.args, commandConfig)
	case consumerGroups:
		return slices.Concat([]string{"kafka-consumer-groups.sh"}, c.args, commandConfig)
	case transactions:
		// Ask for an admin's login. The user that kstate logs in as may not be allowed to see all
		// transactions, and the tool would then miss the same ones.
		if to.CommandConfig != "" {
			commandConfig = option("--command-config", blankAdminConfig)
		}
		return slices.Concat([]string{"kafka-transactions.sh"}, commandConfig, c.args)
	case configsByZooKeeper:
		tls := option("--zk-tls-config-file", to.ZooKeeperTLS)
		return slices.Concat([]string{"kafka-configs.sh", "--zookeeper", zookeeper}, tls, c.args)
	case zookeeperShell:
		tls := option("-zk-tls-config-file", to.ZooKeeperTLS)
		return slices.Concat([]string{"zookeeper-shell.sh", zookeeper}, tls, c.args)
	}
	return nil
}

// line returns the command's words, each with the quoting that it needs in a shell.
func (c commandLine) line(to Target) shell.Args {
	// The arguments of kstate replay are glob patterns from readLogs, which the shell must expand.
	hasPatterns := c.program == kstateProgram && c.args[0] == "replay"

	var line shell.Args
	for _, word := range c.words(to) {
		switch {
		case hasPatterns || isBlank(word):
			line = append(line, shell.Unquoted(word))
		case strings.Contains(word, gap):
			line = append(line, withBlanksInGaps(word))
		default:
			line = append(line, shell.Literal(word))
		}
	}
	return line
}

// withBlanksInGaps returns word as a quoted argument, with a blank outside the quotes for each gap.
func withBlanksInGaps(word string) shell.Arg {
	pieces := strings.Split(word, gap)
	arg := shell.Quoted(pieces[0])
	for _, piece := range pieces[1:] {
		arg = shell.Concat(arg, shell.Unquoted(blankValue), shell.Quoted(piece))
	}
	return arg
}

// argv returns the complete command as a program would run it, without a shell. It also reports
// whether the command is ready to run, with no values left for the operator to fill in.
func (c commandLine) argv(to Target) (argv []string, complete bool) {
	flags := to.Flags
	if flags == nil {
		flags = shell.Literals("--zookeeper", placeholder)
	}
	argv = finding.Action{Command: c.line(to)}.CommandLine(flags).Values()

	needsInput := c.hasBlank() || slices.Contains(argv, placeholder) || slices.ContainsFunc(argv, isBlank)
	return argv, !needsInput
}

// hasBlank reports whether the command's own arguments contain a placeholder for the operator to
// fill in. It ignores the connection options, which come from a Target.
func (c commandLine) hasBlank() bool {
	return slices.ContainsFunc(c.args, func(arg string) bool { return isBlank(arg) || strings.Contains(arg, gap) })
}
