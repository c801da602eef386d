package inspect

import (
	"strings"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// This file draws one row of the tree pane. A row consists of a change marker, indentation, an arrow
// if it has children, its name and its value:
//
//	|*    ▸ orders          3 partitions |
//	      ^ ^nameX          ^valueX
//	      arrowX

// arrowWidth is the width of the arrow that expands or collapses a row, including the space after it.
const arrowWidth = 2

// rowColumns holds the positions of a row's parts. The marker has column 0 to itself, where no long
// name can push it off the screen.
type rowColumns struct {
	arrowX    int
	nameX     int
	valueX    int // where the value starts if there is room
	textWidth int // for the name and the value together
}

// columnsOf returns the positions for row id in a pane of w columns.
func (in *Inspector) columnsOf(id statetree.ID, w int) rowColumns {
	const (
		markerWidth   = 1
		minWideLayout = 48
	)

	// The values line up at three fifths of the pane. A narrow pane right-aligns them, and indents less.
	valueX := w*3/5 - 1
	indentPerLevel := 2
	if w < minWideLayout {
		valueX = w
		indentPerLevel = 1
	}

	// Search matches form a flat list, so they aren't indented.
	arrowX := 0
	if !in.isSearching() {
		arrowX = min(markerWidth+indentPerLevel*id.Depth(), w/2)
	}

	nameX := arrowX + arrowWidth
	return rowColumns{arrowX: arrowX, nameX: nameX, valueX: valueX, textWidth: w - nameX - canvas.Margin}
}

// drawRow draws a row in the one-line area a, which is line y of the tree pane.
func (in *Inspector) drawRow(a area, id statetree.ID, y int, names words.Names) {
	r := in.row(id)
	columns := in.columnsOf(id, a.W)
	a.AddTarget(Target{row: id, y: y})

	// A collapsed row also shows the changes that it hides.
	marker := changeMarkers[r.change]
	if r.hasChangesBelow && !in.expanded[id] {
		marker = changeMarkers[statetree.Modified]
	}
	a.Put(0, 0, marker.Style, marker.Text)

	if r.hasChildren && !in.isSearching() {
		arrow := "▸"
		if in.expanded[id] {
			arrow = "▾"
		}
		a.Put(columns.arrowX, 0, faint, arrow)
		a.Sub(columns.arrowX, 0, arrowWidth, 1).AddTarget(Target{row: id, y: y, isArrow: true})
	}

	// How a name is shortened depends on the other rows on the screen, so such a layout can't be kept.
	if r.layoutWidth != columns.textWidth || strings.Contains(r.layout[0].Text, canvas.Ellipsis) {
		r.layout = in.layOutRow(id, columns, names)
		r.layoutWidth = columns.textWidth
	}
	a.Sub(columns.nameX, 0, columns.textWidth, 1).PutLine(0, r.layout)
}

// styledName returns a row's name in the style of its change. A search match gets its full name,
// because its ancestors aren't shown.
func (in *Inspector) styledName(id statetree.ID) span {
	r := in.row(id)
	name := span{changeMarkers[r.change].Style, r.name}
	if r.change == statetree.Unchanged && id.Depth() == 0 {
		name.Style = strong
	}
	if in.isSearching() {
		name.Text = in.tree.FullName(id)
	}
	return name
}

// layOutRow joins a row's name and value. The value starts at columns.valueX if there is room, and
// is otherwise right-aligned. If both don't fit, the name is shortened before the value is cut.
func (in *Inspector) layOutRow(id statetree.ID, columns rowColumns, names words.Names) line {
	const (
		readableNameWidth = len("partitionStates") // only the value's first phrase may leave a name less room
		minNameWidth      = 8
		minGap            = 1
	)

	// The value takes what a readable name leaves, and the name gets the rest.
	name := in.styledName(id)
	maxValueWidth := columns.textWidth - min(canvas.Width(name.Text), readableNameWidth) - minGap
	value := in.row(id).value(maxValueWidth)
	freeWidth := columns.textWidth - canvas.Width(value.Text())
	maxNameWidth := max(minNameWidth, freeWidth-minGap)
	if canvas.Width(name.Text) > maxNameWidth {
		name.Text = shortenRowName(in.frame.Cluster(), names, id, name.Text, maxNameWidth)
	}

	// Right-align the value, unless a smaller gap lines it up with the other rows' values.
	nameWidth := canvas.Width(name.Text)
	gap := freeWidth - nameWidth
	if alignedGap := columns.valueX - columns.nameX - nameWidth; alignedGap >= minGap {
		gap = min(gap, alignedGap)
	}
	return append(line{name, {plain, spaces(max(minGap, gap))}}, value...)
}

// shortenRowName shortens a row's name to w columns. If the name contains a topic, as in "orders-0 on broker 3" or
// "/config/topics/orders", it shortens only the topic. That keeps the rows of
// similar topics apart.
func shortenRowName(v *model.View, names words.Names, id statetree.ID, name string, w int) string {
	const minTopicWidth = 5

	if strings.HasPrefix(name, "/") {
		return names.Path(name, w)
	}
	prefix, topic := topicInRowName(v, id, name)
	if topic == "" {
		return canvas.ShortMiddle(name, w)
	}

	suffix := name[len(prefix)+len(topic):]
	return prefix + names.Topic(topic, max(minTopicWidth, w-len(prefix+suffix))) + suffix
}

// topicInRowName returns the topic in a row's name, or "" if there is none, and the text before it.
func topicInRowName(v *model.View, id statetree.ID, name string) (prefix, topic string) {
	if subject := id.Subject(); subject.Topic != "" && strings.HasPrefix(name, subject.Topic) {
		return "", subject.Topic
	}

	for part := range strings.SplitSeq(name, "/") {
		if v.KnowsTopic(part) {
			return prefix, part
		}
		prefix += part + "/"
	}
	return "", ""
}

// topicOfRow returns the topic in the name of a row, or "" if there is none.
func (in *Inspector) topicOfRow(id statetree.ID) string {
	_, topic := topicInRowName(in.frame.Cluster(), id, in.styledName(id).Text)
	return topic
}
