package triage

import "time"

// This file finds brokers that keep going down. It compares a broker's runs, which are the lifetimes
// of its process, and looks for two patterns:
//
//   - In a crash streak, the same problem has ended several runs in a row. That problem needs action
//     even if the broker is up at the moment.
//   - In a restart loop, the broker is started again and again, though no logged error ended its runs.

// unresolvedStreak returns the runs of b's latest crash streak, newest first. It returns nil if there
// is no streak, or if the problem seems to be over.
func (a *analysis) unresolvedStreak(b *broker) []*run {
	newest := b.lastRun
	if a.stoppedBy[newest] == nil {
		newest = newest.previous
	}
	kind := a.stoppedBy[newest]
	if kind == nil {
		return nil
	}

	var streak []*run
	for r := newest; a.stoppedBy[r] == kind; r = r.previous {
		streak = append(streak, r)
	}
	if len(streak) < 2 {
		return nil
	}

	if newest == b.lastRun || a.mayCrashAgain(b.lastRun, streak, kind) {
		return streak
	}
	return nil
}

// mayCrashAgain reports whether the problem that ended the runs of streak may yet end the current run,
// which follows them. A problem that only prevented starts is over once a start succeeds. One that
// ended working runs is over only once the broker has run for twice as long as they did.
func (a *analysis) mayCrashAgain(current *run, streak []*run, kind *problemKind) bool {
	var workingRuns int
	var longest time.Duration
	for _, r := range streak {
		if r.becameReady() {
			workingRuns++
			longest = max(longest, longestPossibleUptime(r))
		}
	}

	minRuns := 2
	if kind == uncleanStop { // an operator may well kill a broker twice
		minRuns = 3
	}
	return workingRuns >= minRuns && !current.beganToStop() && a.uptime(current) < 2*longest
}

// longestPossibleUptime returns how long r may have worked, given that it became ready and that
// another run follows it. A killed process logs no end, so it may have lasted until the next launch.
func longestPossibleUptime(r *run) time.Duration {
	if r.beganToStop() {
		return elapsed(r.readyAt, r.stoppingAt)
	}
	return elapsed(r.readyAt, r.next.launchedAt)
}

// A restart loop has at least minLoopStarts starts, each within maxLoopInterval of the one before.
const (
	minLoopStarts   = 4
	maxLoopInterval = 5 * time.Minute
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
	return !endedByError && elapsed(previous.launchedAt, r.launchedAt) <= maxLoopInterval
}
