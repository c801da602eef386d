package inspect

import (
	"fmt"
	"slices"

	"kstate/internal/statetree"
	"kstate/model"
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

	for y, id := range rows {
		in.drawRow(a.Sub(0, y, a.W, 1), id, y)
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
	return model.Plural(total, "row") + " matching " + in.query
}

// drawDetails draws the details pane for the selected row.
func (in *Inspector) drawDetails(a area) {
	a.AddTarget(Target{}) // the zero Target is the details pane
	if !in.IsSelected() {
		a.Title("Details", false, "")
		return
	}

	id := in.cursor
	title := detailsTitle(in.frame, in.tree, id, a.W)
	a = a.Pane(title, in.detailsFocused, inferredNote(in.frame, id))

	// If the search found this row by something other than its name, explain that first.
	lines := in.detailLines(id, a.W)
	if why := statetree.WhyFound(id, in.query); why != "" {
		lines = slices.Concat(canvas.WrapText(strong, why, a.W, 0), lines)
	}
	in.detailsScroll.Draw(a, lines)
}

// detailsTitle returns the title for a row's details, shortened to fit the pane.
func detailsTitle(f *model.Frame, tree *statetree.Tree, id statetree.ID, paneWidth int) string {
	w := paneWidth - canvas.FrameWidth
	subject := id.Subject()
	if subject.Kind == model.NoSubject {
		return canvas.ShortMiddle(tree.FullName(id), w)
	}

	// Prefer "Partition orders-0". If that is too wide, drop the kind and shorten the name.
	title := words.Capitalized(words.SubjectName(subject))
	if canvas.Width(title) > w {
		title = shortenRowName(f.Cluster(), id, subject.Name(), w)
	}
	return canvas.ShortMiddle(title, w)
}

// isInferred reports whether a row's values are deduced rather than read. That is the case for the
// in-memory state of a controller that kstate only observes.
func isInferred(f *model.Frame, id statetree.ID) bool { return f.Mode.Beside() && !id.IsZnode() }

// inferredNote returns the note for the title bar of an inferred row, or "" for any other row.
func inferredNote(f *model.Frame, id statetree.ID) string {
	if isInferred(f, id) {
		return "~ inferred"
	}
	return ""
}

// DrawSubject draws the details pane for the subject that is selected in a list, using only the
// data already in f. Details that don't fit vertically flow into additional columns.
func DrawSubject(a area, f *model.Frame, subject model.Subject) {
	const minColumnWidth = 38

	id := statetree.IDOf(subject)
	tree := statetree.New(f, nil)

	// The list above may be more up to date than a paused controller, so name the source.
	info := inferredNote(f, id)
	if f.Run == model.Paused && !f.Mode.Beside() {
		info = "controller's memory"
	}
	a = a.Pane(detailsTitle(f, tree, id, a.W), false, info)
	if a.H == 0 {
		return
	}

	values := append(tree.Details(id).Values, brokerValues(f, subject)...)
	columnsNeeded := (len(values) + a.H - 1) / a.H
	columns := max(1, min(columnsNeeded, a.W/minColumnWidth))
	columnWidth := a.W / columns

	// Fill the columns from left to right. The last one gets whatever remains.
	lines := valueLines(values, columnWidth-1)
	for range columns - 1 {
		n := min(a.H, len(lines))
		a.TakeLeft(columnWidth).PutLines(lines[:n])
		lines = lines[n:]
	}
	a.PutLines(lines)
}
