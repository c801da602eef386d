package shadow

import (
	"slices"

	"kstate/model"
)

// enqueueLateDeletionRequest puts the request to delete a topic ahead of its effects. A quick deletion removes the topic
// before the mirror has read the request, and may remove the request, too: then only that removal is seen.
// It is false if the change has yet to be queued.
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

// enqueueLateBrokerReturn puts a broker's registration ahead of the end of a deletion that waited for it. The topic
// may be removed before the mirror has read the registration. It is false if the change has yet to be queued.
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
