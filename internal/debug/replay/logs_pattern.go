package replay

import (
	"regexp"
	"strings"
)

// pattern returns the beginning of a text that it matches, and then its groups; nil if there is none.
type pattern func(text string) []string

func expression(source string) pattern {
	return regexp.MustCompile(source).FindStringSubmatch
}

// format is the pattern for lines that come by the million, for which an expression is too slow. %d stands for
// digits, %w for a word and %p for a partitionName. Each takes as much as it can, and is a group.
func format(source string) pattern {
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
		return leading(text, decimal)
	case 'w':
		return leading(text, wordCharacters)
	}
	return leadingPartition(text)
}

// leadingPartition is the partitionName at the beginning of a text, or empty.
func leadingPartition(text string) string {
	if inner, ok := strings.CutPrefix(text, "["); ok {
		topic := leading(inner, topicCharacters)
		rest, comma := strings.CutPrefix(inner[len(topic):], ",")
		if number := leading(rest, decimal); topic != "" && comma && number != "" && strings.HasPrefix(rest[len(number):], "]") {
			return text[:len("[,]")+len(topic)+len(number)]
		}
		return ""
	}
	name := leading(text, topicCharacters)
	for i := strings.LastIndexByte(name, '-'); i > 0; i = strings.LastIndexByte(name[:i], '-') {
		if number := leading(name[i+1:], decimal); number != "" {
			return name[:i+1+len(number)]
		}
	}
	return ""
}
