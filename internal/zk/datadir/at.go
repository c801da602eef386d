package datadir

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"kstate/internal/util/limit"
)

// This file reconstructs the tree at a given transaction, by loading an earlier snapshot and applying
// the logged transactions after it. A snapshot is written while the tree keeps changing, so it can
// contain changes from after the wanted transaction. If that can't be ruled out, At tries an older
// snapshot, and as a last resort returns the tree with a Later anomaly.

// A gapError indicates that the tree at a zxid can't be reconstructed because earlier transactions
// are missing.
type gapError struct {
	zxid       int64
	gap        *Anomaly
	lastKnown  Moment   // the last transaction before the gap
	unreadable *Anomaly // a log that can't be opened; nil if there is none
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
	if d.tail.openFailure != nil {
		return nil, nil, d.unreadableLogError()
	}

	s, anomalies, err := d.At(d.Last.Zxid)
	if gapErr, ok := errors.AsType[*gapError](err); ok {
		snapshotUnreadable := slices.ContainsFunc(anomalies, func(a Anomaly) bool { return a.Kind == Unreadable })
		if gapErr.unreadable != nil || snapshotUnreadable {
			return nil, nil, err
		}

		// Fall back to the tree before the gap.
		var beforeGap []Anomaly
		s, beforeGap, err = d.At(gapErr.lastKnown.Zxid)
		anomalies = slices.Concat(anomalies, beforeGap)
		anomalies = append(anomalies, Anomaly{Kind: Cut, From: gapErr.gap.From, To: gapErr.gap.To})
	}

	if len(d.logs) == 0 && err == nil {
		anomalies = append(anomalies, Anomaly{Kind: NoLogs, From: s.Zxid + 1})
	}
	return s, anomalies, err
}

func (d *Dir) unreadableLogError() error {
	return fmt.Errorf("%s, so what happened after %s is not known", d.tail.openFailure, d.Last)
}

// At returns the tree immediately after transaction zxid and any anomalies that affect it. It
// returns an error if that tree can't be reconstructed from the files.
func (d *Dir) At(zxid int64) (*State, []Anomaly, error) {
	if zxid > d.tail.lastReadable {
		return nil, nil, fmt.Errorf("%s ends at 0x%x", d.path, d.tail.lastReadable)
	}

	var damaged []Anomaly // the snapshots that couldn't be loaded
	var inexact *State    // from the newest snapshot that may contain changes after zxid
	for i := len(d.snapshots) - 1; i >= 0; i-- {
		if d.snapshots[i].zxid > zxid {
			continue
		}
		s, damage := d.snapshots[i].load()
		if damage != nil {
			if limit.Exceeded(damage.cause) {
				return nil, nil, fmt.Errorf("%s: %w", damage.File, damage.cause)
			}
			damaged = append(damaged, *damage)
			continue
		}

		// If this fails, older snapshots don't help, because they need the same transactions.
		digestMatches, err := d.advance(s, zxid)
		if err != nil {
			if len(damaged) > 0 {
				err = fmt.Errorf("%w. %s", err, damaged[0])
			}
			return nil, damaged, err
		}

		// At the last transaction, accept even an inexact tree, because ZooKeeper would start with it.
		s.containsUpTo = d.lastChangeInTree(i, s, zxid, digestMatches)
		exact := s.containsUpTo == zxid
		isLastTxn := zxid == d.Last.Zxid
		if exact || isLastTxn {
			return s, append(damaged, d.anomaliesAt(s, zxid)...), nil
		}
		if inexact == nil {
			inexact = s
		}
	}
	return d.atWithoutExactSnapshot(zxid, inexact, damaged)
}

// atWithoutExactSnapshot finishes At after no snapshot has given an exact tree. It replays the logs
// from an empty tree if they are complete, and otherwise settles for inexact, which may be nil.
func (d *Dir) atWithoutExactSnapshot(zxid int64, inexact *State, damaged []Anomaly) (*State, []Anomaly, error) {
	switch {
	case d.Complete():
		s := freshServerState()
		_, err := d.advance(s, zxid)
		return s, append(damaged, d.anomaliesAt(s, zxid)...), err
	case inexact != nil:
		return inexact, append(damaged, d.anomaliesAt(inexact, zxid)...), nil
	case len(damaged) > 0:
		return nil, nil, fmt.Errorf("%s, and there is no older snapshot", damaged[0])
	}
	return nil, nil, fmt.Errorf("%s has no snapshot from before 0x%x", d.path, zxid)
}

