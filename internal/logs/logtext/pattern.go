package logtext

import (
	"regexp"
	"strings"
)

// A Pattern matches the start of text. It returns the matched text followed by the captured groups,
// or nil if there is no match.
type Pattern func(text string) []string

// Expression compiles a regular expression into a Pattern.
func Expression(source string) Pattern {
	return regexp.MustCompile(source).FindStringSubmatch
}

// Format compiles a scanf-like format into a Pattern. It is meant for very frequent lines, where a
// regular expression would be too slow. The verb %d matches digits, %w matches a word and %p
// matches a PartitionName. Each verb is greedy and captures a group.
func Format(source string) Pattern {
	// "of %p at %d." becomes the prefix "of " and the fields "p at " and "d.". Each field consists
	// of a verb and the literal text that follows it.
	parts := strings.Split(source, "%")
	prefix := parts[0]
	fields := parts[1:]

	return func(text string) []string {
		rest, ok := strings.CutPrefix(text, prefix)
		if !ok {
			return nil
		}

		m := make([]string, 1, 1+len(fields))
		for _, field := range fields {
			verb := field[0]
			literal := field[1:]
			group := leadingGroup(verb, rest)
			rest, ok = strings.CutPrefix(rest[len(group):], literal)
			if group == "" || !ok {
				return nil
			}
			m = append(m, group)
		}
		m[0] = text[:len(text)-len(rest)]
		return m
	}
}

// leadingGroup returns the prefix of text that a verb of Format matches, or "".
func leadingGroup(verb byte, text string) string {
	switch verb {
	case 'd':
		return Leading(text, Digits)
	case 'w':
		return Leading(text, WordCharacters)
	}
	return LeadingPartition(text)
}

// LeadingPartition returns the PartitionName at the start of text, or "" if there is none.
func LeadingPartition(text string) string {
	if strings.HasPrefix(text, "[") {
		return leadingBracketedPartition(text)
	}

	// Topic names may contain hyphens, so the name ends at the last hyphen that a number follows.
	name := Leading(text, TopicCharacters)
	for {
		hyphen := strings.LastIndexByte(name, '-')
		if hyphen <= 0 {
			return ""
		}
		if number := Leading(name[hyphen+1:], Digits); number != "" {
			return name[:hyphen+1+len(number)]
		}
		name = name[:hyphen]
	}
}

// leadingBracketedPartition is LeadingPartition for a text that starts with "[", as in "[orders,0]".
func leadingBracketedPartition(text string) string {
	rest := text[len("["):]
	topic := Leading(rest, TopicCharacters)
	rest, hasComma := strings.CutPrefix(rest[len(topic):], ",")
	number := Leading(rest, Digits)
	rest, isClosed := strings.CutPrefix(rest[len(number):], "]")

	if topic == "" || !hasComma || number == "" || !isClosed {
		return ""
	}
	return text[:len(text)-len(rest)]
}
