package triage

import (
	"cmp"
	"fmt"
	"time"

	"kstate/internal/logs/kafkalog"
)

// A analysis decides which problems are still current after all lines have been read.
type analysis struct {
	*history
	extent  Extent
	logEnds map[kafkalog.Writer]kafkalog.LogEnd

	effects   map[*tally][]*tally   // the effects of each root cause (see linkCauses)
	stoppedBy map[*run]*problemKind // the problem that made each run fail or get killed
	inStreak  map[*run]bool         // consecutive runs ended by the same problem (see markStreak)
}

// A status is the state of a problem at the end of the logs. Lower values are more serious.
type status uint8

const (
	needsAction status = iota
	maybeOver          // the log ends too early to show its end, or another log would
	unfinished         // work that may well be going on, or have ended in another log
	earlier
)

// status also returns what the status rests on, or "" if the kind says it all.
func (j *analysis) status(t *tally) (status, string) {
	if t.kind.losesRecords {
		return needsAction, ""
	}
	if evidence := j.recurrence(t); evidence != "" {
		return needsAction, evidence
	}
	ended, evidence := j.hasEnded(t)
	if ended {
		return earlier, evidence
	}
	if t.isToItself() && !t.endsUnanswered && t.lastAt-t.burst.beganAt > firstRequestsDelay.Milliseconds() { // no start takes so long to listen
		return needsAction, evidence
	}
	if why := j.whyEndMayBeMissing(t); why != "" {
		return maybeOver, why
	}
	if t.kind.course == transient && !j.isFatal(t) {
		return j.statusOfTransient(t, evidence)
	}
	if start := j.readyAfter(t.run); start != 0 && evidence == "" {
		evidence = j.startText(t.broker, start) + ", and has not logged it since"
	}
	return needsAction, evidence
}

const (
	// manyBursts is more than a rolling restart causes between two brokers.
	manyBursts = 5
	// flappingCount is how often a problem comes for the same partitions before its end is no reassurance.
	flappingCount = 3
)

// recurrence returns "" unless a problem keeps coming back, so that its last end says nothing.
func (j *analysis) recurrence(t *tally) string {
	if t.next != nil && t.next.burst.number > 0 {
		return j.recurrence(t.next)
	}
	quiet := j.quietAfter(t)
	isFlapping := t.kind.ifRecurs != "" && t.lines >= flappingCount*max(1, len(t.partitions), len(t.resolved))
	switch {
	case j.inStreak[t.run] && j.stoppedBy[t.run] == t.kind:
		return "run after run has ended by it"
	case t.kind.repeatsWithin > 0 && t.burst.number >= manyBursts && quiet < 2*t.burst.pause:
		return "it keeps coming back, last after " + roughly(t.burst.pause)
	case isFlapping && t.run.next == nil && quiet < t.kind.longestPause():
		return t.kind.ifRecurs
	}
	return ""
}

// firstRequestsDelay is by when a broker that has started has got its replicas from the controller.
const firstRequestsDelay = 30 * time.Second

// hasEnded looks for the end of a problem: a line that shows it, the silence of a running broker that would repeat it,
// or, for the broker's own problem, its next start.
func (j *analysis) hasEnded(t *tally) (ended bool, evidence string) {
	kind := t.kind
	switch {
	case len(t.resolved) > 0 && len(t.partitions) == 0:
		return true, string(kind.untilEach)
	case kind.endCheck != nil:
		ended, evidence = kind.endCheck(j, t)
	default:
		ended, evidence = endedByLine(j, t)
	}
	quiet := j.quietAfter(t)
	start := j.readyAfter(t.run)
	endsWithRun := j.isFatal(t) || (kind.course == persistent && kind.endCheck == nil && kind.repeatsWithin == 0)
	switch {
	case ended:
		return true, evidence
	case t.next != nil:
		return true, "it then paused for " + roughly(millis(t.next.firstAt-t.lastAt))
	case endsWithRun && start != 0 && (!kind.recursAtStart || quiet >= firstRequestsDelay):
		return true, j.startText(t.broker, start)
	case kind.repeatsWithin > 0 && quiet > max(t.repeatsWithin(), 2*t.burst.longestGap):
		return true, "the broker has run for " + roughly(quiet) + " without logging it again"
	}
	return false, evidence
}

