package statetree

import "slices"

// A Change describes how the last step affected a row, ignoring its descendants.
type Change uint8

const (
	Unchanged Change = iota // also if that is not known
	Modified
	Added
	Removed
)

// IsCompared reports whether changes to the row can be detected, which requires a snapshot from
// before the last step.
func (t *Tree) IsCompared(id ID) bool {
	if id.IsZnode() {
		return t.before != nil && t.before.znodes != nil && t.now.znodes != nil
	}
	return t.before != nil
}

// Change returns how the last step changed a row, ignoring its descendants. For a row that repeats
// another (see [ID.Original]), it returns the original row's change. List entries such as queued
// events are always Unchanged.
func (t *Tree) Change(id ID) Change {
	id = id.Original()
	change, known := t.changes[id]
	if !known && id.kind() != entryRow && t.IsCompared(id) {
		change = t.compare(id)
		t.changes[id] = change
	}
	return change
}

func (t *Tree) compare(id ID) Change {
	switch {
	case id.IsZnode():
		before := t.before.znodes.Znode(string(id))
		now := t.now.znodes.Znode(string(id))
		return changeOf(!before.Missing, !now.Missing, func() bool { return isSameZnode(before, now) })
	case id.IsGroup() && slices.Contains(t.changed[string(id.Parent())], string(id)): // an empty one is not removed
		return Modified
	}
	return changeOf(t.before.has(id), t.now.has(id), func() bool { return t.isEqual(id) })
}

func changeOf(existed, exists bool, isEqual func() bool) Change {
	switch {
	case exists && !existed:
		return Added
	case existed && !exists:
		return Removed
	case exists && !isEqual():
		return Modified
	}
	return Unchanged
}

func (t *Tree) isEqual(id ID) bool {
	if id.isGrouped() {
		return !t.HasChangesBelow(id)
	}
	before := t.before.values(id)
	now := t.now.values(id)
	if id == requestBatch && (before[0].Now == unknown || now[0].Now == unknown) { // some moments do not keep it
		return true
	}
	return slices.Equal(before, now)
}

// Tallies returns the last step's changes, counted by kind, with the most severe first.
func (t *Tree) Tallies() []Tally { return t.index.tallies }

// HasChangesBelow reports whether any descendant of a row has changed.
func (t *Tree) HasChangesBelow(id ID) bool { return len(t.changed[string(id)]) > 0 }

// ChangeAfter returns the first changed row after id in tree order, or Root if there is none. It
// skips the descendants of added and removed rows. It also skips group rows (see [ID.IsGroup]),
// which only repeat the changes of other rows.
func (t *Tree) ChangeAfter(id ID) (next ID) {
	if id == Root || t.Change(id) < Added {
		next = t.changeBelow(id, "")
	}
	for ; next == Root && id != Root; id = id.Parent() {
		next = t.changeBelow(id.Parent(), id.key())
	}
	return next
}

// changeBelow begins after the child with a key, or with "" at the first.
func (t *Tree) changeBelow(parent ID, after string) ID {
	for _, path := range t.changed[string(parent)] {
		switch id := ID(path); {
		case id.isGrouped(), after != "" && !parent.isBeyond(id.key(), after, Down):
		case t.Change(id) != Unchanged:
			return id
		default:
			return t.changeBelow(id, "")
		}
	}
	return Root
}
