package replay

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/model/frame"
)

// BytesPerTransaction is roughly the memory that one transaction takes in a loaded history, including
// its snapshot of the cluster and the state transitions inferred from it.
const BytesPerTransaction = 10_000

// openTransactions opens ZooKeeper's snapshots and transaction logs as a Recording.
func openTransactions(ctx context.Context, opt RecordingOptions) (*Recording, error) {
	data, err := source.OpenDataDir(opt.ZooKeeperData, opt.Chroot, opt.At)
	if err != nil {
		return nil, err
	}
	if err := checkChrootHasCluster(data, opt.At); err != nil {
		return nil, err
	}

	// Copy what playback needs, so that it doesn't keep the znode tree in data alive.
	dir := data.Dir
	chroot := data.Chroot
	openingZxid := data.Moment.Zxid

	played, shown, err := transactionRanges(dir, opt)
	if err != nil {
		return nil, err
	}
	at, err := parseOpeningPoint(source.LatestIn(dir), opt.At)
	if err != nil {
		return nil, err
	}

	play := func(p *Player) error {
		t := &transactionPlayer{
			describer:  newDescriber(chroot),
			player:     p,
			inferSteps: opt.InferTransitions,
			onlyPath:   opt.OnlyPath,
			window:     writeWindow{size: opt.MaxTransactions, lastZxid: openingZxid},
		}
		return t.play(dir, played)
	}
	s := &Source{Name: dir.String(), Mode: frame.TraceMode, Play: play, ctx: ctx}
	return &Recording{Source: s, Span: shown, At: at}, nil
}

// checkChrootHasCluster returns an error if there is no Kafka cluster under the chosen chroot:
//
//	... has no cluster under /a; there are Kafka trees under /b, /c: pass --chroot
//
// If the user chose a point in the past, it is no error that ZooKeeper holds no cluster at all yet.
func checkChrootHasCluster(data *source.DataDir, at string) error {
	beforeAnyCluster := at != "" && len(data.Roots) == 0
	if beforeAnyCluster || slices.Contains(data.Roots, data.Chroot) {
		return nil
	}
	return fmt.Errorf("%s has no cluster under %s%s: pass --chroot", data, chrootZnode(data.Chroot), data.ChrootHint())
}

// chrootZnode returns the path of the znode at the chroot, which is "/" if chroot is empty.
func chrootZnode(chroot string) string { return max(chroot, "/") }

// transactionRanges returns the range of zxids to play, and the time range to show. The latter is
// unbounded unless some of what is played must be hidden.
func transactionRanges(dir *datadir.Dir, opt RecordingOptions) (played source.Span, shown Span, err error) {
	played, err = source.SpanOf(dir, opt.From, opt.To)
	if err != nil {
		return source.Span{}, Span{}, err
	}

	from, _, _ := source.ParseRange(source.LatestIn(dir), opt.From, opt.To) // SpanOf has checked the range
	startsAtTime := from != nil && !from.IsZxid
	if opt.OnlyPath != "" && startsAtTime {
		// A single partition's history needs its initial state even if the time range has no
		// transactions. So play one more transaction at the start, but don't show it.
		played.From = max(1, played.From-1)
		shown.From = from.Time.UnixMilli()
	}
	return played, shown, nil
}

// A writeWindow saves memory by limiting how much is played before the point at which the dashboard
// opens. It holds the last successful writes up to that point. Playback skips all that precedes them.
type writeWindow struct {
	size     int     // the number of writes to keep; 0 for no limit
	lastZxid int64   // the point at which the dashboard opens
	zxids    []int64 // the writes to keep, oldest first
}

// add slides the window forward over txn. It must see all transactions before includes is called.
func (w *writeWindow) add(txn *datadir.Txn) {
	isWrite := !txn.Failed && len(txn.Ops) > 0
	if w.size <= 0 || !isWrite || txn.Zxid > w.lastZxid {
		return
	}

	if len(w.zxids) == w.size {
		w.zxids = w.zxids[1:]
	}
	w.zxids = append(w.zxids, txn.Zxid)
}

// includes reports whether the transaction with the given zxid should be played.
func (w *writeWindow) includes(zxid int64) bool {
	allWritesFit := w.size == 0 || len(w.zxids) < w.size
	return allWritesFit || zxid >= w.zxids[0]
}
