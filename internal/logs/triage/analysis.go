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
//
// A burst is a series of lines about a problem without a long gap. A problem that comes and goes has
// many bursts, and a lasting one has a single long burst.
type analysis struct {
	*history
	extent  Extent
	logEnds map[kafkalog.Writer]kafkalog.LogEnd

	causeGraph
	inCrashStreak map[*run]bool // the set of runs in any broker's unresolvedStreak
}

// The evidence for a status, as shown to the user. Each %s is a duration.
const (
	evidenceCrashStreak   = "run after run has ended by it"
	evidenceManyBursts    = "it keeps coming back, last after %s"
	evidencePaused        = "it then paused for %s"
	evidenceSilence       = "the broker has run for %s without logging it again"
	evidenceEndsByItself  = "it ends by itself"
	evidenceTooLong       = "it has lasted for %s, longer than it normally does"
	evidenceBriefInOldRun = "it was brief, and that run of the broker has ended"
	evidenceTooEarly      = "Kafka logs this at least every %s while it lasts, so it is over if the broker is running and has not logged it again"
)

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
	// maxListenerDelay is the time within which a starting broker opens its listener.
	maxListenerDelay = 30 * time.Second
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
	cannotConnectToSelf := t.isToOwnBroker() && !t.lastWasUnanswered
	if cannotConnectToSelf && t.burstLength() > maxListenerDelay {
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

// recurrenceEvidence returns the evidence that a problem keeps coming back, or "" if there is none.
// Such a problem needs action even if its latest occurrence has ended.
func (a *analysis) recurrenceEvidence(t *tally) string {
	// The last burst of a series decides for all of them.
	if t.nextBurst != nil && t.nextBurst.burst.number > 0 {
		return a.recurrenceEvidence(t.nextBurst)
	}

	if a.inCrashStreak[t.run] && a.stoppedBy[t.run] == t.kind {
		return evidenceCrashStreak
	}

	silence := a.uptimeSince(t)
	hasManyBursts := t.kind.isRepeated() && t.burst.number >= manyBursts
	if hasManyBursts && silence < 2*t.burst.pause {
		return fmt.Sprintf(evidenceManyBursts, roughly(t.burst.pause))
	}

	// A problem flaps if it has occurred several times for each partition, on average.
	partitions := max(1, len(t.partitions), len(t.resolved))
	isFlapping := t.kind.ifFlapping != "" && t.lines >= flappingCount*partitions
	if isFlapping && t.run.isLatest() && silence < t.kind.longestPause() {
		return t.kind.ifFlapping
	}
	return ""
}

// hasEnded reports whether the logs show that a problem is over. There may be evidence in either case.
func (a *analysis) hasEnded(t *tally) (ended bool, evidence string) {
	allPartitionsResolved := len(t.resolved) > 0 && len(t.partitions) == 0
	if allPartitionsResolved {
		return true, string(t.kind.end.perPartition)
	}

	check := t.kind.end.check
	if check == nil {
		check = endedByLine
	}
	ended, evidence = check(a, t)

	switch {
	case ended:
		return true, evidence
	case t.nextBurst != nil:
		return true, fmt.Sprintf(evidencePaused, roughly(elapsed(t.lastAt, t.nextBurst.firstAt)))
	case a.endedByRestart(t):
		return true, a.startText(t.broker, a.restartTimeAfter(t.run))
	case a.endedBySilence(t):
		return true, fmt.Sprintf(evidenceSilence, roughly(a.uptimeSince(t)))
	}
	return false, evidence
}

// endedByRestart reports whether t was a problem of a process that a later start has replaced. If each
// start brings the problem back, the broker must also have run for long enough to show it.
func (a *analysis) endedByRestart(t *tally) bool {
	kind := t.kind
	lastsUntilRestart := kind.course == persistent && kind.end.check == nil && !kind.isRepeated()
	endsWithRun := a.isFatal(t) || lastsUntilRestart
	mayYetRecur := kind.recursAtStart && a.uptimeSince(t) < firstRequestsDelay
	return endsWithRun && !mayYetRecur && a.restartTimeAfter(t.run) != never
}

// endedBySilence reports whether a running broker has stopped logging a message that Kafka repeats.
func (a *analysis) endedBySilence(t *tally) bool {
	return t.kind.isRepeated() && a.uptimeSince(t) > max(t.repeatInterval(), 2*t.burst.longestGap)
}

// statusOfTransient returns the status of a problem that normally ends by itself, but whose end the
// logs don't show. It needs action once it has outlasted its grace period.
func (a *analysis) statusOfTransient(t *tally, evidence string) (status, string) {
	kind := t.kind
	gracePeriod := cmp.Or(kind.gracePeriod, defaultGracePeriod)

	// If Kafka logs the problem only once, measure how long the line that ends it has been missing.
	if !kind.isRepeated() {
		if kind.end.check == nil {
			return earlier, evidenceEndsByItself
		}
		silence := a.uptimeSince(t)
		wouldShowEnd := t.run.isOngoing() && !t.mayHaveNewLeaders()
		if wouldShowEnd && silence >= gracePeriod {
			return needsAction, evidence + ", " + roughly(silence) + " later"
		}
		return maybeOver, evidence
	}

	// Otherwise, measure how long Kafka has been repeating it.
	lasted := t.burstLength()
	runHasEnded := !t.run.isLatest() || t.run.phase >= stopped || a.lostAt(t.broker) != never
	switch {
	case lasted >= gracePeriod:
		return needsAction, cmp.Or(evidence, fmt.Sprintf(evidenceTooLong, roughly(lasted)))
	case runHasEnded:
		return earlier, evidenceBriefInOldRun
	case evidence == "" && lasted < kind.repeatsWithin:
		return maybeOver, fmt.Sprintf(evidenceTooEarly, roughly(t.repeatInterval()))
	}
	return maybeOver, evidence
}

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
