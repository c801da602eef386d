package words

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// Lengths of time, in milliseconds.
const (
	second = 1000
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
)

// AssignmentText formats a partition's replicas, followed by any that a reassignment is adding or
// removing, as in "4,2,1 +4 -1".
func AssignmentText(a model.ReplicaAssignment) string {
	s := model.IDsOrNone(a.Replicas)
	if len(a.Adding) > 0 {
		s += " +" + model.JoinIDs(a.Adding)
	}
	if len(a.Removing) > 0 {
		s += " -" + model.JoinIDs(a.Removing)
	}
	return s
}

// EndpointText formats a broker's endpoints, separated by spaces. It returns "none" for an empty list.
func EndpointText(list []model.Endpoint) string {
	var parts []string
	for _, e := range list {
		parts = append(parts, e.String())
	}
	return OrNone(strings.Join(parts, " "))
}

// OrNone returns s, or "none" if s is empty.
func OrNone(s string) string {
	if s == "" {
		return "none"
	}
	return s
}

// IDText formats a UUID such as a topic ID. It returns "none" for the zero UUID.
func IDText(id model.Uuid) string {
	if id.IsZero() {
		return "none"
	}
	return id.String()
}

// LeaderAndISRText formats a partition's leader, ISR and epochs as a single line.
func LeaderAndISRText(l *model.LeaderIsrAndControllerEpoch) string {
	s := fmt.Sprintf("leader %s, ISR %s, leader epoch %d, partition epoch %d, controller epoch %d",
		model.LeaderName(l.Leader), model.IDsOrNone(l.ISR), l.LeaderEpoch, l.PartitionEpoch, l.ControllerEpoch)
	if l.Recovery != model.Recovered {
		s += ", " + l.Recovery.String()
	}
	return s
}

// Duration formats a number of milliseconds compactly for narrow columns, such as "12ms", "3.4s",
// "5m" or "2h".
func Duration(ms int64) string {
	switch {
	case ms < 0:
		return "0ms"
	case ms < second:
		return fmt.Sprintf("%dms", ms)
	case ms < minute:
		return fmt.Sprintf("%.1fs", float64(ms)/second)
	case ms < hour:
		return fmt.Sprintf("%dm", ms/minute)
	}
	return fmt.Sprintf("%dh", ms/hour)
}

// NumberIf formats n if its value is known, and returns "-" otherwise.
func NumberIf[N int32 | int64](known bool, n N) string {
	if !known {
		return "-"
	}
	return text.Itoa(n)
}

// RoundedCount formats a count in at most four characters, rounding large values down to forms such as
// "12k" or "3M".
func RoundedCount(n int) string {
	switch {
	case n < 10_000:
		return text.Itoa(n)
	case n < 1_000_000:
		return text.Itoa(n/1000) + "k"
	}
	return text.Itoa(n/1_000_000) + "M"
}

// Bar returns a horizontal bar for the value n, made by repeating the given cell. A value of maxN
// produces a bar of w cells. The length is rounded up, so any positive n is visible.
func Bar(cell string, n, maxN, w int) string {
	length := (n*w + maxN - 1) / max(maxN, 1)
	return strings.Repeat(cell, max(0, length))
}

// MarkInferred returns value, prefixed with "~ " if it describes something that kstate has only inferred.
func MarkInferred(value string, inferred bool) string {
	if inferred {
		return "~ " + value
	}
	return value
}

// BrokersText formats broker IDs as "broker 1" or "brokers 1, 2 and 3". For more than six brokers,
// it gives only the count.
func BrokersText(ids []int32) string {
	const maxListed = 6
	if len(ids) == 0 || len(ids) > maxListed {
		return text.Plural(len(ids), "broker")
	}
	return model.NameBrokers(ids)
}

// AgeText formats an age in milliseconds as "12s", "2m", "5h03m" or "12d". It omits seconds after
// the first minute so that the screen doesn't keep changing.
func AgeText(ms int64) string {
	ms = max(ms, 0)
	switch {
	case ms < minute:
		return text.Itoa(ms/second) + "s"
	case ms < hour:
		return text.Itoa(ms/minute) + "m"
	case ms < 2*day:
		return fmt.Sprintf("%dh%02dm", ms/hour, (ms%hour)/minute)
	default:
		return text.Itoa(ms/day) + "d"
	}
}

// Capitalized returns s with its first letter in upper case.
func Capitalized(s string) string {
	_, size := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:size]) + s[size:]
}

// Sentence capitalizes phrase and ends it with a period. It returns "" for an empty phrase.
func Sentence(phrase string) string {
	if phrase == "" {
		return ""
	}
	return Capitalized(strings.TrimSuffix(phrase, ".")) + "."
}

// NotKnown is shown in place of a value that hasn't been read yet, where zero would be misleading.
const NotKnown = "-"

// RefusingText returns a phrase such as "reject acks=all" or "reject all writes". The phrase describes
// partitions that reject writes despite having a leader, and is meant to follow their count.
func RefusingText(c finding.ServiceCounts) string {
	verb := "reject"
	if c.Refusing() == 1 {
		verb = "rejects"
	}
	if c[finding.ServiceNoAcksAll] == 0 {
		return verb + " all writes"
	}
	return verb + " acks=all"
}

// BlockersText lists what a topic deletion is waiting for, as in "broker 3 and a reassignment". It
// returns "" if b is nil.
func BlockersText(b *finding.Blockers) string {
	if b == nil {
		return ""
	}

	var description string
	switch {
	case b.Brokers == nil:
		description = b.Other
	case b.Other == "":
		description = BrokersText(b.Brokers)
	default:
		description = BrokersText(b.Brokers) + " and " + b.Other
	}
	if b.Doubted {
		description += " (probably)"
	}
	return description
}
