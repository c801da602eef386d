package debugger

import (
	"kstate/model"
	"kstate/model/znode"
)

// An isrReport tracks the progress of a controller event that handles ISR changes reported by a
// leader, so that the debugger can step over the event's routine work.
//
// Such an event may write the new ISRs to ZooKeeper, send them to the brokers in UpdateMetadata
// requests, and delete the ISR change notification znodes. If a new ISR completes a reassignment, the
// event goes on to finish that reassignment, which is not routine.
//
// The zero value means that no such event is in progress.
type isrReport struct {
	inProgress    bool
	sentToBrokers bool // the event has sent a request to a broker
}

// track updates r for the controller's next step.
func (r *isrReport) track(step model.Step) {
	switch step := step.(type) {
	case *model.Begin:
		*r = isrReport{inProgress: step.Event.Event.State() == model.StateIsrChange}
	case *model.Send:
		r.sentToBrokers = true
	}
}

// includes reports whether step only writes or broadcasts ISR changes received from a leader. It
// returns false for steps that complete a reassignment, even if they are part of the same event. The
// step must have been passed to track first.
func (r *isrReport) includes(step model.Step) bool {
	if !r.inProgress {
		return false
	}

	switch step := step.(type) {
	case *model.Send:
		return step.Request.Kind() == model.UpdateMetadataKind
	case *model.Call:
		if !step.Writes() {
			return false
		}
		// After the broadcast, the only routine write is the one that deletes the notifications.
		return !r.sentToBrokers || znode.ParsePath(step.Ops[0].Path).Kind == znode.IsrChangeKind
	}
	return false
}
