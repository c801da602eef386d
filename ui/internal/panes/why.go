package panes

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
)

// A Why is a scrollable pane that shows an explanation of a problem. Each of the explanation's
// remedies can be expanded separately. The zero value is scrolled to the top.
type Why struct {
	scroll   canvas.Scroll
	opened   []model.RemedyKey
	selected model.RemedyKey
	reveals  bool // the next Draw scrolls to the selected remedy

	page   whyPage // as last drawn
	height int     // how many of its rows were visible
}

// Draw draws the paragraphs about a step, if there are any, and then explanation e. The area should not include the
// title. For each visible remedy that can be expanded or collapsed, Draw calls onFold with the remedy's first row.
func (v *Why) Draw(a area, f *model.Frame, step []narration.Paragraph, e *model.Explanation, onFold func(area, model.RemedyKey)) {
	text := a.Sub(canvas.Margin, 0, a.W-2*canvas.Margin, a.H)
	v.page = whyPage{frame: f, explanation: e, width: text.W, opened: v.opened, titles: map[int]string{}}
	v.page.addStep(step)
	v.page.layOut(a.H)
	if v.reveals && v.HasFolds() && v.Selected() == v.selected {
		x := v.page.folds[v.cursor()]
		v.scroll.Y = min(x.first, max(v.scroll.Y, x.end+1-a.H))
	}
	v.reveals = false
	v.scroll.Draw(text, v.page.rows)
	v.height = a.H
	if v.scroll.Y+a.H < len(v.page.rows) { // the last row counts the rest
		v.height--
	}
	for y := range v.height {
		if title := v.page.titles[v.scroll.Y+y]; title != "" {
			a.Below(y).Title(title, false, "")
		}
	}
	for i, x := range v.page.folds {
		if !v.shows(i) {
			continue
		}
		if !v.shows(v.cursor()) {
			v.selected = x.key
		}
		row := a.Sub(0, x.first-v.scroll.Y, a.W, 1)
		onFold(row, x.key)
		if i == v.cursor() { // a whole bar would hide the colour of the price
			row.TakeLeft(canvas.Margin + signWidth).Restyle(canvas.Current)
		}
	}
}

// cursor is the place of the selected remedy among the folds.
func (v *Why) cursor() int {
	return max(0, slices.IndexFunc(v.page.folds, func(x fold) bool { return x.key == v.selected }))
}

// shows reports whether there is a fold number i, and it begins on the screen.
func (v *Why) shows(i int) bool {
	if i < 0 || i >= len(v.page.folds) {
		return false
	}
	y := v.page.folds[i].first - v.scroll.Y
	return y >= 0 && y < v.height
}

// Move selects the previous or next remedy if it is on screen, and otherwise scrolls.
func (v *Why) Move(m canvas.Movement) {
	switch at := v.cursor(); {
	case m == canvas.MoveDown && v.shows(at+1):
		v.selected = v.page.folds[at+1].key
	case m == canvas.MoveUp && v.shows(at-1):
		v.selected = v.page.folds[at-1].key
	default:
		v.scroll.Move(m)
	}
}

// HasFolds reports whether any remedy can be expanded or collapsed.
func (v *Why) HasFolds() bool { return len(v.page.folds) > 0 }

// Selected returns the key of the selected remedy. It panics unless HasFolds is true.
func (v *Why) Selected() model.RemedyKey { return v.page.folds[v.cursor()].key }

// IsOpen reports whether the selected remedy is expanded to show its steps.
func (v *Why) IsOpen() bool { return v.HasFolds() && slices.Contains(v.opened, v.Selected()) }

// Toggle selects the remedy with the given key and expands or collapses it.
func (v *Why) Toggle(key model.RemedyKey) {
	v.selected = key
	v.reveals = true
	if at := slices.Index(v.opened, key); at >= 0 {
		v.opened = slices.Delete(v.opened, at, at+1)
	} else {
		v.opened = append(v.opened, key)
	}
}

// Commands returns the shell commands in the expanded remedies, without line wrapping.
func (v *Why) Commands() []string { return v.page.commands }
