package model

import (
	"fmt"
	"strings"
)

// A Pattern is a wildcard pattern in which * matches any sequence of characters, including an empty one.
type Pattern string

// Is reports whether p matches all of text.
func (p Pattern) Is(text string) bool {
	parts := strings.Split(string(p), "*")
	if len(parts) == 1 {
		return string(p) == text
	}
	first, last := parts[0], parts[len(parts)-1]
	if !strings.HasPrefix(text, first) || len(text) < len(first)+len(last) || !strings.HasSuffix(text, last) {
		return false
	}
	_, ok := inOrder(text[len(first):len(text)-len(last)], parts[1:len(parts)-1])
	return ok
}

// In reports whether p matches any substring of text.
func (p Pattern) In(text string) bool {
	_, ok := inOrder(text, strings.Split(string(p), "*"))
	return ok
}

// InLine reports whether p matches any substring of x's log line, where x is a step or an input. If
// an earlier kstate release worded the line differently, InLine tries that wording too.
func (p Pattern) InLine(x fmt.Stringer) bool {
	former := formerLine(x)
	return p.In(x.String()) || former != "" && p.In(former)
}

// inOrder finds the parts one after the other, and returns the rest of the text.
func inOrder(text string, parts []string) (string, bool) {
	for _, part := range parts {
		i := strings.Index(text, part)
		if i < 0 {
			return "", false
		}
		text = text[i+len(part):]
	}
	return text, true
}
