package shadow

import (
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model/znode"
)

// A changeQueue holds the changes that have been seen in ZooKeeper but not yet applied to the
// tracker's znode tree, in the order in which they were written.
//
// That isn't the order in which they arrive. A deletion is known as soon as its watch fires,
// whereas other changes are known only once the znode has been read. So the queue sorts them by
// zxid, as far as it is known. The zero value is an empty queue.
type changeQueue struct {
	// list is sorted by sortKey. A change can be removed from the middle, so it is only flagged as
	// removed, and stays in the list until it reaches the front.
	list       []*pendingChange
	byPath     map[string][]*pendingChange // oldest first, without the removed changes
	maxSortKey int64                       // the highest so far

	failoverChanges int   // the number of pending changes to /controller and /controller_epoch
	failoverSeenAt  int64 // when the last of them was seen
}

// A pendingChange is an entry in a changeQueue.
type pendingChange struct {
	Update
	ref     znode.Ref // the parsed path
	sortKey int64     // the zxid that gives its place in the queue
	seenAt  int64     // Unix milliseconds
	removed bool      // see changeQueue.list

	// The tracker makes each of these attempts only once for a change.
	causeSought   bool // it has looked for an input that makes its engine propose this write
	startedEngine bool // it has started an engine ahead of schedule to handle this change
}

// removesPartOf reports whether p deletes topic's znode or one of its descendants.
func (p *pendingChange) removesPartOf(topic string) bool {
	switch p.ref.Kind {
	case znode.TopicKind, znode.TopicPartitionsKind, znode.TopicPartitionKind, znode.PartitionStateKind:
		return p.Znode.Missing && p.ref.Topic == topic
	}
	return false
}

// requestsDeletion reports whether p writes a request under /admin/delete_topics.
func (p *pendingChange) requestsDeletion() bool {
	return p.ref.Kind == znode.DeleteTopicKind && !p.Znode.Missing
}

// isFailover reports whether p is part of a controller's resignation or election.
func (p *pendingChange) isFailover() bool {
	return p.ref.Kind == znode.ControllerKind || p.ref.Kind == znode.ControllerEpochKind
}

// add inserts c into the queue in zxid order and returns the new entry. treeCzxid is the znode's
// creation zxid in the tracker's tree, or 0 if the znode isn't there.
func (q *changeQueue) add(c Update, treeCzxid, now int64) *pendingChange {
	p := &pendingChange{
		Update:  c,
		ref:     znode.ParsePath(c.Znode.Path),
		sortKey: q.sortKeyFor(&c, treeCzxid),
		seenAt:  now,
	}
	q.maxSortKey = max(q.maxSortKey, p.sortKey)

	// Most changes belong at or near the end, so search from there.
	i := len(q.list)
	for i > 0 && q.list[i-1].sortKey > p.sortKey {
		i--
	}
	q.insert(i, p)

	if p.isFailover() {
		q.failoverChanges++
		q.failoverSeenAt = now
	}
	return p
}

// sortKeyFor returns the zxid at which c belongs in the queue. treeCzxid is as for add.
func (q *changeQueue) sortKeyFor(c *Update, treeCzxid int64) int64 {
	previous := q.newestOf(c.Znode.Path)
	czxidBefore := treeCzxid
	if previous != nil {
		czxidBefore = previous.Znode.Stat.Czxid
	}

	var key int64
	switch {
	case c.Znode.Missing:
		// A deletion may come without a zxid, so it goes behind everything that was seen before it.
		key = max(c.Zxid, q.maxSortKey)
	case c.Znode.Stat.Czxid != czxidBefore:
		// A new znode is placed by its creation, even if it has been written again since.
		key = c.Znode.Stat.Czxid
	default:
		key = c.Znode.Stat.Mzxid
	}

	// The changes to one znode keep their order.
	if previous != nil {
		key = max(key, previous.sortKey)
	}
	return key
}

// insert inserts p at index i of the queue. p must be the newest change to its path.
func (q *changeQueue) insert(i int, p *pendingChange) {
	if q.byPath == nil {
		q.byPath = map[string][]*pendingChange{}
	}
	q.list = slices.Insert(q.list, i, p)
	q.byPath[p.Znode.Path] = append(q.byPath[p.Znode.Path], p)
}

// remove removes p from the queue. p must be the oldest change to its path.
func (q *changeQueue) remove(p *pendingChange) {
	p.removed = true
	if p.isFailover() {
		q.failoverChanges--
	}

	path := p.Znode.Path
	if changes := q.byPath[path]; len(changes) == 1 {
		delete(q.byPath, path)
	} else {
		q.byPath[path] = changes[1:]
	}
}

// head returns the oldest pending change, or nil if there is none. It trims removed entries from
// the front of the list.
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
	if changes := q.byPath[path]; len(changes) > 0 {
		return changes[0]
	}
	return nil
}

// newestOf returns the newest pending change to path, or nil if there is none.
func (q *changeQueue) newestOf(path string) *pendingChange {
	if changes := q.byPath[path]; len(changes) > 0 {
		return changes[len(changes)-1]
	}
	return nil
}

// has reports whether a change to path is pending.
func (q *changeQueue) has(path string) bool { return q.oldestOf(path) != nil }

// indexFunc returns the index in q.list of the oldest pending change that satisfies f, or -1.
func (q *changeQueue) indexFunc(f func(*pendingChange) bool) int {
	return slices.IndexFunc(q.list, func(p *pendingChange) bool { return !p.removed && f(p) })
}

// containsFunc reports whether any pending change satisfies f.
func (q *changeQueue) containsFunc(f func(*pendingChange) bool) bool { return q.indexFunc(f) >= 0 }

// deletes reports whether a pending change deletes the znode at path.
func (q *changeQueue) deletes(path string) bool {
	return slices.ContainsFunc(q.byPath[path], func(p *pendingChange) bool { return p.Znode.Missing })
}

// deletesTopic reports whether a pending change deletes topic's znode itself, not just a descendant.
func (q *changeQueue) deletesTopic(topic string) bool {
	return topic != "" && q.deletes(znode.TopicPath(topic))
}

// removesPartOf reports whether a pending change deletes topic's znode or one of its descendants.
func (q *changeQueue) removesPartOf(topic string) bool {
	return q.containsFunc(func(p *pendingChange) bool { return p.removesPartOf(topic) })
}

// topics returns the set of topics that have a pending change.
func (q *changeQueue) topics() map[string]bool {
	topics := map[string]bool{}
	for _, changes := range q.byPath {
		topics[changes[0].ref.Topic] = true
	}
	return topics
}

// hasFailover reports whether the pending changes show the controller resigning or being replaced.
func (q *changeQueue) hasFailover() bool { return q.failoverChanges > 0 }

// failoverIsNext reports whether the pending changes show the controller resigning or being
// replaced before it makes another write. The given tree must hold the znodes as they were before
// those changes.
func (q *changeQueue) failoverIsNext(tree *znodes.Tree) bool {
	if !q.hasFailover() {
		return false
	}

	for _, p := range q.list {
		if p.removed {
			continue
		}
		if p.isFailover() {
			return true
		}
		if isControllerWrite(p, tree.Find(p.Znode.Path)) {
			return false
		}
	}
	return false
}
