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

// A form is a dialog that builds a command from the values of its text fields. From top to bottom, it shows an
// introduction, the fields, and then an error, a list of suggestions for the focused field, or a preview.
//
// Enter submits the form. Elsewhere in the dashboard, y confirms a change and s steps through it, but in a form these
// keys are usually just letters. The exception is a form that asks only for a broker, once a broker has been chosen.
type form struct {
	name        string
	about       []string // the paragraphs of the introduction
	fields      []formField
	submitLabel string // the key legend's word for submitting the form

	// build and preview receive the trimmed text of each field, in order.
	build   func(d *dashboard, values []string) (model.Command, error)
	preview func(d *dashboard, values []string) []line // optional; describes the result of the values so far
	then    action                                     // optional; runs after the command has been sent

	wide          bool // the fields are for long texts, and have no hints
	asksForBroker bool // the only field is a broker
	steppable     bool // the command acts on that broker at once, so it can be stepped through

	focus int    // index of the focused field
	err   string // why the last submission failed; empty once the operator types again
}

// A formField is one row of a form, consisting of a label, a text input and a trailing hint.
type formField struct {
	label, hint string
	input       input
	long        bool    // the input takes the whole width, so the hint shows only while it is empty
	picker      *picker // the list of suggestions; nil if the field has none
}

// The layout of a form, in cells.
const (
	formLabelWidth     = 20
	wideFormLabelWidth = 10
	formInputWidth     = 26
	formHintGap        = 2
	formHintColumn     = formLabelWidth + formInputWidth + formHintGap

	// These are alternatives for the space below the fields.
	formErrorRows   = 3
	formPreviewRows = 6
	formPickerRows  = 1 + pickerRows // a title and the choices
)

// newField returns a field with a proposed value, which typing replaces.
func newField(label, value, hint string) formField {
	return formField{label: label, hint: hint, input: newProposal(value)}
}

func (f *form) title() string { return f.name }

func (f *form) size(d *dashboard) (w, h int) {
	w = f.preferredWidth()
	aboutRows := len(f.aboutLines(min(w, d.w-frameWidth)))
	return w, aboutRows + len(f.fields) + f.rowsBelowFields()
}

func (f *form) preferredWidth() int {
	if f.wide {
		return detailWidth
	}

	width := formLabelWidth + formInputWidth
	for _, paragraph := range f.about {
		width = max(width, min(canvas.Width(paragraph), menuWidth))
	}
	for i := range f.fields {
		row := &f.fields[i]
		width = max(width, formHintColumn+canvas.Width(row.hint))
		if row.long || row.picker != nil {
			width = max(width, menuWidth)
		}
	}
	return width
}

func (f *form) rowsBelowFields() int {
	switch {
	case f.preview != nil:
		return formPreviewRows
	case slices.ContainsFunc(f.fields, func(row formField) bool { return row.picker != nil }):
		return formPickerRows
	}
	return formErrorRows
}

// aboutLines returns the wrapped introduction, followed by a blank line. It returns nil if there is no introduction.
func (f *form) aboutLines(width int) (lines []line) {
	for _, paragraph := range f.about {
		lines = append(lines, canvas.WrapText(plain, paragraph, width, 0)...)
	}
	if lines != nil {
		lines = append(lines, nil)
	}
	return lines
}

func (f *form) draw(a area, d *dashboard) {
	about := f.aboutLines(a.W)
	errorLines := canvas.WrapText(bad, f.err, a.W, 0)
	hasError := f.err != ""
	if hasError && len(about)+len(f.fields)+len(errorLines) > a.H {
		about = nil // make room for the error
	}
	a.PutLines(about)

	y := len(about)
	for i := range f.fields {
		f.drawField(a, y, &f.fields[i], i == f.focus)
		y++
	}

	suggestions := f.refreshedPicker(d)
	if !hasError && suggestions != nil {
		suggestions.draw(a.Below(y), d.frame.Cluster())
	}
	if !hasError && f.preview != nil {
		a.Below(y + 1).PutLines(f.preview(d, f.values()))
	}
	a.Below(y).PutLines(errorLines)
}

func (f *form) drawField(a area, y int, row *formField, focused bool) {
	labelStyle := plain
	if focused {
		labelStyle = strong
	}
	a.Put(0, y, labelStyle, row.label)

	switch {
	case f.wide:
		row.input.draw(a.Sub(wideFormLabelWidth, y, a.W, 1), focused)
	case row.long && row.input.value() != "":
		row.input.draw(a.Sub(formLabelWidth, y, a.W, 1), focused)
	default:
		row.input.draw(a.Sub(formLabelWidth, y, formInputWidth, 1), focused)
		a.Put(formHintColumn, y, faint, row.hint)
	}
}

// refreshedPicker updates the focused field's suggestions to match its text, and returns them. It returns nil if the
// field has no picker.
func (f *form) refreshedPicker(d *dashboard) *picker {
	focused := &f.fields[f.focus]
	if focused.picker != nil {
		focused.picker.refresh(d.frame, &focused.input)
	}
	return focused.picker
}

