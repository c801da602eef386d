package source

import (
	"fmt"
	"math"
	"time"

	"kstate/internal/zk/datadir"
)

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
