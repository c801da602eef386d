package ui

import (
	"cmp"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// A menu is a dialog for choosing a command from a list.
type menu struct {
	name  string
	about []line
	yes   string // what y does; enter does the same, but asks before a change
	items []menuItem
	empty string // shown if there are none
	looks bool   // no item changes anything, so the footer names enter: y is for changes
	terse bool   // each item has one row, and its note may be cut
	at    int
	top   int // the first visible item
	shown int // how many items are visible
}

// A menuItem is a menu entry, either a command or a heading.
type menuItem struct {
	text, note string
	noteStyle  style  // plain stands for faint
	more       []line // below it, indented
	folded     bool   // those lines are shown only while it is selected
	brief      []line // in their place otherwise
	yes        string // what y does, if not what the menu says
	do         outcome
	heading    bool
}

const menuWidth = 74

func (m *menu) add(text, note string, c model.Command) {
	m.items = append(m.items, menuItem{text: text, note: note, do: outcome{close: 1, command: c}})
}

func (m *menu) head(text string) {
	m.items = append(m.items, menuItem{text: text, heading: true})
}

func (m *menu) title() string { return m.name }

func (m *menu) size(d *dashboard) (w, h int) {
	w = min(menuWidth, d.w-frameWidth)
	notes := m.notesColumn(w)
	for i := 0; i < len(m.items) && h < d.h; i++ {
		h += len(m.lines(i, w, notes))
	}
	h = max(h, 1)
	if len(m.about) > 0 {
		h += len(m.about) + 1
	}
	return menuWidth, h
}

const itemIndent = 2

// notesColumn is where the notes begin.
func (m *menu) notesColumn(w int) (x int) {
	for i := range m.items {
		if item := &m.items[i]; item.note != "" {
			x = max(x, itemIndent+canvas.Width(item.text)+keyGap)
		}
	}
	if m.terse && len(m.items) > paletteRows { // a few long names must not push all notes out
		return min(x, w/4)
	}
	return min(x, w/2)
}

// lines are those of an item. What does not fit into one is wrapped.
func (m *menu) lines(i, w, notes int) []line {
	x := &m.items[i]
	if x.heading {
		return canvas.WrapText(heading, x.text, w, 0)
	}
	more := x.more
	if x.folded && i != m.at {
		more = x.brief
	}
	text, note := line{{plain, canvas.Pad("", itemIndent)}, {plain, x.text}}, span{cmp.Or(x.noteStyle, faint), x.note}
	used := canvas.Width(text.Text())
	if gap := max(keyGap, notes-used); m.terse || used+gap+canvas.Width(x.note) <= w {
		return append([]line{append(text, span{plain, canvas.Pad("", gap)}, note)}, underItem(w, more...)...)
	}
	lines := canvas.Wrap(text, w, itemIndent)
	if x.note != "" {
		lines = append(lines, underItem(w, line{note})...)
	}
	return append(lines, underItem(w, more...)...)
}

func underItem(w int, lines ...line) (out []line) {
	for _, l := range lines {
		out = append(out, canvas.Wrap(append(line{{plain, canvas.Pad("", 2*itemIndent)}}, l...), w, 2*itemIndent)...)
	}
	return out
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
	m.settle()
	notes := m.notesColumn(a.W)
	lines := func(i int) []line { return m.lines(i, a.W, notes) }
	// fitting is how many items from top on fit into h rows; at least one.
	fitting := func(top, h int) (n int) {
		for ; top+n < len(m.items); n++ {
			h -= len(lines(top + n))
			if h < 0 {
				break
			}
		}
		return max(n, 1)
	}
	m.shown = fitting(0, a.H)
	if m.shown == len(m.items) {
		m.top = 0
	} else {
		m.top = min(max(m.top, m.at-a.H), m.at)
		if m.top == m.at && m.at > 0 && m.items[m.at-1].heading {
			m.top--
		}
		for m.shown = fitting(m.top, a.H-1); m.top+m.shown <= m.at; m.shown = fitting(m.top, a.H-1) {
			m.top++
		}
		a.Put(0, a.H-1, faint, m.hidden())
		a.H--
	}
	for i := m.top; i < m.top+m.shown; i++ {
		block := lines(i)
		a.PutLines(block)
		if !m.items[i].heading {
			onRow(a.Sub(0, 0, a.W, len(block)), i == m.at, func() { m.at = i })
			if i == m.at {
				a.Select(0)
			}
		}
		a = a.Below(len(block))
	}
}

// hidden counts the choices above and below those that are shown.
func (m *menu) hidden() (text string) {
	for i, items := range [][]menuItem{m.items[m.top+m.shown:], m.items[:m.top]} {
		n := 0
		for j := range items {
			if !items[j].heading {
				n++
			}
		}
		if n > 0 {
			text += [...]string{"↓ ", "↑ "}[i] + itoa(n) + " more  "
		}
	}
	return text
}

// settle keeps the cursor off headings.
func (m *menu) settle() {
	for m.at < len(m.items)-1 && m.items[m.at].heading {
		m.at++
	}
}

// step moves to the next item that is no heading, and around at the end.
func (m *menu) step(by int) {
	for range m.items {
		m.at = (m.at + by + len(m.items)) % len(m.items)
		if !m.items[m.at].heading {
			return
		}
	}
}

func (m *menu) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case "esc", "q":
		return outcome{close: 1}
	}
	if len(m.items) == 0 {
		return outcome{}
	}
	m.settle()
	switch movementOf(k) {
	case canvas.MoveUp:
		m.step(-1)
	case canvas.MoveDown:
		m.step(+1)
	case canvas.MoveHome:
		m.at = 0
		m.settle()
	case canvas.MoveEnd:
		m.at = 0
		m.step(-1)
	case canvas.MovePageUp:
		for range min(m.shown, m.at) {
			m.step(-1)
		}
	case canvas.MovePageDown:
		for range min(m.shown, len(m.items)-1-m.at) {
			m.step(+1)
		}
	}
	switch k.String() {
	case "tab":
		m.step(+1)
	case "shift+tab":
		m.step(-1)
	case "enter", "y":
		if !m.items[m.at].heading {
			return m.items[m.at].do
		}
	case stepThroughKey.Key:
		if item := &m.items[m.at]; d.offersStep(item.do.command) {
			return item.do.stepped()
		}
	}
	return outcome{}
}

func (m *menu) keys(d *dashboard) []key.Help {
	if len(m.items) == 0 {
		return []key.Help{cancelKey}
	}
	m.settle()
	item := &m.items[m.at]
	keys := d.answerKeys(item.do.command, cmp.Or(item.yes, m.yes))
	if m.looks {
		keys[0].Key = "enter"
	}
	return append(keys, key.Help{Key: "↑ ↓", Desc: "choose"}, cancelKey)
}
