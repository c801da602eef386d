package source

import (
	"fmt"
	"math"
	"time"

	"kstate/internal/zk/datadir"
)

// An EmptyRangeError reports that a range ends before it begins.
type EmptyRangeError struct{ from, to Moment }

// Error describes the range in terms of the --from and --to flags.
func (e *EmptyRangeError) Error() string {
	return fmt.Sprintf("--to %s is before --from %s", e.to, e.from)
}

// ReplayOptions selects the part of ZooKeeper's transaction history to replay.
type ReplayOptions struct {
	Chroot   string // selects the changes below it and the sessions that made them; "" selects all
	From, To string // zxids or times (see CheckMoment); "" means no limit
}

// A Span is a range of transactions in ZooKeeper's transaction logs.
type Span struct {
	From, To     int64 // zxids, both included
	StartMissing bool  // the logs start after From, so the first transactions are missing
}

// ReplayRange describes the times or zxids that opt selects, such as " from 2026-12-17 23:59:00 to
// 2026-12-18 00:05:00", including the leading space. It returns "" if neither end is set or the
// range is invalid.
func ReplayRange(dir *datadir.Dir, opt ReplayOptions) string {
	from, to, err := ParseRange(LatestIn(dir), opt.From, opt.To)
	if err != nil {
		return ""
	}

	text := ""
	if from != nil {
		text = " from " + from.String()
	}
	if to != nil {
		text += " to " + to.String()
	}
	return text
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

// SpanOf returns the range of transactions between two bounds, each a zxid or a time. If a bound is
// a time, the range extends up to, but excludes, the nearest known transaction beyond that time.
// This makes it possible to detect missing transactions at the edges.
func SpanOf(dir *datadir.Dir, fromText, toText string) (Span, error) {
	span := Span{From: 1, To: math.MaxInt64}
	from, to, err := ParseRange(LatestIn(dir), fromText, toText)
	if err != nil {
		return span, err
	}

	if from != nil {
		span.From, err = firstZxidFrom(dir, from)
		if err != nil {
			return span, err
		}
		span.StartMissing = span.From < dir.First.Zxid && !dir.Complete()
	}
	if to != nil {
		span.To, err = lastZxidUpTo(dir, to)
		if err != nil {
			return span, err
		}
	}

	// ParseRange has already compared bounds of the same kind.
	mixedKinds := from != nil && to != nil && from.IsZxid != to.IsZxid
	if mixedKinds && span.To < span.From {
		return span, &EmptyRangeError{from: *from, to: *to}
	}
	return span, nil
}

// firstZxidFrom returns the first zxid of a span that starts at from.
func firstZxidFrom(dir *datadir.Dir, from *Moment) (int64, error) {
	if from.IsZxid {
		return from.Zxid, nil
	}

	// Step back a millisecond, so that the span includes transactions at exactly from.Time.
	before, _, err := dir.Around(from.Time.Add(-time.Millisecond))
	if err != nil {
		return 0, err
	}
	return before.Zxid + 1, nil
}

// lastZxidUpTo returns the last zxid of a span that ends at to.
func lastZxidUpTo(dir *datadir.Dir, to *Moment) (int64, error) {
	if to.IsZxid {
		return to.Zxid, nil
	}

	// Around returns a zxid of 0 for a side that has no transaction.
	before, after, err := dir.Around(to.Time)
	switch {
	case err != nil:
		return math.MaxInt64, err
	case before.Zxid == 0 && dir.First.Zxid != 0:
		return math.MaxInt64, Unknown(fmt.Errorf("%s begins only at %s", dir, dir.First))
	case after.Zxid == 0:
		return math.MaxInt64, nil
	}
	return after.Zxid - 1, nil
}
