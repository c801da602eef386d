package words

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"kstate/model"
)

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

func EndpointText(list []model.Endpoint) string {
	var parts []string
	for _, e := range list {
		parts = append(parts, e.String())
	}
	return OrNone(strings.Join(parts, " "))
}

func OrNone(s string) string {
	if s == "" {
		return "none"
	}
	return s
}

func IDText(id model.Uuid) string {
	if id.IsZero() {
		return "none"
	}
	return id.String()
}

// RecordText formats a partition's leader, ISR and epochs as a single line.
func RecordText(l *model.LeaderIsrAndControllerEpoch) string {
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
	case ms < 1000:
		return fmt.Sprintf("%dms", ms)
	case ms < 60_000:
		return fmt.Sprintf("%.1fs", float64(ms)/1000)
	case ms < 3_600_000:
		return fmt.Sprintf("%dm", ms/60_000)
	}
	return fmt.Sprintf("%dh", ms/3_600_000)
}

// NumberIf formats n if its value is known, and returns "-" otherwise.
func NumberIf[N int32 | int64](known bool, n N) string {
	if !known {
		return "-"
	}
	return itoa(n)
}

// Rounded formats a count in at most four characters, rounding large values down to forms such as
// "12k" or "3M".
func Rounded(n int) string {
	switch {
	case n < 10_000:
		return itoa(n)
	case n < 1_000_000:
		return itoa(n/1000) + "k"
	}
	return itoa(n/1_000_000) + "M"
}

// Bar returns a horizontal bar for the value n, made by repeating the given cell. The maximum value
// (most) produces a bar of w cells. The length is rounded up, so any positive n is visible.
func Bar(cell string, n, most, w int) string {
	return strings.Repeat(cell, max(0, (n*w+most-1)/max(most, 1)))
}

// Marked returns the text, prefixed with "~ " if it describes something that kstate has only inferred.
func Marked(text string, inferred bool) string {
	if inferred {
		return "~ " + text
	}
	return text
}

// BrokersText formats broker IDs as "broker 1" or "brokers 1, 2 and 3". For more than six brokers,
// it gives only the count.
func BrokersText(ids []int32) string {
	const named = 6
	switch last := len(ids) - 1; {
	case last == 0:
		return "broker " + itoa(ids[0])
	case last < 0 || last >= named:
		return model.Plural(len(ids), "broker")
	default:
		return "brokers " + model.FirstOf(ids[:last], named, ", ") + " and " + itoa(ids[last])
	}
}

// AgeText formats an age in milliseconds as "12s", "2m", "5h03m" or "12d". It omits seconds after
// the first minute so that the screen doesn't keep changing.
func AgeText(ms int64) string {
	switch s := max(ms, 0) / 1000; {
	case s < 60:
		return itoa(s) + "s"
	case s < 3600:
		return itoa(s/60) + "m"
	case s < 48*3600:
		return fmt.Sprintf("%dh%02dm", s/3600, s/60%60)
	default:
		return itoa(s/(24*3600)) + "d"
	}
}

// Capitalized returns s with its first letter in upper case.
func Capitalized(s string) string {
	_, first := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:first]) + s[first:]
}

// Sentence capitalizes phrase and ends it with a period. It returns "" for an empty phrase.
func Sentence(phrase string) string {
	if phrase == "" {
		return ""
	}
	return Capitalized(strings.TrimSuffix(phrase, ".")) + "."
}

// NotKnown replaces a count before anything was read. Zero would be a guess.
const NotKnown = "-"

// RefusingText returns a phrase such as "reject acks=all" or "reject all writes". The phrase describes
// partitions that reject writes despite having a leader, and is meant to follow their count.
func RefusingText(c model.ServiceCounts) string {
	verb := "reject"
	if c.Refusing() == 1 {
		verb = "rejects"
	}
	if c[model.ServiceNoAcksAll] == 0 {
		return verb + " all writes"
	}
	return verb + " acks=all"
}

func BlockersText(b *model.Blockers) string {
	switch {
	case b == nil:
		return ""
	case b.Doubted:
		return BlockersText(&model.Blockers{Brokers: b.Brokers, Other: b.Other}) + " (probably)"
	case b.Brokers == nil:
		return b.Other
	case b.Other == "":
		return BrokersText(b.Brokers)
	}
	return BrokersText(b.Brokers) + " and " + b.Other
}

func itoa[N int | int32 | int64 | uint64](n N) string { return strconv.FormatInt(int64(n), 10) }
