package replay

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/internal/zk/znodes"
	"kstate/model"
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
	r := &Recording{Source: &Source{Name: dir.String(), Mode: model.TraceMode, ctx: ctx}}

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

// A transactionPlayer feeds one Kafka cluster's ZooKeeper transactions to a Player.
//
// Package datadir shows each transaction with the tree as it was before. To see what a transaction
// did, the transactionPlayer holds it back until the next one arrives, and then reads the znodes
// that it touched.
type transactionPlayer struct {
	*describer
	player     *Player
	inferSteps bool   // infer the controller's steps from its writes
	onlyPath   string // if set, the only znode to play
	window     writeWindow

	// A gap in the logs replaces both of these.
	server *datadir.State // all of ZooKeeper's data, which datadir updates in place
	znodes *Znodes        // the cluster's part of it; nil before the first transaction

	held heldWrite
}

// A heldWrite is a transaction whose effect on the znodes isn't visible yet.
type heldWrite struct {
	record model.Record
	zxid   int64
	paths  []string // the znodes that it changes
}

func (w *heldWrite) isEmpty() bool { return len(w.paths) == 0 }

// play plays the transactions in the span.
func (t *transactionPlayer) play(dir *datadir.Dir, span source.Span) error {
	if span.StartMissing {
		t.player.Doubt(string(datadir.Missing), fmt.Sprintf("the logs begin only at %s", dir.First))
	}

	firstPass := func(txn *datadir.Txn) {
		t.noteBrokerSession(txn)
		t.window.add(txn)
	}

	warnedOfSkip := false
	secondPass := func(step datadir.Step) error {
		t.playHeldWrite()

		switch {
		case step.Doubt != nil:
			t.player.Doubt(string(step.Doubt.Kind), step.Doubt.String())
		case t.window.includes(step.Txn.Zxid):
			t.hold(&step)
		case !warnedOfSkip:
			t.player.Doubt(string(datadir.Cut), Earlier)
			warnedOfSkip = true
		}
		return t.player.Err()
	}

	err := dir.Replay(span.From, span.To, firstPass, secondPass)
	t.playHeldWrite()
	t.znodes.Close()
	return err
}

// hold holds back the step's transaction for playing, unless it leaves the cluster's znodes alone.
func (t *transactionPlayer) hold(step *datadir.Step) {
	if step.Before != t.server {
		t.beginTree(step)
	}

	paths := t.changedPaths(step.Txn)
	if paths == nil {
		return
	}
	txn := t.describe(step)
	if txn == nil {
		return
	}

	write := &model.Written{Who: txn.Who(), What: txn.Text(), Zxid: txn.Zxid, Session: txn.Session, Paths: paths}
	t.held = heldWrite{
		record: model.Record{At: txn.At, Input: write, Inferred: txn.Doubt != ""},
		zxid:   step.Txn.Zxid,
		paths:  paths,
	}
}

// playHeldWrite plays the transaction that was held back, if there is one.
func (t *transactionPlayer) playHeldWrite() {
	if t.held.isEmpty() {
		return
	}

	var changes []model.Znode
	for _, path := range t.held.paths {
		changes = append(changes, t.readZnode(path))
	}
	t.znodes.Write(t.held.record, t.held.zxid, changes)
	t.held = heldWrite{}
}

// beginTree starts playback afresh from the tree before the step, at the beginning or after a gap.
func (t *transactionPlayer) beginTree(step *datadir.Step) {
	t.znodes.Close()
	t.server = step.Before

	tree := znodes.New()
	t.server.Tree.Walk(max(t.chroot, "/"), func(fullPath string, _ *znodes.Node) bool {
		if path, ok := t.playedPath(fullPath); ok {
			tree.Apply(new(t.readZnode(path)))
		}
		return true
	})

	t.znodes = t.player.Begin(tree, step.Txn.Time, t.inferSteps && step.Whole)
	if !step.Whole {
		t.player.Doubt(string(datadir.Missing),
			"no snapshot has the tree before "+source.Hex(step.Txn.Zxid)+", so only what is written from there on is shown")
	}
}

// changedPaths returns the distinct paths of the played znodes that txn changes, without the chroot.
func (t *transactionPlayer) changedPaths(txn *datadir.Txn) []string {
	fullPaths := slices.Clone(txn.Ephemeral)
	for _, op := range txn.Ops {
		if op.Type != datadir.Check && !txn.Failed {
			fullPaths = append(fullPaths, op.Path)
		}
	}

	var paths []string
	for _, fullPath := range fullPaths {
		if path, ok := t.playedPath(fullPath); ok && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// playedPath strips the chroot from fullPath and reports whether it names a Kafka znode that should
// be played. It excludes the znodes of old ZooKeeper-based consumers, which are written so often
// that they would obscure everything else.
func (t *transactionPlayer) playedPath(fullPath string) (string, bool) {
	path, inChroot := model.StripChroot(t.chroot, fullPath)
	if !inChroot {
		return path, false
	}
	if t.onlyPath != "" {
		return path, path == t.onlyPath
	}

	kind := model.ParsePath(path).Kind
	belongsToKafka := isKafkaZnode(kind) || strings.HasPrefix(path, model.BrokersPath+"/")
	return path, belongsToKafka && kind != model.ConsumersZnode
}

// readZnode returns the current state of the cluster's znode at path, as a client would see it.
func (t *transactionPlayer) readZnode(path string) model.Znode {
	z := t.server.Tree.Znode(t.chroot + path)
	z.Path = path

	// The server also uses the owner field to mark container and TTL znodes.
	z.Stat.EphemeralOwner = datadir.Session(&znodes.Node{Owner: z.Stat.EphemeralOwner})
	return z
}
