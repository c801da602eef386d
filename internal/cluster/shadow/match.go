package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file pairs a write that the engine (the tracker's copy of the controller) proposes with the
// change that the real controller has made. Such changes wait in tr.changes until they are applied
// to tr.tree, which holds the znodes as the engine sees them.
//
// The oldest queued change to the znode relates to the proposed write in one of three ways:
//
//   - It has the same meaning, which confirms the write.
//   - It is a later version. kstate reads a znode only after its watch has fired, so of several
//     quick writes it may see only the last. The unread write is assumed to be the proposed one.
//   - It is different. The real write is accepted, and the difference is reported.

// match returns the result of a write proposed by the engine and applies the write to the tree. It
// returns false if the real controller has not made the write yet. A write that ZooKeeper would
// reject fails immediately with the corresponding error.
func (tr *tracker) match(op *model.Op) (model.OpResult, bool) {
	if op.Path == fakeNotificationPath {
		tr.run.rereader.deleteNotification()
		return model.OpResult{}, true
	}

	current := tr.tree.Find(op.Path)
	if code := rejection(op, current); code != model.CodeOK {
		return model.OpResult{Code: code}, true
	}

	next := tr.changes.oldestOf(op.Path)
	switch op.Kind {
	case model.OpCreate:
		if next == nil {
			return model.OpResult{}, false
		}
		return tr.matchCreate(op, next), true
	case model.OpSet:
		if next == nil {
			return model.OpResult{}, false
		}
		return tr.matchSet(op, current, next), true
	case model.OpDelete:
		if !tr.changes.deletes(op.Path) {
			return model.OpResult{}, false
		}
		tr.applyThroughDeletion(op.Path)
	}
	return model.OpResult{}, true
}

// rejection returns the error with which ZooKeeper would reject the write op, or CodeOK. current is
// the znode at op.Path, or nil.
func rejection(op *model.Op, current *znodes.Node) model.Code {
	exists := current != nil
	switch {
	case op.Kind == model.OpCreate && exists:
		return model.CodeNodeExists
	case (op.Kind == model.OpSet || op.Kind == model.OpDelete) && !exists:
		return model.CodeNoNode
	case op.Kind == model.OpSet && op.Version != model.AnyVersion && op.Version != current.Version:
		return model.CodeBadVersion
	}
	return model.CodeOK
}

// matchCreate pairs the creation of a znode with next, the oldest queued change to its path.
func (tr *tracker) matchCreate(op *model.Op, next *pendingChange) model.OpResult {
	seen := &next.Znode
	switch {
	case !seen.Missing && sameMeaning(op.Path, op.Data, seen.Data):
		return tr.confirm(next)

	case seen.Missing || seen.Stat.Version > 0:
		// The znode was deleted or modified before kstate read it.
		return tr.applyUnreadWrite(op, model.Stat{Czxid: seen.Stat.Czxid, Mzxid: seen.Stat.Czxid})

	default:
		return tr.applyDifferentWrite(op, next)
	}
}

// matchSet pairs an update of the znode current with next, the oldest queued change to its path.
func (tr *tracker) matchSet(op *model.Op, current *znodes.Node, next *pendingChange) model.OpResult {
	seen := &next.Znode
	switch {
	case !seen.Missing && sameMeaning(op.Path, op.Data, seen.Data):
		return tr.confirm(next)

	case seen.Missing || seen.Stat.Version > current.Version+1:
		// The znode was deleted or modified again before kstate read it.
		stat := statOf(current)
		stat.Version++
		return tr.applyUnreadWrite(op, stat)

	case isISRUpdate(op.Path, current.Data, seen.Data):
		// The partition's leader wrote first, so the engine has to read the znode again.
		tr.applyPending(next)
		return model.OpResult{Code: model.CodeBadVersion}

	default:
		return tr.applyDifferentWrite(op, next)
	}
}

// applyThroughDeletion applies the queued changes to path up to and including the first deletion,
// which must exist.
func (tr *tracker) applyThroughDeletion(path string) {
	for {
		p := tr.changes.oldestOf(path)
		tr.applyPending(p)
		if p.Znode.Missing {
			return
		}
	}
}

// confirm applies a change that the real controller made exactly as the engine proposed, and marks
// the write as confirmed.
func (tr *tracker) confirm(p *pendingChange) model.OpResult {
	tr.applyPending(p)
	tr.run.event.confirmed[p.Znode.Path] = true
	if p.ref.Kind == znode.PartitionStateKind {
		tr.out.clearDivergence(p.ref.TopicPartition())
	}
	return model.OpResult{Stat: p.Znode.Stat}
}

// applyUnreadWrite applies the engine's proposed data to the tree, with the given stat. It is used
// when the real controller's write was overwritten before kstate could read it.
func (tr *tracker) applyUnreadWrite(op *model.Op, stat model.Stat) model.OpResult {
	node := model.Znode{Path: op.Path, Data: op.Data, Stat: stat}
	tr.recordLeaderChange(&node)
	tr.applyToTree(Update{Znode: node})
	tr.guessedPaths[op.Path] = true
	return model.OpResult{Stat: stat}
}

// applyDifferentWrite reports and applies p, a change that the real controller made instead of the
// proposed write op.
func (tr *tracker) applyDifferentWrite(op *model.Op, p *pendingChange) model.OpResult {
	if p.ref.Kind == znode.PartitionStateKind {
		proposed := describeState(op.Path, op.Data)
		actual := describeState(op.Path, p.Znode.Data)
		tr.reportUnexpectedState(p, "expected "+proposed+", but it wrote "+actual)
	} else {
		tr.handleMisprediction(p.Znode.Path, "it wrote something unexpected")
	}

	tr.applyPending(p)
	return model.OpResult{Stat: p.Znode.Stat}
}
