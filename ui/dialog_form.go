package ui

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// A form is a dialog that builds a command from the values of its text fields.
type form struct {
	name   string
	about  []string
	fields []formField
	yes    string // what enter does, or y once a broker is chosen
	build  func(d *dashboard, values []string) (model.Command, error)
	below  func(d *dashboard, values []string) []line // what the values come to; may be nil
	then   action                                     // after the command; may be nil
	at     int
	err    string

	wide     bool // the fields are for long texts, and have no hints
	ofBroker bool // its only field is a broker
	changes  bool // its command acts on that broker at once
}

// A formField is one row of a form, consisting of a label, a text input and a trailing hint.
type formField struct {
	label, hint string
	input       input
	long        bool    // it takes the whole width, and shows its hint only while it is empty
	picker      *picker // may be nil
}

const (
	labelWidth = 20
	inputWidth = 26
	errorRows  = 3
	belowRows  = 6
)

func newField(label, value, hint string) formField {
	return formField{label: label, hint: hint, input: newProposal(value)}
}

func (f *form) title() string { return f.name }

func (f *form) size(d *dashboard) (w, h int) {
	w = labelWidth + inputWidth
	for _, l := range f.about {
		w = max(w, min(canvas.Width(l), menuWidth))
	}
	for i := range f.fields {
		w = max(w, labelWidth+inputWidth+2+canvas.Width(f.fields[i].hint))
	}
	if slices.ContainsFunc(f.fields, func(x formField) bool { return x.long || x.picker != nil }) {
		w = max(w, menuWidth)
	}
	if slices.ContainsFunc(f.fields, func(x formField) bool { return x.picker != nil }) {
		h = pickerRows + 1 - errorRows
	}
	if f.wide {
		w = detailWidth
	}
	if f.below != nil {
		h = belowRows - errorRows
	}
	return w, h + len(f.aboutLines(min(w, d.w-frameWidth))) + len(f.fields) + errorRows
}

// aboutLines end in an empty one, if there are any.
func (f *form) aboutLines(w int) (lines []line) {
	for _, l := range f.about {
		lines = append(lines, canvas.WrapText(plain, l, w, 0)...)
	}
	if lines != nil {
		lines = append(lines, nil)
	}
	return lines
}

func (f *form) draw(a area, d *dashboard) {
	about := f.aboutLines(a.W)
	refusal := canvas.WrapText(bad, f.err, a.W, 0)
	if f.err != "" && len(about)+len(f.fields)+len(refusal) > a.H {
		about = nil
	}
	a.PutLines(about)
	y := len(about)
	for i := range f.fields {
		x := &f.fields[i]
		st := plain
		if i == f.at {
			st = strong
		}
		a.Put(0, y, st, x.label)
		if f.wide {
			x.input.draw(a.Sub(labelWidth/2, y, a.W, 1), i == f.at)
		} else if x.long && x.input.value() != "" {
			x.input.draw(a.Sub(labelWidth, y, a.W, 1), i == f.at)
		} else {
			x.input.draw(a.Sub(labelWidth, y, inputWidth, 1), i == f.at)
			a.Put(labelWidth+inputWidth+2, y, faint, x.hint)
		}
		y++
	}
	if p := f.picker(d); p != nil && f.err == "" {
		p.draw(a.Below(y), d.frame.Cluster())
	}
	if f.err == "" && f.below != nil {
		a.Below(y + 1).PutLines(f.below(d, f.values()))
	}
	a.Below(y).PutLines(refusal)
}

// picker is that of the field with the cursor, or nil.
func (f *form) picker(d *dashboard) *picker {
	x := &f.fields[f.at]
	if x.picker != nil {
		x.picker.narrow(d.frame, &x.input)
	}
	return x.picker
}

// takesY tells that y confirms, as in other dialogs, because a broker is chosen. Otherwise it is a letter of the text.
func (f *form) takesY(d *dashboard) bool {
	if !f.ofBroker {
		return false
	}
	text := f.fields[0].input.value()
	_, isID := model.ParseID(text)
	return isID || text == "" && f.picker(d).at >= 0
}

