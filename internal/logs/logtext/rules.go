package logtext

import (
	"math/bits"
	"strings"
)

// A Rule recognizes one kind of log line and passes it to a reader of type R.
type Rule[R any] struct {
	Word string  // literal text to find before trying Rest; at least seven bytes
	Rest Pattern // matches the text after Word

	// Read handles a matching line. It receives the whole text, and the result of Rest in m.
	Read func(reader R, text string, m []string)
}

// NewRule returns a Rule with the given fields. It is shorthand for use in rule tables.
func NewRule[R any](word string, rest Pattern, read func(R, string, []string)) Rule[R] {
	return Rule[R]{Word: word, Rest: rest, Read: read}
}

// Rules is an indexed list of up to 64 rules, which are tried in order.
//
// Searching every line for every rule's Word would take a third of the time spent replaying logs.
// Instead, the line is split into four-byte chunks, and each chunk is looked up in an index of
// candidate rules. The index holds the first four 4-byte substrings of each Word: for "Loading",
// these are "Load", "oadi", "adin" and "ding". Wherever a Word occurs, one of those substrings
// lines up with a chunk.
type Rules[R any] struct {
	list    []Rule[R]
	byChunk [1 << hashBits]ruleSet // the candidate rules, indexed by a chunk's hash
}

// A ruleSet has bit i set if it contains the rule at index i of Rules.list.
type ruleSet uint64

const (
	maxRules  = 64 // the number of bits in a ruleSet
	chunkSize = 4
	hashBits  = 11
)

// NewRules builds the index for a list of rules.
func NewRules[R any](list []Rule[R]) *Rules[R] {
	r := &Rules[R]{list: list}
	for i, rule := range list {
		for offset := range chunkSize {
			r.byChunk[hashChunk(rule.Word[offset:])] |= 1 << i
		}
	}
	return r
}

// Mention reports whether text contains any rule's Word.
func (r *Rules[R]) Mention(text string) bool {
	var c candidates
	r.findCandidates(text, &c)
	rule, _ := r.takeNext(text, &c)
	return rule != nil
}

// Match returns the first rule that matches text, along with the submatches of its pattern. The
// rule is nil if none matches.
func (r *Rules[R]) Match(text string) (*Rule[R], []string) {
	var c candidates
	r.findCandidates(text, &c)
	for {
		rule, rest := r.takeNext(text, &c)
		if rule == nil {
			return nil, nil
		}
		if m := rule.Rest(rest); m != nil {
			return rule, m
		}
	}
}

// candidates holds the rules whose Word may occur in one line, according to the index.
type candidates struct {
	rules    ruleSet
	earliest [maxRules]int32 // by rule, the lowest offset in the line at which its Word can begin
}

// findCandidates looks up each chunk of text in the index and adds the rules that it finds to c.
func (r *Rules[R]) findCandidates(text string, c *candidates) {
	for rest := text; len(rest) >= chunkSize; rest = rest[chunkSize:] {
		added := r.byChunk[hashChunk(rest)] &^ c.rules
		for ; added != 0; added = added.withoutFirst() {
			// A Word can begin up to three bytes before the chunk that reveals it.
			chunkStart := len(text) - len(rest)
			c.earliest[added.first()] = int32(max(0, chunkStart-(chunkSize-1)))
			c.rules |= added
		}
	}
}

// takeNext removes rules from c, in order, until it finds one whose Word occurs in text. It returns
// that rule and the text after its Word. The rule is nil if there is none.
func (r *Rules[R]) takeNext(text string, c *candidates) (rule *Rule[R], rest string) {
	for c.rules != 0 {
		i := c.rules.first()
		c.rules = c.rules.withoutFirst()
		if _, rest, found := strings.Cut(text[c.earliest[i]:], r.list[i].Word); found {
			return &r.list[i], rest
		}
	}
	return nil, ""
}

// hashChunk hashes the first four bytes of s to hashBits bits, by Fibonacci hashing.
func hashChunk(s string) uint32 {
	const goldenRatio = 0x9e3779b1
	chunk := uint32(s[0]) | uint32(s[1])<<8 | uint32(s[2])<<16 | uint32(s[3])<<24
	return (chunk * goldenRatio) >> (32 - hashBits)
}

func (s ruleSet) first() int            { return bits.TrailingZeros64(uint64(s)) }
func (s ruleSet) withoutFirst() ruleSet { return s & (s - 1) }
