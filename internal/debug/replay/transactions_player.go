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
// Package datadir supplies each transaction in a datadir.Step, together with ZooKeeper's state before
// it. To see what a transaction did, the transactionPlayer keeps it pending until the next one
// arrives, and then reads the znodes that it touched.
type transactionPlayer struct {
	*describer // has the chroot, and puts transactions into words
	player     *Player
	inferSteps bool        // also infer what the controller did, from its writes
	onlyPath   string      // if set, the only znode to play
	window     writeWindow // excludes the transactions that are too old to fit in memory

	// Both are nil before the first transaction. A gap in the logs replaces them.
	server  *datadir.State // all of ZooKeeper's data, which datadir updates in place
	cluster *ZnodePlayer   // plays the writes to the Kafka cluster's part of that data

	pending      pendingWrite
	warnedOfSkip bool // the user has been told that window excludes some transactions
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
		t.warnOfMissingData(fmt.Sprintf("the logs begin only at %s", dir.First))
	}

	err := dir.Replay(span.From, span.To, t.preview, t.visit)
	t.playPendingWrite()
	t.cluster.Close() // does nothing if it is nil
	return err
}

// preview collects what has to be known in advance. It sees all transactions before visit sees any.
func (t *transactionPlayer) preview(txn *datadir.Txn) {
	t.learnBrokerSession(txn)
	t.window.add(txn)
}

// visit plays the previous transaction, and then handles step, which holds either the next
// transaction or an anomaly in the logs.
func (t *transactionPlayer) visit(step datadir.Step) error {
	t.playPendingWrite()

	switch anomaly := step.Doubt; {
	case anomaly != nil:
		t.player.Warn(string(anomaly.Kind), anomaly.String())
	case t.window.includes(step.Txn.Zxid):
		// The state is a different object only at the first transaction and after a gap.
		if step.Before != t.server {
			t.restartFrom(&step)
		}
		t.setPending(&step)
	case !t.warnedOfSkip:
		t.player.Warn(string(datadir.Cut), BeginningDoesNotFit)
		t.warnedOfSkip = true
	}
	return t.player.Err()
}

// restartFrom starts playback afresh from the znodes as they were before the step's transaction.
func (t *transactionPlayer) restartFrom(step *datadir.Step) {
	t.cluster.Close()
	t.server = step.Before

	treeIsComplete := step.Whole
	t.cluster = t.player.BeginZnodes(t.copyPlayedZnodes(), step.Txn.Time, t.inferSteps && treeIsComplete)
	if !treeIsComplete {
		t.warnOfMissingData(fmt.Sprintf(
			"no snapshot has the tree before %s, so only what is written from there on is shown",
			source.Hex(step.Txn.Zxid)))
	}
}

// copyPlayedZnodes returns a tree of the server's znodes that should be played, without the chroot.
func (t *transactionPlayer) copyPlayedZnodes() znodes.Tree {
	tree := znodes.New()
	t.server.Tree.Walk(chrootZnode(t.chroot), func(fullPath string, _ *znodes.Node) bool {
		if path, ok := t.playedPath(fullPath); ok {
			tree.Apply(new(t.readZnode(path)))
		}
		return true
	})
	return tree
}

func (t *transactionPlayer) warnOfMissingData(text string) {
	t.player.Warn(string(datadir.Missing), text)
}

// setPending makes the step's transaction the pending write, if it changes the cluster's znodes.
func (t *transactionPlayer) setPending(step *datadir.Step) {
	paths := t.changedPaths(step.Txn)
	if paths == nil {
		return
	}
	txn := t.describe(step)
	if txn == nil {
		return
	}

	write := &history.Written{Who: txn.Who(), What: txn.Text(), Zxid: txn.Zxid, Session: txn.Session, Paths: paths}
	mayBeUncommitted := txn.Doubt != ""
	t.pending = pendingWrite{
		record: history.Record{At: txn.At, Input: write, Inferred: mayBeUncommitted}, // shown as uncertain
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
	t.cluster.Write(t.pending.record, t.pending.zxid, changes)
	t.pending = pendingWrite{}
}

// changedPaths returns the distinct paths of the played znodes that txn changes, without the chroot.
func (t *transactionPlayer) changedPaths(txn *datadir.Txn) []string {
	fullPaths := slices.Clone(txn.Ephemeral) // deleted because their session ends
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

	// The server also uses the owner field to mark container and TTL znodes. Keep only a real session ID.
	z.Stat.EphemeralOwner = datadir.Session(&znodes.Node{Owner: z.Stat.EphemeralOwner})
	return z
}
