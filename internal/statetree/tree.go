package statetree

import (
	"cmp"
	"iter"
	"maps"

	"kstate/model/frame"
	"kstate/model/history"
)

// A Tree provides the rows for one point in time, plus any rows that the last step removed. It is
// not safe for concurrent use.
type Tree struct {
	// Pinned is a row that is listed even if it does not exist, so that a cursor can stay on it.
	Pinned ID

	// The snapshots. before is nil if the state before the last step is unknown.
	now, before *moment

	// The results of Index. changedChildren maps a row's ID to the IDs of its children that have
	// changed or have changed descendants. See frame.Inspection.Changed.
	changedChildren map[string][]string
	index           *index

	changeCache map[ID]Change // caches the results of Change
}

// New returns the tree for frame f. The optional inspection supplies the znodes and the last step's
// changes. If it is not nil, its Now field must be set.
func New(f *frame.Frame, in *frame.Inspection) *Tree {
	if in == nil {
		in = &frame.Inspection{Now: momentWithZnodes(f)}
	}

	// A caller of ui.Run can't build the index, so build it here, in a copy of the inspection.
	if in.Before != nil && in.Index == nil {
		in = new(*in)
		Index(f, in)
	}

	t := &Tree{now: newMoment(f, in.Now), changedChildren: in.Changed, changeCache: map[ID]Change{}, index: &index{}}
	if built, ok := in.Index.(*index); ok {
		t.index = built
	}

	// Start with the index's groups, so that the moments don't have to visit every partition again.
	maps.Copy(t.now.cache.groups, t.index.now)
	if in.Before != nil {
		t.before = newMoment(f, in.Before)
		maps.Copy(t.before.cache.groups, t.index.before)
	}
	return t
}

// momentWithZnodes is like MomentOf, but also finds the znodes for a frame of the past.
func momentWithZnodes(f *frame.Frame) *history.Moment {
	now := MomentOf(f)

	// A frame of the past has no znodes, but the history may have them.
	record := f.NextRecord()
	if FollowsZnodes(f) && record >= f.History.First && record < f.History.End() {
		if recorded, _ := f.History.Moment(record); recorded != nil {
			now.Znodes = recorded.Znodes
		}
	}
	return now
}

// FollowsZnodes reports whether f's view of the cluster was inferred from znodes rather than taken
// from a controller's in-memory state or from logs.
func FollowsZnodes(f *frame.Frame) bool {
	return f.Mode.Observes() && (f.Past == nil || !f.Past.NoZnodes)
}

// MomentOf returns the parts of f that are needed to build a tree.
func MomentOf(f *frame.Frame) *history.Moment {
	return &history.Moment{
		View:       f.View,
		Znodes:     f.Znodes,
		Controller: f.Controller,
		Event:      f.Event,
		Queue:      f.Queue,
		QueueLen:   f.QueueLen,
		Open:       f.Open,
		Channels:   f.Channels,
	}
}

// Name is like [ID.Name], but also returns descriptive names for list entries such as queued events.
func (t *Tree) Name(id ID) string { return cmp.Or(t.entryName(id), id.Name()) }

// FullName is like [ID.FullName], with the same names for list entries as [Tree.Name].
func (t *Tree) FullName(id ID) string { return cmp.Or(t.entryName(id), id.FullName()) }

// entryName returns the name of an existing list entry, or "" for any other row.
func (t *Tree) entryName(id ID) string {
	if id.kind() != entryRow || !t.Has(id) {
		return ""
	}
	return t.now.entry(id).name
}

// Len returns the number of children that a row currently has, not counting removed ones.
func (t *Tree) Len(id ID) int { return t.now.children(id).Len() }

// Has reports whether a row currently exists.
func (t *Tree) Has(id ID) bool { return t.now.has(id) }

// IsKnown reports whether the row's data source is available. The source is the znode snapshot for
// a znode row, and the controller's in-memory state for any other row.
func (t *Tree) IsKnown(id ID) bool {
	if id.IsZnode() {
		return t.now.maskedZnodes != nil
	}
	return !t.now.controllerInactive
}

// First returns parent's first child if d is Down or its last child if d is Up. It returns Root if
// parent has no children.
func (t *Tree) First(parent ID, d Direction) ID { return t.nextChild(parent, noKey, d) }

// Sibling returns the row's next sibling in direction d, or Root if there is none.
func (t *Tree) Sibling(id ID, d Direction) ID { return t.nextChild(id.Parent(), id.key(), d) }

// Children returns an iterator over parent's children, in order.
func (t *Tree) Children(parent ID) iter.Seq[ID] {
	return func(yield func(ID) bool) {
		for id := t.First(parent, Down); id != Root; id = t.Sibling(id, Down) {
			if !yield(id) {
				return
			}
		}
	}
}

// nextChild returns parent's next child after the key from in direction d, or Root if there is
// none. It merges three sorted sources by taking the nearest of their next keys: the current
// children, the children before the last step, and the pinned row or its ancestor.
func (t *Tree) nextChild(parent ID, from string, d Direction) ID {
	next := t.now.children(parent).Next(from, d)

	if t.IsCompared(parent) && parent.hasOwnChildren() {
		former := t.before.children(parent)
		next = parent.nearerKey(next, former.Next(from, d), d)
	}

	for id := t.Pinned; len(id) > len(parent); id = id.Parent() {
		if id.Parent() == parent {
			pinned := keyList{parent, []string{id.key()}}
			next = parent.nearerKey(next, pinned.Next(from, d), d)
		}
	}

	if next == noKey {
		return Root
	}
	return parent.child(next)
}

// nearerKey returns whichever of two child keys comes first in direction d. Either may be noKey.
func (id ID) nearerKey(a, b string, d Direction) string {
	if b == noKey || b == a {
		return a
	}
	if a == noKey || id.isBeyond(a, b, d) {
		return b
	}
	return a
}
