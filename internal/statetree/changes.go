package statetree

import (
	"iter"
	"slices"

	"kstate/model"
)

// Change is what the last step has done to a row itself.
type Change uint8

const (
	Unchanged Change = iota // also if that is not known
	Modified
	Added
	Removed
)

// IsCompared reports whether it is known how a row has changed.
func (t *Tree) IsCompared(id ID) bool {
	if id.IsZnode() {
		return t.before != nil && t.before.znodes != nil && t.now.znodes != nil
	}
	return t.before != nil
}

func (t *Tree) mayDiffer(id ID) bool { return t.IsCompared(id) && !t.now.shares(t.before, id) }

// Change compares a row, without those below it.
func (t *Tree) Change(id ID) Change {
	change, known := t.changes[id]
	if !known && t.mayDiffer(id) {
		change = t.compare(id)
		if !t.indexes { // that would keep every row
			t.changes[id] = change
		}
	}
	return change
}

func (t *Tree) compare(id ID) Change {
	existed := t.before.has(id)
	switch exists := t.now.has(id); {
	case exists && !existed:
		return Added
	case existed && !exists:
		return Removed
	case exists && !t.isEqual(id):
		return Modified
	}
	return Unchanged
}

func (t *Tree) isEqual(id ID) bool {
	if id.IsZnode() {
		return isSameZnode(t.before.znodes.Znode(string(id)), t.now.znodes.Znode(string(id)))
	}
	return slices.Equal(t.before.values(id), t.now.values(id))
}

// Modifications returns the values of a Modified row that have changed, the most telling first.
func (t *Tree) Modifications(id ID) []Value {
	values := withFormer(t.now.values(id), t.before.values(id))
	return slices.DeleteFunc(values, func(v Value) bool { return !v.Former.Applies() })
}

// HasChangesBelow reports whether any descendant of a row has changed.
func (t *Tree) HasChangesBelow(id ID) bool {
	for range t.changedChildren(id) {
		return true
	}
	return false
}

// Changes yields the changed descendants of a row, in the order of the tree. An added or removed row stands for
// all below it.
func (t *Tree) Changes(parent ID) iter.Seq[ID] {
	return func(yield func(ID) bool) { t.yieldChanges(parent, "", yield) }
}

// ChangeAfter returns the next changed row in the order of the tree, or Root if there is none.
func (t *Tree) ChangeAfter(id ID) (next ID) {
	take := func(changed ID) bool {
		next = changed
		return false
	}
	if id == Root || t.Change(id) < Added {
		t.yieldChanges(id, "", take)
	}
	for ; next == Root && id != Root; id = id.Parent() {
		t.yieldChanges(id.Parent(), id.key(), take)
	}
	return next
}

// yieldChanges begins after the child with a key, or with "" at the first. It returns false once yield has.
func (t *Tree) yieldChanges(parent ID, after string, yield func(ID) bool) bool {
	for id := range t.changedChildren(parent) {
		if after != "" && !parent.isBeyond(id.key(), after, Down) {
			continue
		}
		change := t.Change(id)
		if change != Unchanged && !yield(id) {
			return false
		}
		if change < Added && !t.yieldChanges(id, "", yield) {
			return false
		}
	}
	return true
}

// changedChildren yields the children in or below which something has changed.
func (t *Tree) changedChildren(parent ID) iter.Seq[ID] {
	return func(yield func(ID) bool) {
		if !t.mayDiffer(parent) {
			return
		}
		if t.indexes && t.isSlowToCompare(parent) {
			t.index(parent)
		}
		if indexed, ok := t.changed[string(parent)]; ok {
			for _, id := range indexed {
				if !yield(ID(id)) {
					return
				}
			}
			return
		}
		for id := range t.Children(parent) {
			differs := t.Change(id) != Unchanged || t.HasChangesBelow(id)
			if differs && !yield(id) {
				return
			}
		}
	}
}

// isSlowToCompare reports whether a row may have more below it than a screen can compare for one frame.
func (t *Tree) isSlowToCompare(id ID) bool {
	const manyChildren = 256
	return id.Depth() <= 1 || id == model.TopicsPath || t.now.children(id).Len() > manyChildren
}

func (t *Tree) index(parent ID) {
	var changed []string
	for id := range t.Children(parent) {
		if t.HasChangesBelow(id) || t.Change(id) != Unchanged { // in this order, to index the rows below
			changed = append(changed, string(id))
		}
	}
	t.changed[string(parent)] = changed
}

// Compare returns the field Changed of an inspection.
func Compare(f *model.Frame, in *model.Inspection) map[string][]string {
	t := New(f, in)
	t.changed = map[string][]string{}
	t.indexes = true
	t.index(Root)
	return t.changed
}
