package dialog

import (
	"cmp"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model/command"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/widget"
)

// A Menu is a dialog for choosing a command from a list. The operator chooses the selected item with y or enter. The
// two keys differ only for an item that changes the cluster: after enter, the dashboard asks for confirmation.
type Menu struct {
	Name        string
	About       []line // an introduction above the items
	ChooseLabel string // the key legend's word for choosing an item
	Items       []MenuItem
	EmptyText   string // the text to show if there are no items

	ReadOnly    bool // no item changes the cluster, so the key legend names enter instead of y
	OneRowItems bool // an item's text and note share one row, even if that truncates the note

	Cursor       int // index of the selected item
	FirstVisible int // index of the item at the top of the window
	visibleCount int // how many items were last drawn
}

// A MenuItem is a menu entry, either a command or a heading.
type MenuItem struct {
	Text, Note string
	NoteStyle  style // the zero value, plain, is drawn as faint

	// One of these is drawn below the item, indented.
	Details      []line // while the item is selected
	BriefDetails []line // while it isn't

	ChooseLabel string // if set, it replaces the menu's word in the key legend
	OnChoose    Outcome
	IsHeading   bool // the item is a title that can't be chosen
}

// Add appends an item that closes the menu and sends c.
func (m *Menu) Add(text, note string, c command.Command) {
	m.Items = append(m.Items, MenuItem{Text: text, Note: note, OnChoose: Outcome{Close: 1, Command: c}})
}

// AddHeading appends a heading.
func (m *Menu) AddHeading(text string) {
	m.Items = append(m.Items, MenuItem{Text: text, IsHeading: true})
}

func (m *Menu) Title() string { return m.Name }

// skipHeadings moves the selection down until it is off any headings, but not past the last item.
func (m *Menu) skipHeadings() {
	for m.Cursor < len(m.Items)-1 && m.Items[m.Cursor].IsHeading {
		m.Cursor++
	}
}

// selectAdjacent selects the next item (direction +1) or the previous one (-1). It skips headings, and wraps around at
// either end.
func (m *Menu) selectAdjacent(direction int) {
	for range m.Items {
		m.Cursor = (m.Cursor + direction + len(m.Items)) % len(m.Items)
		if !m.Items[m.Cursor].IsHeading {
			return
		}
	}
}

func (m *Menu) moveSelection(movement canvas.Movement) {
	switch movement {
	case canvas.MoveUp:
		m.selectAdjacent(-1)
	case canvas.MoveDown:
		m.selectAdjacent(+1)
	case canvas.MoveHome:
		m.Cursor = 0
		m.skipHeadings()
	case canvas.MoveEnd:
		m.Cursor = 0
		m.selectAdjacent(-1) // wraps around to the last choice
	case canvas.MovePageUp:
		for range min(m.visibleCount, m.Cursor) {
			m.selectAdjacent(-1)
		}
	case canvas.MovePageDown:
		for range min(m.visibleCount, len(m.Items)-1-m.Cursor) {
			m.selectAdjacent(+1)
		}
	}
}

func (m *Menu) Press(env Env, k tea.KeyPressMsg) Outcome {
	pressed := k.String()
	if pressed == "esc" || pressed == "q" {
		return Outcome{Close: 1}
	}
	if len(m.Items) == 0 {
		return Outcome{}
	}

	m.skipHeadings()
	item := &m.Items[m.Cursor]
	switch pressed {
	case "enter", "y":
		if !item.IsHeading {
			return item.OnChoose
		}
	case StepThroughKey.Key:
		if env.OffersStep(item.OnChoose.Command) {
			return item.OnChoose.stepped()
		}
	case "tab":
		m.selectAdjacent(+1)
	case "shift+tab":
		m.selectAdjacent(-1)
	default:
		m.moveSelection(widget.MovementOf(k))
	}
	return Outcome{}
}

func (m *Menu) UseOf(env Env, k tea.KeyPressMsg) KeyUse {
	switch k.String() {
	case "y", "q":
		return CommandKey
	case StepThroughKey.Key:
		m.skipHeadings()
		return CommandKeyIf(len(m.Items) > 0 && env.OffersStep(m.Items[m.Cursor].OnChoose.Command))
	}

	if widget.MovementOf(k) != 0 {
		return UseOfMove(env.Frame.Mode.NeedsConfirmation() && slices.ContainsFunc(m.Items, actsWithoutPlan))
	}
	return StrayKey
}

func actsWithoutPlan(item MenuItem) bool {
	c := item.OnChoose.Command
	return c != nil && !command.IsPlanned(c)
}

func (m *Menu) Keys(env Env) []key.Help {
	if len(m.Items) == 0 {
		return []key.Help{CancelKey}
	}

	m.skipHeadings()
	item := &m.Items[m.Cursor]
	keys := env.AnswerKeys(item.OnChoose.Command, cmp.Or(item.ChooseLabel, m.ChooseLabel))
	if m.ReadOnly {
		keys[0].Key = "enter"
	}
	return append(keys, key.Help{Key: "↑ ↓", Desc: "choose"}, CancelKey)
}

// AddForm appends an item that replaces the menu with a form.
func (m *Menu) AddForm(text, note string, f *Form) {
	m.Items = append(m.Items, MenuItem{Text: text + " …", Note: note, OnChoose: Outcome{Close: 1, Open: f}})
}
