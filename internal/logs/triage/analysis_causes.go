package triage

import (
	"slices"
	"time"
)

// How far apart a cause and its effect may be logged, in ms.
const (
	sameIncidentMillis = 60_000
	momentMillis       = 5_000 // if the effect comes first, and healthy brokers log it too
)

// linkCauses returns the tallies that are no effect of another, and notes the effects of each.
func (j *analysis) linkCauses() (causes []*tally) {
	for _, t := range j.tallies {
		cause := causeOf(t)
		if cause == t {
			causes = append(causes, t)
		} else {
			j.effects[cause] = append(j.effects[cause], t)
		}
		isFirst := j.stoppedBy[t.run] == nil
		if isFirst && (t.fatal || j.precedesEnd(t)) {
			j.stoppedBy[t.run] = cause.kind
		}
	}
	return causes
}

// precedesEnd reports whether a run was stopped or killed right after a problem that can end one, such as a lack of heap.
func (j *analysis) precedesEnd(t *tally) bool {
	hasEnded := t.run.next != nil || t.run.stoppingAt != 0
	return t.kind.causes&resourceSymptoms == resourceSymptoms && hasEnded && millis(j.servedUntil(t.run)-t.lastAt) < shortRun
}

// isFatal reports whether a problem or one of its effects has ended a run.
func (j *analysis) isFatal(t *tally) bool {
	return t.fatal || slices.ContainsFunc(j.effects[t], func(effect *tally) bool { return effect.fatal })
}

// causeOf is the tally from which another one follows, or else that one itself.
func causeOf(t *tally) *tally {
	for t.kind.effectOf != 0 { // the table has no cycles, see its test
		cause := directCause(t)
		if cause == nil {
			break
		}
		t = cause
	}
	return t
}

// directCause looks in the same run. A start that fails may also do so by what has ended the run before.
func directCause(t *tally) *tally {
	candidates := t.run.tallies
	if t.run.readyAt == 0 && t.run.previous != nil {
		candidates = slices.Concat(t.run.previous.tallies, candidates)
	}
	for _, cause := range candidates {
		if cause.explains(t) {
			return cause
		}
	}
	return nil
}

// explains reports whether another tally of the same broker is an effect of this one.
func (t *tally) explains(other *tally) bool {
	otherPeer := t.peer != unknown && other.peer != unknown && t.peer != other.peer
	otherDir := t.dir != "" && other.dir != "" && t.dir != other.dir
	switch {
	case t.kind.causes&other.kind.effectOf == 0, t.kind == other.kind:
		return false
	case otherPeer && !t.sharesOwnCertificate(other), otherDir && !other.fatal:
		return false
	case t.kind.course == transient && other.fatal:
		return false
	case t.kind.causes&other.kind.effectOf == stalledBroker && other.burst.beganAt > t.lastAt+momentMillis: // it wakes up to all at once
		return false
	case other.kind.course == transient: // healthy brokers log it too, and if it outlives the cause, it has another one
		return other.burst.beganAt >= t.firstAt-momentMillis && other.lastAt <= t.lastAt+sameIncidentMillis
	case other.kind.repeatsWithin > 0:
		return other.burst.beganAt >= t.firstAt-sameIncidentMillis && other.lastAt <= t.lastAt+sameIncidentMillis
	}
	return other.firstAt >= t.firstAt-sameIncidentMillis && other.firstAt <= t.lastAt+sameIncidentMillis
}

// sharesOwnCertificate reports whether one of two failed handshakes is a controller's with its own broker. The
// certificate that fails there is also the one that it shows to all others.
func (t *tally) sharesOwnCertificate(other *tally) bool {
	self := t.broker.Broker
	return other.kind.effectOf&failedHandshake != 0 && (t.peer == self || other.peer == self)
}

// A broker is in a loop once so many starts have each come within shortRun of the one before.
const (
	startsOfALoop = 4
	shortRun      = 5 * time.Minute
)

// findLoops counts the series of short runs. If an error has ended a run, that is the problem instead.
func (j *analysis) findLoops(b *broker) (loops []*tally) {
	followsShortRun := func(r *run) bool {
		before := r.previous
		if before == nil || before.launchedAt <= j.from || before.phase == unknownPhase {
			return false
		}
		byError := j.stoppedBy[before] != nil && j.stoppedBy[before] != uncleanStop
		return !byError && millis(r.launchedAt-before.launchedAt) <= shortRun
	}
	for r := b.lastRun; r != nil; r = r.previous {
		loop := tally{tallyKey: tallyKey{kind: startLoop, broker: b, peer: unknown}, run: r, lines: 1, lastAt: r.launchedAt}
		for ; followsShortRun(r); r = r.previous {
			loop.lines++
		}
		loop.firstAt = r.launchedAt
		if loop.lines >= startsOfALoop {
			loops = append(loops, &loop)
		}
	}
	return loops
}
