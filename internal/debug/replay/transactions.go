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

// A transactionHistory is the part of ZooKeeper's transaction logs that the user chose to replay.
type transactionHistory struct {
	dir        *datadir.Dir
	zxids      source.Span    // the transactions to play
	selection  znodeSelection // the znodes to play
	inferSteps bool           // also infer what the controller did, from its writes

	// Only the last maxWrites writes up to openingZxid are played, and all later ones. 0 means no limit.
	maxWrites   int
	openingZxid int64
}

// openTransactions opens ZooKeeper's snapshots and transaction logs as a Recording.
func openTransactions(ctx context.Context, opt RecordingOptions) (*Recording, error) {
	data, err := source.OpenDataDir(opt.ZooKeeperData, opt.Chroot, opt.At)
	if err != nil {
		return nil, err
	}

	// At a point in the past, it is no error that ZooKeeper holds no cluster at all yet.
	beforeAnyCluster := opt.At != "" && len(data.Roots) == 0
	if !beforeAnyCluster && !slices.Contains(data.Roots, data.Chroot) {
		return nil, fmt.Errorf("%s has no cluster under %s%s: pass --chroot",
			data, chrootZnode(data.Chroot), data.ChrootHint())
	}

	zxids, err := source.SpanOf(data.Dir, opt.From, opt.To)
	if err != nil {
		return nil, err
	}
	opensAt, err := parseOpeningPoint(source.LatestIn(data.Dir), opt.At)
	if err != nil {
		return nil, err
	}

	// A single partition's history needs its initial state even if the time range has no
	// transactions. So play one more transaction at the start, but don't show it.
	var shown Span
	if fromMillis, isTime := rangeStartMillis(data.Dir, opt); isTime && opt.OnlyPath != "" {
		zxids.From = max(1, zxids.From-1) // Zxids start at 1.
		shown.From = fromMillis
	}

	// Don't keep data itself, because it holds a whole znode tree.
	h := &transactionHistory{
		dir:         data.Dir,
		zxids:       zxids,
		selection:   znodeSelection{chroot: data.Chroot, onlyPath: opt.OnlyPath},
		inferSteps:  opt.InferTransitions,
		maxWrites:   opt.MaxTransactions,
		openingZxid: data.Moment.Zxid,
	}
	s := &Source{Name: data.Dir.String(), Mode: frame.TraceMode, Play: h.playTo, ctx: ctx}
	return &Recording{Source: s, Span: shown, OpensAt: opensAt}, nil
}

// rangeStartMillis returns the time at which opt's range starts, if the user gave a time and not a zxid.
func rangeStartMillis(dir *datadir.Dir, opt RecordingOptions) (millis int64, isTime bool) {
	from, _, err := source.ParseRange(source.LatestIn(dir), opt.From, opt.To)
	if err != nil || from == nil || from.IsZxid {
		return 0, false
	}
	return from.Time.UnixMilli(), true
}

// playTo plays the transactions to p.
func (h *transactionHistory) playTo(p *Player) error {
	t := &transactionPlayer{
		player:     p,
		describer:  newDescriber(h.selection.chroot),
		selection:  h.selection,
		window:     writeWindow{size: h.maxWrites, lastZxid: h.openingZxid},
		inferSteps: h.inferSteps,
	}
	return t.play(h.dir, h.zxids)
}
