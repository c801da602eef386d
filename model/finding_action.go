package model

import (
	"regexp"
	"strings"
)

// Action is one step of a remedy.
type Action struct {
	Do        string     `json:"do"`
	Kind      ActionKind `json:"action,omitempty"`
	Command   string     `json:"command,omitempty"` // one of kstate lacks the cluster's address
	Abandons  bool       `json:"-"`                 // a request that kstate's own controller holds
	*Operands            // nil if its kind needs none
}

// Operands are what a program needs to carry out an action.
type Operands struct {
	Brokers []int32  `json:"brokers,omitempty"`
	Argv    []string `json:"argv,omitempty"` // runs as given, without a shell
	// Series has the steps for which the action stands, if they are too many or too long to read.
	Series []Action `json:"-"`
}

// Steps are those of its series, or else the action itself.
func (a Action) Steps() []Action {
	if a.isSeries() {
		return a.Series
	}
	return []Action{a}
}

func (a Action) isSeries() bool { return a.Operands != nil && a.Series != nil }

// ActionKind tells a program what an action does.
type ActionKind string

// The kinds of actions. All but the last four have brokers.
const (
	ActionStart         ActionKind = "start"       // with whatever is on their disks
	ActionStartEmpty    ActionKind = "start-empty" // with empty disks
	ActionStop          ActionKind = "stop"
	ActionRestart       ActionKind = "restart"    // one after the other
	ActionRepairDir     ActionKind = "repair-dir" // stop them, and put the failed log directory back
	ActionDropDir       ActionKind = "drop-dir"   // the same without its data
	ActionRepairNetwork ActionKind = "repair-network"
	ActionSaveLogs      ActionKind = "save-logs"
	ActionRun           ActionKind = "run" // has Argv
	ActionWait          ActionKind = "wait"
	ActionLook          ActionKind = "look"  // changes nothing
	ActionOther         ActionKind = "other" // needs a person
)

// Condition is something that kstate cannot see, and on which a remedy depends.
type Condition struct {
	Fact   ConditionFact `json:"fact"`
	Broker *int32        `json:"broker,omitempty"`
}

// ConditionFact is what a condition says about its broker.
type ConditionFact string

// The facts of conditions.
const (
	FactDiskKept ConditionFact = "disk-kept"
	FactDiskLost ConditionFact = "disk-lost"
	FactDirKept  ConditionFact = "dir-kept" // the data of its failed log directory
	FactDirLost  ConditionFact = "dir-lost"
	FactOther    ConditionFact = "other" // only a person can tell; it has no broker
)

var bootstrapFlag = regexp.MustCompile(` --bootstrap-server \S+`)

// CommandLine is the command for a shell. flags name the cluster to kstate, and may know a better way
// to the brokers than their registrations do. kstate replay reads files, and gets none of them.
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
