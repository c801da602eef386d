package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"kstate/internal/util/limit"
)

// A gapError indicates that the tree at a zxid can't be reconstructed because earlier transactions
// are missing.
type gapError struct {
	zxid       int64
	gap        *Anomaly
	lastKnown  Moment   // the last tree before the gap
	unreadable *Anomaly // the log that can't be opened; nil if there is none
}

func (e *gapError) Error() string {
	text := fmt.Sprintf("the tree at 0x%x is not known: %s. The tree is known at %s", e.zxid, e.gap, e.lastKnown)
	if e.unreadable != nil {
		text += ". " + e.unreadable.String()
	}
	return text
}

// AtEnd returns the latest tree that can be reconstructed and any anomalies that affect it. Missing
// or damaged files aren't errors, since ZooKeeper itself couldn't recover their data either.
// However, AtEnd fails if a required file exists but can't be opened. Skipping that file would
// produce an older, possibly empty tree that could be mistaken for the current state.
func (d *Dir) AtEnd() (*State, []Anomaly, error) {
	if d.lastLogUnreadable != nil {
		return nil, nil, d.unreadableLogError()
	}
	s, doubts, err := d.At(d.Last.Zxid)
	if gap, ok := errors.AsType[*gapError](err); ok {
		if gap.unreadable != nil || slices.ContainsFunc(doubts, func(x Anomaly) bool { return x.Kind == Unreadable }) {
			return nil, nil, err
		}
		unread := doubts
		s, doubts, err = d.At(gap.lastKnown.Zxid)
		doubts = append(slices.Concat(unread, doubts), Anomaly{Kind: Cut, From: gap.gap.From, To: gap.gap.To})
	}
	if len(d.logs) == 0 && err == nil {
		doubts = append(doubts, Anomaly{Kind: NoLogs, From: s.Zxid + 1})
	}
	return s, doubts, err
}

func (d *Dir) unreadableLogError() error {
	return fmt.Errorf("%s, so what happened after %s is not known", d.lastLogUnreadable, d.Last)
}

// At returns the tree immediately after transaction zxid and any anomalies that affect it. It
// returns an error if that tree can't be reconstructed from the files.
func (d *Dir) At(zxid int64) (*State, []Anomaly, error) {
	if zxid > d.lastReadable {
		return nil, nil, fmt.Errorf("%s ends at 0x%x", d.path, d.lastReadable)
	}
	var doubts []Anomaly
	var unsure *State // grown from a snapshot that may hold later changes
	for i := len(d.snapshots) - 1; i >= 0; i-- {
		if d.snapshots[i].zxid > zxid {
			continue
		}
		s, damage := d.snapshots[i].load()
		if damage != nil && limit.Passed(damage.cause) {
			return nil, nil, fmt.Errorf("%s: %w", damage.File, damage.cause)
		}
		if damage != nil {
			doubts = append(doubts, *damage)
			continue
		}
		proven, err := d.advance(s, zxid)
		switch {
		case err != nil && len(doubts) > 0:
			return nil, doubts, fmt.Errorf("%w. %s", err, doubts[0])
		case err != nil:
			return nil, nil, err // an older snapshot has the same gap before it
		case proven || d.written(i, s) <= zxid:
			s.containsUpTo = zxid
		case zxid == d.Last.Zxid: // ZooKeeper itself starts with this tree
			s.containsUpTo = s.latestZxidUpTo(math.MaxInt64)
		default:
			unsure = cmp.Or(unsure, s)
			continue
		}
		return s, append(doubts, d.anomaliesAt(s, zxid)...), nil
	}
	if d.Complete() {
		s := emptyState()
		_, err := d.advance(s, zxid)
		return s, append(doubts, d.anomaliesAt(s, zxid)...), err
	}
	if unsure != nil {
		return unsure, append(doubts, d.anomaliesAt(unsure, zxid)...), nil
	}
	if len(doubts) > 0 {
		return nil, nil, fmt.Errorf("%s, and there is no older snapshot", doubts[0])
	}
	return nil, nil, fmt.Errorf("%s has no snapshot from before 0x%x", d.path, zxid)
}

// Complete reports whether the logs start with the ensemble's very first transaction, in which case
// the tree can be rebuilt without a snapshot. This matters before ZooKeeper 3.5.3, which doesn't
// write an initial snapshot of the empty tree.
func (d *Dir) Complete() bool {
	return d.First.Zxid == 1 || d.First.Zxid == 1<<32|1
}

