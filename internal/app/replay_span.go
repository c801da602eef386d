package app

import (
	"fmt"
	"math"
	"time"

	"kstate/internal/zk/datadir"
)

// EmptyRangeError means that a range ends before it begins.
type EmptyRangeError struct{ from, to moment }

func (e *EmptyRangeError) Error() string {
	return fmt.Sprintf("--to %s is before --from %s", e.to, e.from)
}

// span is a part of the logs.
type span struct {
	from, to int64
	late     bool // the logs begin only after its beginning
}

// ReplayRange says which times or transactions ReplayOptions mean, such as "from 2026-12-17
// 23:59:00 to 2026-12-18 00:05:00". Without limits, it is "".
func ReplayRange(dir *datadir.Dir, opt ReplayOptions) (text string) {
	from, to, err := limits(latestIn(dir), opt.From, opt.To)
	if err == nil && from != nil {
		text = " from " + from.String()
	}
	if err == nil && to != nil {
		text += " to " + to.String()
	}
	return text
}

// limits reads the ends of a range, which are nil if they are not given. A time of day gets the
// day that is next to the other end.
func limits(latest time.Time, first, last string) (from, to *moment, err error) {
	for _, end := range []struct {
		text string
		m    **moment
	}{{first, &from}, {last, &to}} {
		if end.text == "" {
			continue
		}
		m, err := parseMoment(end.text)
		if err != nil {
			return nil, nil, err
		}
		*end.m = &m
	}
	if from != nil {
		limit := latest
		if to != nil && !to.isZxid && !to.daily {
			limit = to.time
		}
		from.before(limit)
	}
	if to != nil {
		if from != nil && !from.isZxid {
			daily := to.daily
			if to.after(from.time); daily && to.time.After(latest) && to.time.Sub(from.time) > 12*time.Hour {
				to.time = to.time.AddDate(0, 0, -1) // the two are swapped; nobody means tomorrow
			}
		}
		to.before(latest)
	}
	if from != nil && to != nil && from.isZxid == to.isZxid && (to.zxid < from.zxid || to.time.Before(from.time)) {
		return nil, nil, &EmptyRangeError{*from, *to}
	}
	return from, to, nil
}

// spanOf finds the transactions of a range. Its ends reach as far as nothing else is known, so
// that missing transactions there are noticed.
func spanOf(dir *datadir.Dir, first, last string) (s span, err error) {
	s = span{from: 1, to: math.MaxInt64}
	from, to, err := limits(latestIn(dir), first, last)
	if err != nil {
		return s, err
	}
	if from != nil {
		if s.from = from.zxid; !from.isZxid {
			before, _, err := dir.Around(from.time.Add(-time.Millisecond))
			if err != nil {
				return s, err
			}
			s.from = before.Zxid + 1
		}
		s.late = s.from < dir.First.Zxid && !dir.Complete()
	}
	switch {
	case to == nil:
		return s, nil
	case to.isZxid:
		s.to = to.zxid
	default:
		before, after, err := dir.Around(to.time)
		switch {
		case err != nil:
			return s, err
		case before.Zxid == 0 && dir.First.Zxid != 0:
			return s, unknown(fmt.Errorf("%s begins only at %s", dir, dir.First))
		case after.Zxid != 0:
			s.to = after.Zxid - 1
		}
	}
	if from != nil && from.isZxid != to.isZxid && s.to < s.from {
		return s, &EmptyRangeError{*from, *to}
	}
	return s, nil
}