// statusOfTransient is for a problem that ends by itself, and of whose end there is no sign.
func (j *analysis) statusOfTransient(t *tally, evidence string) (status, string) {
	kind := t.kind
	timeout := cmp.Or(kind.gracePeriod, defaultGracePeriod)
	if kind.repeatsWithin == 0 {
		quiet := j.quietAfter(t)
		wouldShowEnd := t.run.next == nil && t.run.stoppingAt == 0 && !t.mayHaveNewLeaders()
		switch {
		case kind.endCheck == nil:
			return earlier, "it ends by itself"
		case wouldShowEnd && quiet >= timeout:
			return needsAction, evidence + ", " + roughly(quiet) + " later"
		}
		return maybeOver, evidence
	}
	switch lasted := millis(t.lastAt - t.burst.beganAt); {
	case lasted >= timeout:
		return needsAction, cmp.Or(evidence, "it has lasted for "+roughly(lasted)+", longer than it normally does")
	case t.run.next != nil, t.run.phase >= stopped, j.lostAt(t.broker) != 0:
		return earlier, "it was brief, and that run of the broker has ended"
	case evidence == "" && lasted < kind.repeatsWithin:
		return maybeOver, "Kafka logs this at least every " + roughly(t.repeatsWithin()) + " while it lasts, so it is over if the broker is running and " +
			"has not logged it again"
	}
	return maybeOver, evidence
}

// logEnd is where a broker's log ends, or the span that is asked for.
func (j *analysis) logEnd(b *broker) int64 {
	return min(max(j.logEnds[b.Writer].At, b.lastRun.lastLineAt), j.extent.To)
}

// servedUntil is the last time at which a run is known to have worked.
func (j *analysis) servedUntil(r *run) int64 {
	switch {
	case r.stoppingAt != 0:
		return r.stoppingAt
	case r.next != nil: // it was killed, which no line records
		return r.lastLineAt
	}
	return j.logEnd(r.broker)
}

func (j *analysis) uptime(r *run) time.Duration {
	if r.readyAt == 0 {
		return 0
	}
	return millis(j.servedUntil(r) - r.readyAt)
}

// quietAfter is the longest that a run has gone on without a problem. While a broker is down, its silence proves nothing.
func (j *analysis) quietAfter(t *tally) time.Duration {
	return max(millis(j.servedUntil(t.run)-t.lastAt), t.run.longestLaterUptime)
}

// readyAfter is when a broker first finished a start after a run; 0 if it has not. If its own log has ended, a
// controller may have seen that.
func (j *analysis) readyAfter(r *run) int64 {
	return cmp.Or(r.nextReadyAt, j.reregisteredAt(r.broker))
}

// startText does not invent the time of a start that is missing.
func (j *analysis) startText(b *broker, start int64) string {
	if b.runAt(start).startIsMissing {
		return "the broker was running again by " + j.clock(start)
	}
	return "the broker started at " + j.clock(start)
}

// summarizeLaterRuns tells each run what the later ones have achieved. A run whose start is missing counts as started, once it
// has gone on for long enough.
func (j *analysis) summarizeLaterRuns(b *broker) {
	for r := b.lastRun; r != nil; r = r.previous {
		if r.startIsMissing && r.readyAt == 0 && r.phase != failed && millis(j.servedUntil(r)-r.launchedAt) > shortRun {
			r.readyAt = r.launchedAt
		}
		if before := r.previous; before != nil {
			before.nextReadyAt = cmp.Or(r.readyAt, r.nextReadyAt)
			before.longestLaterUptime = max(j.uptime(r), r.longestLaterUptime)
		}
	}
}

// lostAt is when a controller lost a broker after the end of its log; 0 if none did, or it has come back.
func (j *analysis) lostAt(b *broker) int64 {
	end := j.logEnd(b)
	if j.continuesPastExtent(b) { // the log may go on only with the next start
		end = b.lastRun.lastLineAt
	}
	if m := j.memberships[b.Broker]; m != nil && !m.live && m.lostAt >= end {
		return m.lostAt
	}
	return 0
}

// reregisteredAt is when a controller saw a broker come up after the stop with which its log ends; 0 if none did.
func (j *analysis) reregisteredAt(b *broker) int64 {
	m := j.memberships[b.Broker]
	if m == nil || b.lastRun.phase < stopped || m.registeredAt <= j.logEnd(b) {
		return 0
	}
	if mayBeOldSession := m.registeredAt == j.firstListingAt && m.registeredAt < j.logEnd(b)+sameIncidentMillis; mayBeOldSession {
		return 0
	}
	return m.registeredAt
}

func (j *analysis) clock(at int64) string { return j.extent.Clock(at) }

func roughly(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 2*time.Hour:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
	return fmt.Sprintf("%.0f h", d.Hours())
}
