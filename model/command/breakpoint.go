package command

import "fmt"

// A Breakpoint pauses execution when its condition matches a history record or a finding. It pauses
// just before the record, or just after the finding appears.
type Breakpoint struct {
	ID      int    `json:"-"`                  // starts at 1
	When    string `json:"when"`               // the condition, a filter expression over record fields
	Count   int    `json:"count,omitempty"`    // number of the first hit on which the breakpoint takes effect
	LogOnly bool   `json:"log_only,omitempty"` // report hits without pausing
	Off     bool   `json:"off,omitempty"`      // the breakpoint is disabled
	Hits    int    `json:"-"`                  // number of times that the condition has matched
}

// String returns the breakpoint's ID and condition.
func (b Breakpoint) String() string { return fmt.Sprintf("breakpoint %d: %s", b.ID, b.When) }

// Stops reports whether b can pause execution, meaning that it is enabled and not log-only.
func (b Breakpoint) Stops() bool { return !b.Off && !b.LogOnly }
