package replay

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// A transactionPlayer feeds one Kafka cluster's ZooKeeper transactions to a Player.
//
// Package datadir shows each transaction with the tree as it was before. To see what a transaction
// did, the transactionPlayer keeps it pending until the next one arrives, and then reads the znodes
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

	pending pendingWrite
}

// A pendingWrite is a transaction whose effect on the znodes isn't visible yet.
type pendingWrite struct {
	record history.Record
	zxid   int64
	paths  []string // the znodes that it changes
}

func (w *pendingWrite) isEmpty() bool { return len(w.paths) == 0 }

// play plays the transactions in the span.
func (t *transactionPlayer) play(dir *datadir.Dir, span source.Span) error {
	if span.StartMissing {
		t.player.Doubt(string(datadir.Missing), fmt.Sprintf("the logs begin only at %s", dir.First))
	}

	// The first pass collects what has to be known in advance, and the second one plays.
	firstPass := func(txn *datadir.Txn) {
		t.noteBrokerSession(txn)
		t.window.add(txn)
	}

	warnedOfSkip := false
	secondPass := func(step datadir.Step) error {
		t.playPendingWrite()

		switch {
		case step.Doubt != nil:
			t.player.Doubt(string(step.Doubt.Kind), step.Doubt.String())
		case t.window.includes(step.Txn.Zxid):
			t.setPending(&step)
		case !warnedOfSkip:
			t.player.Doubt(string(datadir.Cut), Earlier)
			warnedOfSkip = true
		}
		return t.player.Err()
	}

	err := dir.Replay(span.From, span.To, firstPass, secondPass)
	t.playPendingWrite()
	t.znodes.Close()
	return err
}

// setPending makes the step's transaction the pending write, if it changes the cluster's znodes.
func (t *transactionPlayer) setPending(step *datadir.Step) {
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

	write := &history.Written{Who: txn.Who(), What: txn.Text(), Zxid: txn.Zxid, Session: txn.Session, Paths: paths}
	t.pending = pendingWrite{
		record: history.Record{At: txn.At, Input: write, Inferred: txn.Doubt != ""},
		zxid:   step.Txn.Zxid,
		paths:  paths,
	}
}

// playPendingWrite plays the pending write, if there is one.
func (t *transactionPlayer) playPendingWrite() {
	if t.pending.isEmpty() {
		return
	}

	var changes []model.Znode
	for _, path := range t.pending.paths {
		changes = append(changes, t.readZnode(path))
	}
	t.znodes.Write(t.pending.record, t.pending.zxid, changes)
	t.pending = pendingWrite{}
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
	path, inChroot := znode.StripChroot(t.chroot, fullPath)
	if !inChroot {
		return path, false
	}
	if t.onlyPath != "" {
		return path, path == t.onlyPath
	}

	kind := znode.ParsePath(path).Kind
	belongsToKafka := isKafkaZnode(kind) || strings.HasPrefix(path, znode.BrokersPath+"/")
	return path, belongsToKafka && kind != znode.ConsumersKind
}

// readZnode returns the current state of the cluster's znode at path, as a client would see it.
func (t *transactionPlayer) readZnode(path string) model.Znode {
	z := t.server.Tree.Znode(t.chroot + path)
	z.Path = path

	// The server also uses the owner field to mark container and TTL znodes.
	z.Stat.EphemeralOwner = datadir.Session(&znodes.Node{Owner: z.Stat.EphemeralOwner})
	return z
}