// hasChosenBroker reports whether the form asks only for a broker, and the operator has typed its ID or selected it in
// the list. Only then does y submit the form.
func (f *form) hasChosenBroker(d *dashboard) bool {
	if !f.asksForBroker {
		return false
	}

	text := f.fields[0].input.value()
	if _, isID := model.ParseID(text); isID {
		return true
	}
	return text == "" && f.refreshedPicker(d).hasSelection()
}

// offersStep reports whether s submits the form and steps through its change.
func (f *form) offersStep(d *dashboard) bool {
	return f.steppable && f.hasChosenBroker(d) && canStepThrough(d)
}

func (f *form) press(d *dashboard, k tea.KeyPressMsg) outcome {
	pressed := k.String()
	switch {
	case pressed == "enter", pressed == "y" && f.hasChosenBroker(d):
		return f.submit(d)
	case pressed == stepThroughKey.Key && f.offersStep(d):
		o := f.submit(d)
		o.steps = o.command != nil
		return o
	}

	// In a field with suggestions, the arrow keys move through them instead of leaving the field.
	if suggestions := f.refreshedPicker(d); suggestions != nil {
		if rows, moves := pickerMoves[pressed]; moves {
			f.err = ""
			suggestions.move(rows)
			return outcome{}
		}
	}

	switch pressed {
	case "esc":
		return outcome{close: 1}
	case "tab", "down":
		f.acceptSuggestion(d)
		f.focus = (f.focus + 1) % len(f.fields)
	case "shift+tab", "up":
		f.acceptSuggestion(d)
		f.focus = (f.focus + len(f.fields) - 1) % len(f.fields)
	default:
		f.err = ""
		f.fields[f.focus].input.press(k)
	}
	return outcome{}
}

// acceptSuggestion puts the selected suggestion, if there is one, into the focused field.
func (f *form) acceptSuggestion(d *dashboard) {
	if suggestions := f.refreshedPicker(d); suggestions != nil {
		suggestions.accept(&f.fields[f.focus].input)
	}
}

// submit builds the command and closes the form. If the values aren't valid, the form stays open, and either moves the
// focus to a field that needs a value or shows the error.
func (f *form) submit(d *dashboard) outcome {
	f.acceptSuggestion(d)
	command, err := f.build(d, f.values())
	if err == nil {
		return outcome{close: 1, command: command, then: f.then}
	}

	missing, isMissing := errors.AsType[missingFieldError](err)
	switch {
	case f.needsFirstChoice():
		// An error would hide the list to choose from, so make sure that a choice is selected instead.
		f.focus = 0
		f.refreshedPicker(d).move(0)
	case isMissing && missing.fieldIndex != f.focus:
		f.focus = missing.fieldIndex
	default:
		f.err = err.Error()
	}
	return outcome{}
}

// needsFirstChoice reports whether the first field is empty and must be filled from its list.
func (f *form) needsFirstChoice() bool {
	list := f.fields[0].picker
	return list != nil && !list.allowsOtherText() && f.values()[0] == ""
}

// A missingFieldError is the error that form.build returns if a required field is empty. The form responds by moving
// the focus to that field. If the focus is already there, the form shows the error instead.
type missingFieldError struct {
	fieldIndex int
	error
}

func (f *form) values() []string {
	values := make([]string, len(f.fields))
	for i := range f.fields {
		values[i] = strings.TrimSpace(f.fields[i].input.value())
	}
	return values
}

func (f *form) paste(text string) { f.fields[f.focus].input.insert(text) }

func (f *form) keys(d *dashboard) []key.Help {
	var keys []key.Help
	switch {
	case f.offersStep(d):
		keys = []key.Help{{Key: "y", Desc: f.submitLabel}, stepThroughKey}
	case f.hasChosenBroker(d):
		keys = []key.Help{{Key: "y", Desc: f.submitLabel}}
	case f.asksForBroker:
		keys = []key.Help{{Key: "enter", Desc: continueLabel}}
	default:
		keys = []key.Help{{Key: "enter", Desc: f.submitLabel}}
	}

	if f.fields[f.focus].picker != nil {
		keys = append(keys, key.Help{Key: "↑ ↓", Desc: "choose"})
	}
	if len(f.fields) > 1 {
		keys = append(keys, key.Help{Key: "tab", Desc: "next field"})
	}
	return append(keys, cancelKey)
}

// checkTopicExists returns an error for the operator unless the cluster has the given topic.
func checkTopicExists(d *dashboard, topic string) error {
	switch {
	case topic == "":
		return errors.New("enter a topic name")
	case !d.frame.Cluster().KnowsTopic(topic):
		return nameNotFoundError(d.frame, "topic", topic)
	}
	return nil
}

// parseNumberField parses the text of the field with the given label as an integer of at least minimum.
func parseNumberField(label, text string, minimum int) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < minimum {
		return 0, fmt.Errorf("%s must be a number of at least %d, not %q", label, minimum, text)
	}
	return n, nil
}

// continueLabel is the key legend's word for enter in a form whose change must then be confirmed with y.
const continueLabel = "continue"

// plannedChangeLabel returns the key legend's words for enter in a form whose change, on a real cluster, is first
// shown as a plan.
func plannedChangeLabel(d *dashboard) string {
	if d.frame.Mode.Plans() {
		return "show the plan"
	}
	return continueLabel
}
