package story

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A forecastPhase holds the first phase of a forecast.
type forecastPhase struct {
	forecast *frame.Forecast
	phase    Phase
}

// Upcoming returns the phase that the pending step (f.PendingStep) will start or continue, as predicted by
// f's forecast. If the forecast is missing or incomplete, the phase contains only the pending step.
//
// A forecast lists the records that the controller is expected to produce next. Upcoming groups them
// into phases just like real records, but in a scratch phaseList.
func (l *PhaseLog) Upcoming(f *frame.Frame) Phase {
	pending := history.Record{Step: f.PendingStep}
	if !pending.IsEffect() {
		return l.Single(&pending)
	}

	var p Phase
	switch {
	case f.Forecast == nil || f.Forecast.Unknown != "":
		scratch := phaseList{Topic: l.Topic, isrReportStarted: l.isrReportStarted}
		p = scratch.readFirstPhase(&frame.Forecast{Records: []history.Record{pending}})
	case f.Forecast == l.upcoming.forecast:
		p = l.upcoming.phase
	default:
		p = l.continuation(f).readFirstPhase(f.Forecast)
		l.upcoming = forecastPhase{forecast: f.Forecast, phase: p}
	}

	// An election's decisions precede its first effect, so they are in the history, not the forecast.
	if l.newestElection.isNext(f) {
		p.Election = l.newestElection
	}

	// Elections and replica reorders are described with counts for all topics, so they don't belong
	// in the phase log of one topic.
	if l.Topic != "" && (p.Election != nil || p.Reorders > 0) {
		return Phase{}
	}
	return p
}

// continuation returns a scratch list for the records from the pending step on. If that step is in
// the middle of an election or a reorder, the list starts with an open phase for the remainder.
func (l *PhaseLog) continuation(f *frame.Frame) *phaseList {
	scratch := &phaseList{Topic: l.Topic, isrReportStarted: l.isrReportStarted}
	if f.History.BeginsPhase(f.PendingStep) || isReorder(f.PendingStep) {
		return scratch
	}

	remainder := &scratch.unlisted
	switch current := l.current(); {
	case current.Reorders > 0:
		remainder.Effect = f.PendingStep
		remainder.Reorders = 1
	case current.Election != nil && f.PendingStep.Grain() == model.TransitionGrain:
		remainder.Election = current.Election
	default:
		return scratch
	}
	remainder.IsRemainder = true
	scratch.state.open = true
	return scratch
}

// readFirstPhase reads a forecast into l, which must be a scratch list, and returns the forecast's
// first phase. It returns the zero Phase if that phase doesn't concern the list's topic.
func (l *phaseList) readFirstPhase(forecast *frame.Forecast) Phase {
	for i := range forecast.Records {
		r := &forecast.Records[i]
		if r.SteppedOver {
			// This record belongs to an ISR report that the debugger will run through.
			break
		}
		l.addRecord(r, i, 1+forecast.Repeats[i])
		if i > 0 && l.startedAt(i) {
			break
		}
	}

	// The loop also reads the first record of the second phase, which may be the only one listed.
	if l.Phases == nil || l.Phases[0].First > 0 {
		return Phase{}
	}

	p := l.Phases[0]
	p.Inferred = false // in a forecast, Inferred only means that a ZooKeeper read comes first
	return p
}
