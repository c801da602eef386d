package model

import (
	"regexp"
	"strings"
)

// An Action is one step of a Remedy.
type Action struct {
	Do        string     `json:"do"`
	Kind      ActionKind `json:"action,omitempty"`
	Command   string     `json:"command,omitempty"` // shell command; kstate commands omit the cluster's address
	Abandons  bool       `json:"-"`                 // the action cancels a request that kstate's own controller is working on
	*Operands            // nil if Kind needs no operands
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

func (a Action) isSeries() bool { return a.Operands != nil && a.Series != nil }

// An ActionKind is a machine-readable name for what an Action does.
type ActionKind string

// The kinds of Action. All but the last four apply to the brokers in Operands.Brokers.
const (
	ActionStart         ActionKind = "start"       // start the brokers with their existing data
	ActionStartEmpty    ActionKind = "start-empty" // start the brokers with empty disks
	ActionStop          ActionKind = "stop"
	ActionRestart       ActionKind = "restart"    // restart the brokers one at a time
	ActionRepairDir     ActionKind = "repair-dir" // stop the broker and restore its failed log directory
	ActionDropDir       ActionKind = "drop-dir"   // stop the broker and give up its failed log directory, losing the data
	ActionRepairNetwork ActionKind = "repair-network"
	ActionSaveLogs      ActionKind = "save-logs"
	ActionRun           ActionKind = "run" // run the command in Argv
	ActionWait          ActionKind = "wait"
	ActionLook          ActionKind = "look"  // inspect something without changing it
	ActionOther         ActionKind = "other" // a manual task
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
	FactDiskKept ConditionFact = "disk-kept"
	FactDiskLost ConditionFact = "disk-lost"
	FactDirKept  ConditionFact = "dir-kept" // the data in the broker's failed log directory can be recovered
	FactDirLost  ConditionFact = "dir-lost"
	FactOther    ConditionFact = "other" // a fact that only a person can check; the Condition has no Broker
)

var bootstrapFlag = regexp.MustCompile(` --bootstrap-server \S+`)

// CommandLine returns the action's complete shell command. If it is a kstate command, CommandLine appends the
// given flags, which identify the cluster. The exception is "kstate replay", which only reads files.
//
// A --bootstrap-server option in the flags replaces the command's own, because the brokers'
// registered addresses may be unreachable.
func (a Action) CommandLine(flags string) string {
	const askFlag = " --ask-brokers"
	if strings.Contains(flags+" ", askFlag+" ") {
		a.Command = strings.TrimSuffix(a.Command, askFlag)
	}
	switch {
	case !strings.HasPrefix(a.Command, "kstate "), strings.HasPrefix(a.Command, "kstate replay "):
		return a.Command
	case bootstrapFlag.MatchString(flags):
		return bootstrapFlag.ReplaceAllString(a.Command, "") + flags
	}
	return a.Command + flags
}
