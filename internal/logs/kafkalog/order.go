package kafkalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// The order of lines within one millisecond, and which of them are there twice.

// A component identifies the source of a line, as inferred from its text. It is the sort key for lines
// within the same millisecond.
type component struct {
	rank rank
	id   int // broker ID, or controller epoch for a state change; -1 if absent
}

type rank int

const (
	rankCause       rank = iota // controller.log, and all others
	rankStateChange             // by the controller
	rankReceived                // by a broker
)

func componentOf(text string) component {
	head, bracket := strings.CutPrefix(text, "[")
	if bracket {
		head, _, _ = strings.Cut(head, "]")
	} else if strings.HasPrefix(head, "Controller ") || strings.HasPrefix(head, "Broker ") { // before Kafka 1.0
		head = head[:len(head)-len(strings.TrimLeft(head[strings.IndexByte(head, ' '):], " 0123456789epoch"))]
		head = strings.TrimRight(head, " epoch")
	} else {
		return component{rankCause, -1}
	}
	id, n := leadingNumber(head[len(strings.TrimRightFunc(head, func(r rune) bool { return r >= '0' && r <= '9' })):])
	switch {
	case n == 0:
		return component{rankCause, -1}
	case strings.HasPrefix(head, "Broker "):
		return component{rankReceived, id}
	case strings.HasPrefix(head, "Controller ") && strings.Contains(head, "epoch"):
		return component{rankStateChange, id}
	}
	return component{rankCause, id}
}

// A transition is a parsed state change, such as "Changed partition a-0 from NewPartition to
// OnlinePartition".
type transition struct{ subject, from, to string }

func transitionIn(text string) (t transition, ok bool) {
	_, rest, ok := strings.Cut(text[:min(len(text), maxHeadBytes)], "hanged ")
	if !ok {
		return t, false
	}
	t.subject, rest, _ = strings.Cut(rest, " from ")
	t.from, rest, ok = strings.Cut(rest, " to ")
	t.to, _, _ = strings.Cut(rest, " ")
	t.subject = strings.TrimSuffix(t.subject, " state")
	return t, ok
}

// An order collects evidence of whether a file's lines are oldest first, newest first or unsorted.
type order struct {
	ascents, descents  int  // how often the timestamp rose or fell between lines
	forward, backward  int  // same-millisecond transitions that imply oldest-first or newest-first order
	repeatsTransitions bool // the file repeats a transition that can't have happened twice

	longAscent, longDescent bool // the file has a long streak of rising or falling timestamps

	earliest, latest int64
	runStart         int64 // time of the first line; for concatenated files, that of the latest file's first line

	streak      int // consecutive ascents, or descents if negative
	at          int64
	burst       int64                 // sequence number of the current run of lines with equal timestamps
	transitions map[string]transition // each subject's latest transition in the current burst
}

// longStreak does not come by chance.
const longStreak = 11

// maxSubjects is far more than change within a millisecond.
const maxSubjects = 10_000

// fewSubjects fit into a map that is cleared faster than a new one is made.
const fewSubjects = 8

// markRunStart comes before take. cat and grep put rotated files one after the other, in the order of their names.
func (o *order) markRunStart(at int64, newOrigin bool) {
	if o.burst == 0 || at < o.at-jitter || newOrigin && at > o.at+jitter {
		o.runStart = at
	}
}

func (o *order) observe(at int64, text string) {
	if at != o.at {
		o.earliest, o.latest = min(cmp.Or(o.earliest, at), at), max(o.latest, at)
		if o.burst > 0 && at > o.at {
			o.ascents, o.streak = o.ascents+1, max(o.streak, 0)+1
		} else if o.burst > 0 {
			o.descents, o.streak = o.descents+1, min(o.streak, 0)-1
		}
		o.longAscent, o.longDescent = o.longAscent || o.streak > longStreak, o.longDescent || o.streak < -longStreak
		o.at, o.burst = at, o.burst+1
		if len(o.transitions) > fewSubjects {
			o.transitions = nil
		}
		clear(o.transitions)
	}
	t, ok := transitionIn(text)
	if !ok || len(o.transitions) > maxSubjects {
		return
	}
	switch before, seen := o.transitions[t.subject]; {
	case !seen:
	case before == t:
		o.repeatsTransitions = o.repeatsTransitions || t.from != t.to
	case before.to == t.from && before.from != t.to:
		o.forward++
	case before.from == t.to && before.to != t.from:
		o.backward++
	}
	if o.transitions == nil {
		o.transitions = map[string]transition{}
	}
	o.transitions[t.subject] = t
}

