package debugger

import (
	"kstate/model"
	"kstate/model/history"
)

// This file decides where the controller stops after the operator has pressed a key to step. The key
// selects a grain, which is how far to go, such as a whole event. An effect is a step that changes
// something, unlike a read or a log line.

// An advance tracks the controller's progress since the operator pressed a key to step.
type advance struct {
	grain          model.Grain // how far to go
	firstPosition  uint64      // of the step that the keypress itself takes
	firstWasEffect bool
	queueEmptied   bool      // the latest step left the controller without events
	isrReport      isrReport // tracked only for model.PhaseGrain
}

// endsBefore implements stepper.stopsBefore while stepping.
func (a *advance) endsBefore(
	next *history.Record, position uint64, lastRun history.TransitionRun,
) (reason string, stop bool) {
	switch {
	case position == a.firstPosition:
		// The keypress was meant for this step, which couldn't be taken right away.
		return "", false

	case a.grain == model.PhaseGrain:
		// An operator who steps by phases from a read or a log line has not been shown the coming
		// effect. Stop before it, even in the middle of a phase.
		unseenEffect := !a.firstWasEffect && next.IsEffect()
		return "", !next.SteppedOver && (unseenEffect || next.BeginsPhase)

	case a.queueEmptied && !beginsBrokerResponse(next.Step):
		// A broker's response follows from what was stepped through. Any other event is new to the operator.
		return "a new event has arrived", true

	default:
		return "", history.StopsAt(a.grain, next, lastRun)
	}
}

// beginsBrokerResponse reports whether step starts an event that handles a broker's response.
func beginsBrokerResponse(step model.Step) bool {
	begin, ok := step.(*model.Begin)
	if !ok {
		return false
	}

	switch begin.Event.Event.(type) {
	case *model.LeaderAndIsrResponseReceived,
		*model.UpdateMetadataResponseReceived,
		*model.TopicDeletionStopReplicaResponseReceived:
		return true
	}
	return false
}
