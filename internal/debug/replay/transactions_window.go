package replay

import "kstate/internal/zk/datadir"

// A writeWindow saves memory by limiting how much is played before the point at which the dashboard
// opens. It holds the last successful writes up to that point. Playback skips all that precedes them.
//
// A first pass over the transactions calls add for each one. The second pass, which plays them, calls includes.
type writeWindow struct {
	size     int     // the number of writes to keep; 0 for no limit
	lastZxid int64   // the point at which the dashboard opens
	zxids    []int64 // the writes to keep, oldest first
}

func (w *writeWindow) isUnlimited() bool { return w.size <= 0 }

// add slides the window forward over txn.
func (w *writeWindow) add(txn *datadir.Txn) {
	isWrite := !txn.Failed && len(txn.Ops) > 0
	if w.isUnlimited() || !isWrite || txn.Zxid > w.lastZxid {
		return
	}

	if len(w.zxids) == w.size {
		w.zxids = w.zxids[1:]
	}
	w.zxids = append(w.zxids, txn.Zxid)
}

// includes reports whether the transaction with the given zxid should be played.
func (w *writeWindow) includes(zxid int64) bool {
	allWritesFit := w.isUnlimited() || len(w.zxids) < w.size
	return allWritesFit || zxid >= w.zxids[0]
}
