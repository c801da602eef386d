package debugger

import "kstate/model"

// An isrReport tracks the progress of an event that handles ISR changes reported by a leader. The
// zero value means that no such event is in progress.
type isrReport struct {
	underWay bool
	told     bool // the brokers have been sent the ISRs
}

// includes updates x for the given record's step. It reports whether that step only writes or
// broadcasts ISR changes received from a leader. It returns false for steps that complete a
// reassignment, even if they are part of the same event.
func (x *isrReport) includes(next *model.Record) bool {
	switch step := next.Step.(type) {
	case *model.Begin:
		*x = isrReport{underWay: step.Event.Event.State() == model.StateIsrChange}
	case *model.Send:
		x.told = true
		return x.underWay && step.Request.Kind() == model.UpdateMetadataKind
	case *model.Call:
		if x.underWay && step.Writes() {
			return !x.told || model.ParsePath(step.Ops[0].Path).Kind == model.IsrChangeZnode
		}
	}
	return false
}
