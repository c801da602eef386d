package story

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// An ElectionStage indicates how far an election has progressed.
type ElectionStage uint8

const (
	Choosing        ElectionStage = iota // the controller is still making decisions
	Chosen                               // the decisions are made, but not yet in ZooKeeper
	Written                              // ZooKeeper has responded to the write, or there was nothing to write
	BrokersNotified                      // the requests to the brokers have been sent
)

// electionProgress holds what the history shows of an Election's course: first its decisions, and then
// its effects.
type electionProgress struct {
	// Record numbers in the history. command.Now is later than any record.
	firstRecord       int
	firstEffectRecord int // command.Now until there is an effect
	writeRecord       int // command.Now until there is a write
	lastEffectRecord  int // 0 until there is an effect

	writeResult  *model.Result // nil until ZooKeeper responds
	sentRequests bool          // the controller has sent requests to brokers
	ended        bool          // no more records belong to the election

	outcomeOnly bool // the history has no decisions, so the choices come from the transitions
}

// progressFrom returns the progress of an election that has only just started, in record n.
func progressFrom(n int) electionProgress {
	return electionProgress{firstRecord: n, firstEffectRecord: command.Now, writeRecord: command.Now}
}

// Stage returns the election's stage as of frame f.
func (e *Election) Stage(f *frame.Frame) ElectionStage {
	beforeFirstEffect := f.NextRecord() <= e.firstEffectRecord
	beforeLastEffect := f.NextRecord() <= e.lastEffectRecord

	_, nextStepDecides := f.PendingStep.(*model.Elect)
	_, nextStepSends := f.PendingStep.(*model.Send)
	stillSending := f.Past == nil && nextStepSends && !e.ended

	// kstate can't see the requests of a controller that it only observes, so it assumes them.
	assumeSent := f.Mode.Observes() && e.elected > 0

	switch {
	case beforeLastEffect && e.outcomeOnly:
		// Kafka logs the transitions after the write.
		return Written
	case beforeFirstEffect && nextStepDecides:
		return Choosing
	case beforeFirstEffect || e.isWriteInFlight(f):
		return Chosen
	case beforeLastEffect || stillSending:
		return Written
	case e.sentRequests || assumeSent:
		return BrokersNotified
	}
	return Written
}

// hasEffects reports whether the controller has started to act on its decisions.
func (e *Election) hasEffects() bool { return e.firstEffectRecord != command.Now }

// hasWriteIn reports whether h contains the record of the election's write.
func (e *Election) hasWriteIn(h history.View) bool {
	return e.writeRecord >= h.First && e.writeRecord < h.End()
}

// isWriteInFlight reports whether f shows the present and ZooKeeper has yet to respond to the
// election's write. The write is then in the history, but is also still the next step.
func (e *Election) isWriteInFlight(f *frame.Frame) bool {
	return f.Past == nil && f.PendingStep != nil && e.hasWriteIn(f.History) &&
		f.History.Record(e.writeRecord).Step == f.PendingStep
}

// isNext reports whether f shows the present and the election's first effect is yet to come or is
// in flight. It returns false if e is nil.
func (e *Election) isNext(f *frame.Frame) bool {
	if e == nil || f.Past != nil {
		return false
	}
	return (!e.hasEffects() && !e.ended) || e.isWriteInFlight(f)
}
