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
	parts := strings.Split(source, "%")
	return func(text string) []string {
		rest, ok := strings.CutPrefix(text, parts[0])
		if !ok {
			return nil
		}
		m := make([]string, 1, len(parts))
		for _, part := range parts[1:] {
			group := leadingGroup(part[0], rest)
			if rest, ok = strings.CutPrefix(rest[len(group):], part[1:]); group == "" || !ok {
				return nil
			}
			m = append(m, group)
		}
		m[0] = text[:len(text)-len(rest)]
		return m
	}
}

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
	if inner, ok := strings.CutPrefix(text, "["); ok {
		topic := Leading(inner, TopicCharacters)
		rest, comma := strings.CutPrefix(inner[len(topic):], ",")
		if number := Leading(rest, Digits); topic != "" && comma && number != "" && strings.HasPrefix(rest[len(number):], "]") {
			return text[:len("[,]")+len(topic)+len(number)]
		}
		return ""
	}
	name := Leading(text, TopicCharacters)
	for i := strings.LastIndexByte(name, '-'); i > 0; i = strings.LastIndexByte(name[:i], '-') {
		if number := Leading(name[i+1:], Digits); number != "" {
			return name[:i+1+len(number)]
		}
	}
	return ""
}
