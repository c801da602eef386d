package datadir

import (
	"fmt"
	"time"
)

// This file finds the transaction that corresponds to a point in time.

// Around returns the last transaction at or before the given time and the first one after it.
// Either result is the zero Moment if there is no such transaction.
func (d *Dir) Around(at time.Time) (before, after Moment, err error) {
	millis := at.UnixMilli()

	// Start at the newest log that begins by that time.
	from := int64(fromFirstLog)
	for i := len(d.logs) - 1; i > 0; i-- {
		if begins, ok := d.logs[i].firstTxnTime(); ok && begins <= millis {
			from = d.logs[i].zxid
			break
		}
	}

	err = d.scanLogs(from, func(e logEntry) error {
		if !e.isRetainedTxn() {
			return nil
		}
		moment := Moment{e.txn.Zxid, e.txn.Time}
		if moment.Time > millis {
			after = moment
			return errStop
		}
		before = moment
		return nil
	})
	return before, after, err
}

const (
	onlySnapshotsFormat = "%s has no transactions with a time, only snapshots: name a zxid, such as %s"
	timeInGapFormat     = "the tree at that time is not known: %s. The tree is known at %s and at %s"
)

// Find returns the last transaction at or before the given time. It returns an error if the files
// don't cover that time.
func (d *Dir) Find(at time.Time) (Moment, error) {
	before, after, err := d.Around(at)
	if err != nil {
		return before, err
	}

	pastEnd := after.Zxid == 0
	switch {
	case pastEnd && d.tail.openFailure != nil:
		return before, d.unreadableLogError()
	case d.First.Zxid == 0:
		return before, fmt.Errorf(onlySnapshotsFormat, d.path, d.Last)
	case before.Zxid == 0:
		return before, fmt.Errorf("%s begins only at %s", d.path, d.First)
	}

	if pastEnd {
		if before.Zxid > d.Last.Zxid {
			return d.Last, nil // the later transactions follow damage, where ZooKeeper would stop
		}
		return before, nil
	}
	if gap := gapBetween(before.Zxid, after.Zxid); gap != nil {
		return before, fmt.Errorf(timeInGapFormat, gap, before, after)
	}
	return before, nil
}

// firstTxnTime returns the time of the first transaction in a log, in Unix milliseconds. It returns
// false if the log's first record can't be read.
func (f *file) firstTxnTime() (millis int64, ok bool) {
	stopAtPadding := func(int64) bool { return true }
	r, _, err := f.open(stopAtPadding)
	if err != nil {
		return 0, false
	}
	defer r.close()

	t, _ := r.next()
	if t == nil {
		return 0, false
	}
	return t.Time, true
}
