package frame

import "time"

// A ForkOrigin records which cluster a lab (a simulated cluster) was copied from, and when.
type ForkOrigin struct {
	Source string // the original cluster's name, even for a copy of a copy
	At     int64  // the time of the copied state, in Unix milliseconds
}

// Time returns o.At formatted in UTC for display.
func (o *ForkOrigin) Time() string {
	return time.UnixMilli(o.At).UTC().Format("2006-01-02 15:04:05Z")
}

// String returns the copy's display name, which includes its source and time.
func (o *ForkOrigin) String() string { return "COPY of " + o.Source + " at " + o.Time() }
