package ui

import (
	"fmt"
	"strings"
	"unicode"

	"kstate/ui/internal/canvas"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/textinput"
	tea "charm.land/bubbletea/v2"
)

// inputLimit is the most characters in a field. A list of brokers may be long.
const inputLimit = 1000

// An input is a text field. It uses the Bubbles text input for editing but draws itself, because
// Bubbles' rendering doesn't suit the cell canvas.
type input struct {
	field    textinput.Model
	proposed bool // nobody has changed the text yet: typing replaces all of it
	full     bool // the last text did not fit
}

// newInput is a field with a text, and the cursor after it.
func newInput(text string) input {
	f := textinput.New()
	f.CharLimit = inputLimit
	f.SetVirtualCursor(false) // it would need a timer to blink
	f.KeyMap.Paste.SetEnabled(false)
	f.KeyMap.AcceptSuggestion.SetEnabled(false)
	f.KeyMap.NextSuggestion.SetEnabled(false)
	f.KeyMap.PrevSuggestion.SetEnabled(false)
	f.Focus()
	f.SetValue(printable(text))
	f.CursorEnd()
	return input{field: f}
}

// newProposal is a field with a text that is replaced when the operator types.
func newProposal(text string) input {
	in := newInput(text)
	in.proposed = text != ""
	return in
}

func (in *input) value() string { return in.field.Value() }

// press edits the text. Bubbles would paste the clipboard of the machine that kstate
// runs on, so pasting is left to the terminal.
func (in *input) press(k tea.KeyPressMsg) {
	k.Text = printable(k.Text)
	if in.replaces(k) {
		in.field.Reset()
	}
	in.proposed = false
	last := in.field.Position() == len([]rune(in.value()))-1
	if last && key.Matches(k, in.field.KeyMap.DeleteWordForward) {
		k = tea.KeyPressMsg{Code: tea.KeyDelete} // bubbles 2.2.1 panics on a word of one character at the end
	}
	in.change(k, k.Text)
}

// change passes a message to the field, and notes whether a new text fits into it.
func (in *input) change(m tea.Msg, text string) {
	in.full = len([]rune(in.value()))+len([]rune(text)) > inputLimit
	in.field, _ = in.field.Update(m)
}

// replaces tells that a key replaces or deletes a proposed text.
func (in *input) replaces(k tea.KeyPressMsg) bool {
	m := &in.field.KeyMap
	return in.proposed && (k.Text != "" || key.Matches(k, m.DeleteCharacterBackward, m.DeleteCharacterForward))
}

// insert adds a pasted text at the cursor.
func (in *input) insert(s string) {
	if in.proposed {
		in.field.Reset()
		in.proposed = false
	}
	s = printable(s)
	in.change(tea.PasteMsg{Content: s}, s)
}

// printable removes line ends and other control characters.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return -1
	}, s)
}

// draw shows the part of the text around the cursor. It looks only at that part, so that a
// long text costs no more than a short one.
func (in *input) draw(a area, focused bool) {
	a.Fill(0, 0, a.W, field, " ")
	text, at := []rune(in.value()), in.field.Position()
	from := at
	for w := 0; from > 0; from-- {
		w += canvas.Width(string(text[from-1]))
		if w >= a.W {
			break
		}
	}
	st := field
	if focused && in.proposed {
		st |= selected
	}
	a.Put(0, 0, st, string(text[from:]))
	if x := canvas.Width(string(text[from:at])); focused && x < a.W {
		a.Sub(x, 0, 1, 1).Restyle(field | selected)
	}
	if in.full {
		a.Put(0, 0, bad, fmt.Sprintf("at most %d characters ", inputLimit))
	}
}
