package inspect

import (
	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// row is all that the tree shows of a row, open or closed.
type row struct {
	name            string
	value           line
	change          statetree.Change
	hasChangesBelow bool // and none of its own
	hasChildren     bool
}

// marks tell the changes apart without colour.
var marks = [...]span{
	statetree.Unchanged: {plain, " "},
	statetree.Modified:  {changed, "*"},
	statetree.Added:     {canvas.Added, "+"},
	statetree.Removed:   {canvas.Removed, "-"},
}

func (in *Inspector) row(id statetree.ID) row {
	r, known := in.rows[id]
	if !known {
		t := in.tree
		r = row{name: id.Name(), change: t.Change(id)}
		r.hasChangesBelow = r.change == statetree.Unchanged && t.HasChangesBelow(id)
		r.hasChildren = t.First(id, statetree.Down) != statetree.Root
		r.value = in.value(id, r.change)
		in.rows[id] = r
	}
	return r
}

func (in *Inspector) value(id statetree.ID, change statetree.Change) (l line) {
	switch {
	case id.IsZnode() && in.inspection == nil:
		return line{{faint, "reading …"}}
	case !in.tree.IsKnown(id):
		return line{{warn, "unknown"}}
	case change == statetree.Removed:
		return line{{canvas.Removed, "removed"}}
	case !in.tree.Has(id):
		return line{{warn, "not there"}}
	case id == statetree.ZooKeeper && isPartial(in.frame):
		return line{{faint, "in part"}}
	case in.frame.Mode.Beside() && !id.IsZnode():
		l = line{{faint, "~"}}
	}
	if change != statetree.Modified {
		return append(l, span{faint, in.tree.Summary(id)})
	}
	for i, v := range in.tree.Modifications(id) {
		if i > 0 {
			l[len(l)-1].Text += ", "
		}
		if v.Label() != "" && !v.IsState() {
			l = append(l, span{plain, v.Label() + " "})
		}
		l = append(l, span{changed, v.Now.String()}, span{faint, " (was " + v.Former.String() + ")"})
	}
	return l
}

// flatRow is a row outside the tree.
func (in *Inspector) flatRow(id statetree.ID) line {
	r := in.row(id)
	mark := marks[r.change]
	return append(line{mark, {mark.Style, " " + id.FullName()}, {plain, "  "}}, r.value...)
}

// drawRow puts the mark into a column of its own, where no long name can push it off the screen.
func (in *Inspector) drawRow(a area, id statetree.ID, y int) {
	a.Place(Target{row: id, y: y})
	if in.query != "" {
		a.PutLine(0, in.flatRow(id))
		return
	}
	const roomyTree = 48     // the width from which rows are aligned
	const summaryColumn = 34 // behind the longest name of a field
	r := in.row(id)
	mark := marks[r.change]
	nameStyle := mark.Style
	if r.hasChangesBelow && !in.open[id] {
		mark = marks[statetree.Modified]
	}
	if r.change == statetree.Unchanged && id.Depth() == 0 {
		nameStyle = strong
	}
	a.Put(0, 0, mark.Style, mark.Text)
	indent := 2
	if a.W < roomyTree {
		indent = 1
	}
	x := min(1+indent*id.Depth(), a.W/2)
	if r.hasChildren {
		arrow := "▸"
		if in.open[id] {
			arrow = "▾"
		}
		a.Put(x, 0, faint, arrow)
		a.Sub(x, 0, 2, 1).Place(Target{row: id, y: y, toggles: true})
	}
	x = a.Put(x+2, 0, nameStyle, canvas.ShortMiddle(r.name, a.W-x-2)) + 1
	if a.W >= roomyTree && id.Depth() <= 1 {
		x = max(x, summaryColumn)
	} else if a.W >= roomyTree {
		x++
	}
	a.Sub(x, 0, a.W, 1).PutLine(0, r.value)
}
