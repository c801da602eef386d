package logtext

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// Characters is a set of bytes.
type Characters [256]bool

func charactersOf(all string) *Characters {
	var set Characters
	for i := range len(all) {
		set[all[i]] = true
	}
	return &set
}

const inWords = "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

// The sets for Leading.
var (
	Digits          = charactersOf("0123456789")
	ListCharacters  = charactersOf("0123456789, ")
	WordCharacters  = charactersOf(inWords)
	TopicCharacters = charactersOf(inWords + ".-")
)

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

// Numbers parses a list of numbers such as "1, 2".
func Numbers(list string) (ids []int32) {
	for text := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == ' ' }) {
		if ids == nil {
			ids = make([]int32, 0, strings.Count(list, ",")+1)
		}
		ids = append(ids, Number(text))
	}
	return ids
}

// PartitionName is the expression for orders-0, or before Kafka 1.0 [orders,0]. It is a group.
const PartitionName = `(\[[\w.-]+,\d+\]|[\w.-]+-\d+)`

// Partition parses name, which must match PartitionName.
func Partition(name string) model.TopicPartition {
	name = strings.TrimSuffix(strings.TrimPrefix(name, "["), "]")
	i := max(strings.LastIndexByte(name, ','), strings.LastIndexByte(name, '-'))
	return model.TP(strings.Clone(name[:i]), Number(name[i+1:]))
}

// longestText is how much of a message is shown.
const longestText = 400

var secretWords = []string{"password", "secret", "jaas", "token", "credential"}

// secretValue is a setting that an exception may quote.
var secretValue = regexp.MustCompile(`(?i)(` + strings.Join(secretWords, "|") + `)[\w.]*["']? ?[=:].*`)

// Shown prepares a log message for display by truncating it and masking any secrets.
func Shown(text string) string {
	if len(text) > longestText {
		text = text[:longestText] + " ..."
	}
	lower := strings.ToLower(text)
	if !slices.ContainsFunc(secretWords, func(word string) bool { return strings.Contains(lower, word) }) {
		return text // the expression would take most of the time of a log that is full of warnings
	}
	return secretValue.ReplaceAllString(text, "$1 ... (masked)")
}
