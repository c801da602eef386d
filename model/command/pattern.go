package command

import (
	"fmt"
	"strings"

	"kstate/model"
)

// A Pattern is a wildcard pattern in which * matches any sequence of characters, including an empty one.
type Pattern string

// Is reports whether p matches all of text.
func (p Pattern) Is(text string) bool {
	literals := strings.Split(string(p), "*")
	if len(literals) == 1 {
		return string(p) == text
	}

	// The first and last literals are anchored to the ends of text, and must not overlap.
	prefix := literals[0]
	suffix := literals[len(literals)-1]
	rest, ok := strings.CutPrefix(text, prefix)
	if !ok {
		return false
	}
	middle, ok := strings.CutSuffix(rest, suffix)
	if !ok {
		return false
	}

	return containsInOrder(middle, literals[1:len(literals)-1])
}

// In reports whether p matches any substring of text.
func (p Pattern) In(text string) bool {
	return containsInOrder(text, strings.Split(string(p), "*"))
}

// InLine reports whether p matches any substring of x's log line, where x is a step or an input. If
// an earlier kstate release worded the line differently, InLine tries that wording too.
func (p Pattern) InLine(x fmt.Stringer) bool {
	if p.In(x.String()) {
		return true
	}
	former := formerLogLine(x)
	return former != "" && p.In(former)
}

// containsInOrder reports whether text contains all of the literals, in order and without overlap.
func containsInOrder(text string, literals []string) bool {
	for _, literal := range literals {
		_, after, found := strings.Cut(text, literal)
		if !found {
			return false
		}
		text = after
	}
	return true
}

// formerLogLine returns the log line that kstate's first release printed for a step or an input, or ""
// if the wording is still the same. Scenario files may still look for the old wording.
func formerLogLine(stepOrInput fmt.Stringer) string {
	switch x := stepOrInput.(type) {
	case *model.AlarmRang:
		return "alarm " + x.Name
	case *model.Alarm:
		if x.Cancel {
			return "cancel alarm " + x.Name
		}
		return fmt.Sprintf("alarm %s in %d ms", x.Name, x.AfterMillis)
	}
	return ""
}
