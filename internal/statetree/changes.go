package statetree

import "slices"

// A Change describes how the last step affected a row, ignoring its descendants.
type Change uint8

const (
	Unchanged Change = iota // also used if there is no earlier snapshot to compare with
	Modified
	Added
	Removed
)

// IsCompared reports whether changes to the row can be detected, which requires a snapshot from
// before the last step.
func (t *Tree) IsCompared(id ID) bool {
	if id.IsZnode() {
		return t.before != nil && t.before.maskedZnodes != nil && t.now.maskedZnodes != nil
	}
	return t.before != nil
}

// Change returns how the last step changed a row, ignoring its descendants. For a row that repeats
// another (see [ID.Original]), it returns the original row's change. List entries such as queued
// events are always Unchanged.
func (t *Tree) Change(id ID) Change {
	id = id.Original()
	if change, cached := t.changeCache[id]; cached {
		return change
	}
	if id.kind() == entryRow || !t.IsCompared(id) {
		return Unchanged
	}

	change := t.compare(id)
	t.changeCache[id] = change
	return change
}

// compare computes the change of a row for which IsCompared is true.
func (t *Tree) compare(id ID) Change {
	if id.IsZnode() {
		before := t.before.maskedZnodes.Znode(string(id))
		now := t.now.maskedZnodes.Znode(string(id))
		exists := existence{before: !before.Missing, now: !now.Missing}
		if exists.atBothMoments() && !isSameZnode(before, now) {
			return Modified
		}
		return exists.change()
	}

	// A group that gains its first member or loses its last counts as modified, too.
	if id.IsGroup() && slices.Contains(t.changedChildren[string(id.Parent())], string(id)) {
		return Modified
	}

	exists := existence{before: t.before.has(id), now: t.now.has(id)}
	if exists.atBothMoments() && !t.isEqual(id) {
		return Modified
	}
	return exists.change()
}

// An existence records whether a row existed before the last step and whether it exists now.
type existence struct {
	before, now bool
}

func (e existence) atBothMoments() bool { return e.before && e.now }

// change returns Added, Removed or Unchanged. It doesn't consider the row's values.
func (e existence) change() Change {
	switch {
	case e.now && !e.before:
		return Added
	case e.before && !e.now:
		return Removed
	}
	return Unchanged
}

// isEqual reports whether a row of the in-memory state has the same values at both moments.
func (t *Tree) isEqual(id ID) bool {
	if id.inGroupedField() {
		return !t.HasChangesBelow(id)
	}

	before := t.before.rowValues(id)
	now := t.now.rowValues(id)

	// Some moments don't keep the request batch. Its only value is then unknown, which is no change.
	if id == requestBatch && (before[0].Now == unknown || now[0].Now == unknown) {
		return true
	}
	return slices.Equal(before, now)
}

// Tallies returns the last step's changes, counted by kind, with the most severe first.
func (t *Tree) Tallies() []Tally { return t.index.tallies }

// HasChangesBelow reports whether any descendant of a row has changed.
func (t *Tree) HasChangesBelow(id ID) bool { return len(t.changedChildren[string(id)]) > 0 }

// ChangeAfter returns the first changed row after id in tree order, or Root if there is none. It
// skips the descendants of added and removed rows. It also skips group rows (see [ID.IsGroup]),
// which only repeat the changes of other rows.
func (t *Tree) ChangeAfter(id ID) ID {
	if id == Root || !t.isAddedOrRemoved(id) {
		if next := t.changeBelow(id, noKey); next != Root {
			return next
		}
	}

	// Continue with the row's later siblings, then with those of its parent, and so on.
	for ; id != Root; id = id.Parent() {
		if next := t.changeBelow(id.Parent(), id.key()); next != Root {
			return next
		}
	}
	return Root
}

func (t *Tree) isAddedOrRemoved(id ID) bool {
	change := t.Change(id)
	return change == Added || change == Removed
}

// changeBelow returns the first changed descendant of parent, or Root if there is none. Unless after
// is noKey, the search begins with the child that follows that key.
func (t *Tree) changeBelow(parent ID, after string) ID {
	for _, path := range t.changedChildren[string(parent)] {
		child := ID(path)
		if child.inGroupedField() {
			continue
		}
		if after != noKey && !parent.isBeyond(child.key(), after, Down) {
			continue
		}

		if t.Change(child) != Unchanged {
			return child
		}
		// The child is listed only because one of its descendants has changed.
		return t.changeBelow(child, noKey)
	}
	return Root
}
