package finding

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/shell"
	"kstate/model"
)

// An Action is one step of a Remedy, which is a way to fix a problem in a cluster.
type Action struct {
	Do      string     `json:"do"` // the instruction for the operator, such as "start broker 2"
	Kind    ActionKind `json:"action,omitempty"`
	Command shell.Args `json:"command,omitempty"` // kstate commands omit the cluster's address

	// Abandons reports whether the action abandons a request that kstate's own controller is working on.
	Abandons bool `json:"-"`

	*Operands // nil if Kind needs no operands
}

// Operands holds the arguments that a program needs to perform an Action.
type Operands struct {
	Brokers []int32  `json:"brokers,omitempty"`
	Argv    []string `json:"argv,omitempty"` // command to run as is, without a shell

	// Series holds the individual actions that this action summarizes. It is set only if they are
	// too numerous or too long to display.
	Series []Action `json:"-"`
}

// Steps returns a.Series if it is set, or else a slice containing only a.
func (a Action) Steps() []Action {
	if a.isSeries() {
		return a.Series
	}
	return []Action{a}
}

// isSeries reports whether a summarizes several actions.
func (a Action) isSeries() bool { return a.Operands != nil && a.Series != nil }

// An ActionKind is a machine-readable name for what an Action does.
type ActionKind string

// These kinds of Action apply to the brokers in Operands.Brokers.
const (
	ActionStart         ActionKind = "start"       // start the brokers with their existing data
	ActionStartEmpty    ActionKind = "start-empty" // start the brokers with empty disks
	ActionStop          ActionKind = "stop"
	ActionRestart       ActionKind = "restart"    // restart the brokers one at a time
	ActionRepairDir     ActionKind = "repair-dir" // stop the broker and restore its failed log directory
	ActionDropDir       ActionKind = "drop-dir"   // stop the broker and give up its failed log directory's data
	ActionRepairNetwork ActionKind = "repair-network"
	ActionSaveLogs      ActionKind = "save-logs" // make a copy of partition logs on the brokers
)

// These kinds of Action needn't involve any brokers.
const (
	ActionRun   ActionKind = "run" // run the command in Argv
	ActionWait  ActionKind = "wait"
	ActionLook  ActionKind = "look"  // inspect something without changing it
	ActionOther ActionKind = "other" // a manual task
)

// A Condition is a fact that a remedy depends on but kstate can't verify.
type Condition struct {
	Fact   ConditionFact `json:"fact"`
	Broker *int32        `json:"broker,omitempty"`
}

// A ConditionFact states what a Condition assumes about its broker.
type ConditionFact string

// The facts that a Condition can state.
const (
	FactDiskKept ConditionFact = "disk-kept" // the broker still has its data
	FactDiskLost ConditionFact = "disk-lost" // the broker's data is gone
	FactDirKept  ConditionFact = "dir-kept"  // the data in the broker's failed log directory can be recovered
	FactDirLost  ConditionFact = "dir-lost"  // the data in that directory can't be recovered
	FactOther    ConditionFact = "other"     // a fact that only a person can check; the Condition has no Broker
)

// WhyArguments returns the arguments that select s in a "kstate why" command. A topic name that
// begins with a dash is passed with --topic so that it isn't mistaken for a flag.
func WhyArguments(s model.Subject) shell.Args {
	args := shell.Literals(s.Kind.String())
	name := s.Name()
	if name == "" {
		return args
	}
	if !strings.HasPrefix(name, "-") {
		return append(args, TopicArg(name))
	}

	// The name looks like a flag, so pass each of its parts as the value of a real one.
	args = append(args, shell.Concat(shell.Literal("--topic="), TopicArg(s.Topic)))
	if s.Kind != model.TopicSubject {
		args = append(args, shell.Literals("--partition", fmt.Sprint(s.Partition))...)
	}
	if s.Kind == model.ReplicaSubject {
		args = append(args, shell.Literals("--broker", fmt.Sprint(s.Broker))...)
	}
	return args
}

// SomeCluster returns the flags that stand for a cluster whose address is not to be printed.
func SomeCluster() shell.Args { return shell.Literals("--zookeeper", "...") }

// CommandLine returns the action's complete command. If it is a kstate command, CommandLine appends the
// given flags, which identify the cluster. The exception is "kstate replay", which only reads files.
// A command that was decoded from JSON is a single piece of text, and gets no flags either.
func (a Action) CommandLine(flags shell.Args) shell.Args {
	command := a.Command
	needsCluster := command.StartsWith("kstate") && !command.StartsWith("kstate", "replay")
	if !needsCluster {
		return command
	}

	// Don't repeat --ask-brokers if the flags already have it.
	if indexOfFlag(flags, "--ask-brokers") >= 0 {
		command = withoutSwitch(command, "--ask-brokers")
	}

	// A command that needs the brokers would be rejected with --zookeeper-only.
	if indexOfFlag(command, "--ask-brokers", "--bootstrap-server", "--command-config") >= 0 {
		flags = withoutSwitch(flags, "--zookeeper-only")
	}
	return slices.Concat(command, flags)
}

// indexOfFlag returns the index of the first of the named flags in args, or -1.
func indexOfFlag(args shell.Args, names ...string) int {
	for i := 0; i < len(args); i++ {
		arg := args[i].Value()
		if slices.Contains(names, arg) {
			return i
		}

		// Skip the topic, because a name such as "--ask-brokers" is legal.
		if arg == "--topic" {
			i++
		}
	}
	return -1
}

// withoutSwitch returns args without the named flag, which must not take a value. It doesn't modify args.
func withoutSwitch(args shell.Args, name string) shell.Args {
	i := indexOfFlag(args, name)
	if i < 0 {
		return args
	}
	return slices.Concat(args[:i], args[i+1:])
}
