package shadow

import (
	"slices"

	"kstate/model"
)

// enqueueLateDeletionRequest handles a topic deletion request that kstate sees only after its
// effects. This happens when a fast deletion removes the topic before kstate has read the request.
// The request is queued ahead of the topic's removal. If c shows that the request has itself been
// deleted, the request is reconstructed. The result is false if the caller must still enqueue c.
func (tr *tracker) enqueueLateDeletionRequest(c Update) bool {
	path := c.Znode.Path
	ref := model.ParsePath(path)
	if ref.Kind != model.DeleteTopicZnode || tr.tree.Find(path) != nil || tr.changes.oldestOf(path) != nil {
		return false
	}
	first := slices.IndexFunc(tr.changes.list, func(p *pendingChange) bool { return !p.removed && p.removesPartOf(ref.Topic) })
	if first < 0 {
		return false
	}
	key := tr.changes.list[first].sortKey
	if !c.Znode.Missing && c.Znode.Stat.Czxid < key { // its zxid puts it in its place
		return false
	}
	request := &pendingChange{Update: c, ref: ref, sortKey: key, seenAt: tr.clock.now}
	if c.Znode.Missing {
		zxid := max(key, 1)
		request.Znode = model.Znode{Path: path, Stat: model.Stat{Czxid: zxid, Mzxid: zxid}}
	}
	tr.changes.insert(first, request)
	return !c.Znode.Missing
}

// enqueueLateBrokerReturn handles a broker registration that kstate sees only after its effects. A
// returning broker can unblock a topic deletion, which may finish before kstate has read the
// registration. In that case c is queued ahead of the topic's removal. The result is false if the
// caller must still enqueue c.
func (tr *tracker) enqueueLateBrokerReturn(c Update) bool {
	path := c.Znode.Path
	ref := model.ParsePath(path)
	if ref.Kind != model.BrokerZnode || c.Znode.Missing {
		return false
	}
	if tr.tree.Find(path) != nil || tr.changes.oldestOf(path) != nil {
		return false
	}
	waiting := tr.deletions.waitingFor(ref.Broker)
	first := slices.IndexFunc(tr.changes.list, func(p *pendingChange) bool {
		return !p.removed && waiting[p.ref.Topic] && p.removesPartOf(p.ref.Topic)
	})
	if first < 0 {
		return false
	}
	key := tr.changes.list[first].sortKey
	if c.Znode.Stat.Czxid < key { // its zxid puts it in its place
		return false
	}
	tr.changes.insert(first, &pendingChange{Update: c, ref: ref, sortKey: key, seenAt: tr.clock.now})
	return true
}
