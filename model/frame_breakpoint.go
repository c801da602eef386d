package model

import "fmt"

// Breakpoint stops a run before a record, or after a finding has appeared.
type Breakpoint struct {
	ID      int    `json:"-"`                  // from 1
	When    string `json:"when"`               // in the language of filters, over the fields of records
	Count   int    `json:"count,omitempty"`    // it stops from this hit on
	LogOnly bool   `json:"log_only,omitempty"` // it is reported, and never stops
	Off     bool   `json:"off,omitempty"`
	Hits    int    `json:"-"`
}

// String has its number and its condition.
func (b Breakpoint) String() string { return fmt.Sprintf("breakpoint %d: %s", b.ID, b.When) }

// Stops tells that it can stop a run.
func (b Breakpoint) Stops() bool { return !b.Off && !b.LogOnly }
