package replay

import (
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// Most lines of state-change.log contain a partition's state, in a form that depends on the release:
//
//	(Leader:1,ISR:1,2,LeaderEpoch:3,ControllerEpoch:1)
//	{"leader":1,"leader_epoch":3,"isr":[1,2]}
//	LeaderAndIsr(leader=1, leaderEpoch=3, isr=List(1, 2), zkVersion=4)
//
// This file finds those fields with a hand-written scanner. Regular expressions would take five
// times as long as all the rest of a replay.

// A fieldKind identifies one field of a partition's state.
type fieldKind int

const (
	leaderField fieldKind = iota
	leaderEpochField
	partitionEpochField
	isrField
	replicasField
	numFieldKinds
)

// A fieldLabel is the text that precedes a field's value. It ends with a separator: ':' or '='.
type fieldLabel struct {
	text string
	kind fieldKind
}

// fieldLabels lists the labels of all releases.
var fieldLabels = []fieldLabel{
	{"Leader:", leaderField}, {"leader=", leaderField}, {`"leader":`, leaderField},
	{"LeaderEpoch:", leaderEpochField}, {"leaderEpoch=", leaderEpochField}, {`"leader_epoch":`, leaderEpochField},
	{"ZkVersion:", partitionEpochField}, {"zkVersion=", partitionEpochField}, {"partitionEpoch=", partitionEpochField},
	{"ISR:", isrField}, {"isr=", isrField}, {`"isr":`, isrField},
	{"AllReplicas:", replicasField}, {"replicas=", replicasField},
}

// fieldLabelIndex groups the labels by the byte before their separator, so that only a few of them
// have to be tried at each separator in a line.
var fieldLabelIndex = indexFieldLabels()

func indexFieldLabels() *[256][]fieldLabel {
	var index [256][]fieldLabel
	for _, label := range fieldLabels {
		beforeSeparator := label.text[len(label.text)-2]
		index[beforeSeparator] = append(index[beforeSeparator], label)
	}
	return &index
}

// stateFields holds the fields of a partition's state that were found in a log line.
type stateFields struct {
	line string

	// tails holds the rest of the line from each field's first value on, or "" if the field is
	// absent. The value is parsed only on demand.
	tails [numFieldKinds]string
}

// scanStateFields finds the first field of each kind in line, by looking for a label before each separator.
func scanStateFields(line string) stateFields {
	f := stateFields{line: line}
	for i := 1; i < len(line); i++ {
		if line[i] != '=' && line[i] != ':' {
			continue
		}
		for _, label := range fieldLabelIndex[line[i-1]] {
			head, tail := line[:i+1], line[i+1:]
			if strings.HasSuffix(head, label.text) && !f.has(label.kind) && startsWithValue(label.kind, tail) {
				f.tails[label.kind] = tail
			}
		}
	}
	return f
}

// startsWithValue reports whether text starts with a plausible value for a field of the given kind.
func startsWithValue(kind fieldKind, text string) bool {
	switch kind {
	case isrField, replicasField:
		return true // A list may be empty.
	case leaderField:
		text = strings.TrimPrefix(text, "-") // Only a leader may be negative.
	}
	return logtext.Leading(text, logtext.Digits) != ""
}

func (f *stateFields) has(kind fieldKind) bool { return f.tails[kind] != "" }

// number returns the value of the given numeric field, or notLogged if it is absent or too large.
func (f *stateFields) number(kind fieldKind) int32 {
	if !f.has(kind) {
		return notLogged
	}

	// The first byte is known to be a digit or a minus sign.
	tail := f.tails[kind]
	length := 1 + len(logtext.Leading(tail[1:], logtext.Digits))
	return logtext.Number(tail[:length])
}

// leadership returns the partition state in the line, or nil unless the line has a leader, a leader
// epoch and an ISR. The partition epoch may be notLogged, and the controller epoch always is.
func (f *stateFields) leadership() *model.LeaderIsrAndControllerEpoch {
	if !f.has(leaderField) || f.number(leaderEpochField) == notLogged {
		return nil
	}
	isr := f.isr()
	if isr == nil {
		return nil
	}

	return &model.LeaderIsrAndControllerEpoch{
		ControllerEpoch: notLogged,
		LeaderAndIsr: model.LeaderAndIsr{
			Leader:         f.number(leaderField),
			LeaderEpoch:    f.number(leaderEpochField),
			PartitionEpoch: f.number(partitionEpochField),
			ISR:            isr,
		},
	}
}

// isr returns the ISR in the line, or nil if it is absent or empty. A line normally gives the ISR
// either as a list of IDs or member by member.
func (f *stateFields) isr() []int32 {
	listed := leadingIDs(trimListOpening(f.tails[isrField]))
	return append(listed, parseISRMembers(f.line)...)
}

// parseISRMembers returns the IDs in an ISR that is logged member by member, as since Kafka 3.5:
//
//	List(BrokerState(brokerId=1, ...), BrokerState(brokerId=2, ...))
func parseISRMembers(line string) []int32 {
	const label = "brokerId="
	_, rest, found := strings.Cut(line, label)
	if !found || !mentionsISR(line) {
		return nil
	}

	var ids []int32
	for found {
		if id := logtext.Leading(rest, logtext.Digits); id != "" {
			ids = append(ids, logtext.Number(id))
		}
		_, rest, found = strings.Cut(rest, label)
	}
	return ids
}

func mentionsISR(line string) bool {
	return strings.Contains(line, "isr") || strings.Contains(line, "ISR")
}

// trimListOpening removes the "[" from "[1, 2]", or the "List(" from "List(1, 2)" and the like.
func trimListOpening(list string) string {
	typeName := logtext.Leading(list, logtext.WordCharacters)
	if elements, ok := strings.CutPrefix(list[len(typeName):], "("); ok {
		return elements
	}
	return strings.TrimPrefix(list, "[")
}

// replicas returns the first list of replicas in the line, or nil if it is absent or empty.
func (f *stateFields) replicas() []int32 {
	tail := f.tails[replicasField]

	// The scan misses this label, because it has no separator. The longer tail has the earlier list.
	if _, assigned, _ := strings.Cut(f.line, "assigned replicas "); len(assigned) > len(tail) {
		tail = assigned
	}
	return leadingIDs(strings.TrimPrefix(tail, "["))
}

// leadingIDs parses the list of broker IDs, such as "1, 2", at the start of text.
func leadingIDs(text string) []int32 {
	return logtext.Numbers(logtext.Leading(text, logtext.ListCharacters))
}
