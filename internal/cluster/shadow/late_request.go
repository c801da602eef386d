package shadow

import "kstate/model"

// kstate learns that a znode was deleted as soon as a watch fires, but it has to read a new znode
// first. So the removal of a topic can reach the tracker's change queue before the znode that
// caused it: the deletion request, or the registration of a broker that the deletion waited for.
// The functions in this file put such a late cause back in front of its effects.

// enqueueLateDeletionRequest queues c ahead of a topic's removal if c is the request for that
// deletion. It returns false if the caller must still enqueue c.
//
// If c shows that the request has already been deleted, the request's creation is reconstructed and
// queued in its place. The result is then false, because c itself belongs after the removal.
func (tr *tracker) enqueueLateDeletionRequest(c Update) bool {
	path := c.Znode.Path
	ref := model.ParsePath(path)
	if ref.Kind != model.DeleteTopicZnode || tr.hasSeen(path) {
		return false
	}

	firstRemoval := tr.changes.indexFunc(func(p *pendingChange) bool { return p.removesPartOf(ref.Topic) })
	if firstRemoval < 0 {
		return false
	}
	removalKey := tr.changes.list[firstRemoval].sortKey
	if !c.Znode.Missing && c.Znode.Stat.Czxid < removalKey {
		return false // the queue's normal order already puts it first
	}

	request := &pendingChange{Update: c, ref: ref, sortKey: removalKey, seenAt: tr.clock.now}
	if c.Znode.Missing {
		zxid := max(removalKey, 1) // a czxid of 0 would mean that the znode is unknown
		request.Znode = model.Znode{Path: path, Stat: model.Stat{Czxid: zxid, Mzxid: zxid}}
	}
	tr.changes.insert(firstRemoval, request)
	return !c.Znode.Missing
}

// enqueueLateBrokerReturn queues c ahead of a topic's removal if c registers a broker for which
// that deletion was waiting. It returns false if the caller must still enqueue c.
func (tr *tracker) enqueueLateBrokerReturn(c Update) bool {
	path := c.Znode.Path
	ref := model.ParsePath(path)
	if ref.Kind != model.BrokerZnode || c.Znode.Missing || tr.hasSeen(path) {
		return false
	}

	waitingTopics := tr.deletions.waitingFor(ref.Broker)
	firstRemoval := tr.changes.indexFunc(func(p *pendingChange) bool {
		return waitingTopics[p.ref.Topic] && p.removesPartOf(p.ref.Topic)
	})
	if firstRemoval < 0 {
		return false
	}
	removalKey := tr.changes.list[firstRemoval].sortKey
	if c.Znode.Stat.Czxid < removalKey {
		return false // the queue's normal order already puts it first
	}

	registration := &pendingChange{Update: c, ref: ref, sortKey: removalKey, seenAt: tr.clock.now}
	tr.changes.insert(firstRemoval, registration)
	return true
}

// hasSeen reports whether the znode at path is in the tracker's tree or has a queued change.
func (tr *tracker) hasSeen(path string) bool {
	return tr.tree.Find(path) != nil || tr.changes.has(path)
}
