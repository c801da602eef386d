package debugger_test

import (
	"testing"

	"kstate/internal/lab/script"
	"kstate/model/command"
)

// The twin test (see twin_test.go) makes random changes to a paused controller's cluster. They must cover
// what the lab, kstate's simulated cluster, can do.

// Whoever adds an action, a behavior or a fault to the lab must add a generator for it to
// twin_changes_test.go, or a reason to leave it out to this file.
func TestTwinsCoverAllLabActions(t *testing.T) {
	checkCovered(t, script.Actions(), actionGenerators, actionsLeftOut)
	checkCovered(t, command.Behaviors, behaviorGenerators, behaviorsLeftOut)
	checkCovered(t, allFaultKinds(), faultGenerators, faultsLeftOut)
}

func checkCovered[K comparable](t *testing.T, inLab []K, generators map[K]generator, leftOut map[K]string) {
	t.Helper()
	for _, key := range inLab {
		hasGenerator := generators[key] != nil
		hasReason := leftOut[key] != ""
		if hasGenerator == hasReason {
			t.Errorf("%T %v needs either a generator, or a reason to leave it out", key, key)
		}
	}
	if got := len(generators) + len(leftOut); got != len(inLab) {
		t.Errorf("got %d generators and reasons, want %d, one for each of %v", got, len(inLab), inLab)
	}
}

var actionsLeftOut = map[string]string{
	"fill":  "a full disk changes only what the broker tells clients; the action fail covers the disk failure that follows",
	"move":  "it ends the pause, so twin_endings_test.go covers it",
	"rival": "it ends the pause, so twin_endings_test.go covers it",
}

var behaviorsLeftOut = map[command.Behavior]string{
	command.Silent:        "the controller's later requests wait, as for a broker that is refusing",
	command.Frozen:        "it is lagging and refusing at once",
	command.Misadvertised: "only clients notice it",
	command.Denying:       "only clients notice it",
}

var faultsLeftOut = map[command.EffectKind]string{
	command.FenceFails:     "the controller loses its role, which twin_endings_test.go covers",
	command.LeavesDirty:    "the controller loses its role, which twin_endings_test.go covers",
	command.ExpiresSession: "the controller loses its role, which twin_endings_test.go covers",
	command.LostAfter:      "the repeated write gets BADVERSION, as with AnswerCode",
	command.DropAnswer:     "the controller's later requests wait, as with the action cut",
	command.DelayAnswer:    "the controller's later requests wait, as with the action cut",
	command.HoldAnswer:     "the controller's later requests wait, as with the action cut",
	command.ErrorAnswer:    "the one error that changes a decision comes with the action fail",
	command.DoFirst:        "it runs an action at a given step, and the pause can be at any step",
}
