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
	Chroot   string // only what is below it, and who did it; "" for everything
	From, To string // see CheckMoment; "" for no limit
}

// A Span is a range of transactions in ZooKeeper's transaction logs.
type Span struct {
	From, To int64 // zxids, both included
	Late     bool  // the logs begin only after its beginning
}

// ReplayRange describes the times or zxids that opt selects, such as " from 2026-12-17 23:59:00 to
// 2026-12-18 00:05:00", including the leading space. It returns "" if neither end is set or the
// range is invalid.
func ReplayRange(dir *datadir.Dir, opt ReplayOptions) (text string) {
	from, to, err := ParseRange(LatestIn(dir), opt.From, opt.To)
	if err == nil && from != nil {
		text = " from " + from.String()
	}
	if err == nil && to != nil {
		text += " to " + to.String()
	}
	return text
}

// ParseRange parses the start and end of a range, returning nil for either one that is empty. A
// time of day without a date takes its date from the other bound if possible. Otherwise it is
// resolved relative to the given time (see Latest).
func ParseRange(latest time.Time, first, last string) (from, to *Moment, err error) {
	for _, end := range []struct {
		text string
		m    **Moment
	}{{first, &from}, {last, &to}} {
		if end.text == "" {
			continue
		}
		m, err := ParseMoment(end.text)
		if err != nil {
			return nil, nil, err
		}
		*end.m = &m
	}
	if from != nil {
		limit := latest
		if to != nil && !to.IsZxid && !to.Daily {
			limit = to.Time
		}
		from.resolveAtOrBefore(limit)
	}
	if to != nil {
		if from != nil && !from.IsZxid {
			daily := to.Daily
			if to.resolveAtOrAfter(from.Time); daily && to.Time.After(latest) && to.Time.Sub(from.Time) > 12*time.Hour {
				to.Time = to.Time.AddDate(0, 0, -1) // the two are swapped; nobody means tomorrow
			}
		}
		to.resolveAtOrBefore(latest)
	}
	if from != nil && to != nil && from.IsZxid == to.IsZxid && (to.Zxid < from.Zxid || to.Time.Before(from.Time)) {
		return nil, nil, &EmptyRangeError{*from, *to}
	}
	return from, to, nil
}

// SpanOf returns the range of transactions between two bounds, each a zxid or a time. If a bound is
// a time, the range extends up to, but excludes, the nearest known transaction beyond that time.
// This makes it possible to detect missing transactions at the edges.
func SpanOf(dir *datadir.Dir, first, last string) (s Span, err error) {
	s = Span{From: 1, To: math.MaxInt64}
	from, to, err := ParseRange(LatestIn(dir), first, last)
	if err != nil {
		return s, err
	}
	if from != nil {
		if s.From = from.Zxid; !from.IsZxid {
			before, _, err := dir.Around(from.Time.Add(-time.Millisecond))
			if err != nil {
				return s, err
			}
			s.From = before.Zxid + 1
		}
		s.Late = s.From < dir.First.Zxid && !dir.Complete()
	}
	switch {
	case to == nil:
		return s, nil
	case to.IsZxid:
		s.To = to.Zxid
	default:
		before, after, err := dir.Around(to.Time)
		switch {
		case err != nil:
			return s, err
		case before.Zxid == 0 && dir.First.Zxid != 0:
			return s, Unknown(fmt.Errorf("%s begins only at %s", dir, dir.First))
		case after.Zxid != 0:
			s.To = after.Zxid - 1
		}
	}
	if from != nil && from.IsZxid != to.IsZxid && s.To < s.From {
		return s, &EmptyRangeError{*from, *to}
	}
	return s, nil
}
