package shadow

import (
	"slices"

	"kstate/model"
)

// enqueueLateDeletionRequest moves a topic deletion request that was seen late ahead of its effects
// in the queue. A fast deletion can remove the topic before kstate has read the request. It may
// even remove the request, in which case only that removal is seen. The result is false if the
// caller must still enqueue c.
func (tr *tracker) enqueueLateDeletionRequest(c Update) bool {
	path := c.Znode.Path
	ref := model.ParsePath(path)
	if ref.Kind != model.DeleteTopicZnode || tr.tree.Find(path) != nil || tr.changes.oldestOf(path) != nil {
		return false
	}
	first := slices.IndexFunc(tr.changes.list, func(p *pendingChange) bool { return !p.taken && p.removesPartOf(ref.Topic) })
	if first < 0 {
		return false
	}
	key := tr.changes.list[first].key
	if !c.Znode.Missing && c.Znode.Stat.Czxid < key { // its zxid puts it in its place
		return false
	}
	request := &pendingChange{Update: c, ref: ref, key: key, at: tr.clock.now}
	if c.Znode.Missing {
		zxid := max(key, 1)
		request.Znode = model.Znode{Path: path, Stat: model.Stat{Czxid: zxid, Mzxid: zxid}}
	}
	tr.changes.insert(first, request)
	return !c.Znode.Missing
}

// enqueueLateBrokerReturn queues a broker's registration ahead of the end of a topic deletion that
// was waiting for that broker. This is needed because the topic may be removed before kstate has
// read the registration. The result is false if the caller must still enqueue c.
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
		return !p.taken && waiting[p.ref.Topic] && p.removesPartOf(p.ref.Topic)
	})
	if first < 0 {
		return false
	}
	key := tr.changes.list[first].key
	if c.Znode.Stat.Czxid < key { // its zxid puts it in its place
		return false
	}
	tr.changes.insert(first, &pendingChange{Update: c, ref: ref, key: key, at: tr.clock.now})
	return true
}
