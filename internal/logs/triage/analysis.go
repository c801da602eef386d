package triage

import (
	"cmp"
	"fmt"
	"time"

	"kstate/internal/logs/kafkalog"
)

// An analysis decides which problems are still current after all lines have been read.
//
// Its input is the history: each broker's runs (process lifetimes), and a tally of the lines about
// each problem in each run. Kafka rarely logs that a problem is over, so the analysis also relies on
// indirect evidence: a broker that keeps running without repeating the message, or a later start
// that succeeds. Its main result is a status for each tally.
type analysis struct {
	*history
	extent  Extent
	logEnds map[kafkalog.Writer]kafkalog.LogEnd

	causeGraph
	inCrashStreak map[*run]bool // the set of runs in any broker's unresolvedStreak
}

// A status is the state of a problem at the end of the logs. Lower values are more serious.
type status uint8

const (
	needsAction status = iota
	maybeOver          // the log ends too early to show the problem's end, or another log would show it
	unfinished         // a deletion or reassignment that may be in progress, or have ended in another log
	earlier            // the problem is over
)

const (
	// manyBursts is more bursts of a problem than a rolling restart causes between two brokers.
	manyBursts = 5
	// flappingCount is how often a problem must occur before its latest end stops being reassuring.
	flappingCount = 3
	// firstRequestsDelay is the time within which a broker that has started gets its replicas from
	// the controller.
	firstRequestsDelay = 30 * time.Second
)

// statusOf returns t's status and the evidence for it, as a phrase for the user. The evidence is empty
// if there is nothing to add to the description of t's kind.
func (a *analysis) statusOf(t *tally) (status, string) {
	if t.kind.losesRecords {
		return needsAction, ""
	}
	if evidence := a.recurrenceEvidence(t); evidence != "" {
		return needsAction, evidence
	}
	ended, evidence := a.hasEnded(t)
	if ended {
		return earlier, evidence
	}

	// A controller may fail to connect to its own broker while that is starting, but no start takes
	// this long to open its listener.
	if t.isToOwnBroker() && !t.lastWasUnanswered && t.burstLength() > firstRequestsDelay {
		return needsAction, evidence
	}
	if why := a.whyEndMayBeMissing(t); why != "" {
		return maybeOver, why
	}
	if t.kind.course == transient && !a.isFatal(t) {
		return a.statusOfTransient(t, evidence)
	}

	if start := a.restartTimeAfter(t.run); start != never && evidence == "" {
		evidence = a.startText(t.broker, start) + ", and has not logged it since"
	}
	return needsAction, evidence
}

// recurrenceEvidence returns the evidence that a problem keeps coming back, or "" if there is none. Such a
// problem needs action even if its latest occurrence has ended.
func (a *analysis) recurrenceEvidence(t *tally) string {
	// The last burst of a series decides for all of them.
	if t.nextBurst != nil && t.nextBurst.burst.number > 0 {
		return a.recurrenceEvidence(t.nextBurst)
	}

	if a.inCrashStreak[t.run] && a.stoppedBy[t.run] == t.kind {
		return "run after run has ended by it"
	}

	quiet := a.uptimeSince(t)
	hasManyBursts := t.kind.isRepeated() && t.burst.number >= manyBursts
	if hasManyBursts && quiet < 2*t.burst.pause {
		return "it keeps coming back, last after " + roughly(t.burst.pause)
	}

	partitions := max(1, len(t.partitions), len(t.resolved))
	isFlapping := t.kind.ifFlapping != "" && t.lines >= flappingCount*partitions
	if isFlapping && t.run.isLatest() && quiet < t.kind.longestPause() {
		return t.kind.ifFlapping
	}
	return ""
}

// hasEnded reports whether the logs show that a problem is over. There may be evidence in either case.
func (a *analysis) hasEnded(t *tally) (ended bool, evidence string) {
	kind := t.kind

	// Look for lines that show the end.
	if len(t.resolved) > 0 && len(t.partitions) == 0 {
		return true, string(kind.end.perPartition)
	}
	check := kind.end.check
	if check == nil {
		check = endedByLine
	}
	ended, evidence = check(a, t)
	if ended {
		return true, evidence
	}
	if t.nextBurst != nil {
		return true, "it then paused for " + roughly(elapsed(t.lastAt, t.nextBurst.firstAt))
	}

	// A later start ends a problem of the broker's process. If each start brings the problem back,
	// the broker must also have run for long enough to show it.
	quiet := a.uptimeSince(t)
	start := a.restartTimeAfter(t.run)
	lastsUntilRestart := kind.course == persistent && kind.end.check == nil && !kind.isRepeated()
	endsWithRun := a.isFatal(t) || lastsUntilRestart
	mayYetRecur := kind.recursAtStart && quiet < firstRequestsDelay
	if endsWithRun && start != never && !mayYetRecur {
		return true, a.startText(t.broker, start)
	}

	// A message that Kafka repeats is over once a running broker has stopped logging it.
	if kind.isRepeated() && quiet > max(t.repeatInterval(), 2*t.burst.longestGap) {
		return true, "the broker has run for " + roughly(quiet) + " without logging it again"
	}
	return false, evidence
}