// Complete reports whether the logs start with the ensemble's very first transaction, in which case
// the tree can be rebuilt without a snapshot. This matters before ZooKeeper 3.5.3, which doesn't
// write an initial snapshot of the empty tree.
func (d *Dir) Complete() bool {
	return d.First.Zxid == firstZxidOf(standaloneEpoch) || d.First.Zxid == firstZxidOf(standaloneEpoch+1)
}

// lastChangeInTree returns the last transaction whose changes may be in s, which was loaded from
// snapshot i and advanced to zxid. If the tree is known to be exact, that is zxid itself.
func (d *Dir) lastChangeInTree(i int, s *State, zxid int64, digestMatches bool) int64 {
	bound := d.lastChangeInSnapshot(i, s)
	switch {
	case digestMatches || bound <= zxid:
		return zxid
	case zxid == d.Last.Zxid:
		return s.latestZxidUpTo(math.MaxInt64) // At keeps this tree, so find out what it really has
	}
	return bound
}

// nothingSinceStart is the zxid in a snapshot's trailer if the server had not changed anything since
// it started.
const nothingSinceStart = 0

// lastChangeInSnapshot returns the last transaction whose changes may be in snapshot i, from which
// s was loaded.
func (d *Dir) lastChangeInSnapshot(i int, s *State) int64 {
	switch {
	case s.containsUpTo == nothingSinceStart:
		return s.Zxid
	case s.containsUpTo >= d.snapshots[i].zxid:
		// The snapshot's trailer gives the bound.
		return s.containsUpTo
	case i+1 < len(d.snapshots):
		// ZooKeeper finishes one snapshot before it starts the next.
		return d.snapshots[i+1].zxid
	}
	return d.tail.lastReadable
}

// advance applies the transactions up to zxid to s, or returns a gapError if some are missing. It
// reports whether the digest logged with the last of them matches, which proves that the tree is exact.
func (d *Dir) advance(s *State, zxid int64) (digestMatches bool, err error) {
	var unreadable *Anomaly
	newGapError := func(gap *Anomaly) error {
		return &gapError{zxid: zxid, gap: gap, lastKnown: Moment{Zxid: s.Zxid, Time: s.Time}, unreadable: unreadable}
	}

	reachedLaterTxn := false
	err = d.scanLogs(s.Zxid, func(e logEntry) error {
		if e.isAnomaly(Unreadable) {
			unreadable = e.anomaly
		}
		if !e.isRetainedTxn() || e.txn.Zxid <= s.Zxid {
			return nil
		}

		t := e.txn
		if gap := gapBetween(s.Zxid, t.Zxid); gap != nil && zxid >= gap.From {
			return newGapError(gap)
		}
		if t.Zxid > zxid {
			reachedLaterTxn = true
			return errStop
		}
		s.apply(t)
		digestMatches = t.hasDigest && t.digest == s.digest
		return nil
	})
	if err != nil || reachedLaterTxn {
		return digestMatches, err
	}

	// The logs have ended. They may stop short of zxid if only a newer snapshot covers it.
	if gap := gapBetween(s.Zxid, zxid+1); gap != nil {
		return digestMatches, newGapError(gap)
	}
	return digestMatches, nil
}

// anomaliesAt returns the reasons why s may not be the cluster's real or latest tree at zxid.
func (d *Dir) anomaliesAt(s *State, zxid int64) []Anomaly {
	var anomalies []Anomaly
	if s.containsUpTo > zxid {
		anomalies = append(anomalies, Anomaly{Kind: Later, To: s.containsUpTo})
	}
	if undecided := d.undecidedAt(zxid); undecided != nil {
		anomalies = append(anomalies, *undecided)
	}

	// If ZooKeeper would stop at zxid because of damage, report what the damage hides from it.
	stopsAtDamage := zxid == d.Last.Zxid && d.tail.damage != nil
	moreIsReadable := d.tail.lastReadable > zxid
	if stopsAtDamage && (moreIsReadable || d.tail.mayHideTxns) {
		damage := *d.tail.damage
		damage.From = zxid + 1
		if moreIsReadable {
			damage.To = d.tail.lastReadable
		}
		anomalies = append(anomalies, damage)
	}
	return anomalies
}
