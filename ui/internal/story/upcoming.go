package story

import "kstate/model"

// Upcoming returns the phase that the pending step (f.At) will start or continue, as predicted by
// f's forecast. If the forecast is missing or incomplete, the phase contains only the pending step.
//
// A forecast lists the records that the controller is expected to produce next. Upcoming groups them
// into phases just like real records, but in a scratch Story.
func (s *Story) Upcoming(f *model.Frame) Phase {
	pending := model.Record{Step: f.At}
	if !pending.IsEffect() {
		return s.Single(&pending)
	}

	var p Phase
	switch {
	case f.Forecast == nil || f.Forecast.Unknown != "":
		scratch := Story{Topic: s.Topic, isrReportStarted: s.isrReportStarted}
		p = scratch.readFirstPhase(&model.Forecast{Records: []model.Record{pending}})
	case f.Forecast == s.upcomingForecast:
		p = s.upcoming
	default:
		p = s.continuation(f).readFirstPhase(f.Forecast)
		s.upcomingForecast = f.Forecast
		s.upcoming = p
	}

	// An election's decisions precede its first effect, so they are in the history, not the forecast.
	if s.newestElection.isNext(f) {
		p.Election = s.newestElection
	}

	// Elections and replica reorders are described with counts for all topics, so they don't belong
	// in the story of one topic.
	if s.Topic != "" && (p.Election != nil || p.Reorders > 0) {
		return Phase{}
	}
	return p
}

// continuation returns a scratch story for the records from the pending step on. If that step is in
// the middle of an election or a reorder, the story starts with an open phase for the remainder.
func (s *Story) continuation(f *model.Frame) *Story {
	scratch := &Story{Topic: s.Topic, isrReportStarted: s.isrReportStarted}
	if f.History.BeginsPhase(f.At) || isReorder(f.At) {
		return scratch
	}

	switch current := s.current(); {
	case current.Reorders > 0:
		scratch.unlisted = Phase{Circumstances: Circumstances{IsRemainder: true}, Effect: f.At, WriteSummary: WriteSummary{Reorders: 1}}
		scratch.currentOpen = true
	case current.Election != nil && f.At.Grain() == model.TransitionGrain:
		scratch.unlisted = Phase{Circumstances: Circumstances{IsRemainder: true}, Election: current.Election}
		scratch.currentOpen = true
	}
	return scratch
}

// readFirstPhase reads a forecast into s, which must be a scratch story, and returns the forecast's
// first phase. It returns the zero Phase if that phase doesn't concern the story's topic.
func (s *Story) readFirstPhase(forecast *model.Forecast) Phase {
	for i := range forecast.Records {
		r := &forecast.Records[i]
		if r.Passed {
			// This record belongs to an ISR report that the debugger will run through.
			break
		}
		startedPhase := s.addToPhase(r, i, 1+forecast.Repeats[i])
		if startedPhase && i > 0 {
			break
		}
	}

	// The loop also reads the first record of the second phase, which may be the only one listed.
	if s.Phases == nil || s.Phases[0].First > 0 {
		return Phase{}
	}

	p := s.Phases[0]
	p.Inferred = false // in a forecast, Inferred only means that a ZooKeeper read comes first
	return p
}