// mostly allows for files that were joined, and for threads that overtake each other.
func mostly(these, others int) bool { return these > 4*others }

// reversed is true if the lines of one millisecond are newest first. Not all that sort a file newest
// first turn these around, so the transitions have the last word.
func (o *order) reversed() bool {
	if o.forward != o.backward {
		return o.backward > o.forward && !mostly(o.ascents, o.descents)
	}
	return mostly(o.descents, o.ascents)
}

// unsorted is true for a file without any order.
func (o *order) unsorted() bool {
	return min(o.ascents, o.descents) > 2 && !mostly(o.ascents, o.descents) && !mostly(o.descents, o.ascents)
}

// A mergeItem is a log record together with the information needed to sort it among records from the
// same millisecond.
type mergeItem struct {
	record
	component
	*origin
}

// rotationRank orders the lines of the millisecond in which a log was rotated: one file ends in it, and the next
// begins. It is lower for the older file.
func (x *mergeItem) rotationRank() (turn int) {
	o := &x.file.order
	if x.at == o.earliest || x.startsRun && !o.reversed() && !o.unsorted() {
		turn += 2
	}
	if x.at < o.latest {
		turn++
	}
	return turn
}

// arrange sorts the records of one millisecond, and drops those that are there twice.
func (p *player) arrange(group []mergeItem) []mergeItem {
	if len(group) < 2 {
		return group
	}
	coarse := slices.ContainsFunc(group, func(x mergeItem) bool { return x.file.coarse })
	slices.SortFunc(group, func(a, b mergeItem) int {
		within := cmp.Compare(a.seq, b.seq)
		if a.file != b.file {
			within = cmp.Or(strings.Compare(a.file.name, b.file.name), within)
		} else if a.file.order.reversed() {
			within = -within
		}
		if within = cmp.Or(cmp.Compare(a.rotationRank(), b.rotationRank()), within); coarse {
			return within
		}
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.id, b.id), within)
	})
	group = p.withoutCopies(group)
	for i := 1; i < len(group); i++ {
		if a, b := &group[i-1], &group[i]; a.file == b.file && a.component == b.component && a.burst != b.burst && a.file.order.unsorted() {
			p.doubtOnce(Ambiguous, fmt.Sprintf("the lines of %s are unsorted, so those of one millisecond may be in the wrong order", a.file.name))
		}
	}
	return group
}

// fewLines are compared with each other faster than they are put into maps.
const fewLines = 32

func hasEqualTexts(group []mergeItem) bool {
	for i := range group {
		for j := range i {
			if group[i].text == group[j].text {
				return true
			}
		}
	}
	return false
}

// withoutCopies keeps a line as often as one burst has it. Only a transition can be meant twice. If
// one copy of a millisecond is only a part of another, the order is that of the longer one.
func (p *player) withoutCopies(group []mergeItem) []mergeItem {
	if len(group) <= fewLines && !hasEqualTexts(group) {
		return group
	}
	type burst struct {
		file   *file
		number int64
		component
	}
	type line struct {
		text, author string
		repetition   int
	}
	type lineInBurst struct {
		burst
		text string
	}
	lengths, repetitions := map[burst]int{}, map[lineInBurst]int{}
	burstOf := func(x *mergeItem) burst { return burst{x.file, x.burst, x.component} }
	for i := range group {
		lengths[burstOf(&group[i])]++
	}
	best := map[line]int{} // the index of the copy that is kept
	for i := range group {
		x := &group[i]
		l := line{text: x.text}
		if x.id < 0 && x.level < model.Warn {
			l.author = x.author()
		}
		if _, ok := transitionIn(x.text); ok && !x.file.order.repeatsTransitions {
			l.repetition = repetitions[lineInBurst{burstOf(x), x.text}]
			repetitions[lineInBurst{burstOf(x), x.text}]++
		}
		if j, seen := best[l]; !seen || lengths[burstOf(x)] > lengths[burstOf(&group[j])] {
			best[l] = i
		}
	}
	p.copies += len(group) - len(best)
	kept := make([]mergeItem, 0, len(best))
	for _, i := range slices.Sorted(maps.Values(best)) {
		kept = append(kept, group[i])
	}
	return kept
}
