package dialog

import (
	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/ui/internal/canvas"
	"kstate/ui/internal/widget"
)

// Pages is a dialog that shows scrollable, read-only text.
type Pages struct {
	Name   string
	Indent int // in cells, for the continuation rows of a wrapped line
	Width  int // the preferred width, in cells
	Scroll canvas.Scroll
	Lines  []line // the text before wrapping

	// Rows caches the lines wrapped to rowWidth. It must be cleared whenever the lines change.
	Rows     []line
	rowWidth int
}

// Wrapped returns the lines wrapped to the given width.
func (p *Pages) Wrapped(width int) []line {
	if p.Rows != nil && p.rowWidth == width {
		return p.Rows
	}

	p.Rows = p.Rows[:0]
	p.rowWidth = width
	for _, l := range p.Lines {
		p.Rows = append(p.Rows, canvas.Wrap(l, width, p.Indent)...)
	}
	return p.Rows
}

// ClearLines removes the text, so that it can be built again. The scroll position stays.
func (p *Pages) ClearLines() {
	p.Lines = p.Lines[:0]
	p.Rows = nil
}

// AddLine appends a line to a text that hasn't been wrapped yet. Without spans, the line is blank.
func (p *Pages) AddLine(spans ...span) { p.Lines = append(p.Lines, spans) }

func (p *Pages) Title() string { return p.Name }

func (p *Pages) Size(env Env) (w, h int) {
	rows := p.Wrapped(min(p.Width, env.W-frameWidth))
	return p.Width, len(rows) + 1
}

func (p *Pages) Draw(a area, _ Env) { p.Scroll.Draw(a, p.Wrapped(a.W)) }

func (p *Pages) Press(env Env, k tea.KeyPressMsg) Outcome {
	switch k.String() {
	case "esc", "q", "enter":
		return Outcome{Close: 1}
	case "?", "N": // these keys open the help and the messages, and close them again
		return Outcome{Close: 1}
	case "o": // list the topics, partitions and brokers that the text mentions
		return Outcome{Then: ListMentions{}}
	}

	p.Scroll.Move(widget.MovementOf(k))
	return Outcome{}
}

func (p *Pages) UseOf(_ Env, k tea.KeyPressMsg) KeyUse {
	switch k.String() {
	case "q", "N", "o":
		return CommandKey
	}

	if widget.MovementOf(k) != 0 {
		return CursorKey
	}
	return StrayKey
}

func (p *Pages) Keys(Env) []key.Help {
	return []key.Help{{Key: "↑ ↓ pgup pgdown", Desc: "scroll"}, CloseKey}
}

// DetailWidth is the preferred width, in cells, of the dialogs that show long lines.
const DetailWidth = 110

// NoticeIndent is the width of the column of times in a list of notices.
const NoticeIndent = 9