// statusOfTransient returns the status of a problem that normally ends by itself, but whose end the
// logs don't show. It needs action once it has outlasted its grace period.
func (a *analysis) statusOfTransient(t *tally, evidence string) (status, string) {
	kind := t.kind
	gracePeriod := cmp.Or(kind.gracePeriod, defaultGracePeriod)

	// If Kafka logs the problem only once, measure how long the line that ends it has been missing.
	if !kind.isRepeated() {
		if kind.end.check == nil {
			return earlier, "it ends by itself"
		}
		quiet := a.uptimeSince(t)
		wouldShowEnd := t.run.isOngoing() && !t.mayHaveNewLeaders()
		if wouldShowEnd && quiet >= gracePeriod {
			return needsAction, evidence + ", " + roughly(quiet) + " later"
		}
		return maybeOver, evidence
	}

	// Otherwise, measure how long Kafka has been repeating it.
	lasted := t.burstLength()
	runHasEnded := !t.run.isLatest() || t.run.phase >= stopped || a.lostAt(t.broker) != never
	switch {
	case lasted >= gracePeriod:
		return needsAction, cmp.Or(evidence, "it has lasted for "+roughly(lasted)+", longer than it normally does")
	case runHasEnded:
		return earlier, "it was brief, and that run of the broker has ended"
	case evidence == "" && lasted < kind.repeatsWithin:
		return maybeOver, "Kafka logs this at least every " + roughly(t.repeatInterval()) +
			" while it lasts, so it is over if the broker is running and has not logged it again"
	}
	return maybeOver, evidence
}

func (t *tally) burstLength() time.Duration { return elapsed(t.burst.beganAt, t.lastAt) }

// mayHaveNewLeaders reports whether the controller has since sent a new state for each of t's
// partitions. If so, a follower's return to the ISR may be in the log of another leader.
func (t *tally) mayHaveNewLeaders() bool {
	for tp, pt := range t.partitions {
		if !t.wasResetSince(tp, pt) {
			return false
		}
	}
	return len(t.partitions) > 0
}

// summarizeLaterRuns sets nextReadyAt and longestLaterUptime in each of b's runs. A run whose start
// is missing from the logs counts as having become ready if it lasted for long enough.
func (a *analysis) summarizeLaterRuns(b *broker) {
	const longestFailedStart = 5 * time.Minute
	for r := b.lastRun; r != nil; r = r.previous {
		mayHaveStarted := r.startIsMissing && !r.becameReady() && r.phase != failed
		if mayHaveStarted && elapsed(r.launchedAt, a.servedUntil(r)) > longestFailedStart {
			r.readyAt = r.launchedAt
		}

		if previous := r.previous; previous != nil {
			previous.nextReadyAt = r.nextReadyAt
			if r.becameReady() {
				previous.nextReadyAt = r.readyAt
			}
			previous.longestLaterUptime = max(a.uptime(r), r.longestLaterUptime)
		}
	}
}

// logEnd returns the time at which b's log ends, or the end of the requested range if that is earlier.
func (a *analysis) logEnd(b *broker) int64 {
	lastLineAt := max(a.logEnds[b.Writer].At, b.lastRun.lastLineAt)
	return min(lastLineAt, a.extent.To)
}

// continuesPastExtent reports whether b's log goes on after the requested time range.
func (a *analysis) continuesPastExtent(b *broker) bool {
	return a.logEnds[b.Writer].At > a.extent.To
}

// servedUntil returns the last time at which r is known to have been working.
func (a *analysis) servedUntil(r *run) int64 {
	switch {
	case r.beganToStop():
		return r.stoppingAt
	case !r.isLatest(): // the process was killed, which no line records
		return r.lastLineAt
	}
	return a.logEnd(r.broker)
}

func (a *analysis) uptime(r *run) time.Duration {
	if !r.becameReady() {
		return 0
	}
	return elapsed(r.readyAt, a.servedUntil(r))
}

// uptimeSince returns the longest time for which the broker has run after t's last line, in the same
// run or a later one. Downtime doesn't count, because a stopped broker's silence proves nothing.
func (a *analysis) uptimeSince(t *tally) time.Duration {
	return max(elapsed(t.lastAt, a.servedUntil(t.run)), t.run.longestLaterUptime)
}

// restartTimeAfter returns when the broker first completed a start after r, or never. If the broker's own
// log doesn't show a start, a controller's log may.
func (a *analysis) restartTimeAfter(r *run) int64 {
	if r.nextReadyAt != never {
		return r.nextReadyAt
	}
	return a.reregisteredAt(r.broker)
}

// reregisteredAt returns when a controller saw b come back after the stop that ends b's log, or never.
func (a *analysis) reregisteredAt(b *broker) int64 {
	m := a.memberships[b.Broker]
	end := a.logEnd(b)
	if m == nil || b.lastRun.phase < stopped || m.registeredAt <= end {
		return never
	}

	// The first list of live brokers may still include the session of the process that just stopped.
	mayBeOldSession := m.registeredAt == a.firstListingAt && m.registeredAt < end+sameIncidentMillis
	if mayBeOldSession {
		return never
	}
	return m.registeredAt
}

// lostAt returns when a controller lost b after the end of b's log. It returns never if no
// controller did, or if the broker has come back.
func (a *analysis) lostAt(b *broker) int64 {
	end := a.logEnd(b)
	if a.continuesPastExtent(b) { // the later lines may all belong to the next start
		end = b.lastRun.lastLineAt
	}

	if m := a.memberships[b.Broker]; m != nil && !m.live && m.lostAt >= end {
		return m.lostAt
	}
	return never
}

// startText says that b started at the given time, or by that time if the start wasn't logged.
func (a *analysis) startText(b *broker, start int64) string {
	if b.runAt(start).startIsMissing {
		return "the broker was running again by " + a.clock(start)
	}
	return "the broker started at " + a.clock(start)
}

func (a *analysis) clock(at int64) string { return a.extent.Clock(at) }

// roughly formats d in whole seconds, minutes or hours.
func roughly(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 2*time.Hour:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
	return fmt.Sprintf("%.0f h", d.Hours())
}
