package rules

import (
	"fmt"
	"slices"

	"kstate/model/command"
	"kstate/model/finding"
)

// An action is a single step of a Plan for the operator to take. It has four representations: a description,
// a command line, dashboard commands and simulated changes. The constructors in action_*.go derive
// all four from the same arguments, so that the simulation tests exactly what is printed.
type action struct {
	kind    finding.RemedyKind // what it achieves, such as StartBroker; empty if it is only a description
	verb    finding.ActionKind // what the operator does, such as run a command, look or wait
	brokers []int32            // the brokers that it acts on
	path    string             // the znode that it edits

	// The four representations.
	description       string // the description, such as "start broker 2"
	command           commandLine
	dashboardCommands []command.Command // nil if the dashboard can't do it
	changes           []finding.Change  // the command's znode writes or requests; nil if it can't be simulated

	// qualifier is the part of the description that the command and the brokers don't imply, such as
	// " if it is still running". It tells apart actions that are otherwise the same.
	qualifier string

	// substeps holds the individual actions, if this one stands for several; see Plan.asOneStep.
	substeps []action

	preparatory  bool // it only prepares for the next action, so the plan's description omits it
	startsByHand bool // it is a manual step that starts a broker; see manualStartStep
	readsLogs    bool // it reads a broker's log files; see readLogs
}

// startsBrokers reports whether the action starts or restarts a broker.
func (a *action) startsBrokers() bool {
	startingKinds := []finding.RemedyKind{StartBroker, StartEmptyBroker, RestartBroker, RemoveLogs}
	return a.startsByHand || slices.Contains(startingKinds, a.kind)
}

// isReadOnly reports whether the action only inspects the cluster without changing it.
func (a *action) isReadOnly() bool { return a.verb == finding.ActionLook && a.changes == nil }

// planOf returns a plan that consists of a single action.
func planOf(a action) Plan { return Plan{actions: []action{a}} }

// manualStep returns a plan for a manual step that doesn't start any broker. Use manualStartStep for one that does.
func manualStep(format string, args ...any) Plan {
	return planOf(action{verb: finding.ActionOther, description: fmt.Sprintf(format, args...)})
}

// inspectionStep returns a plan for a step that only inspects the cluster.
func inspectionStep(format string, args ...any) Plan {
	return planOf(action{verb: finding.ActionLook, description: fmt.Sprintf(format, args...)})
}

// waitStep returns a plan for a step in which the operator only waits.
func waitStep(words string) Plan { return planOf(action{verb: finding.ActionWait, description: words}) }
