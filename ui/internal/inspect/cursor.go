package inspect

import (
	"cmp"
	"slices"

	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// Select moves the cursor to row id, which must be visible in the tree or match the current search.
func (in *Inspector) Select(id statetree.ID) {
	if id != in.cursor {
		in.scroll = canvas.Scroll{}
	}
	in.cursor = id
	in.reading = false
	in.searching = false
	if in.tree != nil {
		in.tree.Pinned = id
	}
}

// Reveal clears any search, expands the ancestors of row id and selects it.
func (in *Inspector) Reveal(id statetree.ID) {
	const usualHeight = 16 // before the first drawing
	in.query = ""
	for above := id.Parent(); above != statetree.Root; above = above.Parent() {
		in.open[above] = true
	}
	in.y = cmp.Or(in.height, usualHeight) * 2 / 3
	in.Select(id)
}

// HasChanges reports whether any row is marked as changed.
func (in *Inspector) HasChanges() bool { return in.tree.HasChangesBelow(statetree.Root) }

// NextChange moves the cursor to the next changed row, wrapping around at the end of the tree.
func (in *Inspector) NextChange() {
	in.Reveal(cmp.Or(in.tree.ChangeAfter(in.cursor), in.tree.ChangeAfter(statetree.Root), in.cursor))
}

// IsReading reports whether the details pane has keyboard focus.
func (in *Inspector) IsReading() bool { return in.reading }

// CanOpen reports whether the selected row is collapsed and has children.
func (in *Inspector) CanOpen() bool { return !in.open[in.cursor] && in.row(in.cursor).hasChildren }

// Enter handles the enter key. It reveals the selected search match in the tree or expands a
// collapsed row. If neither applies, it toggles focus between the tree and the details pane.
func (in *Inspector) Enter() {
	if in.query != "" || (in.CanOpen() && !in.reading) {
		in.moveRight()
	} else {
		in.reading = !in.reading
	}
}

// Move moves the cursor, or scrolls the details pane if that has focus.
func (in *Inspector) Move(m canvas.Movement) {
	switch {
	case m == canvas.MoveLeft:
		in.moveLeft()
	case in.reading:
		in.scroll.Move(m)
	case m == canvas.MoveRight:
		in.moveRight()
	case m == canvas.MoveUp:
		in.moveBy(1, statetree.Up)
	case m == canvas.MoveDown:
		in.moveBy(1, statetree.Down)
	case m == canvas.MovePageUp:
		in.moveBy(in.height, statetree.Up)
	case m == canvas.MovePageDown:
		in.moveBy(in.height, statetree.Down)
	case m == canvas.MoveHome:
		in.Select(cmp.Or(in.neighbour(statetree.Root, statetree.Down), in.cursor))
	case m == canvas.MoveEnd:
		in.Select(cmp.Or(in.neighbour(statetree.Root, statetree.Up), in.cursor))
	}
}

func (in *Inspector) moveBy(rows int, d statetree.Direction) {
	for range rows {
		next := in.neighbour(in.cursor, d)
		if next == statetree.Root {
			return
		}
		in.Select(next)
		in.y += int(d)
	}
}

func (in *Inspector) moveRight() {
	switch {
	case !in.IsSelected():
	case in.query != "":
		in.Reveal(in.cursor)
	case in.CanOpen():
		in.open[in.cursor] = true
		if worst := in.tree.First(in.cursor, statetree.Down); worst.IsTroubledGroup() {
			in.open[worst] = true
		}
		in.y = min(in.y, in.height*2/3) // so that the first children are visible
	case in.row(in.cursor).hasChildren:
		in.moveBy(1, statetree.Down)
	}
}

func (in *Inspector) moveLeft() {
	switch parent := in.cursor.Parent(); {
	case in.reading:
		in.reading = false
	case in.query != "":
	case in.open[in.cursor] && in.row(in.cursor).hasChildren:
		delete(in.open, in.cursor)
	case parent != statetree.Root:
		in.y = max(0, slices.Index(in.window(), parent))
		in.Select(parent)
	}
}

// neighbour returns the next visible row. Root stands for either end.
func (in *Inspector) neighbour(id statetree.ID, d statetree.Direction) statetree.ID {
	switch {
	case in.query != "":
		return in.nextMatch(id, d)
	case d == statetree.Down:
		next := in.openChild(id, d)
		for ; next == statetree.Root && id != statetree.Root; id = id.Parent() {
			next = in.tree.Sibling(id, d)
		}
		return next
	}
	last := id.Parent()
	for above := in.tree.Sibling(id, d); above != statetree.Root; above = in.openChild(above, d) {
		last = above
	}
	return last
}

func (in *Inspector) openChild(id statetree.ID, d statetree.Direction) statetree.ID {
	if id != statetree.Root && !in.open[id] {
		return statetree.Root
	}
	return in.tree.First(id, d)
}

func (in *Inspector) nextMatch(id statetree.ID, d statetree.Direction) statetree.ID {
	matches := in.matches()
	i := slices.Index(matches, string(id))
	if i < 0 && d == statetree.Up {
		i = len(matches)
	}
	i += int(d)
	if i < 0 || i >= len(matches) {
		return statetree.Root
	}
	return statetree.ID(matches[i])
}

// window returns the visible rows. The cursor keeps its line, unless that would leave lines blank.
func (in *Inspector) window() []statetree.ID {
	if !in.IsSelected() {
		return in.rowsFrom(statetree.Root, statetree.Down, in.height)
	}
	above := in.rowsFrom(in.cursor, statetree.Up, min(in.y, in.height-1))
	below := in.rowsFrom(in.cursor, statetree.Down, in.height-1-len(above))
	if room := in.height - 1 - len(below); room > len(above) {
		above = in.rowsFrom(in.cursor, statetree.Up, room)
	}
	slices.Reverse(above)
	in.y = len(above)
	return slices.Concat(above, []statetree.ID{in.cursor}, below)
}

func (in *Inspector) rowsFrom(id statetree.ID, d statetree.Direction, most int) (rows []statetree.ID) {
	for id = in.neighbour(id, d); id != statetree.Root && len(rows) < most; id = in.neighbour(id, d) {
		rows = append(rows, id)
	}
	return rows
}
