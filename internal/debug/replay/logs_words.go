package replay

import (
	"math/bits"
	"strings"
)

// textRule reads lines of one kind. The word saves trying the pattern, which gets the text from there on.
type textRule struct {
	word string // of at least seven bytes
	rest pattern
	read func(k *kafka, text string, m []string)
}

// textRules are up to 32 rules, which are tried in their order. To search a line for one word after the
// other would be a third of a replay, so one pass finds the few that it may have: wherever a word stands,
// one of its first four runs of four bytes begins at a multiple of four.
type textRules struct {
	list  []textRule
	byRun [1 << runBits]uint32 // by the hash of such a run: a bit for each rule
}

const runBits = 11

func hashOfRun(s string) uint32 {
	const golden = 0x9e3779b1 // Fibonacci hashing
	return (uint32(s[0]) | uint32(s[1])<<8 | uint32(s[2])<<16 | uint32(s[3])<<24) * golden >> (32 - runBits)
}

func newTextRules(list []textRule) *textRules {
	r := &textRules{list: list}
	for i, rule := range list {
		for from := range 4 {
			r.byRun[hashOfRun(rule.word[from:])] |= 1 << i
		}
	}
	return r
}

// first is the first rule whose word a text has, and for which fits is true; nil if there is none.
func (r *textRules) first(text string, fits func(rule *textRule, rest string) bool) *textRule {
	var candidates uint32
	var earliest [32]int // where the word of each can begin
	for s := text; len(s) >= 4; s = s[4:] {
		for fresh := r.byRun[hashOfRun(s)] &^ candidates; fresh != 0; fresh &= fresh - 1 {
			earliest[bits.TrailingZeros32(fresh)] = max(0, len(text)-len(s)-3)
			candidates |= fresh
		}
	}
	for ; candidates != 0; candidates &= candidates - 1 {
		i := bits.TrailingZeros32(candidates)
		if _, rest, ok := strings.Cut(text[earliest[i]:], r.list[i].word); ok && fits(&r.list[i], rest) {
			return &r.list[i]
		}
	}
	return nil
}

// mention tells whether a text has the word of a rule.
func (r *textRules) mention(text string) bool {
	return r.first(text, func(*textRule, string) bool { return true }) != nil
}

// match finds the rule for a text, and the matches of its pattern.
func (r *textRules) match(text string) (rule *textRule, m []string) {
	rule = r.first(text, func(rule *textRule, rest string) bool {
		m = rule.rest(rest)
		return m != nil
	})
	return rule, m
}
