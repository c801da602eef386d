package dialog

import (
	"cmp"

	"kstate/internal/util/text"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/widget"
)

// This file draws a menu. Items vary in height, because a note may wrap and details may follow:
//
//	a heading
//	  an item's text    its note
//	    its details
//	↓ 3 more

// LongMenuRows is the height of a menu that has too many items to show.
const LongMenuRows = 19

// Widths in cells.
const (
	MenuWidth        = 74
	ItemIndent       = 2
	itemDetailIndent = 2 * ItemIndent
)

func (m *Menu) Size(env Env) (w, h int) {
	width := min(MenuWidth, env.W-frameWidth)
	noteX := m.noteColumn(width)

	// There is no need to measure more items than fill the terminal.
	for i := 0; i < len(m.Items) && h < env.H; i++ {
		h += len(m.itemLines(i, width, noteX))
	}
	h = max(h, 1) // an empty menu shows one line of text

	if len(m.About) > 0 {
		h += len(m.About) + 1
	}
	return MenuWidth, h
}

// noteColumn returns the column at which the notes are aligned in a menu of the given width.
func (m *Menu) noteColumn(width int) (x int) {
	for i := range m.Items {
		if item := &m.Items[i]; item.Note != "" {
			x = max(x, ItemIndent+canvas.Width(item.Text)+keyGap)
		}
	}

	// In a long list of one-row items, a few long names must not push all the notes out of view.
	if m.OneRowItems && len(m.Items) > LongMenuRows {
		return min(x, width/4)
	}
	return min(x, width/2)
}

// itemLines returns the rows of item i. Its note starts at column noteX, or moves to the next row if it doesn't fit.
func (m *Menu) itemLines(i, width, noteX int) []line {
	item := &m.Items[i]
	if item.IsHeading {
		return canvas.WrapText(heading, item.Text, width, 0)
	}

	details := item.BriefDetails
	if i == m.Cursor {
		details = item.Details
	}

	text := line{{plain, canvas.Pad("", ItemIndent)}, {plain, item.Text}}
	note := span{cmp.Or(item.NoteStyle, faint), item.Note}
	textWidth := canvas.Width(text.Text())
	gap := max(keyGap, noteX-textWidth)

	if m.OneRowItems || textWidth+gap+canvas.Width(item.Note) <= width {
		row := append(text, span{plain, canvas.Pad("", gap)}, note)
		return append([]line{row}, wrapUnderItem(width, details...)...)
	}

	rows := canvas.Wrap(text, width, ItemIndent)
	if item.Note != "" {
		rows = append(rows, wrapUnderItem(width, line{note})...)
	}
	return append(rows, wrapUnderItem(width, details...)...)
}

// wrapUnderItem indents and wraps lines that belong to the item above them.
func wrapUnderItem(width int, lines ...line) (rows []line) {
	for _, l := range lines {
		indented := append(line{{plain, canvas.Pad("", itemDetailIndent)}}, l...)
		rows = append(rows, canvas.Wrap(indented, width, itemDetailIndent)...)
	}
	return rows
}

func (m *Menu) Draw(a area, _ Env) {
	if len(m.About) > 0 {
		a.PutLines(m.About)
		a = a.Below(len(m.About) + 1)
	}
	if len(m.Items) == 0 {
		a.Put(0, 0, faint, m.EmptyText)
		return
	}

	m.skipHeadings()
	noteX := m.noteColumn(a.W)
	m.scrollToSelection(a, noteX)
	if m.visibleCount < len(m.Items) {
		a.Put(0, a.H-1, faint, m.scrollHint())
		a.H--
	}

	for i := m.FirstVisible; i < m.FirstVisible+m.visibleCount; i++ {
		rows := m.itemLines(i, a.W, noteX)
		a.PutLines(rows)
		if !m.Items[i].IsHeading {
			isSelected := i == m.Cursor
			widget.OnRow(a.Sub(0, 0, a.W, len(rows)), isSelected, func() { m.Cursor = i })
			if isSelected {
				a.Select(0)
			}
		}
		a = a.Below(len(rows))
	}
}

// scrollToSelection sets FirstVisible and visibleCount so that the selected item is inside the area. If the items
// don't all fit, it leaves the last row free for the scroll hint.
func (m *Menu) scrollToSelection(a area, noteX int) {
	if m.countFitting(0, a.W, a.H, noteX) == len(m.Items) {
		m.FirstVisible = 0
		m.visibleCount = len(m.Items)
		return
	}

	// Each item takes at least one row, so the window can't start more than its height above the selection.
	m.FirstVisible = max(m.FirstVisible, m.Cursor-a.H)
	m.FirstVisible = min(m.FirstVisible, m.Cursor)

	// Show the heading of an item that is selected at the very top.
	if m.FirstVisible == m.Cursor && m.Cursor > 0 && m.Items[m.Cursor-1].IsHeading {
		m.FirstVisible--
	}

	// Items vary in height, so scroll down one at a time until the selection is in view.
	for {
		m.visibleCount = m.countFitting(m.FirstVisible, a.W, a.H-1, noteX)
		if m.Cursor < m.FirstVisible+m.visibleCount {
			return
		}
		m.FirstVisible++
	}
}

// countFitting returns how many items, starting at index first, fit into the given size. It returns at least 1.
func (m *Menu) countFitting(first, width, height, noteX int) int {
	count := 0
	for i := first; i < len(m.Items); i++ {
		height -= len(m.itemLines(i, width, noteX))
		if height < 0 {
			break
		}
		count++
	}
	return max(count, 1)
}

// scrollHint returns a text that says how many choices are below and above the window.
func (m *Menu) scrollHint() (hint string) {
	if below := countMenuChoices(m.Items[m.FirstVisible+m.visibleCount:]); below > 0 {
		hint += "↓ " + text.Itoa(below) + " more  "
	}
	if above := countMenuChoices(m.Items[:m.FirstVisible]); above > 0 {
		hint += "↑ " + text.Itoa(above) + " more  "
	}
	return hint
}

// countMenuChoices returns the number of items that aren't headings.
func countMenuChoices(items []MenuItem) (n int) {
	for i := range items {
		if !items[i].IsHeading {
			n++
		}
	}
	return n
}
