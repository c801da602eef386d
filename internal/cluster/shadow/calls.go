package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file stands in for ZooKeeper towards the engine (the tracker's copy of the controller). It
// serves the engine's calls from tr.tree, a private copy of the znodes, and fires the engine's
// watches when that copy changes.

// codeNotWritten is the error with which the engine's write fails if the real controller has not
// made it. The engine does not retry after this error. It doesn't come from ZooKeeper, so it must
// never be shown.
const codeNotWritten = model.CodeNoAuth

// performCall handles a ZooKeeper call from the engine. Reads are served immediately from the tree.
// Writes normally wait in tr.run.awaited until the real controller has made them.
func (tr *tracker) performCall(call *model.Call) {
	tr.recordStep(call)

	results := make([]model.OpResult, len(call.Ops))
	switch {
	case call.Atomic:
		// The only transaction is the controller election. The engine wins it, and gets the stats
		// of the znodes that the real controller wrote when it won.
		tr.run.electing = false
		for i := range call.Ops {
			if node := tr.tree.Find(call.Ops[i].Path); node != nil {
				results[i].Stat = statOf(node)
			}
		}
	case !call.Writes():
		for i := range call.Ops {
			results[i] = tr.read(&call.Ops[i])
		}
	case tr.run.catchingUp:
		for i := range call.Ops {
			results[i] = tr.simulateWrite(&call.Ops[i])
		}
	default:
		tr.awaitCall(call, results)
		return
	}
	tr.settle(model.Result{Ops: results})
}

// read serves a ZooKeeper read for the engine and sets the requested watch, if any.
func (tr *tracker) read(op *model.Op) model.OpResult {
	if op.Path == fakeNotificationPath {
		return tr.run.rereader.readNotification()
	}

	node := tr.visibleNode(op.Path)
	if node == nil {
		// As in ZooKeeper, only an exists call can set a watch on a missing znode.
		if op.Watch && op.Kind == model.OpExists {
			tr.watch(op)
		}
		return model.OpResult{Code: model.CodeNoNode}
	}
	if node.Code != model.CodeOK && op.Kind == model.OpGet {
		return model.OpResult{Code: node.Code} // kstate itself couldn't read the data
	}

	result := model.OpResult{Stat: statOf(node)}
	switch op.Kind {
	case model.OpChildren:
		result.Children = tr.visibleChildren(op.Path, node)
	case model.OpGet:
		result.Data = node.Data
		// Before its election, the real controller saw the previous epoch.
		if tr.run.electing && op.Path == model.ControllerEpochPath {
			result.Data = model.EncodeControllerEpoch(tr.epoch - 1)
			result.Stat.Version--
		}
	}

	if op.Watch {
		tr.watch(op)
	}
	return result
}

// visibleNode returns the znode at path, or nil if it doesn't exist or is hidden from the engine.
// /controller is hidden until the engine wins its election, as it was for the real controller.
func (tr *tracker) visibleNode(path string) *znodes.Node {
	awaitsElection := tr.run.electing && path == model.ControllerPath
	if awaitsElection || tr.run.hiddenPaths[path] {
		return nil
	}
	return tr.tree.Find(path)
}

// visibleChildren returns the names of node's children, plus those that exist only for the engine.
func (tr *tracker) visibleChildren(path string, node *znodes.Node) []string {
	names := node.Names()
	switch {
	case path == model.DeleteTopicsPath && tr.run.catchingUp:
		return tr.deletions.withQueued(names)
	case path == model.IsrChangeNotificationPath && tr.run.rereader.hasNotification():
		return append(names, fakeNotificationName)
	}
	return names
}

// simulateWrite returns a result for one of the engine's writes without waiting for the real
// controller, for example while the engine is catching up. The write normally succeeds but doesn't
// change the tracker's znodes.
func (tr *tracker) simulateWrite(op *model.Op) model.OpResult {
	node := tr.tree.Find(op.Path)

	ref := model.ParsePath(op.Path)
	if ref.Kind == model.PartitionStateZnode && op.Kind != model.OpDelete {
		if !agreesOnLeader(op, node) {
			return model.OpResult{Code: codeNotWritten}
		}
		// The engine will cache the state that it proposed, which may differ from the znode.
		tr.run.rereader.markStale(ref.TopicPartition())
	}
	if op.Path == fakeNotificationPath {
		tr.run.rereader.deleteNotification()
	}

	if node == nil {
		return model.OpResult{}
	}
	// If a deleted request stayed visible, the engine would handle it again and again.
	if op.Kind == model.OpDelete {
		tr.run.hiddenPaths[op.Path] = true
	}
	return model.OpResult{Stat: statOf(node)}
}

// agreesOnLeader reports whether op, a write to the partition state znode node, names no leader or
// the leader that the znode already has. It returns false if node is nil or decoding fails.
func agreesOnLeader(op *model.Op, node *znodes.Node) bool {
	if node == nil {
		return false
	}
	proposed, _, proposedErr := model.DecodePartitionState(op.Path, op.Data)
	actual, _, actualErr := model.DecodePartitionState(op.Path, node.Data)
	if proposedErr != nil || actualErr != nil {
		return false
	}
	return proposed.Leader < 0 || proposed.Leader == actual.Leader
}

// applyToTree applies c to the tracker's znode tree and fires the engine's watches.
func (tr *tracker) applyToTree(c Update) {
	path := c.Znode.Path
	delete(tr.run.hiddenPaths, path)
	delete(tr.guessedPaths, path)

	if c.Znode.Missing {
		removed := tr.tree.Remove(path)
		if removed != nil {
			tr.fireWatch(path, model.NodeDeleted)
			tr.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
		}
		return
	}

	oldCzxid := tr.treeCzxid(path)
	existed := oldCzxid != 0
	if existed && oldCzxid == c.Znode.Stat.Czxid {
		tr.tree.Apply(&c.Znode)
		tr.fireWatch(path, model.NodeDataChanged)
		return
	}

	if existed { // the znode was deleted and created again
		tr.tree.Remove(path)
		tr.fireWatch(path, model.NodeDeleted)
	}
	tr.tree.Apply(&c.Znode)
	tr.fireWatch(path, model.NodeCreated)
	tr.fireWatch(model.ParentPath(path), model.NodeChildrenChanged)
}

// treeCzxid returns the creation zxid of the znode at path in the tracker's tree. It returns 0 if
// the znode isn't there, or if only its children have been seen so far.
func (tr *tracker) treeCzxid(path string) int64 {
	if node := tr.tree.Find(path); node != nil {
		return node.Czxid
	}
	return 0
}

// statOf returns a Stat for node containing only the fields that the controller uses.
func statOf(node *znodes.Node) model.Stat {
	return model.Stat{
		Czxid:          node.Czxid,
		Mzxid:          node.Mzxid,
		Version:        node.Version,
		EphemeralOwner: node.Owner,
		NumChildren:    int32(node.Len()),
	}
}

func (tr *tracker) watch(op *model.Op) { tr.run.watches.Add(tr.tree.Gen(), op.Path, op.Kind) }

// fireWatch notifies the engine of a change to path if it has a watch there.
func (tr *tracker) fireWatch(path string, kind model.WatchKind) {
	if !tr.run.isRunning() {
		return
	}
	fired := tr.run.watches.Fire(tr.tree.Gen(), path, kind)
	if fired {
		tr.sendInput(&model.WatchFired{Path: path, Kind: kind})
	}
}
