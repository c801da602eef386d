package narration

import (
	"kstate/model"
	"kstate/ui/internal/story"
)

// A ShownStep summarizes one step for the three panes that show its call stack, ZooKeeper writes
// and broker requests. It describes either the next step or the previous one. It is cached between
// frames so that large steps don't slow down drawing.
type ShownStep struct {
	story.Effects
	story.Outlook // only of a step that is yet to be taken
	Source        StepSource
	end           int            // the record of the history up to which it has been read
	Strategy      model.Strategy // 0 unless it is an election
	StopReason    string         // the breakpoint that has stopped before it, if any
	Unknown       string         // why it may do more; empty if all is known

	offlineWritesCache string // the result of offlineWritesText; empty before its first call

	WriteRows []line // of the pane Writes; nil after a change
	WriteSize [2]int // for which they were made
}

// A StepSource identifies the step that a ShownStep was built from, and serves as its cache key.
type StepSource struct {
	When     Tense
	forecast *model.Forecast
	held     model.Step // while there is no forecast yet
	first    int        // its first record, if it is taken from the history
	topic    string     // the followed one, for a step that is yet to be taken
}

// ShownSteps caches the previous and next steps relative to the displayed frame. The zero value is
// an empty cache.
type ShownSteps struct{ last, next ShownStep }

// Step returns the step whose call stack, ZooKeeper writes and broker requests should be displayed.
// Normally this is the previous step. It is the next step if kstate's own controller is paused or
// the operator is stepping through that controller's history. If there is no such step, the result
// has no records.
func (n *Narrator) Step() *ShownStep {
	f := n.Frame
	if !f.Mode.Beside() && !f.Mode.Replays() && n.looksAhead() {
		next := n.NextStep()
		next.StopReason = f.StopReason
		return next.withStrategyOf(n.NextPhase().Election)
	}
	return n.lastStep()
}

// lastStep returns a summary of the previous step.
func (n *Narrator) lastStep() *ShownStep {
	f := n.Frame
	phase := n.LastPhase(n.Following.Story())
	first, end := n.lastRecords(&phase)
	last := &n.Shown.last
	if source := (StepSource{When: DidIt, first: first}); source != last.Source || end < last.end {
		*last = ShownStep{Source: source, end: first}
	}
	last.readHistory(f.History, end)
	return last.withStrategyOf(phase.Election)
}

// withStrategyOf notes the strategy of the step's election, which may be nil.
func (s *ShownStep) withStrategyOf(e *story.Election) *ShownStep {
	s.Strategy = 0
	if e != nil {
		s.Strategy = e.Strategy
	}
	return s
}

// looksAhead reports whether the screen stands still before a step.
func (n *Narrator) looksAhead() bool {
	return n.Pace.IsStill(n.Frame) && (n.Frame.At != nil || n.Frame.Past != nil)
}

// NextStep returns a summary of everything that the step key (→) will do. The summary comes from the
// forecast, or from the history if the frame shows the past. It has no records while the controller is
// running. Any text that describes the next step's effects should be based on this summary.
func (n *Narrator) NextStep() *ShownStep {
	f := n.Frame
	s := &n.Shown.next
	source := StepSource{When: DoIt, topic: n.Following.Topic()}
	switch {
	case !n.looksAhead():
		*s = ShownStep{}
		return s
	case f.Past != nil:
		source.first = f.Moment()
	case story.MustDrop(f):
		*s = ShownStep{Source: StepSource{When: DoIt, first: model.Now}, Unknown: "the step will be dropped and a new epoch will begin"}
		s.Origin = f.Origin
		return s
	case f.Forecast == nil:
		source.held = f.At
	default:
		source.forecast = f.Forecast
	}
	isNew := source != s.Source
	if isNew {
		*s = ShownStep{Source: source, end: source.first, Outlook: n.Following.NewOutlook(f)}
	}
	if f.Past != nil {
		s.readHistory(f.History, n.nextStop())
	} else if isNew {
		s.readForecast(f)
	}
	return s
}

// lastRecords returns the range of records of the last step, which has the given phase.
func (n *Narrator) lastRecords(last *story.Phase) (first, end int) {
	h := n.Frame.History
	if n.StepSize == model.EffectGrain && !last.Exists() {
		return 0, 0
	}
	if n.StepSize == model.EffectGrain {
		return last.First, last.Last + 1
	}
	end = n.Frame.Moment()
	if n.Shown.last.end == end {
		return n.Shown.last.Source.first, end
	}
	for first = end - 1; first > h.First; first-- {
		_, endsEvent := h.Record(first).Step.(*model.End)
		if !endsEvent && n.StepSize.StopsAt(h.Record(first), model.Phase{}) {
			break
		}
	}
	return first, end
}

// nextStop returns the record before which a step from a moment of the past ends.
func (n *Narrator) nextStop() int {
	h := n.Frame.History
	end := max(n.Frame.Moment()+1, n.Shown.next.end)
	for end < h.End() && !n.StepSize.StopsAt(h.Record(end), model.Phase{}) {
		end++
	}
	return end
}

// readHistory reads the records up to before end, as far as it has not read them yet.
func (s *ShownStep) readHistory(h model.HistoryView, end int) {
	if s.end < min(end, h.First) {
		s.end = h.First
		s.Unknown = "the start of the step is no longer in the history"
	}
	for ; s.end < end; s.end++ {
		r := h.Record(s.end)
		if _, calls := r.Step.(*model.Call); calls {
			isOwn := r.Digest != 0
			if isOwn && r.Result == nil && s.end == end-1 && s.Source.When == DidIt {
				return // the write may still fail
			}
			s.WriteRows = nil
			s.offlineWritesCache = ""
		}
		s.take(r, 0)
	}
}

// readForecast shows only the held step until the forecast is ready.
func (s *ShownStep) readForecast(f *model.Frame) {
	if f.Forecast == nil {
		s.Unknown = "still calculating"
		s.take(&model.Record{Step: f.At, Origin: f.Origin, Before: &model.Moment{Znodes: f.Znodes}}, 0)
		return
	}
	s.Unknown = f.Forecast.Unknown
	for i := range f.Forecast.Records {
		s.take(&f.Forecast.Records[i], f.Forecast.Repeats[i])
	}
}

// take adds a record, and the number of transitions like it that a forecast has left out.
func (s *ShownStep) take(r *model.Record, repeats int) {
	s.Add(r)
	s.Total += repeats
	if s.Source.When == DoIt {
		s.Count(r, 1+repeats)
	}
}
