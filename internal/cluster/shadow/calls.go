package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file stands in for ZooKeeper towards the engine (the tracker's copy of the controller). It answers the
// engine's calls from tr.tree, a private copy of the znodes, and fires the engine's watches when that copy changes.

// codeNotWritten is the error with which the engine's write fails if the real controller has not made it. The engine does
// not retry after this error. It is not ZooKeeper's answer, so it must never be shown.
const codeNotWritten = model.CodeNoAuth

// performCall handles a ZooKeeper call from the engine. Reads are served immediately from the tree.
// Writes normally wait in tr.run.await until the real controller has made them.
func (tr *tracker) performCall(c *model.Call) {
	tr.recordStep(c)
	results := make([]model.OpResult, len(c.Ops))
	if c.Atomic { // only the election of the controller is a transaction
		tr.settle(model.Result{Ops: tr.answerElection(c, results)})
		return
	}
	if !c.Writes() {
		for i := range c.Ops {
			results[i] = tr.read(&c.Ops[i], tr.tree.Find(c.Ops[i].Path))
		}
		tr.settle(model.Result{Ops: results})
		return
	}
	if tr.run.catchingUp {
		for i := range c.Ops {
			results[i] = tr.simulateWrite(&c.Ops[i])
		}
		tr.settle(model.Result{Ops: results})
		return
	}
	w := &awaitedCall{call: c, results: results, waitingSince: tr.clock.now, unmatched: map[string][]int{},
		optional: tr.isOptional(c), removesDeadReplicas: tr.removesDeadReplicas(c)}
	for i := range c.Ops {
		path := c.Ops[i].Path
		w.unmatched[path] = append(w.unmatched[path], i)
		if len(w.unmatched[path]) == 1 {
			w.changedPaths = append(w.changedPaths, path)
		}
	}
	tr.run.awaited = w
}

// answerElection makes the engine's controller election transaction succeed. The results carry the
// stats of the znodes that the real controller wrote when it won.
func (tr *tracker) answerElection(c *model.Call, results []model.OpResult) []model.OpResult {
	tr.run.electing = false
	for i := range c.Ops {
		if z := tr.tree.Find(c.Ops[i].Path); z != nil {
			results[i].Stat = statOf(z)
		}
	}
	return results
}

// read serves a ZooKeeper read for the engine and sets the requested watch, if any. z is the znode
// being read, or nil if it doesn't exist. Until the engine wins its election, /controller is hidden
// and the previous controller epoch is returned. This matches what the real controller saw.
func (tr *tracker) read(op *model.Op, z *znodes.Node) model.OpResult {
	if tr.run.electing && op.Path == model.ControllerPath || tr.run.hiddenPaths[op.Path] {
		z = nil
	}
	if op.Path == fakeNotificationPath {
		return tr.run.rereader.readNotification()
	}
	if z == nil {
		if op.Watch && op.Kind == model.OpExists {
			tr.watch(op)
		}
		return model.OpResult{Code: model.CodeNoNode}
	}
	if z.Code != model.CodeOK && op.Kind == model.OpGet {
		return model.OpResult{Code: z.Code}
	}
	r := model.OpResult{Stat: statOf(z)}
	switch op.Kind {
	case model.OpChildren:
		r.Children = z.Names()
		if op.Path == model.DeleteTopicsPath && tr.run.catchingUp {
			r.Children = tr.deletions.withQueued(r.Children)
		}
		if op.Path == model.IsrChangeNotificationPath && tr.run.rereader.hasNotification() {
			r.Children = append(r.Children, fakeNotificationName)
		}
	case model.OpGet:
		r.Data = z.Data
		if tr.run.electing && op.Path == model.ControllerEpochPath {
			r.Data = model.EncodeControllerEpoch(tr.epoch - 1)
			r.Stat.Version--
		}
	}
	if op.Watch {
		tr.watch(op)
	}
	return r
}

func (tr *tracker) watch(op *model.Op) { tr.run.watches.Add(tr.tree.Gen(), op.Path, op.Kind) }

// simulateWrite returns a result for one of the engine's writes without waiting for the real
// controller, for example while the engine is catching up. The write normally succeeds but doesn't
// change the tracker's znodes. A write to a partition state fails if the znode is missing or
// invalid, or if the write elects a different leader.
func (tr *tracker) simulateWrite(op *model.Op) model.OpResult {
	z := tr.tree.Find(op.Path)
	ref := model.ParsePath(op.Path)
	if ref.Kind == model.PartitionStateZnode && op.Kind != model.OpDelete {
		if z == nil {
			return model.OpResult{Code: codeNotWritten}
		}
		want, _, err := model.DecodePartitionState(op.Path, op.Data)
		have, _, errHave := model.DecodePartitionState(op.Path, z.Data)
		if err != nil || errHave != nil || want.Leader >= 0 && want.Leader != have.Leader {
			return model.OpResult{Code: codeNotWritten}
		}
		tr.run.rereader.markStale(ref.TopicPartition())
	}
	if op.Path == fakeNotificationPath {
		tr.run.rereader.deleteNotification()
	}
	if z == nil {
		return model.OpResult{}
	}
	if op.Kind == model.OpDelete { // otherwise a request that is still there would be done again and again
		tr.run.hiddenPaths[op.Path] = true
	}
	return model.OpResult{Stat: statOf(z)}
}

// applyToTree applies c to the tracker's znode tree and fires the engine's watches.
func (tr *tracker) applyToTree(c Update) {
	path := c.Znode.Path
	delete(tr.run.hiddenPaths, path)
	delete(tr.guessedPaths, path)
	if c.Znode.Missing {
		if tr.tree.Remove(path) != nil {
			tr.fireWatch(path, model.NodeDeleted)
			tr.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
		}
		return
	}
	stat := &c.Znode.Stat
	was := int64(0) // the czxid in the tree; 0 if the znode is new, or only its children are known so far
	if z := tr.tree.Find(path); z != nil {
		was = z.Czxid
	}
	if was != 0 && was != stat.Czxid { // it was deleted and created again
		tr.tree.Remove(path)
		tr.fireWatch(path, model.NodeDeleted)
	}
	tr.tree.Apply(&c.Znode)
	if was == stat.Czxid && was != 0 {
		tr.fireWatch(path, model.NodeDataChanged)
		return
	}
	tr.fireWatch(path, model.NodeCreated)
	tr.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
}

// statOf returns a Stat for z containing only the fields that the controller uses.
func statOf(z *znodes.Node) model.Stat {
	return model.Stat{Czxid: z.Czxid, Mzxid: z.Mzxid, Version: z.Version, EphemeralOwner: z.Owner, NumChildren: int32(z.Len())}
}

// fireWatch notifies the engine of a change to path if it has a watch there.
func (tr *tracker) fireWatch(path string, kind model.WatchKind) {
	if tr.run.engine != nil && tr.run.watches.Fire(tr.tree.Gen(), path, kind) {
		tr.sendInput(&model.WatchFired{Path: path, Kind: kind})
	}
}
