package inspect

import (
	"fmt"

	"kstate/internal/statetree"
	"kstate/internal/util/text"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// Draw draws three panes: the tree, the summary of changes and the selected row's details. Their
// positions don't depend on their contents. Zooming enlarges the summary of changes.
//
// If there is no room for borders, set the framed argument to false. In that layout, the details
// pane covers the others while it has focus.
//
//	framed:                  not framed:
//	╭──────╮╭─────────╮      ──── changes ────
//	│ tree ││ changes │      ───────┬─────────
//	│      │├─────────┤       tree  │ details
//	│      ││ details │             │
//	╰──────╯╰─────────╯             │
func (in *Inspector) Draw(a area, framed, zoomed bool) {
	const maxChangesHeight = 11

	changesHeight := min(maxChangesHeight, a.H/3)
	zoomHint := "; z zooms"
	if zoomed {
		changesHeight = a.H * 3 / 4
		zoomHint = ""
	}

	switch {
	case framed:
		left := a.TakeLeft(a.W / 2).Stack()
		in.drawTree(left)
		right := a.Stack()
		in.DrawChanges(right.Take(changesHeight), zoomHint)
		in.drawDetails(right)
	case in.detailsFocused:
		in.drawDetails(a)
	default:
		in.DrawChanges(a.Take(changesHeight), zoomHint)
		left, right := a.Split(a.W/2 + canvas.Gap)
		in.drawTree(left)
		in.drawDetails(right)
		a.Put(left.W, 0, canvas.Border, "┬")
	}
}

// drawTree draws the tree pane, and records its height and the cursor's line for later movements.
func (in *Inspector) drawTree(a area) {
	a = a.Title("State", !in.detailsFocused, in.treeStatus())
	in.treeHeight = a.H
	rows, cursorY := in.visibleRows()
	in.cursorY = cursorY

	if len(rows) == 0 {
		if in.hasSearchResult() {
			in.drawNoMatches(a)
		}
		return
	}

	names := words.AmongRows(in.frame.Cluster(), rows, in.topicOfRow)
	for y, id := range rows {
		in.drawRow(a.Sub(0, y, a.W, 1), id, y, names)
		if id == in.cursor {
			a.Select(y)
		}
	}
	if last := rows[len(rows)-1]; in.neighbour(last, statetree.Down) != noRow {
		a.PutRight(a.W, a.H-1, faint, "↓")
	}
}

// drawNoMatches says that the search found nothing, and what it didn't cover.
func (in *Inspector) drawNoMatches(a area) {
	coverage := coverageText(in.frame)
	if !in.tree.IsKnown(statetree.ZooKeeper) {
		coverage = "The znodes are unknown: " + in.inspection.NoZnodes + "."
	}
	a.Indented().PutText(warn, "No name or path matches; values are not searched. "+coverage)
}

// treeStatus returns the text for the tree pane's title bar: the state of the search, or else a
// legend for the change markers.
func (in *Inspector) treeStatus() string {
	if !in.isSearching() {
		if in.HasChanges() && !in.isUpdating() {
			return "* changed " + in.changePeriod()
		}
		return ""
	}
	if !in.hasSearchResult() {
		return "searching …"
	}

	listed := len(in.inspection.Found)
	total := in.inspection.Matches
	if total > listed {
		return fmt.Sprintf("first %d of %d matching %s", listed, total, in.query)
	}
	return text.Plural(total, "row") + " matching " + in.query
}
