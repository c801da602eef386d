package ui

import (
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/ui/internal/canvas"
)

// tabbed is a dialog that presents several other dialogs as pages. The ← and → keys switch between them.
type tabbed struct {
	name        string
	pageNames   []string // the name of each page
	pages       []dialog
	currentPage int // index of the current page
}

// tabbedHeaderRows is the height of the row of page names and the blank row below it.
const tabbedHeaderRows = 2

func (t *tabbed) add(name string, page dialog) {
	t.pageNames = append(t.pageNames, name)
	t.pages = append(t.pages, page)
}

func (t *tabbed) title() string { return t.name }

// size returns a size that fits every page, so that the page names stay in place when the operator switches pages.
func (t *tabbed) size(d *dashboard) (w, h int) {
	for _, page := range t.pages {
		pageWidth, pageHeight := page.size(d)
		w = max(w, pageWidth)
		h = max(h, pageHeight)
	}
	return w, tabbedHeaderRows + h
}

func (t *tabbed) draw(a area, d *dashboard) {
	belowNames := drawTabRow(a, t.pageNames, t.currentPage, nil)
	t.pages[t.currentPage].draw(belowNames.Below(1), d)
}

func (t *tabbed) press(d *dashboard, k tea.KeyPressMsg) outcome {
	if direction := tabDirectionOf(k); direction != 0 {
		t.currentPage = (t.currentPage + direction + len(t.pages)) % len(t.pages)
		return outcome{}
	}
	return t.pages[t.currentPage].press(d, k)
}

var pageKey = key.Help{Key: "← →", Desc: "page"}

func (t *tabbed) keys(d *dashboard) []key.Help {
	keys := t.pages[t.currentPage].keys(d)
	if len(t.pages) > 1 {
		keys = slices.Insert(keys, len(keys)-1, pageKey) // the key that closes the dialog stays last
	}
	return keys
}

// drawTabRow draws a row of tabs, such as "Keys [Filters] Symbols", and returns the area below it. The row wraps if
// it is too long.
//
// If click isn't nil, it returns the action for a click on each tab.
func drawTabRow(a area, names []string, chosen int, click func(tab int) action) area {
	x := 0
	for i, name := range names {
		label := line{{plain, " " + name + " "}}
		if i == chosen {
			label = line{{heading, "[" + name + "]"}}
		}

		width := canvas.Width(label.Text())
		if x > 0 && x+width > a.W {
			a = a.Below(1)
			x = 0
		}

		tabArea := a.Sub(x, 0, width, 1)
		tabArea.PutLine(0, label)
		if click != nil {
			onClick(tabArea, click(i))
		}
		x += width + 1
	}
	return a.Below(1)
}

// tabDirectionOf returns -1 for a key that goes to the previous tab, 1 for one that goes to the next, and 0 for any
// other key.
func tabDirectionOf(k tea.KeyPressMsg) int {
	switch k.String() {
	case "left", "h":
		return -1
	case "right", "l":
		return 1
	}
	return 0
}
