package triage

import (
	"fmt"
	"time"
)

// This file works out when each broker was running, from its own log and from the controller's. A run
// is one lifetime of a broker's process, and it is ready once its startup has completed. Times are
// Unix milliseconds. An event that the logs don't show has the time `never`.

// summarizeLaterRuns sets run.later in each of b's runs. A run whose start is missing from the logs
// counts as having become ready if it lasted for long enough.
func (a *analysis) summarizeLaterRuns(b *broker) {
	const longestFailedStart = 5 * time.Minute
	for r := b.lastRun; r != nil; r = r.previous {
		mayHaveStarted := r.startIsMissing && !r.becameReady() && r.phase != failed
		if mayHaveStarted && elapsed(r.launchedAt, a.servedUntil(r)) > longestFailedStart {
			r.readyAt = r.launchedAt
		}

		if previous := r.previous; previous != nil {
			previous.later.firstReadyAt = r.later.firstReadyAt
			if r.becameReady() {
				previous.later.firstReadyAt = r.readyAt
			}
			previous.later.longestUptime = max(a.uptime(r), r.later.longestUptime)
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
	return max(elapsed(t.lastAt, a.servedUntil(t.run)), t.run.later.longestUptime)
}

// restartTimeAfter returns when the broker first completed a start after r, or never. If the broker's own
// log doesn't show a start, a controller's log may.
func (a *analysis) restartTimeAfter(r *run) int64 {
	if r.later.firstReadyAt != never {
		return r.later.firstReadyAt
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
