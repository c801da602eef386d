package shadow

import (
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The shadow infers the steps of Kafka's controller from the changes of the znodes. Its caller watches ZooKeeper, and
// passes each change on as an Update. This file queues them, in the order in which they were written.

// A Mark signals whether the caller's copy of the znodes is in sync with ZooKeeper. Synced means that the
// copy is complete and current. Lost means that changes may be missed until the next Synced.
type Mark uint8

const (
	NoMark Mark = iota
	Synced
	Lost
)

// An Update carries either the current state of one znode or a Mark. If the znode was deleted and
// the deletion's zxid is unknown, Zxid is zero or negative.
type Update struct {
	Mark  Mark
	Znode model.Znode
	Zxid  int64
	Tree  *znodes.Tree // with Synced: all znodes, so that they need not come as updates one by one; may be nil
	View  *model.View  // the topics and brokers after this update, which saves decoding the znodes again; may be nil
}

// A pendingChange is an entry in a changeQueue.
type pendingChange struct {
	Update
	ref     model.ZnodeRef
	sortKey int64 // a zxid that gives its place in the order, as far as known
	seenAt  int64 // when it was seen
	removed bool  // it has been applied to the tree, and stays in the list only until it is the first
	tried   bool  // the tracker has already tried once to make its own controller write the same
}

// removesPartOf reports whether p deletes topic's znode or one of its descendants.
func (p *pendingChange) removesPartOf(topic string) bool {
	switch p.ref.Kind {
	case model.TopicZnode, model.TopicPartitionsZnode, model.TopicPartitionZnode, model.PartitionStateZnode:
		return p.Znode.Missing && p.ref.Topic == topic
	}
	return false
}

// A changeQueue holds the changes that have been seen in ZooKeeper but not yet applied to the
// tracker's znode tree. It sorts them by zxid because they arrive out of order. A deletion is known
// as soon as its watch fires, whereas other changes are known only once the znode has been read.
// The zero value is an empty queue.
type changeQueue struct {
	list       []*pendingChange
	byPath     map[string][]*pendingChange
	maxSortKey int64 // the highest key so far

	failoverChanges int   // how many of the changes are of /controller or /controller_epoch
	failoverSeenAt  int64 // when the last of those was seen
}

// add inserts c into the queue in zxid order and returns the new entry. knownCzxid is the znode's
// creation zxid in the tracker's tree, or 0 if the znode isn't there.
func (q *changeQueue) add(c Update, knownCzxid, at int64) *pendingChange {
	p := &pendingChange{Update: c, ref: model.ParsePath(c.Znode.Path), seenAt: at, sortKey: c.Znode.Stat.Mzxid}
	before := q.byPath[c.Znode.Path]
	if n := len(before); n > 0 {
		knownCzxid = before[n-1].Znode.Stat.Czxid // the tree will have that znode when this change is applied
	}
	switch {
	case c.Znode.Missing: // a deletion may come without a zxid, so it goes behind all that was seen before it
		p.sortKey = max(c.Zxid, q.maxSortKey)
	case c.Znode.Stat.Czxid != knownCzxid: // a new znode is placed by its creation, even if it was written again since
		p.sortKey = c.Znode.Stat.Czxid
	}
	if n := len(before); n > 0 { // the changes of one znode keep their order
		p.sortKey = max(p.sortKey, before[n-1].sortKey)
	}
	q.maxSortKey = max(q.maxSortKey, p.sortKey)
	i := len(q.list)
	for i > 0 && q.list[i-1].sortKey > p.sortKey {
		i--
	}
	q.insert(i, p)
	if isControllerZnode(p.ref.Kind) {
		q.failoverChanges++
		q.failoverSeenAt = at
	}
	return p
}

// insert inserts p at index i of the queue. p must be the newest change to its path.
func (q *changeQueue) insert(i int, p *pendingChange) {
	if q.byPath == nil {
		q.byPath = map[string][]*pendingChange{}
	}
	q.list = slices.Insert(q.list, i, p)
	q.byPath[p.Znode.Path] = append(q.byPath[p.Znode.Path], p)
}

// head returns the oldest pending change, or nil if there is none.
func (q *changeQueue) head() *pendingChange {
	for len(q.list) > 0 && q.list[0].removed {
		q.list = q.list[1:]
	}
	if len(q.list) == 0 {
		q.list = nil
		return nil
	}
	return q.list[0]
}

// oldestOf returns the oldest pending change to path, or nil if there is none.
func (q *changeQueue) oldestOf(path string) *pendingChange {
	if l := q.byPath[path]; len(l) > 0 {
		return l[0]
	}
	return nil
}

// remove removes p from the queue. p must be the oldest change to its path.
func (q *changeQueue) remove(p *pendingChange) {
	p.removed = true
	if isControllerZnode(p.ref.Kind) {
		q.failoverChanges--
	}
	path := p.Znode.Path
	if l := q.byPath[path]; len(l) == 1 {
		delete(q.byPath, path)
	} else {
		q.byPath[path] = l[1:]
	}
}

// containsFunc reports whether any pending change satisfies the given predicate.
func (q *changeQueue) containsFunc(holds func(*pendingChange) bool) bool {
	return slices.ContainsFunc(q.list, func(p *pendingChange) bool { return !p.removed && holds(p) })
}

// deletesTopic reports whether a pending change deletes topic's znode itself, not just a descendant.
func (q *changeQueue) deletesTopic(topic string) bool {
	return topic != "" && slices.ContainsFunc(q.byPath[model.TopicPath(topic)], func(p *pendingChange) bool { return p.Znode.Missing })
}

// topics returns the set of topics that have a pending change.
func (q *changeQueue) topics() map[string]bool {
	out := map[string]bool{}
	for _, list := range q.byPath {
		out[list[0].ref.Topic] = true
	}
	return out
}

func isControllerZnode(k model.ZnodeKind) bool {
	return k == model.ControllerZnode || k == model.ControllerEpochZnode
}

// failoverIsNext reports whether the pending changes show the controller resigning or being
// replaced before it makes another write. The given tree must hold the znodes as they were before
// those changes.
func (q *changeQueue) failoverIsNext(tree *znodes.Tree) bool {
	if q.failoverChanges == 0 {
		return false
	}
	for _, p := range q.list {
		switch {
		case p.removed:
		case isControllerZnode(p.ref.Kind):
			return true
		case isControllerWrite(p, tree.Find(p.Znode.Path)):
			return false
		}
	}
	return false
}

// removesPartOf reports whether a pending change deletes topic's znode or one of its descendants.
func (q *changeQueue) removesPartOf(topic string) bool {
	return q.containsFunc(func(p *pendingChange) bool { return p.removesPartOf(topic) })
}
