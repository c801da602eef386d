package triage

import (
	"slices"
	"time"
)

// One fault usually makes a broker log several problems. A full disk, for example, fails a log
// directory, which in turn stops the broker. This file groups such problems under their root cause,
// so that the summary reports them as one. It also finds brokers that keep failing or restarting.

const (
	// sameIncidentMillis is how far apart the lines about one incident may be logged.
	sameIncidentMillis = 60_000
	// momentMillis is the tighter limit for lines that are expected at practically the same time.
	momentMillis = 5_000
)

// linkCauses fills in a.effects and a.stoppedBy. It returns the root causes, which are the tallies
// that are not an effect of another.
func (a *analysis) linkCauses() (causes []*tally) {
	for _, t := range a.tallies {
		cause := rootCause(t)
		if cause == t {
			causes = append(causes, t)
		} else {
			a.effects[cause] = append(a.effects[cause], t)
		}

		// The first problem that could have ended a run gets the blame.
		if a.stoppedBy[t.run] == nil && (t.fatal || a.precedesEnd(t)) {
			a.stoppedBy[t.run] = cause.kind
		}
	}
	return causes
}

// precedesEnd reports whether t is a lack of a resource, such as heap, soon after which the broker
// was stopped or killed.
func (a *analysis) precedesEnd(t *tally) bool {
	lacksResource := t.kind.links.leadsTo&resourceSymptoms == resourceSymptoms
	return lacksResource && !t.run.isOngoing() && millis(a.servedUntil(t.run)-t.lastAt) < shortRun
}

// isFatal reports whether a problem or one of its effects has ended a run.
func (a *analysis) isFatal(t *tally) bool {
	return t.fatal || slices.ContainsFunc(a.effects[t], func(effect *tally) bool { return effect.fatal })
}

// rootCause follows the chain of causes from t and returns its last tally, which may be t itself.
// TestNoProblemIsItsOwnCause checks that the table has no cycles.
func rootCause(t *tally) *tally {
	for t.kind.links.followsFrom != 0 {
		cause := directCause(t)
		if cause == nil {
			break
		}
		t = cause
	}
	return t
}

// directCause returns the first tally of the same run that explains t, or nil. For a run that never
// became ready it also searches the previous run, whose problem may have made the start fail too.
func directCause(t *tally) *tally {
	candidates := t.run.tallies
	if !t.run.becameReady() && t.run.previous != nil {
		candidates = slices.Concat(t.run.previous.tallies, candidates)
	}

	for _, cause := range candidates {
		if cause.explains(t) {
			return cause
		}
	}
	return nil
}

// explains reports whether effect, a tally of the same broker, is plausibly a consequence of t.
func (t *tally) explains(effect *tally) bool {
	symptoms := t.kind.links.leadsTo & effect.kind.links.followsFrom
	if symptoms == 0 || t.kind == effect.kind {
		return false
	}

	// The two must concern the same peer and directory, as far as they name one.
	peersDiffer := t.peer != unknown && effect.peer != unknown && t.peer != effect.peer
	if peersDiffer && !t.sharesOwnCertificate(effect) {
		return false
	}
	dirsDiffer := t.dir != "" && effect.dir != "" && t.dir != effect.dir
	if dirsDiffer && !effect.fatal {
		return false
	}

	if t.kind.course == transient && effect.fatal {
		return false
	}
	// A broker notices all the effects of a stall at once, when it wakes up.
	if symptoms == stalledBroker && effect.burst.beganAt > t.lastAt+momentMillis {
		return false
	}
	return t.coincidesWith(effect)
}

// coincidesWith reports whether effect was logged at about the same time as t. A transient or
// repeated effect must also end with t, because one that outlives it has another cause.
func (t *tally) coincidesWith(effect *tally) bool {
	earliest := t.firstAt - sameIncidentMillis
	latest := t.lastAt + sameIncidentMillis
	switch {
	case effect.kind.course == transient:
		// Healthy brokers log this too, so it must not begin noticeably before the cause.
		return effect.burst.beganAt >= t.firstAt-momentMillis && effect.lastAt <= latest
	case effect.kind.isRepeated():
		return effect.burst.beganAt >= earliest && effect.lastAt <= latest
	}
	return effect.firstAt >= earliest && effect.firstAt <= latest
}

// sharesOwnCertificate reports whether one of two failed handshakes is between a controller and its
// own broker. The certificate that fails there is the same one that it presents to all other brokers.
func (t *tally) sharesOwnCertificate(effect *tally) bool {
	self := t.broker.Broker
	return effect.kind.links.followsFrom&failedHandshake != 0 && (t.peer == self || effect.peer == self)
}

// markStreak adds b's most recent runs to a.inStreak if the same problem ended each of them, and
// may not be over. A problem that prevents starts is over once a start succeeds. But one that ends
// runs after they became ready is over only once the broker has run for twice as long as they did.
func (a *analysis) markStreak(b *broker) {
	r := b.lastRun
	if a.stoppedBy[r] == nil {
		r = r.previous
	}
	kind := a.stoppedBy[r]
	if kind == nil {
		return
	}

	var streak []*run
	var readyRuns int
	var longestUptime time.Duration
	for ; a.stoppedBy[r] == kind; r = r.previous {
		streak = append(streak, r)
		if r.becameReady() && !r.isLatest() {
			endedAt := r.next.launchedAt
			if r.beganToStop() {
				endedAt = r.stoppingAt
			}
			readyRuns++
			longestUptime = max(longestUptime, millis(endedAt-r.readyAt))
		}
	}
	if len(streak) < 2 {
		return
	}

	// Two unclean stops are no pattern yet, because an operator may well kill a broker twice.
	isPattern := readyRuns >= flappingCount || (readyRuns >= 2 && kind != uncleanStop)
	mayHappenAgain := isPattern && !b.lastRun.beganToStop() && a.uptime(b.lastRun) < 2*longestUptime
	if a.stoppedBy[b.lastRun] == kind || mayHappenAgain {
		for _, r := range streak {
			a.inStreak[r] = true
		}
	}
}

// A restart loop is a series of at least minLoopStarts starts, each within shortRun of the one before.
const (
	minLoopStarts = 4
	shortRun      = 5 * time.Minute
)

// findLoops returns a startLoop tally for each of b's restart loops. Each start counts as one line.
func (a *analysis) findLoops(b *broker) (loops []*tally) {
	last := b.lastRun
	for last != nil {
		first := last
		starts := 1
		for a.followsShortRun(first) {
			first = first.previous
			starts++
		}

		if starts >= minLoopStarts {
			loops = append(loops, &tally{
				tallyKey: tallyKey{kind: startLoop, broker: b, peer: unknown},
				run:      last,
				lines:    starts,
				firstAt:  first.launchedAt,
				lastAt:   last.launchedAt,
			})
		}
		last = first.previous
	}
	return loops
}

// followsShortRun reports whether r was launched soon after the previous run. A run that ended with
// a logged error doesn't count, because that error is reported instead of a loop.
func (a *analysis) followsShortRun(r *run) bool {
	previous := r.previous
	if previous == nil || previous.launchedAt <= a.from || previous.phase == unknownPhase {
		return false
	}
	endedByError := a.stoppedBy[previous] != nil && a.stoppedBy[previous] != uncleanStop
	return !endedByError && millis(r.launchedAt-previous.launchedAt) <= shortRun
}
