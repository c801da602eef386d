package shadow

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file adds znode changes to the tracker's queue, which is normally sorted by zxid. There is
// one exception. kstate learns that a znode was deleted as soon as a watch fires, but it has to read
// a new znode first. So the removal of a topic's znodes can be queued before its cause is seen:
//
//	in ZooKeeper:  create /admin/delete_topics/orders, delete /brokers/topics/orders
//	as seen:       delete /brokers/topics/orders, create /admin/delete_topics/orders
//
// Such a late cause is put back in front of the removal. It is either the deletion request, or the
// registration of a broker that the deletion waited for.

// enqueue adds c to the change queue.
func (tr *tracker) enqueue(c Update) {
	removalIndex, isLate := tr.findEarlyRemoval(c.Znode)
	switch {
	case !isLate:
		tr.enqueueInOrder(c)
	case c.Znode.Missing:
		// The request was created and deleted before kstate could read it. Its creation belongs
		// before the topic's removal, and its deletion after.
		tr.enqueueCreationBefore(removalIndex, c)
		tr.enqueueInOrder(c)
	default:
		tr.enqueueBefore(removalIndex, c)
	}
}

// findEarlyRemoval returns the queue index of the first removal of a topic's znode that z has
// caused. found is false if there is none, or if the zxid order puts z before it anyway.
func (tr *tracker) findEarlyRemoval(z model.Znode) (index int, found bool) {
	ref := znode.ParsePath(z.Path)
	isRequest := ref.Kind == znode.DeleteTopicKind
	isRegistration := ref.Kind == znode.BrokerKind && !z.Missing

	var causedDeletions map[string]bool // by topic
	switch {
	case isRequest && !tr.hasSeen(z.Path):
		causedDeletions = map[string]bool{ref.Topic: true}
	case isRegistration && !tr.hasSeen(z.Path):
		causedDeletions = tr.deletions.waitingFor(ref.Broker)
	default:
		return 0, false
	}

	index = tr.changes.indexFunc(func(p *pendingChange) bool {
		return causedDeletions[p.ref.Topic] && p.removesPartOf(p.ref.Topic)
	})
	if index < 0 {
		return 0, false
	}
	sortsFirst := !z.Missing && z.Stat.Czxid < tr.changes.list[index].sortKey
	return index, !sortsFirst
}

// enqueueInOrder queues c by its zxid.
func (tr *tracker) enqueueInOrder(c Update) {
	p := tr.changes.add(c, tr.treeCzxid(c.Znode.Path), tr.clock.now)
	tr.recordLogDirFailure(p)
	tr.noteDeletionProgress(p)

	// The change may be a write that the engine (the tracker's copy of the controller) is waiting for.
	if w := tr.run.awaited; w != nil {
		w.pathsToCheck = append(w.pathsToCheck, c.Znode.Path)
	}
}

// enqueueBefore queues c directly before the change at index, whatever its zxid.
func (tr *tracker) enqueueBefore(index int, c Update) {
	tr.changes.insert(index, &pendingChange{
		Update:  c,
		ref:     znode.ParsePath(c.Znode.Path),
		sortKey: tr.changes.list[index].sortKey,
		seenAt:  tr.clock.now,
	})
}

// enqueueCreationBefore makes up the creation of a znode that kstate has seen only as deleted, and
// queues it directly before the change at index.
func (tr *tracker) enqueueCreationBefore(index int, deleted Update) {
	zxid := max(tr.changes.list[index].sortKey, 1) // a czxid of 0 would mean that the znode is unknown

	created := deleted
	created.Znode = model.Znode{Path: deleted.Znode.Path, Stat: model.Stat{Czxid: zxid, Mzxid: zxid}}
	tr.enqueueBefore(index, created)
}

// hasSeen reports whether the znode at path is in the tracker's tree or has a queued change.
func (tr *tracker) hasSeen(path string) bool {
	return tr.tree.Find(path) != nil || tr.changes.has(path)
}
