package datadir

import (
	"slices"
	"sort"
)

// A server logs a transaction before the ensemble has committed it. If the leader fails at that
// point, the next leader may discard the transaction, but it stays in the log. This file identifies
// the transactions that may have been discarded, which are called Undecided. They are the last ones
// of an epoch, a gap follows them, and no snapshot shows that a server applied them.

// undecidedAt returns the range of Undecided transactions that includes zxid, or nil.
func (d *Dir) undecidedAt(zxid int64) *Anomaly {
	epoch := epochOf(zxid)
	for _, f := range d.snapshots {
		standalone := epoch == standaloneEpoch // such a server commits whatever it logs
		appliedInSnapshot := f.zxid >= zxid && epochOf(f.zxid) == epoch
		if standalone || appliedInSnapshot {
			return nil
		}
	}

	// Look for a gap between zxid and the next epoch. The error is ignored because the logs have
	// been read before, and can't fail in a new way.
	lastBeforeGap := zxid
	var undecided *Anomaly
	_ = d.scanLogs(zxid, func(e logEntry) error {
		if e.isAnomaly(Missing) && e.anomaly.From > zxid {
			undecided = d.undecidedBeforeGap(lastBeforeGap, e.anomaly)
			return errStop
		}
		if !e.isRetainedTxn() {
			return nil
		}
		if epochOf(e.txn.Zxid) > epoch {
			return errStop
		}
		lastBeforeGap = max(lastBeforeGap, e.txn.Zxid)
		return nil
	})

	if undecided != nil && undecided.From <= zxid && zxid <= undecided.To {
		return undecided
	}
	return nil
}

// undecidedBeforeGap returns the range of Undecided transactions that ends with last, which is the
// last transaction before the gap. It returns nil if there are none.
func (d *Dir) undecidedBeforeGap(last int64, gap *Anomaly) *Anomaly {
	if epochOf(gap.To) == epochOf(last) {
		return nil // the leader has not changed
	}

	committed := d.committedInEpochOf(last)
	if committed >= last {
		return nil
	}
	return &Anomaly{Kind: Undecided, From: committed + 1, To: last}
}

// committedInEpochOf returns the zxid up to which the snapshots near last show the transactions of
// last's epoch to be committed. That may be beyond last. If they show none, it returns the zxid
// before the epoch's first.
func (d *Dir) committedInEpochOf(last int64) int64 {
	// Two snapshots can tell: the first one after last, and the one before that.
	firstAfter := sort.Search(len(d.snapshots), func(i int) bool { return d.snapshots[i].zxid > last })
	nearest := d.snapshots[max(firstAfter-1, 0):min(firstAfter+1, len(d.snapshots))]

	epoch := epochOf(last)
	committed := firstZxidOf(epoch) - 1
	for _, f := range slices.Backward(nearest) {
		if epochOf(f.zxid) == epoch {
			committed = max(committed, f.zxid)
		}
		if s, damage := f.load(); damage == nil {
			committed = max(committed, s.latestZxidUpTo(last))
		}
	}
	return committed
}
