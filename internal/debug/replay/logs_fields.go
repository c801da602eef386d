package replay

import (
	"strings"

	"kstate/model"
)

// The fields of a partition's state, under the names that the releases have for them. Most lines have
// some, and regular expressions would take five times as long as all the rest of a replay.

// leadershipIn is nil if the text has no leader with its epoch and ISR. What else it lacks is -1.
func leadershipIn(text string) *model.LeaderIsrAndControllerEpoch {
	isr := isrIn(text)
	if isr == nil {
		return nil
	}
	leader := behind(text, isSigned, "Leader:", "leader=", `"leader":`)
	epoch := number(leading(behind(text, isUnsigned, "LeaderEpoch:", "leaderEpoch=", `"leader_epoch":`), decimal))
	if leader == "" || epoch < 0 {
		return nil
	}
	return &model.LeaderIsrAndControllerEpoch{ControllerEpoch: unknown, LeaderAndIsr: model.LeaderAndIsr{
		Leader: number(leader[:1+len(leading(leader[1:], decimal))]), LeaderEpoch: epoch, ISR: isr,
		PartitionEpoch: number(leading(behind(text, isUnsigned, "ZkVersion:", "zkVersion=", "partitionEpoch="), decimal))}}
}

// isrIn reads 1,2 and [1, 2] and List(1, 2), and since Kafka 3.5 List(BrokerState(brokerId=1, ...), ...).
func isrIn(text string) []int32 {
	if !strings.Contains(text, "isr") && !strings.Contains(text, "ISR") {
		return nil
	}
	list := behind(text, isAnything, "ISR:", "isr=", `"isr":`)
	if members, ok := strings.CutPrefix(list[len(leading(list, wordCharacters)):], "("); ok {
		list = members
	} else {
		list = strings.TrimPrefix(list, "[")
	}
	isr := numbers(leading(list, listCharacters))
	for rest := text; rest != ""; {
		if rest = behind(rest, isUnsigned, "brokerId="); rest != "" {
			isr = append(isr, number(leading(rest, decimal)))
		}
	}
	return isr
}

func replicasIn(text string) []int32 {
	list := behind(text, isAnything, "AllReplicas:", "replicas=", "assigned replicas ")
	return numbers(leading(strings.TrimPrefix(list, "["), listCharacters))
}

// behind is the rest of a text after the first name that is followed by a value; empty if there is none.
func behind(text string, isValue func(rest string) bool, names ...string) string {
	first := len(text)
	for _, name := range names {
		for from := 0; ; {
			i := strings.Index(text[from:first], name)
			if i < 0 {
				break
			}
			if from += i + len(name); isValue(text[from:]) {
				first = from
				break
			}
		}
	}
	return text[first:]
}

func isAnything(string) bool      { return true }
func isUnsigned(text string) bool { return text != "" && text[0] >= '0' && text[0] <= '9' }
func isSigned(text string) bool   { return isUnsigned(strings.TrimPrefix(text, "-")) }

// characters is a set of bytes.
type characters [256]bool

func charactersOf(all string) *characters {
	var set characters
	for i := range len(all) {
		set[all[i]] = true
	}
	return &set
}

var (
	decimal        = charactersOf("0123456789")
	listCharacters = charactersOf("0123456789, ")
	wordCharacters = charactersOf("0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
)

// leading is the beginning of a text, as far as it has only these characters.
func leading(text string, set *characters) string {
	n := 0
	for n < len(text) && set[text[n]] {
		n++
	}
	return text[:n]
}
