package kafkalog

import (
	"cmp"
	"strings"
)

// An order collects evidence of whether a file's lines are oldest first, newest first or unsorted.
// Records are sorted by time in any case, but their order within one millisecond depends on this.
//
// There are two kinds of evidence. One is whether the timestamps rise or fall. The other comes from
// a burst, which is a sequence of lines with the same timestamp: if a partition or replica changes
// state twice in a burst, the two transitions usually fit together in only one order.
type order struct {
	// Evidence from the timestamps.
	ascents, descents       int  // how often the timestamp rose or fell between lines
	streak                  int  // consecutive ascents, or descents if negative
	longAscent, longDescent bool // a streak has exceeded longStreak

	// Evidence from the transitions.
	forward, backward  int  // pairs of transitions that imply oldest-first or newest-first order
	repeatsTransitions bool // the file repeats a transition that can't have happened twice

	// The times that the file covers.
	earliest, latest int64
	partStart        int64 // time of the first line; for concatenated files, that of the current one

	// The current burst.
	at          int64
	burst       int64                 // its sequence number; 0 before the first line
	transitions map[string]transition // each subject's latest transition
}

const (
	// longStreak is more ascents or descents in a row than happen by chance.
	longStreak = 11
	// maxSubjects is far more partitions and replicas than change state within a millisecond.
	maxSubjects = 10_000
	// fewSubjects is the size up to which clearing a map is faster than making a new one.
	fewSubjects = 8
)

// markPartStart updates partStart if the line at the given time seems to start another file. cat and
// grep concatenate rotated files in the order of their names. Call it before observe.
func (o *order) markPartStart(at int64, newOrigin bool) {
	isFirstLine := o.burst == 0
	jumpsBack := at < o.at-jitter
	jumpsAhead := at > o.at+jitter
	if isFirstLine || jumpsBack || (newOrigin && jumpsAhead) {
		o.partStart = at
	}
}

// observe records the time and text of the file's next message.
func (o *order) observe(at int64, text string) {
	if at != o.at {
		o.startBurst(at)
	}

	t, ok := transitionIn(text)
	if !ok || len(o.transitions) > maxSubjects {
		return
	}
	if previous, seen := o.transitions[t.subject]; seen {
		switch {
		case previous == t:
			o.repeatsTransitions = o.repeatsTransitions || t.from != t.to
		case previous.to == t.from && previous.from != t.to: // A to B, then B to C
			o.forward++
		case previous.from == t.to && previous.to != t.from: // B to C, then A to B
			o.backward++
		}
	}

	if o.transitions == nil {
		o.transitions = map[string]transition{}
	}
	o.transitions[t.subject] = t
}

// startBurst records a timestamp that differs from the previous one.
func (o *order) startBurst(at int64) {
	o.earliest = min(cmp.Or(o.earliest, at), at)
	o.latest = max(o.latest, at)

	if o.burst > 0 {
		if at > o.at {
			o.ascents++
			o.streak = max(o.streak, 0) + 1
		} else {
			o.descents++
			o.streak = min(o.streak, 0) - 1
		}
	}
	o.longAscent = o.longAscent || o.streak > longStreak
	o.longDescent = o.longDescent || o.streak < -longStreak

	o.at = at
	o.burst++
	if len(o.transitions) > fewSubjects {
		o.transitions = nil
	}
	clear(o.transitions)
}

// reversed reports whether the lines within one millisecond are newest first. Some tools that sort a
// file newest first leave those lines in their original order, so the transitions take precedence.
func (o *order) reversed() bool {
	if o.forward != o.backward {
		return o.backward > o.forward && !mostly(o.ascents, o.descents)
	}
	return mostly(o.descents, o.ascents)
}

// unsorted reports whether the file is neither oldest first nor newest first.
func (o *order) unsorted() bool {
	return min(o.ascents, o.descents) > 2 && !mostly(o.ascents, o.descents) && !mostly(o.descents, o.ascents)
}

// mostly reports whether these far outnumber the others. It tolerates some exceptions, because files
// get concatenated and threads overtake each other.
func mostly(these, others int) bool { return these > 4*others }

// A transition is a parsed state change, such as "Changed partition a-0 from NewPartition to
// OnlinePartition".
type transition struct{ subject, from, to string }

func transitionIn(text string) (t transition, ok bool) {
	_, rest, ok := strings.Cut(truncate(text, maxHeadBytes), "hanged ") // "Changed" or "changed"
	if !ok {
		return t, false
	}

	t.subject, rest, _ = strings.Cut(rest, " from ")
	t.from, rest, ok = strings.Cut(rest, " to ")
	t.to, _, _ = strings.Cut(rest, " ")
	t.subject = strings.TrimSuffix(t.subject, " state")
	return t, ok
}
