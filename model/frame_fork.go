package model

import "time"

// ForkOrigin is what a lab is a copy of.
type ForkOrigin struct {
	Source string // of the first original, if that was itself a copy
	At     int64  // ms since 1970
}

// Time is At, as the screen shows it.
func (o *ForkOrigin) Time() string { return time.UnixMilli(o.At).UTC().Format("2006-01-02 15:04:05Z") }

// String is the name of the copy.
func (o *ForkOrigin) String() string { return "COPY of " + o.Source + " at " + o.Time() }
