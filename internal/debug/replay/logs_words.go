package replay

import (
	"math/bits"
	"regexp"
	"strings"
)

// textRule reads lines of one kind. The word saves trying the expression, which gets the text from there on.
type textRule struct {
	word string // of at least seven bytes
	rest func() *regexp.Regexp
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
	for s := text; len(s) >= 4; s = s[4:] {
		candidates |= r.byRun[hashOfRun(s)]
	}
	for ; candidates != 0; candidates &= candidates - 1 {
		rule := &r.list[bits.TrailingZeros32(candidates)]
		if _, rest, ok := strings.Cut(text, rule.word); ok && fits(rule, rest) {
			return rule
		}
	}
	return nil
}

// mention tells whether a text has the word of a rule.
func (r *textRules) mention(text string) bool {
	return r.first(text, func(*textRule, string) bool { return true }) != nil
}

// match finds the rule for a text, and the matches of its expression.
func (r *textRules) match(text string) (rule *textRule, m []string) {
	rule = r.first(text, func(rule *textRule, rest string) bool {
		m = rule.rest().FindStringSubmatch(rest)
		return m != nil
	})
	return rule, m
}
