package statetree

import (
	"cmp"
	"iter"
	"maps"

	"kstate/model"
)

// A Tree provides the rows for one point in time, plus any rows that the last step removed. It is
// not safe for concurrent use.
type Tree struct {
	// Pinned is a row that is listed even if it does not exist, so that a cursor can stay on it.
	Pinned ID

	now     *moment
	before  *moment             // nil if it is not known
	changed map[string][]string // see model.Inspection.Changed
	changes map[ID]Change       // that have been asked for
	index   *index
}

// New returns the tree for frame f. The optional inspection supplies the znodes and the last step's
// changes. If it is not nil, its Now field must be set.
func New(f *model.Frame, in *model.Inspection) *Tree {
	if in == nil {
		in = &model.Inspection{Now: MomentOf(f)}
		if n := f.Moment(); FollowsZnodes(f) && n >= f.History.First && n < f.History.End() { // a past frame has no znodes
			recorded, _ := f.History.Moment(n)
			in.Now.Znodes = cmp.Or(recorded, in.Now).Znodes
		}
	}
	if in.Before != nil && in.Index == nil { // a caller of ui.Run cannot make the index
		in = new(*in)
		Index(f, in)
	}
	t := &Tree{now: newMoment(f, in.Now), changed: in.Changed, changes: map[ID]Change{}, index: &index{}}
	if x, ok := in.Index.(*index); ok {
		t.index = x
	}
	maps.Copy(t.now.grouping, t.index.now)
	if in.Before != nil {
		t.before = newMoment(f, in.Before)
		maps.Copy(t.before.grouping, t.index.before)
	}
	return t
}

// Name and FullName are like [ID.Name] and [ID.FullName], but also return descriptive names for
// list entries such as queued events.
func (t *Tree) Name(id ID) string     { return cmp.Or(t.entryName(id), id.Name()) }
func (t *Tree) FullName(id ID) string { return cmp.Or(t.entryName(id), id.FullName()) }

func (t *Tree) entryName(id ID) (name string) {
	if id.kind() == entryRow && t.Has(id) {
		name, _ = t.now.entry(id)
	}
	return name
}

// Len returns the number of children that a row currently has, not counting removed ones.
func (t *Tree) Len(id ID) int { return t.now.children(id).Len() }

// Has reports whether a row currently exists.
func (t *Tree) Has(id ID) bool { return t.now.has(id) }

// IsKnown reports whether the row's data source is available. The source is the znode snapshot for
// a znode row, and the controller's in-memory state for any other row.
func (t *Tree) IsKnown(id ID) bool {
	if id.IsZnode() {
		return t.now.znodes != nil
	}
	return !t.now.noState
}

// First returns parent's first child if d is Down or its last child if d is Up. It returns Root if
// parent has no children.
func (t *Tree) First(parent ID, d Direction) ID { return t.nextChild(parent, "", d) }

// Sibling returns the row's next sibling in direction d, or Root if there is none.
func (t *Tree) Sibling(id ID, d Direction) ID { return t.nextChild(id.Parent(), id.key(), d) }

// Children returns an iterator over parent's children, in order.
func (t *Tree) Children(parent ID) iter.Seq[ID] {
	return func(yield func(ID) bool) {
		for id := t.First(parent, Down); id != Root && yield(id); {
			id = t.Sibling(id, Down)
		}
	}
}

func (t *Tree) nextChild(parent ID, from string, d Direction) ID {
	nearest := t.now.children(parent).Next(from, d)
	consider := func(c Children) {
		key := c.Next(from, d)
		if key != "" && key != nearest && (nearest == "" || parent.isBeyond(nearest, key, d)) {
			nearest = key
		}
	}
	if t.IsCompared(parent) && parent.hasOwnChildren() {
		consider(t.before.children(parent))
	}
	for id := t.Pinned; len(id) > len(parent); id = id.Parent() {
		if id.Parent() == parent {
			consider(keyList{parent, []string{id.key()}})
		}
	}
	if nearest == "" {
		return Root
	}
	return parent.child(nearest)
}
