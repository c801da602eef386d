package javaregex

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// A Replacer replaces a Pattern's matches with a replacement string.
type Replacer struct {
	pattern  *Pattern
	template string // in the syntax of regexp.Expand
}

// Replacer returns a Replacer for a replacement string in Java's syntax, where $1 and ${name} refer
// to groups and a backslash escapes the next character. It rejects an invalid replacement
// immediately, whereas Java does so only once there is a match. Java: Matcher.appendReplacement.
func (p *Pattern) Replacer(replacement string) (*Replacer, error) {
	var template strings.Builder
	for rest := replacement; rest != ""; {
		if reference, ok := strings.CutPrefix(rest, "$"); ok {
			group, after, err := p.cutGroup(reference)
			if err != nil {
				return nil, err
			}
			if slices.Contains(p.loopedGroups, group) {
				return nil, fmt.Errorf("kstate cannot evaluate group %d as Java does, because it is inside a repetition", group)
			}
			fmt.Fprintf(&template, "${%d}", group)
			rest = after
			continue
		}

		// Copy one literal byte, which may be escaped. Go's template writes a dollar sign as $$.
		rest = strings.TrimPrefix(rest, `\`)
		if rest == "" {
			return nil, errors.New("the replacement ends with a backslash")
		}
		template.WriteString(strings.ReplaceAll(rest[:1], "$", "$$"))
		rest = rest[1:]
	}
	return &Replacer{pattern: p, template: template.String()}, nil
}

// cutGroup parses the text after a $, which starts with {name} or a number. It returns the group's
// number and the remaining text.
func (p *Pattern) cutGroup(text string) (group int, rest string, err error) {
	if braced, ok := strings.CutPrefix(text, "{"); ok {
		name, rest, closed := strings.Cut(braced, "}")
		group := p.anywhere.SubexpIndex(name)
		if !closed || group < 0 {
			return 0, "", errors.New("the replacement names a group that the pattern lacks")
		}
		return group, rest, nil
	}

	// Take digits for as long as they name a group. With three groups, $12 is group 1 and then "2".
	digits := 0
	for digits < len(text) && '0' <= text[digits] && text[digits] <= '9' {
		longer := 10*group + int(text[digits]-'0')
		if longer > p.Groups() {
			break
		}
		group = longer
		digits++
	}
	if digits == 0 {
		return 0, "", errors.New(`the replacement has a $ that names no group of the pattern; a dollar sign is \$`)
	}
	return group, text[digits:], nil
}

// ReplaceFirst returns text with the first match replaced. Java: Matcher.replaceFirst.
func (r *Replacer) ReplaceFirst(text string) (string, error) { return r.replace(text, firstMatch) }

// ReplaceAll returns text with every match replaced. Unlike Go's regexp package, it also replaces
// an empty match that directly follows another match, so .* matches a non-empty text twice. Java:
// Matcher.replaceAll.
func (r *Replacer) ReplaceAll(text string) (string, error) { return r.replace(text, everyMatch) }

// A scope says which matches to replace.
type scope int

const (
	firstMatch scope = iota
	everyMatch
)

func (r *Replacer) replace(text string, which scope) (string, error) {
	if err := checkText(text); err != nil {
		return "", err
	}

	var out []byte
	consumed := 0 // out holds the result for text[:consumed]
	searchFrom := 0
	for {
		match := r.pattern.find(text, searchFrom)
		if match == nil {
			break
		}

		start, end := match[0], match[1]
		out = append(out, text[consumed:start]...)
		out = r.pattern.anywhere.ExpandString(out, r.template, text, match)
		consumed = end
		if which == firstMatch || start == len(text) {
			break
		}

		// Skip a character after an empty match, which would otherwise be found again.
		searchFrom = end
		if start == end {
			_, size := utf8.DecodeRuneInString(text[end:])
			searchFrom += size
		}
	}
	return string(out) + text[consumed:], nil
}
