package statetree

import (
	"cmp"
	"iter"
	"maps"

	"kstate/model"
)

// Tree has the rows of a moment, and those that the last step has removed. It is for one goroutine.
type Tree struct {
	// Pinned is a row that is listed even if it does not exist, so that a cursor can stay on it.
	Pinned ID

	now     *moment
	before  *moment             // nil if it is not known
	changed map[string][]string // see model.Inspection.Changed
	changes map[ID]Change       // that have been asked for
	index   *index
}

// New returns the tree of a frame. An inspection adds the znodes and the changes; it must have a moment, or be nil.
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

// Name is ID.Name, and FullName is ID.FullName. They also know the names of entries.
func (t *Tree) Name(id ID) string     { return cmp.Or(t.entryName(id), id.Name()) }
func (t *Tree) FullName(id ID) string { return cmp.Or(t.entryName(id), id.FullName()) }

func (t *Tree) entryName(id ID) (name string) {
	if id.kind() == entryRow && t.Has(id) {
		name, _ = t.now.entry(id)
	}
	return name
}

// Len counts the children that a row has now.
func (t *Tree) Len(id ID) int { return t.now.children(id).Len() }

// Has reports whether a row exists now.
func (t *Tree) Has(id ID) bool { return t.now.has(id) }

// IsKnown is false for all rows of the memory, or all znodes, if the moment lacks them.
func (t *Tree) IsKnown(id ID) bool {
	if id.IsZnode() {
		return t.now.znodes != nil
	}
	return !t.now.unaware
}

// First returns the child of a row that one meets first in a direction, or Root if it has none.
func (t *Tree) First(parent ID, d Direction) ID { return t.nextChild(parent, "", d) }

// Sibling returns the next row with the same parent, or Root if there is none.
func (t *Tree) Sibling(id ID, d Direction) ID { return t.nextChild(id.Parent(), id.key(), d) }

// Children yields the children of a row.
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
			consider(few{parent, []string{id.key()}})
		}
	}
	if nearest == "" {
		return Root
	}
	return parent.child(nearest)
}
