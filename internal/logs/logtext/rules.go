package logtext

import (
	"math/bits"
	"strings"
)

// A Rule recognizes one kind of log line and passes it to a reader of type R.
type Rule[R any] struct {
	Word string  // literal text to find before trying Rest; at least seven bytes
	Rest Pattern // matches the text after Word
	Read func(reader R, text string, m []string)
}

// NewRule returns a Rule with the given fields. It is shorthand for use in rule tables.
func NewRule[R any](word string, rest Pattern, read func(R, string, []string)) Rule[R] {
	return Rule[R]{word, rest, read}
}

// Rules is an indexed list of up to 64 rules, which are tried in order.
//
// Searching every line for every rule's Word would take a third of the time spent replaying logs.
// Instead, the line is split into four-byte chunks, and each chunk is looked up in an index of
// candidate rules. The index holds the first four 4-byte substrings of each Word. Wherever a Word
// occurs, one of those substrings lines up with a chunk.
type Rules[R any] struct {
	list  []Rule[R]
	byRun [1 << runBits]uint64 // bit set of candidate rules, indexed by a chunk's hash
}

const (
	maxRules = 64
	runBits  = 11
)

func hashOfRun(s string) uint32 {
	const golden = 0x9e3779b1 // Fibonacci hashing
	return (uint32(s[0]) | uint32(s[1])<<8 | uint32(s[2])<<16 | uint32(s[3])<<24) * golden >> (32 - runBits)
}

// NewRules builds the index for a list of rules.
func NewRules[R any](list []Rule[R]) *Rules[R] {
	r := &Rules[R]{list: list}
	for i, rule := range list {
		for from := range 4 {
			r.byRun[hashOfRun(rule.Word[from:])] |= 1 << i
		}
	}
	return r
}

// first is the first rule whose word a text has, and for which fits is true; nil if there is none.
func (r *Rules[R]) first(text string, fits func(rule *Rule[R], rest string) bool) *Rule[R] {
	var candidates uint64
	var earliest [maxRules]int32 // where the word of each can begin
	for s := text; len(s) >= 4; s = s[4:] {
		for fresh := r.byRun[hashOfRun(s)] &^ candidates; fresh != 0; fresh &= fresh - 1 {
			earliest[bits.TrailingZeros64(fresh)] = int32(max(0, len(text)-len(s)-3))
			candidates |= fresh
		}
	}
	for ; candidates != 0; candidates &= candidates - 1 {
		i := bits.TrailingZeros64(candidates)
		if _, rest, ok := strings.Cut(text[earliest[i]:], r.list[i].Word); ok && fits(&r.list[i], rest) {
			return &r.list[i]
		}
	}
	return nil
}

// Mention reports whether text contains any rule's Word.
func (r *Rules[R]) Mention(text string) bool {
	return r.first(text, func(*Rule[R], string) bool { return true }) != nil
}

// Match returns the first rule that matches text, along with the submatches of its pattern. The
// rule is nil if none matches.
func (r *Rules[R]) Match(text string) (rule *Rule[R], m []string) {
	rule = r.first(text, func(rule *Rule[R], rest string) bool {
		m = rule.Rest(rest)
		return m != nil
	})
	return rule, m
}
