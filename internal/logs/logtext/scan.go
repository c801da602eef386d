package logtext

import (
	"strconv"
	"strings"

	"kstate/model"
)

// Characters is a set of bytes.
type Characters [256]bool

const wordBytes = "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

// Character sets to pass to Leading.
var (
	Digits          = charactersOf("0123456789")
	ListCharacters  = charactersOf("0123456789, ")
	WordCharacters  = charactersOf(wordBytes)
	TopicCharacters = charactersOf(wordBytes + ".-")
)

func charactersOf(members string) *Characters {
	var set Characters
	for i := range len(members) {
		set[members[i]] = true
	}
	return &set
}

// Leading returns the longest prefix of text that consists only of characters in set.
func Leading(text string, set *Characters) string {
	n := 0
	for n < len(text) && set[text[n]] {
		n++
	}
	return text[:n]
}

// Number parses text as a decimal int32. It returns -1 if text isn't a valid number.
func Number(text string) int32 {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return -1
	}
	return int32(n)
}

// Numbers parses a list of numbers such as "1, 2". It returns nil for an empty list.
func Numbers(list string) (ids []int32) {
	for text := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == ' ' }) {
		if ids == nil {
			ids = make([]int32, 0, strings.Count(list, ",")+1)
		}
		ids = append(ids, Number(text))
	}
	return ids
}

// PartitionName is a regular expression that captures a partition's name in one group. It matches
// "orders-0", and also "[orders,0]", as written before Kafka 1.0.
const PartitionName = `(\[[\w.-]+,\d+\]|[\w.-]+-\d+)`

// Partition parses name, which must match PartitionName.
func Partition(name string) model.TopicPartition {
	name = strings.TrimSuffix(strings.TrimPrefix(name, "["), "]")
	separator := max(strings.LastIndexByte(name, ','), strings.LastIndexByte(name, '-'))
	topic := strings.Clone(name[:separator]) // a substring would keep the whole line in memory
	return model.TP(topic, Number(name[separator+1:]))
}
