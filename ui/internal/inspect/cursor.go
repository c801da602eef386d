package inspect

import (
	"cmp"
	"slices"

	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// The tree can be very large, so the inspector has neither a list of its rows nor a scroll offset.
// It remembers the selected row and that row's line in the pane, and finds the other visible rows by
// walking up and down from there.

// noRow is the result of a lookup that finds no row. It is the zero ID, which otherwise denotes the
// tree's invisible root.
const noRow = statetree.Root

// Select moves the cursor to row id, which must be visible in the tree or match the current search.
func (in *Inspector) Select(id statetree.ID) {
	if id != in.cursor {
		in.detailsScroll = canvas.Scroll{}
	}
	in.cursor = id
	in.detailsFocused = false
	in.selectFirstMatch = false

	// Pinning keeps the row in the tree even if it ceases to exist.
	if in.tree != nil {
		in.tree.Pinned = id
	}
}

// Reveal clears any search, expands the ancestors of row id and selects it.
func (in *Inspector) Reveal(id statetree.ID) {
	const defaultHeight = 16 // assumed until the pane has been drawn

	in.query = ""
	for ancestor := id.Parent(); ancestor != statetree.Root; ancestor = ancestor.Parent() {
		in.expanded[ancestor] = true
	}
	in.cursorY = preferredY(cmp.Or(in.treeHeight, defaultHeight))
	in.Select(id)
}

// preferredY returns the line two thirds of the way down a pane. With the cursor there, both the
// rows that lead to it and its first children are visible.
func preferredY(height int) int { return height * 2 / 3 }

// HasChanges reports whether any row is marked as changed.
func (in *Inspector) HasChanges() bool { return in.tree.HasChangesBelow(statetree.Root) }

// NextChange moves the cursor to the next changed row, wrapping around at the end of the tree.
func (in *Inspector) NextChange() {
	next := in.tree.ChangeAfter(in.cursor)
	first := in.tree.ChangeAfter(statetree.Root)
	in.Reveal(cmp.Or(next, first, in.cursor))
}

// DetailsFocused reports whether the details pane has keyboard focus.
func (in *Inspector) DetailsFocused() bool { return in.detailsFocused }

// CanOpen reports whether the selected row is collapsed and has children.
func (in *Inspector) CanOpen() bool { return !in.expanded[in.cursor] && in.row(in.cursor).hasChildren }

// Enter handles the enter key. It reveals the selected search match in the tree or expands a
// collapsed row. If neither applies, it toggles focus between the tree and the details pane.
func (in *Inspector) Enter() {
	if in.isSearching() || (in.CanOpen() && !in.detailsFocused) {
		in.moveRight()
	} else {
		in.detailsFocused = !in.detailsFocused
	}
}

// Move moves the cursor, or scrolls the details pane if that has focus. Moving left from the
// details pane returns focus to the tree.
func (in *Inspector) Move(m canvas.Movement) {
	if in.detailsFocused {
		if m == canvas.MoveLeft {
			in.detailsFocused = false
		} else {
			in.detailsScroll.Move(m)
		}
		return
	}

	switch m {
	case canvas.MoveLeft:
		in.moveLeft()
	case canvas.MoveRight:
		in.moveRight()
	case canvas.MoveUp:
		in.moveBy(1, statetree.Up)
	case canvas.MoveDown:
		in.moveBy(1, statetree.Down)
	case canvas.MovePageUp:
		in.moveBy(in.treeHeight, statetree.Up)
	case canvas.MovePageDown:
		in.moveBy(in.treeHeight, statetree.Down)
	case canvas.MoveHome:
		first := in.neighbour(statetree.Root, statetree.Down)
		in.Select(cmp.Or(first, in.cursor))
	case canvas.MoveEnd:
		last := in.neighbour(statetree.Root, statetree.Up)
		in.Select(cmp.Or(last, in.cursor))
	}
}

// moveBy moves the cursor by a number of rows, stopping at the end of the tree.
func (in *Inspector) moveBy(rows int, dir statetree.Direction) {
	for range rows {
		next := in.neighbour(in.cursor, dir)
		if next == noRow {
			return
		}
		in.Select(next)
		in.cursorY += int(dir)
	}
}

// moveRight expands the selected row, or goes to its first child if it is already expanded. During
// a search, it reveals the selected match in the tree.
func (in *Inspector) moveRight() {
	if !in.IsSelected() {
		return
	}

	switch {
	case in.isSearching():
		in.Reveal(in.cursor)
	case in.CanOpen():
		in.expanded[in.cursor] = true
		// If the first child is a group such as the offline partitions, show its members too.
		if first := in.tree.First(in.cursor, statetree.Down); first.IsTroubledGroup() {
			in.expanded[first] = true
		}
		in.cursorY = min(in.cursorY, preferredY(in.treeHeight))
	case in.row(in.cursor).hasChildren:
		in.moveBy(1, statetree.Down)
	}
}

// moveLeft collapses the selected row, or goes to its parent if there is nothing to collapse.
func (in *Inspector) moveLeft() {
	if in.isSearching() {
		return
	}
	if in.expanded[in.cursor] && in.row(in.cursor).hasChildren {
		delete(in.expanded, in.cursor)
		return
	}

	if parent := in.cursor.Parent(); parent != statetree.Root {
		// The parent stays in its line if it is visible, and otherwise goes to the top.
		rows, _ := in.visibleRows()
		in.cursorY = max(0, slices.Index(rows, parent))
		in.Select(parent)
	}
}

// neighbour returns the row that is displayed next to id in the given direction, or noRow at the
// end. Starting from statetree.Root, it returns the first row for Down and the last row for Up.
func (in *Inspector) neighbour(id statetree.ID, dir statetree.Direction) statetree.ID {
	switch {
	case in.isSearching():
		return in.nextMatch(id, dir)
	case dir == statetree.Down:
		return in.rowBelow(id)
	default:
		return in.rowAbove(id)
	}
}

// rowBelow returns id's first visible child, or else the next sibling of id or of its nearest
// ancestor that has one.
func (in *Inspector) rowBelow(id statetree.ID) statetree.ID {
	if child := in.visibleChild(id, statetree.Down); child != noRow {
		return child
	}
	for ; id != statetree.Root; id = id.Parent() {
		if sibling := in.tree.Sibling(id, statetree.Down); sibling != noRow {
			return sibling
		}
	}
	return noRow
}

// rowAbove returns the last visible row in the subtree of id's previous sibling, or id's parent if
// there is no such sibling.
func (in *Inspector) rowAbove(id statetree.ID) statetree.ID {
	above := id.Parent()
	next := in.tree.Sibling(id, statetree.Up)
	for next != noRow {
		above = next
		next = in.visibleChild(above, statetree.Up)
	}
	return above
}

// visibleChild returns id's first child for Down or its last child for Up. It returns noRow if id
// is collapsed or has no children.
func (in *Inspector) visibleChild(id statetree.ID, dir statetree.Direction) statetree.ID {
	if id != statetree.Root && !in.expanded[id] {
		return noRow
	}
	return in.tree.First(id, dir)
}

// nextMatch implements neighbour for the list of search matches.
func (in *Inspector) nextMatch(id statetree.ID, dir statetree.Direction) statetree.ID {
	matches := in.matches()

	// If id isn't a match, start just outside the list: at -1 for Down, or past the end for Up.
	i := slices.Index(matches, string(id))
	if i < 0 && dir == statetree.Up {
		i = len(matches)
	}

	i += int(dir)
	if i < 0 || i >= len(matches) {
		return noRow
	}
	return statetree.ID(matches[i])
}

// visibleRows returns the rows that fit in the tree pane, and the line for the cursor. The cursor
// keeps its line, unless that would put it outside the pane or leave lines blank.
func (in *Inspector) visibleRows() (rows []statetree.ID, cursorY int) {
	if !in.IsSelected() {
		return in.rowsBeyond(statetree.Root, statetree.Down, in.treeHeight), in.cursorY
	}

	otherLines := in.treeHeight - 1
	above := in.rowsBeyond(in.cursor, statetree.Up, min(in.cursorY, otherLines))
	below := in.rowsBeyond(in.cursor, statetree.Down, otherLines-len(above))

	// If the tree ends before the pane does, fill the pane with more rows from above.
	if roomAbove := otherLines - len(below); roomAbove > len(above) {
		above = in.rowsBeyond(in.cursor, statetree.Up, roomAbove)
	}

	slices.Reverse(above)
	return slices.Concat(above, []statetree.ID{in.cursor}, below), len(above)
}

// rowsBeyond returns up to limit rows that follow id in the given direction, nearest first.
func (in *Inspector) rowsBeyond(id statetree.ID, dir statetree.Direction, limit int) []statetree.ID {
	var rows []statetree.ID
	next := in.neighbour(id, dir)
	for next != noRow && len(rows) < limit {
		rows = append(rows, next)
		next = in.neighbour(next, dir)
	}
	return rows
}
