package ui

import (
	"kstate/model"
	"kstate/ui/internal/story"
)

// shownStep is the step that the engine's panes describe: all that → will do, or else what the last step has done.
// It is kept between frames, which then cost nothing that grows with the step.
type shownStep struct {
	story.Effects
	source   stepSource
	end      int            // the record of the history up to which it has been read
	strategy model.Strategy // 0 unless it is an election
	unknown  string         // why it may do more; empty if all is known

	writeRows []line // of the pane Writes; nil after a change
	writeSize [2]int // for which they were made
}

// stepSource tells one shownStep from another.
type stepSource struct {
	when     tense
	forecast *model.Forecast
	held     model.Step // while there is no forecast yet
	first    int        // its first record, if it is taken from the history
}

// requestForecast asks for a forecast of the chosen step size, if that on the screen has another.
func (d *dashboard) requestForecast() {
	if x := d.frame.Forecast; x != nil && x.Step.Grain != d.stepSize && x != d.refusedForecast {
		d.refusedForecast = x
		d.sendCommand(model.PreviewStep{Grain: d.stepSize})
	}
}

// step returns the step that the panes describe. It has no records if there is none.
func (d *dashboard) step() *shownStep {
	f := d.frame
	looksAhead := !f.Mode.Beside() && !f.Mode.Replays() && d.pace.isStill(f) && (f.At != nil || f.Past != nil)
	var phase story.Phase
	switch {
	case !looksAhead:
		phase = d.lastPhase(d.following.Story())
		first, end := d.lastRecords(&phase)
		d.shown.readHistory(f.History, stepSource{when: didIt, first: first}, end)
	case f.Past != nil:
		phase = d.nextPhase()
		d.shown.readHistory(f.History, stepSource{when: doIt, first: f.Moment()}, d.nextStop())
	default:
		phase = d.nextPhase()
		d.shown.readForecast(f, d.stepSize)
	}
	d.shown.strategy = 0
	if phase.Election != nil {
		d.shown.strategy = phase.Election.Strategy
	}
	return &d.shown
}

// lastRecords returns the range of records of the last step, which has the given phase.
func (d *dashboard) lastRecords(last *story.Phase) (first, end int) {
	h := d.frame.History
	if d.stepSize == model.EffectGrain && !last.Exists() {
		return 0, 0
	}
	if d.stepSize == model.EffectGrain {
		return last.First, last.Last + 1
	}
	end = d.frame.Moment()
	if d.shown.source.when == didIt && d.shown.end == end {
		return d.shown.source.first, end
	}
	for first = end - 1; first > h.First; first-- {
		_, endsEvent := h.Record(first).Step.(*model.End)
		if !endsEvent && d.stepSize.StopsAt(h.Record(first), model.Phase{}) {
			break
		}
	}
	return first, end
}

// nextStop returns the record before which a step from a moment of the past ends.
func (d *dashboard) nextStop() int {
	h := d.frame.History
	n := d.frame.Moment() + 1
	if d.shown.source == (stepSource{when: doIt, first: n - 1}) {
		n = d.shown.end
	}
	for n < h.End() && !d.stepSize.StopsAt(h.Record(n), model.Phase{}) {
		n++
	}
	return n
}

// readHistory reads the records from source.first up to before end, as far as it has not read them yet.
func (s *shownStep) readHistory(h model.HistoryView, source stepSource, end int) {
	if source != s.source || end < s.end {
		*s = shownStep{source: source, end: source.first}
	}
	if s.end < min(end, h.First) {
		s.end = h.First
		s.unknown = "the history has dropped its beginning"
	}
	for ; s.end < end; s.end++ {
		r := h.Record(s.end)
		if _, calls := r.Step.(*model.Call); calls {
			isOwn := r.Digest != 0
			if isOwn && r.Result == nil && s.end == end-1 && source.when == didIt {
				return // the write may still fail
			}
			s.writeRows = nil
		}
		s.Add(r)
	}
}

// readForecast shows only the held step until the forecast is ready.
func (s *shownStep) readForecast(f *model.Frame, size model.Grain) {
	source := stepSource{when: doIt, forecast: f.Forecast}
	if f.Forecast == nil || f.Forecast.Step.Grain != size {
		source = stepSource{when: doIt, held: f.At}
	}
	switch {
	case mustDrop(f):
		*s = shownStep{source: stepSource{when: doIt}, unknown: "the step is dropped, and a new epoch begins"}
		s.Origin = f.Origin
	case source == s.source:
	case source.forecast == nil:
		*s = shownStep{source: source, unknown: "it is being worked out"}
		s.Add(&model.Record{Step: f.At, Origin: f.Origin, Before: &model.Moment{Znodes: f.Znodes}})
	default:
		*s = shownStep{source: source, unknown: f.Forecast.Unknown}
		for i := range f.Forecast.Records {
			s.Add(&f.Forecast.Records[i])
		}
	}
}
