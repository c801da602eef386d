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
	name        string
	about       []line // an introduction above the items
	chooseLabel string // the key legend's word for choosing an item
	items       []menuItem
	emptyText   string // the text to show if there are no items

	readOnly    bool // no item changes the cluster, so the key legend names enter instead of y
	oneRowItems bool // an item's text and note share one row, even if that truncates the note

	cursor       int // index of the selected item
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

	chooseLabel string // if set, it replaces the menu's word in the key legend
	onChoose    outcome
	isHeading   bool // the item is a title that can't be chosen
}

// Widths in cells.
const (
	menuWidth        = 74
	itemIndent       = 2
	itemDetailIndent = 2 * itemIndent
)

// add appends an item that closes the menu and sends c.
func (m *menu) add(text, note string, c model.Command) {
	m.items = append(m.items, menuItem{text: text, note: note, onChoose: outcome{close: 1, command: c}})
}

// addHeading appends a heading.
func (m *menu) addHeading(text string) {
	m.items = append(m.items, menuItem{text: text, isHeading: true})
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
	if m.oneRowItems && len(m.items) > paletteRows {
		return min(x, width/4)
	}
	return min(x, width/2)
}

// itemLines returns the rows of item i. Its note starts at column noteX, or moves to the next row if it doesn't fit.
func (m *menu) itemLines(i, width, noteX int) []line {
	item := &m.items[i]
	if item.isHeading {
		return canvas.WrapText(heading, item.text, width, 0)
	}

	details := item.briefDetails
	if i == m.cursor {
		details = item.details
	}

	text := line{{plain, canvas.Pad("", itemIndent)}, {plain, item.text}}
	note := span{cmp.Or(item.noteStyle, faint), item.note}
	textWidth := canvas.Width(text.Text())
	gap := max(keyGap, noteX-textWidth)

	if m.oneRowItems || textWidth+gap+canvas.Width(item.note) <= width {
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
		a.Put(0, 0, faint, m.emptyText)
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
		if !m.items[i].isHeading {
			isSelected := i == m.cursor
			onRow(a.Sub(0, 0, a.W, len(rows)), isSelected, func() { m.cursor = i })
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
	m.firstVisible = max(m.firstVisible, m.cursor-a.H)
	m.firstVisible = min(m.firstVisible, m.cursor)

	// Show the heading of an item that is selected at the very top.
	if m.firstVisible == m.cursor && m.cursor > 0 && m.items[m.cursor-1].isHeading {
		m.firstVisible--
	}

	// Items vary in height, so scroll down one at a time until the selection is in view.
	for {
		m.visibleCount = m.countFitting(m.firstVisible, a.W, a.H-1, noteX)
		if m.cursor < m.firstVisible+m.visibleCount {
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
		if !items[i].isHeading {
			n++
		}
	}
	return n
}

// skipHeadings moves the selection down until it is off any headings, but not past the last item.
func (m *menu) skipHeadings() {
	for m.cursor < len(m.items)-1 && m.items[m.cursor].isHeading {
		m.cursor++
	}
}

// selectAdjacent selects the next item (direction +1) or the previous one (-1). It skips headings, and wraps around at
// either end.
func (m *menu) selectAdjacent(direction int) {
	for range m.items {
		m.cursor = (m.cursor + direction + len(m.items)) % len(m.items)
		if !m.items[m.cursor].isHeading {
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
		m.cursor = 0
		m.skipHeadings()
	case canvas.MoveEnd:
		m.cursor = 0
		m.selectAdjacent(-1) // wraps around to the last choice
	case canvas.MovePageUp:
		for range min(m.visibleCount, m.cursor) {
			m.selectAdjacent(-1)
		}
	case canvas.MovePageDown:
		for range min(m.visibleCount, len(m.items)-1-m.cursor) {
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
	item := &m.items[m.cursor]
	switch pressed {
	case "enter", "y":
		if !item.isHeading {
			return item.onChoose
		}
	case stepThroughKey.Key:
		if d.offersStep(item.onChoose.command) {
			return item.onChoose.stepped()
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
	item := &m.items[m.cursor]
	keys := d.answerKeys(item.onChoose.command, cmp.Or(item.chooseLabel, m.chooseLabel))
	if m.readOnly {
		keys[0].Key = "enter"
	}
	return append(keys, key.Help{Key: "↑ ↓", Desc: "choose"}, cancelKey)
}
