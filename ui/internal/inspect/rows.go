package inspect

import (
	"slices"
	"strings"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/words"
)

// A row caches the display data for one tree row. The data is the same whether the row is expanded
// or collapsed.
type row struct {
	name            string
	phrases         []line // of its value, the most telling first
	change          statetree.Change
	hasChangesBelow bool // and none of its own
	hasChildren     bool

	fitted line // name and value, as last drawn
	width  int  // of that
}

// marks tell the changes apart without colour.
var marks = [...]span{
	statetree.Unchanged: {plain, " "},
	statetree.Modified:  {changed, "*"},
	statetree.Added:     {canvas.Added, "+"},
	statetree.Removed:   {canvas.Removed, "-"},
}

func (in *Inspector) row(id statetree.ID) *row {
	r := in.rows[id]
	if r == nil {
		t := in.tree
		r = &row{name: t.Name(id), change: t.Change(id)}
		r.hasChangesBelow = r.change == statetree.Unchanged && t.HasChangesBelow(id)
		r.hasChildren = t.First(id, statetree.Down) != statetree.Root
		r.phrases = in.phrases(id, r.change)
		in.rows[id] = r
	}
	return r
}

func (in *Inspector) phrases(id statetree.ID, change statetree.Change) (phrases []line) {
	switch {
	case id.IsZnode() && in.inspection == nil:
		return []line{{{faint, "reading …"}}}
	case !in.tree.IsKnown(id), id.IsGroup():
	case change == statetree.Removed:
		return []line{{{canvas.Removed, "removed"}}}
	case !in.tree.Has(id) && id.Parent().IsGroup():
		return []line{{{warn, "not in this group"}}}
	case !in.tree.Has(id):
		return []line{{{warn, "absent"}}}
	case id == statetree.ZooKeeper && isPartial(in.frame):
		return []line{{{faint, "partial"}}}
	}
	for _, p := range in.tree.Summary(id) {
		phrases = append(phrases, phraseLine(p, faint))
	}
	if len(phrases) > 0 && inferred(in.frame, id) != "" {
		phrases[0] = slices.Insert(phrases[0], 0, span{faint, "~"})
	}
	return phrases
}

// phraseLine takes the style of a value that is normal, and has not changed.
func phraseLine(p statetree.Phrase, st canvas.Style) (l line) {
	if p.Label != "" {
		l = line{{plain, p.Label + " "}}
	}
	if p.Former != "" {
		l = append(l, dump.Former(p.Former))
	}
	switch {
	case p.Severity == statetree.Offline:
		st = bad
	case p.Former != "":
		st = changed
	case p.Severity == statetree.Degraded:
		st = warn
	}
	return append(l, span{st, p.Text})
}

// value joins the phrases that fit into w columns, and at least the first.
func (r *row) value(w int) (l line) {
	for i, phrase := range r.phrases {
		if i == 0 {
			l = phrase
			continue
		}
		longer := slices.Concat(l, line{{faint, ", "}}, phrase)
		if canvas.Width(longer.Text()) > w {
			return slices.Concat(l, line{{faint, " " + canvas.Ellipsis}})
		}
		l = longer
	}
	return l
}

// flatRow is a row outside the tree.
func (in *Inspector) flatRow(id statetree.ID, name string) line {
	r := in.row(id)
	mark := marks[r.change]
	return append(line{mark, {mark.Style, " " + name}, {plain, "  "}}, r.value(unwrapped)...)
}

// drawRow puts the mark into a column of its own, where no long name can push it off the screen.
func (in *Inspector) drawRow(a area, id statetree.ID, y int) {
	const roomyTree = 48 // below this width, values are aligned on the right
	a.Place(Target{row: id, y: y})
	r := in.row(id)
	mark := marks[r.change]
	name := span{mark.Style, r.name}
	if r.hasChangesBelow && !in.open[id] {
		mark = marks[statetree.Modified]
	}
	if r.change == statetree.Unchanged && id.Depth() == 0 {
		name.Style = strong
	}
	a.Put(0, 0, mark.Style, mark.Text)
	indent := 2
	valueColumn := a.W*3/5 - 1
	if a.W < roomyTree {
		indent = 1
		valueColumn = a.W
	}
	x := min(1+indent*id.Depth(), a.W/2)
	if in.query != "" {
		x = 0
		name.Text = in.tree.FullName(id)
	} else if r.hasChildren {
		arrow := "▸"
		if in.open[id] {
			arrow = "▾"
		}
		a.Put(x, 0, faint, arrow)
		a.Sub(x, 0, 2, 1).Place(Target{row: id, y: y, toggles: true})
	}
	x += 2
	if w := a.W - x - canvas.Margin; w != r.width {
		r.width = w
		r.fitted = in.fit(id, name, valueColumn-x, w)
	}
	a.Sub(x, 0, r.width, 1).PutLine(0, r.fitted)
}

// fit puts a value as near to its column as it can. If there is too little room, the name gives way first.
func (in *Inspector) fit(id statetree.ID, name span, valueColumn, w int) line {
	const (
		readableName = len("partitionStates") // further phrases must leave this much
		shortestName = 8
	)
	nameWidth := canvas.Width(name.Text)
	value := in.row(id).value(w - min(nameWidth, readableName) - 1)
	valueStart := w - canvas.Width(value.Text())
	if room := max(shortestName, valueStart-1); nameWidth > room {
		name.Text = shortName(in.frame.Cluster(), id, name.Text, room)
		nameWidth = canvas.Width(name.Text)
	}
	if nameWidth < valueColumn {
		valueStart = min(valueStart, valueColumn)
	}
	gap := blanks(max(1, valueStart-nameWidth))
	return append(line{name, {plain, gap}}, value...)
}

// shortName cuts only the topic in a name, as long as enough of that remains.
func shortName(v *model.View, id statetree.ID, name string, w int) string {
	const shortestTopic = 5
	topic := id.Subject().Topic
	rest, hasTopic := strings.CutPrefix(name, topic)
	if topic == "" || !hasTopic || w-len(rest) < shortestTopic {
		return canvas.ShortMiddle(name, w)
	}
	return words.ShortName(v, topic, w-len(rest)) + rest
}
