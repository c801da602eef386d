package triage

import "slices"

// One fault usually makes a broker log several problems. A full disk, for example, fails a log
// directory, which in turn stops the broker. This file groups such problems under their root cause,
// so that the summary reports them as one.
//
// It compares tallies. A tally counts the lines about one problem during one run, which is one
// lifetime of a broker's process.

const (
	// sameIncidentMillis is how far apart the lines about one incident may be logged.
	sameIncidentMillis = 60_000
	// simultaneousMillis is the tighter limit for lines that are expected at practically the same time.
	simultaneousMillis = 5_000
)

// A causeGraph says which problems caused other problems, and which ended a run.
type causeGraph struct {
	rootCauses []*tally              // the tallies that are not an effect of another
	effects    map[*tally][]*tally   // the direct and indirect effects of each root cause
	stoppedBy  map[*run]*problemKind // the root cause that made a run fail or get killed
}

func (a *analysis) buildCauseGraph() causeGraph {
	g := causeGraph{effects: map[*tally][]*tally{}, stoppedBy: map[*run]*problemKind{}}
	for _, t := range a.tallies {
		root := rootCauseOf(t)
		if root == t {
			g.rootCauses = append(g.rootCauses, t)
		} else {
			g.effects[root] = append(g.effects[root], t)
		}

		// The first problem that could have ended a run gets the blame.
		if g.stoppedBy[t.run] == nil && a.mayHaveEndedRun(t) {
			g.stoppedBy[t.run] = root.kind
		}
	}
	return g
}

// mayHaveEndedRun reports whether t made the broker exit, or is a lack of a resource, such as heap,
// soon after which the broker was stopped or killed.
func (a *analysis) mayHaveEndedRun(t *tally) bool {
	const maxSurvivalMillis = 5 * 60_000
	if t.fatal {
		return true
	}
	lacksResource := t.kind.links.leadsTo&resourceSymptoms == resourceSymptoms
	return lacksResource && !t.run.isOngoing() && a.servedUntil(t.run)-t.lastAt < maxSurvivalMillis
}

// isFatal reports whether a problem or one of its effects has ended a run.
func (g *causeGraph) isFatal(t *tally) bool {
	return t.fatal || slices.ContainsFunc(g.effects[t], func(effect *tally) bool { return effect.fatal })
}

// rootCauseOf follows the chain of causes from t and returns its last tally, which may be t itself.
// TestNoProblemIsItsOwnCause checks that the table has no cycles.
func rootCauseOf(t *tally) *tally {
	for t.kind.links.followsFrom != 0 {
		cause := directCauseOf(t)
		if cause == nil {
			break
		}
		t = cause
	}
	return t
}

// directCauseOf returns the first tally of the same run that may have caused t, or nil. For a run
// that never became ready it also searches the previous run, whose problem may have failed the start.
func directCauseOf(t *tally) *tally {
	candidates := t.run.tallies
	if !t.run.becameReady() && t.run.previous != nil {
		candidates = slices.Concat(t.run.previous.tallies, candidates)
	}

	for _, cause := range candidates {
		if mayCause(cause, t) {
			return cause
		}
	}
	return nil
}

// mayCause reports whether one problem of a broker is plausibly the cause of another.
func mayCause(cause, effect *tally) bool {
	return linkingSymptoms(cause, effect) != 0 &&
		cause.kind != effect.kind &&
		peersAgree(cause, effect) &&
		directoriesAgree(cause, effect) &&
		isSeriousEnough(cause, effect) &&
		timesAgree(cause, effect)
}

// linkingSymptoms returns the symptoms through which the table of problems links cause to effect.
func linkingSymptoms(cause, effect *tally) symptom {
	return cause.kind.links.leadsTo & effect.kind.links.followsFrom
}

// peersAgree reports whether both problems concern the same other broker, as far as they name one.
func peersAgree(cause, effect *tally) bool {
	if cause.peer == unknown || effect.peer == unknown || cause.peer == effect.peer {
		return true
	}

	// A controller also connects to its own broker. If that handshake fails, the certificate at fault
	// is the one that it presents to all other brokers too.
	self := cause.broker.Broker
	isHandshake := effect.kind.links.followsFrom&failedHandshake != 0
	return isHandshake && (cause.peer == self || effect.peer == self)
}

// directoriesAgree reports whether both problems concern the same log directory, as far as they name
// one. An exit concerns the whole broker, whichever directory it names.
func directoriesAgree(cause, effect *tally) bool {
	return cause.dir == "" || effect.dir == "" || cause.dir == effect.dir || effect.fatal
}

// isSeriousEnough rules out a problem that ends by itself as the cause of an exit.
func isSeriousEnough(cause, effect *tally) bool {
	return cause.kind.course != transient || !effect.fatal
}

// timesAgree reports whether effect was logged at about the same time as cause. A transient or
// repeated effect must also end with the cause, because one that outlives it has another cause.
func timesAgree(cause, effect *tally) bool {
	// A broker notices all the effects of a stall at once, when it wakes up.
	isStall := linkingSymptoms(cause, effect) == stalledBroker
	if isStall && effect.burst.beganAt > cause.lastAt+simultaneousMillis {
		return false
	}

	earliest := cause.firstAt - sameIncidentMillis
	latest := cause.lastAt + sameIncidentMillis
	switch {
	case effect.kind.course == transient:
		// Healthy brokers log this too, so it must not begin noticeably before the cause.
		return effect.burst.beganAt >= cause.firstAt-simultaneousMillis && effect.lastAt <= latest
	case effect.kind.isRepeated():
		return effect.burst.beganAt >= earliest && effect.lastAt <= latest
	}
	return effect.firstAt >= earliest && effect.firstAt <= latest
}
