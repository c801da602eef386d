package replay

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/model/frame"
)

// openTransactions opens ZooKeeper's snapshots and transaction logs as a Recording.
func openTransactions(ctx context.Context, opt PastOptions) (*Recording, error) {
	data, err := source.OpenDataDir(opt.Data, opt.Chroot, opt.At)
	if err != nil {
		return nil, err
	}

	// At an early moment, it is no error that ZooKeeper holds no Kafka cluster yet.
	beforeAnyCluster := opt.At != "" && len(data.Roots) == 0
	if !slices.Contains(data.Roots, data.Chroot) && !beforeAnyCluster {
		return nil, fmt.Errorf("%s has no cluster under %s%s: pass --chroot", data, max(data.Chroot, "/"), data.ChrootHint())
	}

	// Copy what playback needs, so that it doesn't keep the tree in data alive.
	dir := data.Dir
	chroot := data.Chroot
	openingZxid := data.Moment.Zxid

	span, err := source.SpanOf(dir, opt.From, opt.To)
	if err != nil {
		return nil, err
	}
	r := &Recording{Source: &Source{Name: dir.String(), Mode: frame.TraceMode, ctx: ctx}}

	// A partition's history needs its initial state even if the time range has no transactions. So
	// start one transaction early, and let r.Span hide that one.
	from, _, _ := source.ParseRange(source.LatestIn(dir), opt.From, opt.To)
	if opt.Only != "" && from != nil && !from.IsZxid {
		span.From = max(1, span.From-1)
		r.Span.From = from.Time.UnixMilli()
	}

	r.Play = func(p *Player) error {
		t := &transactionPlayer{
			describer:  newDescriber(chroot),
			player:     p,
			inferSteps: opt.Derive,
			onlyPath:   opt.Only,
			window:     writeWindow{size: opt.MaxTransactions, lastZxid: openingZxid},
		}
		return t.play(dir, span)
	}
	r.At, _, err = source.ParseRange(source.LatestIn(dir), opt.At, "")
	return r, err
}

// A writeWindow limits how much is played before the point at which the dashboard opens. It finds
// the last successful writes up to that point, and excludes the transactions before them.
type writeWindow struct {
	size     int     // the number of writes to keep; 0 for no limit
	lastZxid int64   // the point at which the dashboard opens
	zxids    []int64 // the writes to keep, oldest first
}

// add offers a transaction to the window. It must see all transactions before includes is called.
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
	return w.size == 0 || len(w.zxids) < w.size || zxid >= w.zxids[0]
}
