package narration

import (
	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/story"
)

// This file finds the records of the last and the next debugger step, and keeps their summaries in the Narrator's
// StepCache up to date.
//
// For each frame, the Narrator works out the step's StepSource. If that has changed, it starts a new summary.
// Otherwise it keeps the old one, and adds any records that the step has gained in the history.

// StepCache caches the last and next steps relative to the displayed frame. The zero value is an empty cache.
type StepCache struct {
	last, next ShownStep
}

// DisplayedStep returns the step whose call stack, ZooKeeper writes and broker requests should be displayed.
// Normally this is the last step. It is the next step if kstate's own controller is paused or
// the operator is stepping through that controller's history. If there is no such step, the result
// has no records.
func (n *Narrator) DisplayedStep() *ShownStep {
	f := n.Frame
	runsOwnController := !f.Mode.Observes() && !f.Mode.Replays()
	if !runsOwnController || !n.isPausedBeforeStep() {
		return n.lastStep()
	}

	next := n.NextStep()
	next.StopReason = f.Pause.Reason
	next.Strategy = strategyOf(n.NextPhase().Election)
	return next
}

// isPausedBeforeStep reports whether the display is paused and there is a step to take, which is either the
// controller's pending step or the next one in the history.
func (n *Narrator) isPausedBeforeStep() bool {
	f := n.Frame
	return n.Pace.IsPaused(f) && (f.PendingStep != nil || f.Past != nil)
}

// strategyOf returns the strategy of e, or 0 if e is nil.
func strategyOf(e *story.Election) model.Strategy {
	if e == nil {
		return 0
	}
	return e.Strategy
}

// lastStep brings the cached summary of the last step up to date, and returns it.
func (n *Narrator) lastStep() *ShownStep {
	phase := n.LastPhase(n.Index.PhaseLog())
	first, end := n.lastStepRange(&phase)
	source := StepSource{Tense: PastTense, kind: fromHistory, firstRecord: first}

	// Records can't be taken out of a summary, so start over if the operator has gone back within the same step.
	last := &n.Cache.last
	if source != last.Source || end < last.firstUnread {
		*last = ShownStep{Source: source, firstUnread: first}
	}

	last.readHistory(n.Frame.History, end)
	last.Strategy = strategyOf(phase.Election)
	return last
}

// lastStepRange returns the range [first, end) of the last step's records. The argument is the result of LastPhase.
func (n *Narrator) lastStepRange(phase *story.Phase) (first, end int) {
	// At the default step size, the step is the phase.
	if n.StepSize == model.PhaseGrain {
		if !phase.Exists() {
			return 0, 0
		}
		return phase.First, phase.Last + 1
	}

	// At other sizes, it ends at the displayed frame. If the cached step ends there too, it is the same step.
	end = n.Frame.NextRecord()
	if cached := &n.Cache.last; cached.firstUnread == end {
		return cached.Source.firstRecord, end
	}

	// Search backwards for the previous stopping point. The end of an event doesn't count as a step of its own.
	records := n.Frame.History
	for first = end - 1; first > records.First; first-- {
		record := records.Record(first)
		if n.stopsBefore(record) && !EndsEvent(record.Step) {
			break
		}
	}
	return first, end
}

// stopsBefore reports whether the debugger pauses before r at the current step size.
func (n *Narrator) stopsBefore(r *history.Record) bool {
	// StopsAt uses its second argument only for TransitionRunGrain, which isn't one of the dashboard's step sizes.
	return history.StopsAt(n.StepSize, r, history.TransitionRun{})
}

// NextStep returns a summary of everything that the step key (→) will do. The summary comes from the
// forecast, or from the history if the frame shows the past. It has no records while the controller is
// running. Any text that describes the next step's effects should be based on this summary.
func (n *Narrator) NextStep() *ShownStep {
	source := n.nextStepSource()
	next := &n.Cache.next

	// A missing or dropped step has no records to read. Any other step is summarized anew if its source has changed.
	switch {
	case source.kind == noStep:
		*next = ShownStep{}
	case source.kind == droppedStep:
		*next = ShownStep{Source: source, WhyIncomplete: "the step will be dropped and a new epoch will begin"}
		next.CallStack = n.Frame.CallStack
	case source != next.Source:
		n.startNextStep(source)
	}

	// Unlike a forecast, the history can grow, so a cached step may have more records to read.
	if source.kind == fromHistory {
		next.readHistory(n.Frame.History, n.nextStepEnd())
	}
	return next
}

// nextStepSource returns the source from which the next step should be summarized in the current frame.
func (n *Narrator) nextStepSource() StepSource {
	f := n.Frame
	source := StepSource{Tense: Imperative, followedTopic: n.Index.Topic()}
	switch {
	case !n.isPausedBeforeStep():
		source.kind = noStep
	case f.Past != nil:
		source.kind = fromHistory
		source.firstRecord = f.NextRecord()
	case story.MustDrop(f):
		source.kind = droppedStep
	case f.Forecast == nil:
		source.kind = fromPendingStep
		source.pendingStep = f.PendingStep
	default:
		source.kind = fromForecast
		source.forecast = f.Forecast
	}
	return source
}

// startNextStep replaces the cached summary of the next step with a new one. It reads the source's forecast or
// pending step, but leaves reading the history to the caller.
func (n *Narrator) startNextStep(source StepSource) {
	f := n.Frame
	next := &n.Cache.next
	*next = ShownStep{Source: source, StepTransitions: n.Index.NewStepTransitions(f), firstUnread: source.firstRecord}

	switch source.kind {
	case fromPendingStep:
		next.WhyIncomplete = "still calculating"
		before := &history.Moment{Znodes: f.Znodes}
		next.addRecord(&history.Record{Step: f.PendingStep, CallStack: f.CallStack, Before: before}, 0)
	case fromForecast:
		next.WhyIncomplete = f.Forecast.Unknown
		for i := range f.Forecast.Records {
			next.addRecord(&f.Forecast.Records[i], f.Forecast.Repeats[i])
		}
	}
}

// nextStepEnd returns the number of the record that follows the next step, for a frame that shows the past.
func (n *Narrator) nextStepEnd() int {
	records := n.Frame.History

	// A step has at least one record, and the records that are already summarized needn't be searched again.
	end := max(n.Frame.NextRecord()+1, n.Cache.next.firstUnread)
	for end < records.End() && !n.stopsBefore(records.Record(end)) {
		end++
	}
	return end
}
