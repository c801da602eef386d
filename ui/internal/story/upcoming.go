package story

import "kstate/model"

// Upcoming returns the phase that the pending step will start or continue, as predicted by f's
// forecast. If the forecast is missing or incomplete, the phase contains only the pending step.
func (s *Story) Upcoming(f *model.Frame) Phase {
	held := model.Record{Step: f.At}
	var p Phase
	switch {
	case !held.IsEffect():
		return s.Single(&held)
	case f.Forecast == nil || f.Forecast.Unknown != "":
		alone := Story{Topic: s.Topic, reported: s.reported}
		p = alone.firstPhase(&model.Forecast{Records: []model.Record{held}})
	case f.Forecast == s.forecast:
		p = s.upcoming
	default:
		p = s.continuation(f).firstPhase(f.Forecast)
		s.forecast = f.Forecast
		s.upcoming = p
	}
	if s.election.isNext(f) { // its decisions are in the history already
		p.Election = s.election
	}
	if s.Topic != "" && (p.Election != nil || p.Reorders > 0) { // their sentences count all topics
		return Phase{}
	}
	return p
}

// continuation returns an empty story for the records from the held step on. If that step is in the middle of an
// election or a reorder, its first phase is the rest of that.
func (s *Story) continuation(f *model.Frame) *Story {
	next := &Story{Topic: s.Topic, reported: s.reported}
	switch under := s.current(); {
	case f.History.BeginsPhase(f.At), isReorder(f.At):
	case under.Reorders > 0:
		next.unlisted = Phase{Rest: true, Effect: f.At, Reorders: 1}
	case under.Election != nil && f.At.Grain() == model.TransitionGrain:
		next.unlisted = Phase{Rest: true, Election: under.Election}
	}
	next.begun = next.unlisted.Rest
	return next
}

// firstPhase reads a forecast into an empty story, up to the end of its first phase. That does not exist if it is not
// about the story's topic.
func (s *Story) firstPhase(x *model.Forecast) Phase {
	for i := range x.Records {
		r := &x.Records[i]
		if r.Passed {
			break
		}
		if begins := s.note(r, i, 1+x.Repeats[i]); begins && i > 0 {
			break
		}
	}
	if s.Phases == nil || s.Phases[0].First > 0 {
		return Phase{}
	}
	p := s.Phases[0]
	p.Inferred = false // in a forecast, that only says that a read comes first
	return p
}
