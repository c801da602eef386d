package source

import (
	"fmt"
	"time"
)

// An EmptyRangeError reports that a range ends before it begins.
type EmptyRangeError struct{ from, to Moment }

// Error describes the range in terms of the --from and --to flags.
func (e *EmptyRangeError) Error() string {
	return fmt.Sprintf("--to %s is before --from %s", e.to, e.from)
}

// ParseRange parses the start and end of a range, returning nil for either one that is empty. A
// time of day without a date takes its date from the other bound if possible, so "23:59" to "00:05"
// spans one midnight. Otherwise it is resolved relative to the given time (see Latest).
func ParseRange(latest time.Time, fromText, toText string) (from, to *Moment, err error) {
	from, err = parseBound(fromText)
	if err != nil {
		return nil, nil, err
	}
	to, err = parseBound(toText)
	if err != nil {
		return nil, nil, err
	}

	if from != nil && from.Daily {
		resolveStart(from, to, latest)
	}
	if to != nil && to.Daily {
		resolveEnd(from, to, latest)
	}

	// A zxid can't be compared with a time without the logs. SpanOf checks that case.
	sameKind := from != nil && to != nil && from.IsZxid == to.IsZxid
	if sameKind && (to.Zxid < from.Zxid || to.Time.Before(from.Time)) {
		return nil, nil, &EmptyRangeError{from: *from, to: *to}
	}
	return from, to, nil
}

// parseBound parses one end of a range. It returns nil if text is empty.
func parseBound(text string) (*Moment, error) {
	if text == "" {
		return nil, nil
	}
	m, err := ParseMoment(text)
	if err != nil {
		return nil, err
	}
	return &m, nil
}

// hasDate reports whether a bound is present and is a time with a date.
func hasDate(bound *Moment) bool { return bound != nil && !bound.IsZxid && !bound.Daily }

// resolveStart gives a date to from, which is a time of day.
func resolveStart(from, to *Moment, latest time.Time) {
	if hasDate(to) {
		from.resolveAtOrBefore(to.Time)
	} else {
		from.resolveAtOrBefore(latest)
	}
}

// resolveEnd gives a date to the bound to, which is a time of day.
func resolveEnd(from, to *Moment, latest time.Time) {
	if !hasDate(from) {
		to.resolveAtOrBefore(latest)
		return
	}
	to.resolveAtOrAfter(from.Time)

	// Somebody who asks for "14:00" to "13:00" has swapped the bounds, and doesn't mean tomorrow.
	// Moving the end back a day makes ParseRange report the mistake.
	looksSwapped := to.Time.After(latest) && to.Time.Sub(from.Time) > 12*time.Hour
	if looksSwapped {
		to.Time = to.Time.AddDate(0, 0, -1)
	}
}
