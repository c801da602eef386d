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
// This file finds those fields in a single pass over the line. Regular expressions would take five
// times as long as all the rest of a replay.

type fieldKind int

const (
	// Only the first occurrence of each of these fields counts.
	leaderField fieldKind = iota
	leaderEpochField
	partitionEpochField
	isrField
	replicasField

	// Since Kafka 3.5, an ISR has one of these for each member: List(BrokerState(brokerId=1, ...), ...).
	isrMemberField

	singleFieldCount = isrMemberField
)

// A fieldLabel is the text that precedes a field's value. It ends with a colon or an equals sign.
type fieldLabel struct {
	text string
	kind fieldKind
}

// labelsByLastByte holds the labels of all releases, indexed by the byte before the colon or equals sign.
var labelsByLastByte = indexLabels([]fieldLabel{
	{"Leader:", leaderField}, {"leader=", leaderField}, {`"leader":`, leaderField},
	{"LeaderEpoch:", leaderEpochField}, {"leaderEpoch=", leaderEpochField}, {`"leader_epoch":`, leaderEpochField},
	{"ZkVersion:", partitionEpochField}, {"zkVersion=", partitionEpochField}, {"partitionEpoch=", partitionEpochField},
	{"ISR:", isrField}, {"isr=", isrField}, {`"isr":`, isrField},
	{"AllReplicas:", replicasField}, {"replicas=", replicasField},
	{"brokerId=", isrMemberField},
})

func indexLabels(labels []fieldLabel) *[256][]fieldLabel {
	var index [256][]fieldLabel
	for _, label := range labels {
		lastByte := label.text[len(label.text)-2]
		index[lastByte] = append(index[lastByte], label)
	}
	return &index
}

// fields holds the partition state fields found in a log line. Most are parsed only on demand.
type fields struct {
	line       string
	fromValue  [singleFieldCount]string // by kind, the rest of the line from the value on; "" if absent
	isrMembers []int32
}

func fieldsIn(line string) fields {
	f := fields{line: line}
	for i := 1; i < len(line); i++ {
		if line[i] != '=' && line[i] != ':' {
			continue
		}
		for _, label := range labelsByLastByte[line[i-1]] {
			if strings.HasSuffix(line[:i+1], label.text) {
				f.add(label.kind, line[i+1:])
			}
		}
	}
	return f
}

// add records a field whose value is at the start of rest.
func (f *fields) add(kind fieldKind, rest string) {
	if !startsWithValue(kind, rest) {
		return
	}

	if kind == isrMemberField {
		f.isrMembers = append(f.isrMembers, logtext.Number(logtext.Leading(rest, logtext.Digits)))
	} else if !f.has(kind) {
		f.fromValue[kind] = rest
	}
}

// startsWithValue reports whether text starts with a plausible value for a field of the given kind.
func startsWithValue(kind fieldKind, text string) bool {
	switch kind {
	case isrField, replicasField:
		return true // A list may be empty.
	case leaderField:
		text = strings.TrimPrefix(text, "-")
	}
	return logtext.Leading(text, logtext.Digits) != ""
}

func (f *fields) has(kind fieldKind) bool { return f.fromValue[kind] != "" }

// number returns the value of the given numeric field, or notLogged if the line doesn't have it.
func (f *fields) number(kind fieldKind) int32 {
	if !f.has(kind) {
		return notLogged
	}

	// The first byte is known to be a digit or a minus sign.
	rest := f.fromValue[kind]
	length := 1 + len(logtext.Leading(rest[1:], logtext.Digits))
	return logtext.Number(rest[:length])
}

// leadership returns the partition state in the line, or nil unless the line has a leader, a leader
// epoch and an ISR. The partition epoch may be notLogged, and the controller epoch always is.
func (f *fields) leadership() *model.LeaderIsrAndControllerEpoch {
	if !f.has(leaderField) || f.number(leaderEpochField) < 0 {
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

// isr returns the ISR in the line. It accepts the forms "1,2", "[1, 2]" and "List(1, 2)".
func (f *fields) isr() []int32 {
	// In a line that doesn't mention an ISR, "brokerId=" means something else.
	if !f.has(isrField) && !strings.Contains(f.line, "isr") && !strings.Contains(f.line, "ISR") {
		return nil
	}

	list := f.fromValue[isrField]
	collectionType := logtext.Leading(list, logtext.WordCharacters)
	if elements, ok := strings.CutPrefix(list[len(collectionType):], "("); ok {
		list = elements
	} else {
		list = strings.TrimPrefix(list, "[")
	}
	return append(leadingIDs(list), f.isrMembers...)
}

// replicas returns the first list of replicas in the line.
func (f *fields) replicas() []int32 {
	list := f.fromValue[replicasField]

	// This label doesn't end with a colon or an equals sign, so fieldsIn hasn't found it.
	const label = "assigned replicas "
	beforeList := f.line[:len(f.line)-len(list)]
	if i := strings.Index(beforeList, label); i >= 0 {
		list = f.line[i+len(label):]
	}
	return leadingIDs(strings.TrimPrefix(list, "["))
}

// leadingIDs parses the list of broker IDs, such as "1, 2", at the start of text.
func leadingIDs(text string) []int32 {
	return logtext.Numbers(logtext.Leading(text, logtext.ListCharacters))
}
