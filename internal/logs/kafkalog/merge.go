package kafkalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// A controller logs many lines in one millisecond, spread over several files, and the same line may
// be given more than once. This file sorts the records of one millisecond so that causes precede
// their effects, and removes the duplicates.

// A mergeItem is a log record together with the information needed to sort it among records from the
// same millisecond.
type mergeItem struct {
	record
	component
	*origin
}

// arrange sorts the records of one millisecond and drops the duplicates.
func (p *player) arrange(group []mergeItem) []mergeItem {
	if len(group) < 2 {
		return group
	}

	// If a file has only whole seconds, the group spans too long a time to be sorted by component.
	coarse := slices.ContainsFunc(group, func(x mergeItem) bool { return x.file.coarse })
	slices.SortFunc(group, func(a, b mergeItem) int {
		byPosition := comparePositions(&a, &b)
		if coarse {
			return byPosition
		}
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.id, b.id), byPosition)
	})
	group = p.withoutCopies(group)

	// An unsorted file says nothing about the order of lines that weren't next to each other.
	for i := 1; i < len(group); i++ {
		a, b := &group[i-1], &group[i]
		sameSource := a.file == b.file && a.component == b.component
		if sameSource && a.burst != b.burst && a.file.order.unsorted() {
			p.doubtOnce(Ambiguous, fmt.Sprintf("the lines of %s are unsorted, so those of one millisecond may be in the wrong order", a.file.name))
		}
	}
	return group
}

// comparePositions orders two records of one millisecond by where they were found.
func comparePositions(a, b *mergeItem) int {
	byRotation := cmp.Compare(a.rotationRank(), b.rotationRank())
	bySeq := cmp.Compare(a.seq, b.seq)
	switch {
	case a.file != b.file:
		return cmp.Or(byRotation, strings.Compare(a.file.name, b.file.name), bySeq)
	case a.file.order.reversed():
		return cmp.Or(byRotation, -bySeq)
	default:
		return cmp.Or(byRotation, bySeq)
	}
}

// rotationRank orders the lines of the millisecond in which a log was rotated, when one file ends
// and the next begins. It is lower for the older file:
//
//	0: the file ends in this millisecond
//	1: it begins earlier and ends later
//	2: it begins and ends in this millisecond
//	3: it begins in this millisecond
func (x *mergeItem) rotationRank() int {
	o := &x.file.order
	beginsNow := x.at == o.earliest || (x.startsPart && !o.reversed() && !o.unsorted())
	endsLater := x.at < o.latest

	result := 0
	if beginsNow {
		result += 2
	}
	if endsLater {
		result++
	}
	return result
}

// A burstKey identifies one component's lines in one burst of a file (see order).
type burstKey struct {
	file      *file
	burst     int64
	component component
}

func (x *mergeItem) burstKey() burstKey {
	return burstKey{file: x.file, burst: x.burst, component: x.component}
}

// fewLines is the size up to which comparing all pairs of lines is faster than using maps.
const fewLines = 32

// withoutCopies drops the duplicates from a group and counts them in p.copies. Only a state
// transition can really happen twice in a millisecond, so it is kept as often as one burst has it.
// Among duplicates, the one from the longest burst is kept. So if one input has only some of
// another's lines, the order is that of the fuller input.
func (p *player) withoutCopies(group []mergeItem) []mergeItem {
	if len(group) <= fewLines && !hasEqualTexts(group) {
		return group
	}

	burstLengths := map[burstKey]int{}
	for i := range group {
		burstLengths[group[i].burstKey()]++
	}

	// Records with equal identities are duplicates.
	type identity struct {
		text, author string
		repetition   int
	}
	type textInBurst struct {
		burst burstKey
		text  string
	}
	repetitions := map[textInBurst]int{}
	keptIndex := map[identity]int{}
	for i := range group {
		x := &group[i]
		id := identity{text: x.text}
		if x.id == noID && x.level < model.Warn { // several brokers may have logged the same text
			id.author = x.author()
		}
		if _, isTransition := transitionIn(x.text); isTransition && !x.file.order.repeatsTransitions {
			key := textInBurst{burst: x.burstKey(), text: x.text}
			id.repetition = repetitions[key]
			repetitions[key]++
		}

		j, seen := keptIndex[id]
		if !seen || burstLengths[x.burstKey()] > burstLengths[group[j].burstKey()] {
			keptIndex[id] = i
		}
	}

	p.copies += len(group) - len(keptIndex)
	kept := make([]mergeItem, 0, len(keptIndex))
	for _, i := range slices.Sorted(maps.Values(keptIndex)) {
		kept = append(kept, group[i])
	}
	return kept
}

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

// A component identifies the part of Kafka that logged a message, as inferred from its text. It is
// the first sort key for lines within the same millisecond.
type component struct {
	rank rank
	id   int // broker ID, or controller epoch for a state change; noID if absent
}

const noID = -1

// A rank puts causes before their effects.
type rank int

const (
	rankCause       rank = iota // controller.log, and any line without another rank
	rankStateChange             // a state change by the controller
	rankReceived                // a request that a broker received
)

// componentOf derives the component from a message's prefix, such as "[Controller id=1]",
// "[Controller id=1 epoch=5]" or "[Broker id=2]".
func componentOf(text string) component {
	prefix := messagePrefix(text)
	beforeNumber := strings.TrimRightFunc(prefix, func(r rune) bool { return r >= '0' && r <= '9' })
	id, digits := leadingNumber(prefix[len(beforeNumber):])

	switch {
	case digits == 0:
		return component{rank: rankCause, id: noID}
	case strings.HasPrefix(prefix, "Broker "):
		return component{rank: rankReceived, id: id}
	case strings.HasPrefix(prefix, "Controller ") && strings.Contains(prefix, "epoch"):
		return component{rank: rankStateChange, id: id}
	}
	return component{rank: rankCause, id: id}
}

// messagePrefix returns the prefix of a message without its brackets, or "" if there is none.
func messagePrefix(text string) string {
	if rest, ok := strings.CutPrefix(text, "["); ok {
		prefix, _, _ := strings.Cut(rest, "]")
		return prefix
	}

	// Before Kafka 1.0, there were no brackets, as in "Controller 1 epoch 5 changed partition".
	if !strings.HasPrefix(text, "Controller ") && !strings.HasPrefix(text, "Broker ") {
		return ""
	}
	afterName := text[strings.IndexByte(text, ' '):]
	rest := strings.TrimLeft(afterName, " 0123456789epoch")
	prefix := text[:len(text)-len(rest)]
	return strings.TrimRight(prefix, " epoch") // also removes the "ch" of "changed"
}
