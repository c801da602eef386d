package model

import (
	"fmt"
	"regexp"
	"strings"

	"kstate/internal/util/shell"
)

// An Action is one step of a Remedy, which is a way to fix a problem in a cluster.
type Action struct {
	Do      string     `json:"do"` // the instruction for the operator, such as "start broker 2"
	Kind    ActionKind `json:"action,omitempty"`
	Command string     `json:"command,omitempty"` // shell command; kstate commands omit the cluster's address

	// Abandons reports whether the action cancels a request that kstate's own controller is working on.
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
func WhyArguments(s Subject) shell.Args {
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
	if s.Kind != TopicSubject {
		args = append(args, shell.Literals("--partition", fmt.Sprint(s.Partition))...)
	}
	if s.Kind == ReplicaSubject {
		args = append(args, shell.Literals("--broker", fmt.Sprint(s.Broker))...)
	}
	return args
}

// bootstrapFlag matches the --bootstrap-server option and its value in a command line.
var bootstrapFlag = regexp.MustCompile(` --bootstrap-server \S+`)

// queryFlag matches the options with which a command line asks to query the brokers.
var queryFlag = regexp.MustCompile(` --(ask-brokers|bootstrap-server|command-config)\b`)

// CommandLine returns the action's complete shell command. If it is a kstate command, CommandLine appends the
// given flags, which identify the cluster. The exception is "kstate replay", which only reads files.
//
// A --bootstrap-server option in the flags replaces the command's own, because the brokers'
// registered addresses may be unreachable.
func (a Action) CommandLine(flags string) string {
	command := a.Command

	// Don't repeat --ask-brokers if the flags already have it.
	const askFlag = " --ask-brokers"
	if strings.Contains(flags+" ", askFlag+" ") {
		command = strings.TrimSuffix(command, askFlag)
	}

	// A command that needs the brokers would be rejected with --zookeeper-only.
	if queryFlag.MatchString(command) {
		flags = strings.Replace(flags, " --zookeeper-only", "", 1)
	}

	needsCluster := strings.HasPrefix(command, "kstate ") && !strings.HasPrefix(command, "kstate replay ")
	if !needsCluster {
		return command
	}

	if bootstrapFlag.MatchString(flags) {
		command = bootstrapFlag.ReplaceAllString(command, "")
	}
	return command + flags
}
