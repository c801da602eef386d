package ui

import (
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
)

// shownStep is the step that the engine's panes describe: all that → will do, or else what the last step has done.
// It is kept between frames, which then cost nothing that grows with the step.
type shownStep struct {
	story.Effects
	story.Outlook // only of a step that is yet to be taken
	source        stepSource
	end           int            // the record of the history up to which it has been read
	strategy      model.Strategy // 0 unless it is an election
	unknown       string         // why it may do more; empty if all is known

	leaderChanges *bool // the result of changesLeader; nil before its first call

	writeRows []line // of the pane Writes; nil after a change
	writeSize [2]int // for which they were made
}

// stepSource tells one shownStep from another.
type stepSource struct {
	when     tense
	forecast *model.Forecast
	held     model.Step // while there is no forecast yet
	first    int        // its first record, if it is taken from the history
	topic    string     // the followed one, for a step that is yet to be taken
}

// shownSteps are the steps before and after the moment on the screen. The zero value has read neither.
type shownSteps struct{ last, next shownStep }

// step returns the step that the panes describe. It has no records if there is none.
func (n *narrator) step() *shownStep {
	f := n.frame
	if !f.Mode.Beside() && !f.Mode.Replays() && n.looksAhead() {
		return n.nextStep().withStrategyOf(n.nextPhase().Election)
	}
	phase := n.lastPhase(n.following.Story())
	first, end := n.lastRecords(&phase)
	last := &n.shown.last
	if source := (stepSource{when: didIt, first: first}); source != last.source || end < last.end {
		*last = shownStep{source: source, end: first}
	}
	last.readHistory(f.History, end)
	return last.withStrategyOf(phase.Election)
}

// withStrategyOf notes the strategy of the step's election, which may be nil.
func (s *shownStep) withStrategyOf(e *story.Election) *shownStep {
	s.strategy = 0
	if e != nil {
		s.strategy = e.Strategy
	}
	return s
}

// looksAhead reports whether the screen stands still before a step.
func (n *narrator) looksAhead() bool {
	return n.pace.isStill(n.frame) && (n.frame.At != nil || n.frame.Past != nil)
}

// nextStep returns all that → will do: from the forecast, or in the past from the history. It is the only source of
// that. It has no records while the controller runs.
func (n *narrator) nextStep() *shownStep {
	f := n.frame
	s := &n.shown.next
	source := stepSource{when: doIt, topic: n.following.Topic()}
	switch {
	case !n.looksAhead():
		*s = shownStep{}
		return s
	case f.Past != nil:
		source.first = f.Moment()
	case facts.MustDrop(f):
		*s = shownStep{source: stepSource{when: doIt, first: model.Now}, unknown: "the step is dropped, and a new epoch begins"}
		s.Origin = f.Origin
		return s
	case f.Forecast == nil:
		source.held = f.At
	default:
		source.forecast = f.Forecast
	}
	isNew := source != s.source
	if isNew {
		*s = shownStep{source: source, end: source.first, Outlook: n.following.NewOutlook(f)}
	}
	if f.Past != nil {
		s.readHistory(f.History, n.nextStop())
	} else if isNew {
		s.readForecast(f)
	}
	return s
}

// lastRecords returns the range of records of the last step, which has the given phase.
func (n *narrator) lastRecords(last *story.Phase) (first, end int) {
	h := n.frame.History
	if n.stepSize == model.EffectGrain && !last.Exists() {
		return 0, 0
	}
	if n.stepSize == model.EffectGrain {
		return last.First, last.Last + 1
	}
	end = n.frame.Moment()
	if n.shown.last.end == end {
		return n.shown.last.source.first, end
	}
	for first = end - 1; first > h.First; first-- {
		_, endsEvent := h.Record(first).Step.(*model.End)
		if !endsEvent && n.stepSize.StopsAt(h.Record(first), model.Phase{}) {
			break
		}
	}
	return first, end
}

// nextStop returns the record before which a step from a moment of the past ends.
func (n *narrator) nextStop() int {
	h := n.frame.History
	end := max(n.frame.Moment()+1, n.shown.next.end)
	for end < h.End() && !n.stepSize.StopsAt(h.Record(end), model.Phase{}) {
		end++
	}
	return end
}

// readHistory reads the records up to before end, as far as it has not read them yet.
func (s *shownStep) readHistory(h model.HistoryView, end int) {
	if s.end < min(end, h.First) {
		s.end = h.First
		s.unknown = "the history has dropped its beginning"
	}
	for ; s.end < end; s.end++ {
		r := h.Record(s.end)
		if _, calls := r.Step.(*model.Call); calls {
			isOwn := r.Digest != 0
			if isOwn && r.Result == nil && s.end == end-1 && s.source.when == didIt {
				return // the write may still fail
			}
			s.writeRows = nil
			s.leaderChanges = nil
		}
		s.take(r, 0)
	}
}

// readForecast shows only the held step until the forecast is ready.
func (s *shownStep) readForecast(f *model.Frame) {
	if f.Forecast == nil {
		s.unknown = "it is being worked out"
		s.take(&model.Record{Step: f.At, Origin: f.Origin, Before: &model.Moment{Znodes: f.Znodes}}, 0)
		return
	}
	s.unknown = f.Forecast.Unknown
	for i := range f.Forecast.Records {
		s.take(&f.Forecast.Records[i], f.Forecast.Repeats[i])
	}
}

// take adds a record, and the number of transitions like it that a forecast has left out.
func (s *shownStep) take(r *model.Record, repeats int) {
	s.Add(r)
	s.Total += repeats
	if s.source.when == doIt {
		s.Count(r, 1+repeats)
	}
}
