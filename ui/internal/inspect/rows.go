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
	name        string
	phrases     []line // the parts of the row's value, most important first
	hasChildren bool

	change          statetree.Change
	hasChangesBelow bool // a descendant changed, but the row itself didn't

	// The name and value as they were last laid out, and the width that was available.
	layout      line
	layoutWidth int
}

// changeMarkers distinguish the kinds of change without relying on colour.
var changeMarkers = [...]span{
	statetree.Unchanged: {plain, " "},
	statetree.Modified:  {changed, "*"},
	statetree.Added:     {canvas.Added, "+"},
	statetree.Removed:   {canvas.Removed, "-"},
}

// row returns the display data for a row, computing and caching it on first use.
func (in *Inspector) row(id statetree.ID) *row {
	if r := in.rowCache[id]; r != nil {
		return r
	}

	change := in.tree.Change(id)
	r := &row{
		name:            in.tree.Name(id),
		phrases:         in.valuePhrases(id, change),
		hasChildren:     in.tree.First(id, statetree.Down) != noRow,
		change:          change,
		hasChangesBelow: change == statetree.Unchanged && in.tree.HasChangesBelow(id),
	}
	in.rowCache[id] = r
	return r
}

// valuePhrases returns the phrases to show next to a row's name: a summary of its value, or a word
// on why it has none.
func (in *Inspector) valuePhrases(id statetree.ID, change statetree.Change) []line {
	switch {
	case id.IsZnode() && !in.hasInspection():
		return []line{{{faint, "reading …"}}}
	case !in.tree.IsKnown(id), id.IsGroup():
		// Neither an unknown row nor an empty group counts as missing, so both get their summary.
	case change == statetree.Removed:
		return []line{{{canvas.Removed, "removed"}}}
	case !in.tree.Has(id) && id.Parent().IsGroup():
		return []line{{{warn, "not in this group"}}}
	case !in.tree.Has(id):
		return []line{{{warn, "absent"}}}
	case id == statetree.ZooKeeper && mayLackZnodes(in.frame):
		return []line{{{faint, "partial"}}}
	}

	var phrases []line
	for _, phrase := range in.tree.Summary(id) {
		phrases = append(phrases, phraseLine(phrase, faint))
	}
	if len(phrases) > 0 && isInferred(in.frame, id) {
		phrases[0] = slices.Insert(phrases[0], 0, span{faint, "~"})
	}
	return phrases
}

// phraseLine formats a phrase such as "leader 1 → 2". The value gets normalStyle unless it has
// changed or needs attention.
func phraseLine(phrase statetree.Phrase, normalStyle canvas.Style) line {
	var l line
	if phrase.Label != "" {
		l = line{{plain, phrase.Label + " "}}
	}
	if phrase.Former != "" {
		l = append(l, dump.Former(phrase.Former))
	}

	style := normalStyle
	switch {
	case phrase.Severity == statetree.Offline:
		style = bad
	case phrase.Former != "":
		style = changed
	case phrase.Severity == statetree.Degraded:
		style = warn
	}
	return append(l, span{style, phrase.Text})
}

// value joins as many of the row's phrases as fit in w columns, but at least the first. It adds an
// ellipsis if it leaves any out.
func (r *row) value(w int) line {
	if len(r.phrases) == 0 {
		return nil
	}

	joined := r.phrases[0]
	for _, phrase := range r.phrases[1:] {
		longer := slices.Concat(joined, line{{faint, ", "}}, phrase)
		if canvas.Width(longer.Text()) > w {
			return slices.Concat(joined, line{{faint, " " + canvas.Ellipsis}})
		}
		joined = longer
	}
	return joined
}

// flatRow formats a row for use outside the tree pane, without indentation or truncation.
func (in *Inspector) flatRow(id statetree.ID, name string) line {
	r := in.row(id)
	marker := changeMarkers[r.change]
	return append(line{marker, {marker.Style, " " + name}, {plain, "  "}}, r.value(unlimitedWidth)...)
}

// drawRow draws a row in the one-line area a, which is line y of the tree pane. A row consists of a
// change marker, indentation, an arrow if it has children, its name and its value:
//
//	|*    ▸ orders          3 partitions |
func (in *Inspector) drawRow(a area, id statetree.ID, y int) {
	const (
		minWideLayout = 48 // a narrower pane has less indentation and right-aligns its values
		arrowWidth    = 2
	)
	r := in.row(id)
	a.AddTarget(Target{row: id, y: y})

	// The marker has a column of its own, where no long name can push it off the screen. A
	// collapsed row also shows the changes that it hides.
	marker := changeMarkers[r.change]
	if r.hasChangesBelow && !in.expanded[id] {
		marker = changeMarkers[statetree.Modified]
	}
	a.Put(0, 0, marker.Style, marker.Text)

	name := span{changeMarkers[r.change].Style, r.name}
	if r.change == statetree.Unchanged && id.Depth() == 0 {
		name.Style = strong
	}

	indentPerLevel := 2
	valueX := a.W*3/5 - 1
	if a.W < minWideLayout {
		indentPerLevel = 1
		valueX = a.W
	}

	// Search matches form a flat list, so they have full names instead of indentation and arrows.
	arrowX := min(1+indentPerLevel*id.Depth(), a.W/2)
	if in.isSearching() {
		arrowX = 0
		name.Text = in.tree.FullName(id)
	} else if r.hasChildren {
		arrow := "▸"
		if in.expanded[id] {
			arrow = "▾"
		}
		a.Put(arrowX, 0, faint, arrow)
		a.Sub(arrowX, 0, arrowWidth, 1).AddTarget(Target{row: id, y: y, isArrow: true})
	}

	nameX := arrowX + arrowWidth
	w := a.W - nameX - canvas.Margin
	if w != r.layoutWidth {
		r.layout = in.layOutRow(id, name, valueX-nameX, w)
		r.layoutWidth = w
	}
	a.Sub(nameX, 0, w, 1).PutLine(0, r.layout)
}

// layOutRow fits a row's name and value in w columns. The value starts at valueColumn if there is
// room, and is otherwise right-aligned. If both don't fit, the name is shortened before the value is cut.
func (in *Inspector) layOutRow(id statetree.ID, name span, valueColumn, w int) line {
	const (
		readableNameWidth = len("partitionStates") // only the value's first phrase may leave a name less room
		minNameWidth      = 8
	)

	nameWidth := canvas.Width(name.Text)
	value := in.row(id).value(w - min(nameWidth, readableNameWidth) - 1)
	valueStart := w - canvas.Width(value.Text())

	if room := max(minNameWidth, valueStart-1); nameWidth > room {
		name.Text = shortenRowName(in.frame.Cluster(), id, name.Text, room)
		nameWidth = canvas.Width(name.Text)
	}
	if nameWidth < valueColumn {
		valueStart = min(valueStart, valueColumn)
	}

	gap := spaces(max(1, valueStart-nameWidth))
	return append(line{name, {plain, gap}}, value...)
}

// shortenRowName shortens a row's name to w columns. If the name starts with a topic, as in
// "orders-0 on broker 3", it shortens only the topic, provided that enough of it would remain.
func shortenRowName(v *model.View, id statetree.ID, name string, w int) string {
	const minTopicWidth = 5

	topic := id.Subject().Topic
	suffix, startsWithTopic := strings.CutPrefix(name, topic)
	topicWidth := w - len(suffix)
	if topic == "" || !startsWithTopic || topicWidth < minTopicWidth {
		return canvas.ShortMiddle(name, w)
	}
	return words.ShortName(v, topic, topicWidth) + suffix
}
