package inspect

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// changesColumn is the width from which the changes have a pane of their own.
const changesColumn = 160

// Draw shows the tree, and the details beside it. Where each pane stands depends on the size alone. Where there is no
// room for frames, the details cover the tree while they have the keyboard.
func (in *Inspector) Draw(a area, framed bool) {
	switch {
	case framed && a.W >= changesColumn:
		in.drawTree(a.TakeLeft(a.W / 3).Stack())
		in.drawDetails(a.TakeLeft(a.W/2).Stack(), false)
		in.drawChanges(a.Stack())
	case framed:
		in.drawTree(a.TakeLeft(a.W / 2).Stack())
		in.drawDetails(a.Stack(), true)
	case in.reading:
		in.drawDetails(a, true)
	default:
		tree, details := a.Split(a.W/2 - 1)
		in.drawTree(tree)
		in.drawDetails(details, true)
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
		a.PutRight(a.W, a.H-1, faint, " ↓")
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
	comparesEvents := statetree.FollowsZnodes(in.frame) || (in.frame.Run == model.Running && in.frame.Pace == 0)
	switch {
	case in.query != "" && !in.hasMatches():
		return "searching …"
	case in.query != "" && x.Matches > len(x.Found):
		return fmt.Sprintf("the first %d of %d with %s", len(x.Found), x.Matches, in.query)
	case in.query != "":
		return model.Plural(x.Matches, "row") + " with " + in.query
	case x == nil, in.frame.Run == model.Paused && x.Record != in.frame.Moment():
		return "updating …"
	case x.Before == nil:
		return "no step to compare"
	case in.HasChanges() && comparesEvents:
		return "* changed in the last event"
	case in.HasChanges():
		return "* changed since " + time.UnixMilli(x.Since).In(in.zone).Format(time.TimeOnly)
	case !in.tree.IsCompared(statetree.ZooKeeper):
		return "no change in memory"
	}
	return "no change in the last step"
}

func (in *Inspector) drawChanges(a area) {
	a = a.Pane("Changes", false, "")
	if !in.HasChanges() {
		a.PutText(faint, "What a step changes is listed here, with the former values.")
	}
	a.PutLines(in.changeLines(statetree.Root, a.W))
}

func (in *Inspector) drawDetails(a area, withChanges bool) {
	a.Place(Target{})
	if !in.IsSelected() {
		a.Title("Details", false, "")
		return
	}
	id := in.cursor
	a = a.Pane(title(id, a.W), in.reading, inferred(in.frame, id))
	lines := in.details(id, a.W)
	if withChanges && in.tree.HasChangesBelow(id) {
		changes := slices.Concat([]line{section("Changed below", a.W)}, in.changeLines(id, a.W))
		if id.Subject().Kind == model.NoSubject && in.row(id).change == statetree.Unchanged { // there, they are the news
			lines = slices.Concat(changes[1:], []line{section(id.Name(), a.W)}, lines)
		} else {
			lines = slices.Concat(lines, changes)
		}
	}
	in.scroll.Draw(a, lines)
}

func title(id statetree.ID, w int) string {
	name := id.FullName()
	if s := id.Subject(); s.Kind != model.NoSubject {
		name = words.Capitalized(words.SubjectName(s))
	}
	return canvas.ShortMiddle(name, w-canvas.FrameWidth)
}

func inferred(f *model.Frame, id statetree.ID) string {
	if f.Mode.Beside() && !id.IsZnode() {
		return "~ inferred"
	}
	return ""
}

// DrawSubject shows the details of a list's row, as far as the frame has them. They continue in further columns.
func DrawSubject(a area, f *model.Frame, s model.Subject) {
	const leastColumn = 38
	id := statetree.IDOf(s)
	a = a.Pane(title(id, a.W), false, inferred(f, id))
	if a.H == 0 {
		return
	}
	d := statetree.New(f, nil).Details(id)
	values := append(d.Values, brokerValues(f, s)...)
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
