package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file stands in for ZooKeeper towards the engine (the tracker's copy of the controller). It
// serves the engine's calls from tr.tree, a private copy of the znodes.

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
		if tr.run.electing && op.Path == znode.ControllerEpochPath {
			result.Data = znode.EncodeControllerEpoch(tr.epoch - 1)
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
	awaitsElection := tr.run.electing && path == znode.ControllerPath
	if awaitsElection || tr.run.hiddenPaths[path] {
		return nil
	}
	return tr.tree.Find(path)
}

// visibleChildren returns the names of node's children, plus those that exist only for the engine.
func (tr *tracker) visibleChildren(path string, node *znodes.Node) []string {
	names := node.Names()
	switch {
	case path == znode.DeleteTopicsPath && tr.run.catchingUp:
		return tr.deletions.withQueued(names)
	case path == znode.IsrChangeNotificationPath && tr.run.rereader.hasNotification():
		return append(names, fakeNotificationName)
	}
	return names
}