// written is the last transaction that can be in snapshot i. ZooKeeper writes one snapshot
// after the other, so the next one is a limit.
func (d *Dir) written(i int, s *State) int64 {
	switch {
	case s.containsUpTo == 0: // the server had not changed anything since it started
		s.containsUpTo = s.Zxid
	case s.containsUpTo < d.snapshots[i].zxid:
		s.containsUpTo = d.lastReadable
		if i+1 < len(d.snapshots) {
			s.containsUpTo = d.snapshots[i+1].zxid
		}
	}
	return s.containsUpTo
}

// advance applies the transactions up to zxid. It tells whether ZooKeeper's digest proves that
// the tree is right.
func (d *Dir) advance(s *State, zxid int64) (proven bool, err error) {
	behind := false // the logs go on behind zxid
	var closed *Anomaly
	err = d.scanLogs(s.Zxid, func(e logEntry) error {
		t, doubt := e.txn, e.anomaly
		if doubt != nil && doubt.Kind == Unreadable {
			closed = doubt
		}
		if t == nil || t.Doubt == Lost || t.Zxid <= s.Zxid {
			return nil
		}
		if gap := gapBetween(s.Zxid, t.Zxid); gap != nil && zxid >= gap.From {
			return &gapError{zxid, gap, Moment{s.Zxid, s.Time}, closed}
		}
		if behind = t.Zxid > zxid; behind {
			return errStop
		}
		s.apply(t)
		proven = t.hasDigest && t.digest == s.digest
		return nil
	})
	if gap := gapBetween(s.Zxid, zxid+1); err == nil && !behind && gap != nil { // only a snapshot has what is missing
		err = &gapError{zxid, gap, Moment{s.Zxid, s.Time}, closed}
	}
	return proven, err
}

// anomaliesAt lists the doubts that concern the tree at zxid itself.
func (d *Dir) anomaliesAt(s *State, zxid int64) []Anomaly {
	var out []Anomaly
	if s.containsUpTo > zxid {
		out = append(out, Anomaly{Kind: Later, To: s.containsUpTo})
	}
	if doubt := d.undecidedAt(zxid); doubt != nil {
		out = append(out, *doubt)
	}
	if zxid == d.Last.Zxid && d.tailDamage != nil && (d.lastReadable > zxid || d.tailUnknown) {
		doubt := *d.tailDamage
		if doubt.From = zxid + 1; d.lastReadable > zxid {
			doubt.To = d.lastReadable
		}
		out = append(out, doubt)
	}
	return out
}

// Around returns the last transaction at or before the given time and the first one after it.
// Either result is the zero Moment if there is no such transaction.
func (d *Dir) Around(at time.Time) (before, after Moment, err error) {
	first := 0
	for i := len(d.logs) - 1; i > 0 && first == 0; i-- {
		if begins, ok := d.logs[i].firstTxnTime(); ok && begins <= at.UnixMilli() {
			first = i
		}
	}
	start := int64(math.MinInt64)
	if first > 0 {
		start = d.logs[first].zxid
	}
	err = d.scanLogs(start, func(e logEntry) error {
		t := e.txn
		switch {
		case t == nil || t.Doubt == Lost:
		case t.Time > at.UnixMilli():
			after = Moment{t.Zxid, t.Time}
			return errStop
		default:
			before = Moment{t.Zxid, t.Time}
		}
		return nil
	})
	return before, after, err
}

// Find returns the last transaction at or before the given time. It returns an error if the files
// don't cover that time.
func (d *Dir) Find(at time.Time) (Moment, error) {
	before, after, err := d.Around(at)
	switch {
	case err != nil:
		return before, err
	case d.lastLogUnreadable != nil && after.Zxid == 0:
		return before, d.unreadableLogError()
	case d.First.Zxid == 0:
		return before, fmt.Errorf("%s has no transactions with a time, only snapshots: name a zxid, such as %s", d.path, d.Last)
	case before.Zxid == 0:
		return before, fmt.Errorf("%s begins only at %s", d.path, d.First)
	case after.Zxid != 0:
		if gap := gapBetween(before.Zxid, after.Zxid); gap != nil {
			return before, fmt.Errorf("the tree at that time is not known: %s. The tree is known at %s and at %s", gap, before, after)
		}
	case before.Zxid > d.Last.Zxid:
		return d.Last, nil
	}
	return before, nil
}

// String formats the zxid in hexadecimal, followed by the local time if it is known.
func (m Moment) String() string {
	if m.Time == 0 {
		return fmt.Sprintf("0x%x", m.Zxid)
	}
	return fmt.Sprintf("0x%x (%s)", m.Zxid, time.UnixMilli(m.Time).Format("2006-01-02 15:04:05.000"))
}
