package debugger

import "kstate/model"

// isrReport follows an event in which a leader reports its ISRs. The zero value is outside such an event.
type isrReport struct {
	underWay bool
	told     bool // the brokers have been sent the ISRs
}

// includes takes the next step, and reports whether that is an effect which only records or announces the ISRs. The
// same event may go on to complete a reassignment, which is no part of the report.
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
