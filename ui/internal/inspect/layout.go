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
func (in *Inspector) Draw(a area, framed, zoomed bool) {
	const maxChanges = 11
	changesHeight := min(maxChanges, a.H/3)
	hint := "; z zooms"
	if zoomed {
		changesHeight = a.H * 3 / 4
		hint = ""
	}
	switch {
	case framed:
		in.drawTree(a.TakeLeft(a.W / 2).Stack())
		a = a.Stack()
		in.DrawChanges(a.Take(changesHeight), hint)
		in.drawDetails(a)
	case in.reading:
		in.drawDetails(a)
	default:
		in.DrawChanges(a.Take(changesHeight), hint)
		tree, details := a.Split(a.W/2 + canvas.Gap)
		in.drawTree(tree)
		in.drawDetails(details)
		a.Put(tree.W, 0, canvas.Border, "┬")
	}
}

func (in *Inspector) drawTree(a area) {
	a = a.Title("State", !in.reading, in.status())
	in.height = a.H
	rows := in.window()
	for y, id := range rows {
		in.drawRow(a.Sub(0, y, a.W, 1), id, y)
		if id == in.cursor {
			a.Select(y)
		}
	}
	if len(rows) > 0 && in.neighbour(rows[len(rows)-1], statetree.Down) != statetree.Root {
		a.PutRight(a.W, a.H-1, faint, "↓")
	}
	if len(rows) == 0 && in.hasMatches() {
		why := omissions(in.frame)
		if !in.tree.IsKnown(statetree.ZooKeeper) {
			why = "The znodes are unknown: " + in.inspection.NoZnodes + "."
		}
		a.Indented().PutText(warn, "No name or path matches; values are not searched. "+why)
	}
}

// status says what the tree lists, and what its marks mean.
func (in *Inspector) status() string {
	x := in.inspection
	switch {
	case in.query != "" && !in.hasMatches():
		return "searching …"
	case in.query != "" && x.Matches > len(x.Found):
		return fmt.Sprintf("first %d of %d matching %s", len(x.Found), x.Matches, in.query)
	case in.query != "":
		return model.Plural(x.Matches, "row") + " matching " + in.query
	case in.HasChanges() && !in.isUpdating():
		return "* changed " + in.changedSince()
	}
	return ""
}

func (in *Inspector) drawDetails(a area) {
	a.Place(Target{})
	if !in.IsSelected() {
		a.Title("Details", false, "")
		return
	}
	id := in.cursor
	a = a.Pane(detailsTitle(in.frame, in.tree, id, a.W), in.reading, inferred(in.frame, id))
	lines := in.details(id, a.W)
	if why := statetree.WhyFound(id, in.query); why != "" {
		lines = slices.Concat(canvas.WrapText(strong, why, a.W, 0), lines)
	}
	in.scroll.Draw(a, lines)
}

func detailsTitle(f *model.Frame, t *statetree.Tree, id statetree.ID, w int) string {
	w -= canvas.FrameWidth
	name := t.FullName(id)
	if s := id.Subject(); s.Kind != model.NoSubject {
		name = words.Capitalized(words.SubjectName(s))
		if canvas.Width(name) > w {
			name = shortName(f.Cluster(), id, s.Name(), w)
		}
	}
	return canvas.ShortMiddle(name, w)
}

func inferred(f *model.Frame, id statetree.ID) string {
	if f.Mode.Beside() && !id.IsZnode() {
		return "~ inferred"
	}
	return ""
}

// DrawSubject draws the details pane for s, the selected row of a list, using only the data already
// in f. Details that don't fit vertically flow into additional columns.
func DrawSubject(a area, f *model.Frame, s model.Subject) {
	const leastColumn = 38
	id := statetree.IDOf(s)
	tree := statetree.New(f, nil)
	info := inferred(f, id)
	if f.Run == model.Paused && !f.Mode.Beside() { // the list above may already know better
		info = "controller's memory"
	}
	a = a.Pane(detailsTitle(f, tree, id, a.W), false, info)
	if a.H == 0 {
		return
	}
	values := append(tree.Details(id).Values, brokerValues(f, s)...)
	columns := max(1, min(a.W/leastColumn, (len(values)+a.H-1)/a.H))
	w := a.W / columns
	lines := valueLines(values, w-1)
	for range columns - 1 {
		n := min(a.H, len(lines))
		a.TakeLeft(w).PutLines(lines[:n])
		lines = lines[n:]
	}
	a.PutLines(lines)
}
