package panes

import (
	"slices"

	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
)

// A Why is a scrollable pane that shows an explanation of a problem. The first fix and remedies of a
// single line are shown in full. Any other remedy is a fold, which can be expanded separately. The
// zero value is scrolled to the top.
//
// Draw lays out the page anew for each frame, so the pane refers to remedies by their keys. The
// other methods work on the page as it was last drawn.
type Why struct {
	scroll           canvas.Scroll
	expanded         []finding.RemedyKey
	selected         finding.RemedyKey
	scrollToSelected bool // the selected fold was just toggled, so the next Draw brings it into view

	// The results of the last Draw.
	page        whyPage
	visibleRows int
}

// Draw draws the paragraphs about a debugger step, if there are any, and then explanation e. The
// area should not include the title. For each visible remedy that can be expanded or collapsed,
// Draw calls onFold with the remedy's first row.
func (v *Why) Draw(a area, f *frame.Frame, step []narration.Paragraph, e *finding.Explanation,
	onFold func(area, finding.RemedyKey)) {
	textArea := a.Sub(canvas.Margin, 0, a.W-2*canvas.Margin, a.H)
	v.page = whyPage{
		frame:       f,
		explanation: e,
		width:       textArea.W,
		expanded:    v.expanded,
		titles:      map[int]string{},
	}
	v.page.addStep(step)
	v.page.addExplanation(a.H)

	if v.scrollToSelected {
		v.revealSelected(a.H)
		v.scrollToSelected = false
	}
	v.scroll.Draw(textArea, v.page.rows)

	// If the page continues below the area, the last row only counts the remaining rows.
	v.visibleRows = a.H
	if v.scroll.Y+a.H < len(v.page.rows) {
		v.visibleRows--
	}

	v.keepSelectionVisible()
	v.drawSectionTitles(a)
	v.drawFolds(a, onFold)
}

// revealSelected scrolls a pane of h rows as little as is needed to show the whole selected fold.
// If the fold is too tall for that, its first row goes to the top.
func (v *Why) revealSelected(h int) {
	if !v.HasFolds() || v.Selected() != v.selected {
		return // the page no longer has that remedy
	}

	selected := v.page.folds[v.selectedIndex()]
	scrollToShowEnd := selected.endRow - (h - 1) // leaves the last row for the count of the rest
	v.scroll.Y = min(selected.firstRow, max(v.scroll.Y, scrollToShowEnd))
}

// keepSelectionVisible selects the first visible fold, if any, when the selected one is out of view.
func (v *Why) keepSelectionVisible() {
	if v.isFoldVisible(v.selectedIndex()) {
		return
	}
	for i, fold := range v.page.folds {
		if v.isFoldVisible(i) {
			v.selected = fold.key
			return
		}
	}
}

// drawSectionTitles draws a title bar in each visible row that the page has reserved for one.
func (v *Why) drawSectionTitles(a area) {
	for y := range v.visibleRows {
		if title := v.page.titles[v.scroll.Y+y]; title != "" {
			a.Below(y).Title(title, false, "")
		}
	}
}

// drawFolds passes the first row of each visible fold to onFold, and highlights the selected one.
func (v *Why) drawFolds(a area, onFold func(area, finding.RemedyKey)) {
	for i, fold := range v.page.folds {
		if !v.isFoldVisible(i) {
			continue
		}

		row := a.Sub(0, fold.firstRow-v.scroll.Y, a.W, 1)
		onFold(row, fold.key)

		// Highlight only the sign. A bar across the row would hide the colour of the side effects.
		if i == v.selectedIndex() {
			row.TakeLeft(canvas.Margin + signWidth).Restyle(canvas.Current)
		}
	}
}

// selectedIndex returns the index of the selected remedy among the folds, or 0 if it isn't one of them.
func (v *Why) selectedIndex() int {
	return max(0, slices.IndexFunc(v.page.folds, func(f fold) bool { return f.key == v.selected }))
}

// isFoldVisible reports whether there is a fold with index i, and its first row is on the screen.
func (v *Why) isFoldVisible(i int) bool {
	if i < 0 || i >= len(v.page.folds) {
		return false
	}
	y := v.page.folds[i].firstRow - v.scroll.Y
	return y >= 0 && y < v.visibleRows
}

// Move selects the previous or next remedy if it is on screen, and otherwise scrolls.
func (v *Why) Move(m canvas.Movement) {
	i := v.selectedIndex()
	switch {
	case m == canvas.MoveDown && v.isFoldVisible(i+1):
		v.selected = v.page.folds[i+1].key
	case m == canvas.MoveUp && v.isFoldVisible(i-1):
		v.selected = v.page.folds[i-1].key
	default:
		v.scroll.Move(m)
	}
}

// HasFolds reports whether any remedy can be expanded or collapsed.
func (v *Why) HasFolds() bool { return len(v.page.folds) > 0 }

// Selected returns the key of the selected remedy. It panics unless HasFolds is true.
func (v *Why) Selected() finding.RemedyKey { return v.page.folds[v.selectedIndex()].key }

// IsOpen reports whether the selected remedy is expanded to show its steps.
func (v *Why) IsOpen() bool { return v.HasFolds() && slices.Contains(v.expanded, v.Selected()) }

// Toggle selects the remedy with the given key and expands or collapses it.
func (v *Why) Toggle(key finding.RemedyKey) {
	v.selected = key
	v.scrollToSelected = true

	if i := slices.Index(v.expanded, key); i >= 0 {
		v.expanded = slices.Delete(v.expanded, i, i+1)
	} else {
		v.expanded = append(v.expanded, key)
	}
}

// Commands returns the shell commands in the remedies that are shown in full, without line wrapping.
func (v *Why) Commands() []string { return v.page.commands }
