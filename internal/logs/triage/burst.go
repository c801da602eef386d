package triage

import "time"

// A tally counts the lines about one problem. This file divides those lines into bursts, which are
// series of lines without a long gap. The analysis uses the bursts to tell a lasting problem, which
// has one long burst, from a recurring one, which has many.

// A burst describes the most recent uninterrupted series of log lines about a problem.
type burst struct {
	number     int // how many bursts came before it
	beganAt    int64
	pause      time.Duration // the gap before this burst
	longestGap time.Duration // the longest gap between its lines
	relapses   int           // how often the problem continued after appearing resolved
}

// advanceBurst extends t's burst to a further line, or begins a new burst if the problem had
// paused. It returns the tally for that line. A new burst of a message that Kafka repeats usually
// gets a new tally, because it may have a different cause.
func (h *history) advanceBurst(t *tally, at int64, s subjects) *tally {
	const shortestPause = time.Minute
	gap := elapsed(t.lastAt, at)
	interval := t.repeatInterval()

	// A long gap always ends the burst. A single missed repetition does so only with further evidence.
	isLongGap := gap > max(shortestPause, 2*interval)
	missedRepeat := interval > 0 && gap > interval
	isUnrelated := missedRepeat && t.isUnrelatedChange(s)
	hadRecovered := missedRepeat && h.showsRecovery(t)
	burstHasEnded := isLongGap || isUnrelated || hadRecovered
	if !burstHasEnded {
		t.burst.longestGap = max(t.burst.longestGap, gap)
		if t.sawEndLine() {
			t.burst.relapses++
		}
		return t
	}

	next := burst{number: t.burst.number + 1, beganAt: at, pause: gap}
	if isUnrelated {
		next.number = 0
	}
	hasRoom := len(h.tallies) < maxTallies/2 // the other half is reserved for new problems
	if t.kind.isRepeated() && next.number <= manyBursts && hasRoom {
		t.nextBurst = h.newTally(t.tallyKey, t.run)
		t = t.nextBurst
	}
	t.burst = next
	return t
}

// isUnrelatedChange reports whether a line of a brief, transient problem is about another partition, or
// about a new state of the same one. Healthy brokers log some problems for a moment at each such
// change, so this doesn't count as a recurrence.
func (t *tally) isUnrelatedChange(s subjects) bool {
	if t.kind.course != transient || t.kind.repeatsWithin > retryInterval || len(s.partitions) == 0 {
		return false
	}
	tp := s.partitions[0]
	pt, seen := t.partitions[tp]
	return !seen || t.wasResetSince(tp, pt)
}

// showsRecovery reports whether t's end line was logged, or its peer joined an ISR, after its last line.
func (h *history) showsRecovery(t *tally) bool {
	peer := h.memberships[t.peer]
	return t.sawEndLine() || (peer != nil && peer.joinedISRAt > t.lastAt)
}

// repeatInterval returns the time within which Kafka would log the problem again while it lasts, or
// 0 if Kafka logs it only once.
func (t *tally) repeatInterval() time.Duration {
	if t.lastWasUnanswered {
		return max(t.kind.repeatsWithin, responseTimeout)
	}
	return t.kind.repeatsWithin
}

func (t *tally) burstLength() time.Duration { return elapsed(t.burst.beganAt, t.lastAt) }
