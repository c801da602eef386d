package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A new engine (the tracker's copy of the controller) may start long after the real controller took
// over. The real writes of that failover are in the past, so there is nothing to wait for. This file
// makes up the results of such writes.

// simulateWrite returns a result for one of the engine's writes without waiting for the real
// controller, for example while the engine is catching up. The write normally succeeds but doesn't
// change the tracker's znodes.
func (tr *tracker) simulateWrite(op *model.Op) model.OpResult {
	node := tr.tree.Find(op.Path)

	ref := znode.ParsePath(op.Path)
	if ref.Kind == znode.PartitionStateKind && op.Kind != model.OpDelete {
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
	proposed, _, proposedErr := znode.DecodePartitionState(op.Path, op.Data)
	actual, _, actualErr := znode.DecodePartitionState(op.Path, node.Data)
	if proposedErr != nil || actualErr != nil {
		return false
	}
	return proposed.Leader < 0 || proposed.Leader == actual.Leader
}
