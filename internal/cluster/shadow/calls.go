package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file stands in for ZooKeeper towards the engine (the follower's copy of the controller). It answers the
// engine's calls from f.tree, a private copy of the znodes, and fires the engine's watches when that copy changes.

// refusal is the error with which the engine's write fails if the real controller has not made it. The engine does
// not retry after this error.
const refusal = model.CodeNoAuth

// performCall answers a call of the engine. Reads are answered at once. Writes wait in f.run.await until the real
// controller has made them.
func (f *follower) performCall(c *model.Call) {
	f.recordStep(c)
	results := make([]model.OpResult, len(c.Ops))
	if c.Atomic { // only the election of the controller is a transaction
		f.settle(model.Result{Ops: f.answerElection(c, results)})
		return
	}
	if !c.Writes() {
		for i := range c.Ops {
			results[i] = f.read(&c.Ops[i], f.tree.Find(c.Ops[i].Path))
		}
		f.settle(model.Result{Ops: results})
		return
	}
	if f.run.quiet {
		for i := range c.Ops {
			results[i] = f.answerQuietWrite(&c.Ops[i])
		}
		f.settle(model.Result{Ops: results})
		return
	}
	w := &awaitedCall{call: c, results: results, since: f.clock.now, left: map[string][]int{}}
	for i := range c.Ops {
		path := c.Ops[i].Path
		w.left[path] = append(w.left[path], i)
		if len(w.left[path]) == 1 {
			w.changedPaths = append(w.changedPaths, path)
		}
	}
	f.run.await = w
}

// answerElection lets the engine win the election. It gets the stats of the znodes that the real controller wrote
// when it won.
func (f *follower) answerElection(c *model.Call, results []model.OpResult) []model.OpResult {
	f.run.electing = false
	for i := range c.Ops {
		if z := f.tree.Find(c.Ops[i].Path); z != nil {
			results[i].Stat = statOf(z)
		}
	}
	return results
}

// read answers one read of the engine, and sets its watch. z is the znode in the tree, or nil. While the engine is
// being elected, it sees no /controller and the previous epoch, as the real controller did.
func (f *follower) read(op *model.Op, z *znodes.Node) model.OpResult {
	if f.run.electing && op.Path == model.ControllerPath || f.run.removed[op.Path] {
		z = nil
	}
	if op.Path == phantomPath {
		return f.run.rereader.readPhantom()
	}
	if z == nil {
		if op.Watch && op.Kind == model.OpExists {
			f.watch(op)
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
		if op.Path == model.IsrChangeNotificationPath && f.run.rereader.hasPhantom() {
			r.Children = append(r.Children, phantomName)
		}
	case model.OpGet:
		r.Data = z.Data
		if f.run.electing && op.Path == model.ControllerEpochPath {
			r.Data = model.EncodeControllerEpoch(f.epoch - 1)
			r.Stat.Version--
		}
	}
	if op.Watch {
		f.watch(op)
	}
	return r
}

func (f *follower) watch(op *model.Op) { f.run.watches.Add(f.tree.Gen(), op.Path, op.Kind) }

// answerQuietWrite answers a write of an engine that is catching up with a controller which took over long ago.
// There is no real write to wait for, so it succeeds without changing the tree. Only a partition state that does
// not exist, or that names another leader than the real one, is refused.
func (f *follower) answerQuietWrite(op *model.Op) model.OpResult {
	z := f.tree.Find(op.Path)
	ref := model.ParsePath(op.Path)
	if ref.Kind == model.PartitionStateZnode && op.Kind != model.OpDelete {
		if z == nil {
			return model.OpResult{Code: refusal}
		}
		want, _, err := model.DecodePartitionState(op.Path, op.Data)
		have, _, errHave := model.DecodePartitionState(op.Path, z.Data)
		if err != nil || errHave != nil || want.Leader >= 0 && want.Leader != have.Leader {
			return model.OpResult{Code: refusal}
		}
		f.run.rereader.markStale(ref.TopicPartition())
	}
	if op.Path == phantomPath {
		f.run.rereader.deletePhantom()
	}
	if z == nil {
		return model.OpResult{}
	}
	if op.Kind == model.OpDelete { // otherwise a request that is still there would be done again and again
		f.run.removed[op.Path] = true
	}
	return model.OpResult{Stat: statOf(z)}
}

// apply changes the shadow's tree and fires the engine's watches.
func (f *follower) apply(c Update) {
	path := c.Znode.Path
	delete(f.run.removed, path)
	delete(f.guessed, path)
	if c.Znode.Missing {
		if f.tree.Remove(path) != nil {
			f.fireWatch(path, model.NodeDeleted)
			f.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
		}
		return
	}
	stat := &c.Znode.Stat
	was := int64(0) // the czxid in the tree; 0 if the znode is new, or only its children are known so far
	if z := f.tree.Find(path); z != nil {
		was = z.Czxid
	}
	if was != 0 && was != stat.Czxid { // it was deleted and created again
		f.tree.Remove(path)
		f.fireWatch(path, model.NodeDeleted)
	}
	f.tree.Apply(&c.Znode)
	if was == stat.Czxid && was != 0 {
		f.fireWatch(path, model.NodeDataChanged)
		return
	}
	f.fireWatch(path, model.NodeCreated)
	f.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
}

// statOf returns the fields of a znode's stat that a controller uses.
func statOf(z *znodes.Node) model.Stat {
	return model.Stat{Czxid: z.Czxid, Mzxid: z.Mzxid, Version: z.Version, EphemeralOwner: z.Owner, NumChildren: int32(z.Len())}
}

// fireWatch notifies the engine of a change, if it watches the path.
func (f *follower) fireWatch(path string, kind model.WatchKind) {
	if f.run.engine != nil && f.run.watches.Fire(f.tree.Gen(), path, kind) {
		f.sendInput(&model.WatchFired{Path: path, Kind: kind})
	}
}
