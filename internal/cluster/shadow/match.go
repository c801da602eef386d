package shadow

import (
	"bytes"
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file pairs a write that the engine (the tracker's copy of the controller) proposes with the change that the
// real controller has made. Such changes wait in tr.changes until they are applied to tr.tree, the znodes as the
// engine sees them. kstate reads a znode only after its watch has fired, so of several quick writes it may see only
// the last.

// match returns the result of a write proposed by the engine, or false if the real controller has
// not made the write yet. A write that ZooKeeper would reject fails immediately with the
// corresponding error.
func (tr *tracker) match(op *model.Op) (model.OpResult, bool) {
	if op.Path == fakeNotificationPath {
		tr.run.rereader.deleteNotification()
		return model.OpResult{}, true
	}
	z, p := tr.tree.Find(op.Path), tr.changes.oldestOf(op.Path)
	switch op.Kind {
	case model.OpCreate:
		if z != nil {
			return model.OpResult{Code: model.CodeNodeExists}, true
		}
		return tr.matchCreate(op, p)
	case model.OpSet:
		if z == nil {
			return model.OpResult{Code: model.CodeNoNode}, true
		}
		if op.Version != model.AnyVersion && op.Version != z.Version {
			return model.OpResult{Code: model.CodeBadVersion}, true
		}
		return tr.matchSet(op, z, p)
	case model.OpDelete:
		if z == nil {
			return model.OpResult{Code: model.CodeNoNode}, true
		}
		return tr.matchDelete(op)
	}
	return model.OpResult{}, true
}

// matchCreate implements match for creating a znode. p is the oldest queued change to its path, or
// nil. If the znode was modified or deleted before kstate read it, it is assumed to have been
// created as proposed.
func (tr *tracker) matchCreate(op *model.Op, p *pendingChange) (model.OpResult, bool) {
	if p == nil {
		return model.OpResult{}, false
	}
	st := model.Stat{Czxid: p.Znode.Stat.Czxid, Mzxid: p.Znode.Stat.Czxid}
	switch {
	case p.Znode.Missing: // created and deleted again
		tr.applyUnreadWrite(op.Path, op.Data, st)
		return model.OpResult{Stat: st}, true
	case sameMeaning(op.Path, op.Data, p.Znode.Data):
		tr.confirm(p)
		return model.OpResult{Stat: p.Znode.Stat}, true
	case p.Znode.Stat.Version > 0:
		tr.applyUnreadWrite(op.Path, op.Data, st)
		return model.OpResult{Stat: st}, true
	}
	tr.applyDifferentWrite(op, p)
	return model.OpResult{Stat: p.Znode.Stat}, true
}

// matchSet implements match for updating the existing znode z. p is the oldest queued change to its
// path, or nil.
func (tr *tracker) matchSet(op *model.Op, z *znodes.Node, p *pendingChange) (model.OpResult, bool) {
	if p == nil {
		return model.OpResult{}, false
	}
	switch {
	case p.Znode.Missing: // written, then deleted before it was read
	case sameMeaning(op.Path, op.Data, p.Znode.Data):
		tr.confirm(p)
		return model.OpResult{Stat: p.Znode.Stat}, true
	case p.Znode.Stat.Version > z.Version+1: // written again before it was read
	case isISRUpdate(op.Path, z.Data, p.Znode.Data): // a leader wrote first: the engine has to read again
		tr.applyPending(p)
		return model.OpResult{Code: model.CodeBadVersion}, true
	default:
		tr.applyDifferentWrite(op, p)
		return model.OpResult{Stat: p.Znode.Stat}, true
	}
	st := statOf(z)
	st.Version++
	tr.applyUnreadWrite(op.Path, op.Data, st)
	return model.OpResult{Stat: st}, true
}

// matchDelete implements match for deleting a znode. It also applies any earlier queued changes to
// that znode.
func (tr *tracker) matchDelete(op *model.Op) (model.OpResult, bool) {
	list := tr.changes.byPath[op.Path]
	gone := slices.IndexFunc(list, func(p *pendingChange) bool { return p.Znode.Missing })
	if gone < 0 {
		return model.OpResult{}, false
	}
	for _, p := range slices.Clone(list[:gone+1]) {
		tr.applyPending(p)
	}
	return model.OpResult{}, true
}

// applyUnreadWrite applies the engine's proposed data to the tree. It is used when the real
// controller's write was overwritten before kstate could read it.
func (tr *tracker) applyUnreadWrite(path string, data []byte, st model.Stat) {
	z := model.Znode{Path: path, Data: data, Stat: st}
	tr.recordLeaderChange(&z)
	tr.applyToTree(Update{Znode: z})
	tr.guessedPaths[path] = true
}

// confirm applies a change that the real controller made exactly as the engine proposed, and marks
// the write as confirmed.
func (tr *tracker) confirm(p *pendingChange) {
	tr.applyPending(p)
	tr.run.event.confirmed[p.Znode.Path] = true
	if p.ref.Kind == model.PartitionStateZnode {
		tr.out.clearDivergence(p.ref.TopicPartition())
	}
}

// applyDifferentWrite reports and applies p, a change that the real controller made instead of the
// proposed write op.
func (tr *tracker) applyDifferentWrite(op *model.Op, p *pendingChange) {
	if p.ref.Kind == model.PartitionStateZnode {
		tr.reportUnexpectedState(p, "expected "+describeState(op.Path, op.Data)+", but it wrote "+describeState(op.Path, p.Znode.Data))
	} else {
		tr.handleMisprediction(p.Znode.Path, "it wrote something unexpected")
	}
	tr.applyPending(p)
}

// sameMeaning reports whether two values are equivalent as contents of the znode at path. It
// ignores ISR order, release-specific fields and random topic IDs.
func sameMeaning(path string, want, have []byte) bool {
	if bytes.Equal(want, have) {
		return true
	}
	switch model.ParsePath(path).Kind {
	case model.PartitionStateZnode:
		a, okA, errA := model.DecodePartitionState(path, want)
		b, okB, errB := model.DecodePartitionState(path, have)
		return errA == nil && errB == nil && okA && okB && a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch &&
			a.ControllerEpoch == b.ControllerEpoch && sameIDs(a.ISR, b.ISR)
	case model.TopicZnode:
		a, okA, errA := model.DecodeTopic(path, want)
		b, okB, errB := model.DecodeTopic(path, have)
		return errA == nil && errB == nil && okA && okB && slices.EqualFunc(a.Partitions, b.Partitions, func(x, y model.PartitionAssignment) bool {
			return x.Partition == y.Partition && x.Equal(y.ReplicaAssignment)
		})
	case model.ReassignPartitionsZnode:
		a, errA := model.DecodeReassignPartitions(path, want)
		b, errB := model.DecodeReassignPartitions(path, have)
		return errA == nil && errB == nil && len(a) == len(b)
	}
	return len(want) == 0 && len(have) == 0
}

func sameIDs(a, b []int32) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(id int32) bool { return !slices.Contains(b, id) })
}
