package ui

import (
	"cmp"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// A menu is a dialog for choosing a command from a list. The operator chooses the selected item with y or enter. The
// two keys differ only for an item that changes the cluster: after enter, the dashboard asks for confirmation.
type menu struct {
	name  string
	about []line // an introduction above the items
	yes   string // the key legend's word for choosing an item
	items []menuItem
	empty string // the text to show if there are no items

	looks bool // no item changes the cluster, so the key legend names enter instead of y
	terse bool // an item's text and note share one row, even if that truncates the note

	at           int // index of the selected item
	firstVisible int // index of the item at the top of the window
	visibleCount int // how many items were last drawn
}

// A menuItem is a menu entry, either a command or a heading.
type menuItem struct {
	text, note string
	noteStyle  style // the zero value, plain, is drawn as faint

	// One of these is drawn below the item, indented.
	details      []line // while the item is selected
	briefDetails []line // while it isn't

	yes     string // if set, it replaces the menu's word in the key legend
	do      outcome
	heading bool // the item is a title that can't be chosen
}

// Widths in cells.
const (
	menuWidth        = 74
	itemIndent       = 2
	itemDetailIndent = 2 * itemIndent
)

// add appends an item that closes the menu and sends c.
func (m *menu) add(text, note string, c model.Command) {
	m.items = append(m.items, menuItem{text: text, note: note, do: outcome{close: 1, command: c}})
}

// head appends a heading.
func (m *menu) head(text string) {
	m.items = append(m.items, menuItem{text: text, heading: true})
}

func (m *menu) title() string { return m.name }

func (m *menu) size(d *dashboard) (w, h int) {
	width := min(menuWidth, d.w-frameWidth)
	noteX := m.noteColumn(width)

	// There is no need to measure more items than fill the terminal.
	for i := 0; i < len(m.items) && h < d.h; i++ {
		h += len(m.itemLines(i, width, noteX))
	}
	h = max(h, 1) // an empty menu shows one line of text

	if len(m.about) > 0 {
		h += len(m.about) + 1
	}
	return menuWidth, h
}

// noteColumn returns the column at which the notes are aligned in a menu of the given width.
func (m *menu) noteColumn(width int) (x int) {
	for i := range m.items {
		if item := &m.items[i]; item.note != "" {
			x = max(x, itemIndent+canvas.Width(item.text)+keyGap)
		}
	}

	// In a long list of one-row items, a few long names must not push all the notes out of view.
	if m.terse && len(m.items) > paletteRows {
		return min(x, width/4)
	}
	return min(x, width/2)
}

// itemLines returns the rows of item i. Its note starts at column noteX, or moves to the next row if it doesn't fit.
func (m *menu) itemLines(i, width, noteX int) []line {
	item := &m.items[i]
	if item.heading {
		return canvas.WrapText(heading, item.text, width, 0)
	}

	details := item.briefDetails
	if i == m.at {
		details = item.details
	}

	text := line{{plain, canvas.Pad("", itemIndent)}, {plain, item.text}}
	note := span{cmp.Or(item.noteStyle, faint), item.note}
	textWidth := canvas.Width(text.Text())
	gap := max(keyGap, noteX-textWidth)

	if m.terse || textWidth+gap+canvas.Width(item.note) <= width {
		row := append(text, span{plain, canvas.Pad("", gap)}, note)
		return append([]line{row}, wrapUnderItem(width, details...)...)
	}

	rows := canvas.Wrap(text, width, itemIndent)
	if item.note != "" {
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

func (m *menu) draw(a area, _ *dashboard) {
	if len(m.about) > 0 {
		a.PutLines(m.about)
		a = a.Below(len(m.about) + 1)
	}
	if len(m.items) == 0 {
		a.Put(0, 0, faint, m.empty)
		return
	}

	m.skipHeadings()
	noteX := m.noteColumn(a.W)
	m.scrollToSelection(a, noteX)
	if m.visibleCount < len(m.items) {
		a.Put(0, a.H-1, faint, m.scrollHint())
		a.H--
	}

	for i := m.firstVisible; i < m.firstVisible+m.visibleCount; i++ {
		rows := m.itemLines(i, a.W, noteX)
		a.PutLines(rows)
		if !m.items[i].heading {
			isSelected := i == m.at
			onRow(a.Sub(0, 0, a.W, len(rows)), isSelected, func() { m.at = i })
			if isSelected {
				a.Select(0)
			}
		}
		a = a.Below(len(rows))
	}
}

// scrollToSelection sets firstVisible and visibleCount so that the selected item is inside the area. If the items
// don't all fit, it leaves the last row free for the scroll hint.
func (m *menu) scrollToSelection(a area, noteX int) {
	if m.countFitting(0, a.W, a.H, noteX) == len(m.items) {
		m.firstVisible = 0
		m.visibleCount = len(m.items)
		return
	}

	// Each item takes at least one row, so the window can't start more than its height above the selection.
	m.firstVisible = max(m.firstVisible, m.at-a.H)
	m.firstVisible = min(m.firstVisible, m.at)

	// Show the heading of an item that is selected at the very top.
	if m.firstVisible == m.at && m.at > 0 && m.items[m.at-1].heading {
		m.firstVisible--
	}

	// Items vary in height, so scroll down one at a time until the selection is in view.
	for {
		m.visibleCount = m.countFitting(m.firstVisible, a.W, a.H-1, noteX)
		if m.at < m.firstVisible+m.visibleCount {
			return
		}
		m.firstVisible++
	}
}

// countFitting returns how many items, starting at index first, fit into the given size. It returns at least 1.
func (m *menu) countFitting(first, width, height, noteX int) int {
	count := 0
	for i := first; i < len(m.items); i++ {
		height -= len(m.itemLines(i, width, noteX))
		if height < 0 {
			break
		}
		count++
	}
	return max(count, 1)
}

// scrollHint returns a text that says how many choices are below and above the window.
func (m *menu) scrollHint() (hint string) {
	if below := countMenuChoices(m.items[m.firstVisible+m.visibleCount:]); below > 0 {
		hint += "↓ " + itoa(below) + " more  "
	}
	if above := countMenuChoices(m.items[:m.firstVisible]); above > 0 {
		hint += "↑ " + itoa(above) + " more  "
	}
	return hint
}

// countMenuChoices returns the number of items that aren't headings.
func countMenuChoices(items []menuItem) (n int) {
	for i := range items {
		if !items[i].heading {
			n++
		}
	}
	return n
}

// skipHeadings moves the selection down until it is off any headings, but not past the last item.
func (m *menu) skipHeadings() {
	for m.at < len(m.items)-1 && m.items[m.at].heading {
		m.at++
	}
}

// selectAdjacent selects the next item (direction +1) or the previous one (-1). It skips headings, and wraps around at
// either end.
func (m *menu) selectAdjacent(direction int) {
	for range m.items {
		m.at = (m.at + direction + len(m.items)) % len(m.items)
		if !m.items[m.at].heading {
			return
		}
	}
}

func (m *menu) moveSelection(movement canvas.Movement) {
	switch movement {
	case canvas.MoveUp:
		m.selectAdjacent(-1)
	case canvas.MoveDown:
		m.selectAdjacent(+1)
	case canvas.MoveHome:
		m.at = 0
		m.skipHeadings()
	case canvas.MoveEnd:
		m.at = 0
		m.selectAdjacent(-1) // wraps around to the last choice
	case canvas.MovePageUp:
		for range min(m.visibleCount, m.at) {
			m.selectAdjacent(-1)
		}
	case canvas.MovePageDown:
		for range min(m.visibleCount, len(m.items)-1-m.at) {
			m.selectAdjacent(+1)
		}
	}
}

func (m *menu) press(d *dashboard, k tea.KeyPressMsg) outcome {
	pressed := k.String()
	if pressed == "esc" || pressed == "q" {
		return outcome{close: 1}
	}
	if len(m.items) == 0 {
		return outcome{}
	}

	m.skipHeadings()
	item := &m.items[m.at]
	switch pressed {
	case "enter", "y":
		if !item.heading {
			return item.do
		}
	case stepThroughKey.Key:
		if d.offersStep(item.do.command) {
			return item.do.stepped()
		}
	case "tab":
		m.selectAdjacent(+1)
	case "shift+tab":
		m.selectAdjacent(-1)
	default:
		m.moveSelection(movementOf(k))
	}
	return outcome{}
}

func (m *menu) keys(d *dashboard) []key.Help {
	if len(m.items) == 0 {
		return []key.Help{cancelKey}
	}

	m.skipHeadings()
	item := &m.items[m.at]
	keys := d.answerKeys(item.do.command, cmp.Or(item.yes, m.yes))
	if m.looks {
		keys[0].Key = "enter"
	}
	return append(keys, key.Help{Key: "↑ ↓", Desc: "choose"}, cancelKey)
}