// takesS reports whether s steps through the form's change, at the same times as y confirms it.
func (f *form) takesS(d *dashboard) bool { return f.changes && f.takesY(d) && canStepThrough(d) }

func (f *form) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch enter := (tea.KeyPressMsg{Code: tea.KeyEnter}); {
	case k.String() == "y" && f.takesY(d):
		return f.press(d, enter)
	case k.String() == stepThroughKey.Key && f.takesS(d):
		o := f.press(d, enter)
		o.steps = o.command != nil
		return o
	}
	if p := f.picker(d); p != nil {
		switch s := k.String(); s {
		case "up", "down", "pgup", "pgdown":
			f.err = ""
			p.move(map[string]int{"up": -1, "down": 1, "pgup": -pickerRows, "pgdown": pickerRows}[s])
			return outcome{}
		case "enter", "tab", "shift+tab":
			p.accept(&f.fields[f.at].input)
		}
	}
	switch k.String() {
	case "esc":
		return outcome{close: 1}
	case "tab", "down":
		f.at = (f.at + 1) % len(f.fields)
	case "shift+tab", "up":
		f.at = (f.at + len(f.fields) - 1) % len(f.fields)
	case "enter":
		c, err := f.build(d, f.values())
		if err != nil && f.needsFirstChoice() { // the error would hide the list to choose from
			f.at = 0
			f.picker(d).move(0)
			return outcome{}
		}
		if missing, ok := errors.AsType[missingField](err); ok && f.at != missing.at {
			f.at = missing.at
			return outcome{}
		}
		if err != nil {
			f.err = err.Error()
			return outcome{}
		}
		return outcome{close: 1, command: c, then: f.then}
	default:
		f.err = ""
		f.fields[f.at].input.press(k)
	}
	return outcome{}
}

// needsFirstChoice reports whether the first field is empty and must be filled from its list.
func (f *form) needsFirstChoice() bool {
	list := f.fields[0].picker
	return list != nil && list.suggests == "" && f.values()[0] == ""
}

// A missingField is the error that form.build returns if a required field is empty. The form
// responds by moving the cursor to that field. If the cursor is already there, the form shows the
// error instead.
type missingField struct {
	at int
	error
}

func (f *form) values() []string {
	values := make([]string, len(f.fields))
	for i := range f.fields {
		values[i] = strings.TrimSpace(f.fields[i].input.value())
	}
	return values
}

func (f *form) paste(text string) { f.fields[f.at].input.insert(text) }

func (f *form) keys(d *dashboard) []key.Help {
	keys := []key.Help{{Key: "enter", Desc: f.yes}}
	switch {
	case f.takesS(d):
		keys = []key.Help{{Key: "y", Desc: f.yes}, stepThroughKey}
	case f.takesY(d):
		keys[0].Key = "y"
	case f.ofBroker:
		keys[0].Desc = toQuestion
	}
	if f.fields[f.at].picker != nil {
		keys = append(keys, key.Help{Key: "↑ ↓", Desc: "choose"})
	}
	if len(f.fields) > 1 {
		keys = append(keys, key.Help{Key: "tab", Desc: "next field"})
	}
	return append(keys, cancelKey)
}

// knownTopic checks that a topic exists.
func knownTopic(d *dashboard, topic string) error {
	switch {
	case topic == "":
		return errors.New("enter a topic name")
	case !d.frame.Cluster().KnowsTopic(topic):
		return notFound(d.frame, "topic", topic)
	}
	return nil
}

// number reads a number of at least low.
func number(what, text string, low int) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < low {
		return 0, fmt.Errorf("%s must be a number of at least %d, not %q", what, low, text)
	}
	return n, nil
}

// toQuestion is what enter does in a form whose change is then confirmed with y.
const toQuestion = "continue"

// enterDoes says what enter does in a form. A real cluster gets a plan first.
func enterDoes(d *dashboard, deed string) string {
	if d.frame.Mode.Plans() {
		return "show the plan"
	}
	return deed
}
