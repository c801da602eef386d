package replay

import (
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/model"
	"kstate/model/history"
)

// A transactionPlayer turns one Kafka cluster's ZooKeeper transactions into writes to a ZnodePlayer.
//
// Package datadir supplies each transaction together with the server's state before it. To see what
// a transaction did, the transactionPlayer keeps it pending until the next one arrives, and then
// reads the znodes that it touched.
type transactionPlayer struct {
	player     *Player    // receives warnings about the logs
	describer  *describer // puts transactions into words
	selection  znodeSelection
	window     writeWindow // excludes the transactions that are too old to fit in memory
	inferSteps bool        // also infer what the controller did, from its writes

	// Both are nil before the first transaction. A gap in the logs replaces them.
	server      *datadir.State // all of ZooKeeper's data, which datadir updates in place
	znodePlayer *ZnodePlayer   // passes the writes on to player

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
		t.player.Warn(string(datadir.Missing), fmt.Sprintf("the logs begin only at %s", dir.First))
	}

	err := dir.Replay(span.From, span.To, t.preview, t.visit)
	t.playPendingWrite()
	t.znodePlayer.Close() // does nothing if it is nil
	return err
}

// preview collects what has to be known in advance. It sees all transactions before visit sees any.
func (t *transactionPlayer) preview(txn *datadir.Txn) {
	t.describer.learnBrokerSession(txn)
	t.window.add(txn)
}

// visit plays the previous transaction, and then handles the next item in the logs, which is either a
// transaction or an anomaly such as a gap.
func (t *transactionPlayer) visit(next datadir.Step) error {
	t.playPendingWrite()

	switch anomaly := next.Doubt; {
	case anomaly != nil:
		t.player.Warn(string(anomaly.Kind), anomaly.String())
	case !t.window.includes(next.Txn.Zxid):
		t.warnOnceOfSkip()
	default:
		if t.startsAfresh(&next) {
			t.restartFrom(&next)
		}
		t.pending = t.pendingWriteOf(&next)
	}
	return t.player.Err()
}

func (t *transactionPlayer) warnOnceOfSkip() {
	if !t.warnedOfSkip {
		t.player.Warn(string(datadir.Cut), BeginningDoesNotFit)
		t.warnedOfSkip = true
	}
}

// startsAfresh reports whether next is the first transaction to be played, or the first after a gap.
// Package datadir keeps the same State as long as the transactions are contiguous.
func (t *transactionPlayer) startsAfresh(next *datadir.Step) bool { return next.Before != t.server }

// restartFrom begins playback with the znodes as they were before the next transaction.
func (t *transactionPlayer) restartFrom(next *datadir.Step) {
	t.znodePlayer.Close()
	t.server = next.Before

	// Without a snapshot, the tree lacks the older znodes, which inferring steps depends on.
	t.znodePlayer = t.player.BeginZnodes(t.selection.copyFrom(t.server), next.Txn.Time, t.inferSteps && next.Whole)
	if !next.Whole {
		t.player.Warn(string(datadir.Missing), fmt.Sprintf(
			"no snapshot has the tree before %s, so only what is written from there on is shown",
			source.Hex(next.Txn.Zxid)))
	}
}

// pendingWriteOf returns the write that the next transaction makes. It is empty if the transaction
// changes no selected znode.
func (t *transactionPlayer) pendingWriteOf(next *datadir.Step) pendingWrite {
	paths := t.selection.changedPaths(next.Txn)
	if paths == nil {
		return pendingWrite{}
	}
	description := t.describer.describe(next)
	if description == nil {
		return pendingWrite{}
	}
	return pendingWrite{record: description.toRecord(paths), zxid: next.Txn.Zxid, paths: paths}
}

// playPendingWrite plays the pending write, if there is one.
func (t *transactionPlayer) playPendingWrite() {
	if t.pending.isEmpty() {
		return
	}

	var changes []model.Znode
	for _, path := range t.pending.paths {
		changes = append(changes, t.selection.readZnode(t.server, path))
	}
	t.znodePlayer.Write(t.pending.record, t.pending.zxid, changes)
	t.pending = pendingWrite{}
}
