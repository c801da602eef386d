package debugger

import (
	"fmt"
	"slices"

	"kstate/internal/query"
)

// This file tests the breakpoints against records (the controller's inputs and steps) and findings (the
// problems that kstate diagnoses).

// Hit checks a new record or finding against the breakpoints and increments the hit count of each
// match. It returns a description of the first breakpoint that stops at r, or "" if none does. It
// also returns a message for each log-only breakpoint that fired.
func (t *Breakpoints) Hit(r query.Record) (stop string, logged []string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for i := range t.list {
		b := &t.list[i]
		if !b.matches(r) {
			continue
		}

		b.Hits++
		switch {
		case b.Hits < b.Count:
			// The breakpoint takes effect only from a later hit.
		case b.LogOnly:
			logged = append(logged, fmt.Sprintf("breakpoint %d, hit %d: %s", b.ID, b.Hits, r.Text()))
		case stop == "":
			stop = b.String()
		}
	}
	return stop, logged
}

// Match returns a description of the first breakpoint that would stop at the past record r, or ""
// if there is none. Unlike Hit, it neither checks nor updates hit counts.
func (t *Breakpoints) Match(r query.Record) (stop string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for i := range t.list {
		if b := &t.list[i]; b.Stops() && b.matches(r) {
			return b.String()
		}
	}
	return ""
}

// matches reports whether b is enabled and its condition applies to r and is true.
func (b *breakpoint) matches(r query.Record) bool {
	isFinding := r.Finding != nil
	return !b.Off && b.onFinding == isFinding && b.condition(r)
}

// OnFindings reports whether any enabled breakpoint stops on findings.
func (t *Breakpoints) OnFindings() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(t.list, func(b breakpoint) bool { return b.onFinding && b.Stops() })
}
