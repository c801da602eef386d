package replay

import (
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// Most lines have the fields of a partition's state. They are found in one pass: regular expressions would
// take five times as long as all the rest of a replay.

type fieldKind int

const (
	leaderField fieldKind = iota
	leaderEpochField
	versionField
	isrField
	replicasField
	memberField // of an ISR, since Kafka 3.5: List(BrokerState(brokerId=1, ...), ...)
)

// fieldNames are those of all releases. Each ends with a colon or an equals sign.
var fieldNames = byLastLetter([]fieldName{
	{"Leader:", leaderField}, {"leader=", leaderField}, {`"leader":`, leaderField},
	{"LeaderEpoch:", leaderEpochField}, {"leaderEpoch=", leaderEpochField}, {`"leader_epoch":`, leaderEpochField},
	{"ZkVersion:", versionField}, {"zkVersion=", versionField}, {"partitionEpoch=", versionField},
	{"ISR:", isrField}, {"isr=", isrField}, {`"isr":`, isrField},
	{"AllReplicas:", replicasField}, {"replicas=", replicasField},
	{"brokerId=", memberField},
})

type fieldName struct {
	name string
	kind fieldKind
}

func byLastLetter(names []fieldName) *[256][]fieldName {
	var out [256][]fieldName
	for _, n := range names {
		last := n.name[len(n.name)-2]
		out[last] = append(out[last], n)
	}
	return &out
}

// fields holds the partition state fields found in a log line.
type fields struct {
	text    string
	behind  [memberField]string // the rest of the line, from the first value of each kind on
	members []int32
}

func fieldsIn(text string) fields {
	f := fields{text: text}
	for i := 1; i < len(text); i++ {
		if text[i] != '=' && text[i] != ':' {
			continue
		}
		for _, n := range fieldNames[text[i-1]] {
			if strings.HasSuffix(text[:i+1], n.name) {
				f.take(n.kind, text[i+1:])
			}
		}
	}
	return f
}

func (f *fields) take(kind fieldKind, rest string) {
	unsigned := rest
	if kind == leaderField {
		unsigned = strings.TrimPrefix(rest, "-")
	}
	switch isList := kind == isrField || kind == replicasField; {
	case !isList && logtext.Leading(unsigned, logtext.Digits) == "":
	case kind == memberField:
		f.members = append(f.members, logtext.Number(logtext.Leading(rest, logtext.Digits)))
	case f.behind[kind] == "":
		f.behind[kind] = rest
	}
}

// number returns the value of the given numeric field, or -1 if the line doesn't have it.
func (f *fields) number(kind fieldKind) int32 {
	rest := f.behind[kind]
	if rest == "" {
		return notLogged
	}
	return logtext.Number(rest[:1+len(logtext.Leading(rest[1:], logtext.Digits))])
}

// leadership returns the partition state in the line, or nil unless the line has a leader, a leader epoch and
// an ISR. The partition epoch is -1 if it is missing, and the controller epoch is always -1.
func (f *fields) leadership() *model.LeaderIsrAndControllerEpoch {
	if f.behind[leaderField] == "" || f.number(leaderEpochField) < 0 {
		return nil
	}
	isr := f.isr()
	if isr == nil {
		return nil
	}
	return &model.LeaderIsrAndControllerEpoch{ControllerEpoch: notLogged, LeaderAndIsr: model.LeaderAndIsr{
		Leader: f.number(leaderField), LeaderEpoch: f.number(leaderEpochField), PartitionEpoch: f.number(versionField), ISR: isr}}
}

// isr returns the ISR in the line. It accepts the forms "1,2", "[1, 2]" and "List(1, 2)".
func (f *fields) isr() []int32 {
	list := f.behind[isrField]
	if list == "" && !strings.Contains(f.text, "isr") && !strings.Contains(f.text, "ISR") {
		return nil
	}
	if inner, ok := strings.CutPrefix(list[len(logtext.Leading(list, logtext.WordCharacters)):], "("); ok {
		list = inner
	} else {
		list = strings.TrimPrefix(list, "[")
	}
	return append(logtext.Numbers(logtext.Leading(list, logtext.ListCharacters)), f.members...)
}

func (f *fields) replicas() []int32 {
	list := f.behind[replicasField]
	if i := strings.Index(f.text[:len(f.text)-len(list)], assignedReplicas); i >= 0 {
		list = f.text[i+len(assignedReplicas):]
	}
	return logtext.Numbers(logtext.Leading(strings.TrimPrefix(list, "["), logtext.ListCharacters))
}

const assignedReplicas = "assigned replicas "
