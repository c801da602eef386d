package ui

import (
	"slices"

	"kstate/ui/internal/canvas"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"
)

// tabbed is a dialog that presents several other dialogs as pages. The ← and → keys switch between them.
type tabbed struct {
	name  string
	names []string
	pages []dialog
	at    int
}

func (t *tabbed) add(name string, page dialog) {
	t.names, t.pages = append(t.names, name), append(t.pages, page)
}

func (t *tabbed) title() string { return t.name }

// size is that of the largest page, so that their names stay in place.
func (t *tabbed) size(d *dashboard) (w, h int) {
	for _, p := range t.pages {
		columns, rows := p.size(d)
		w, h = max(w, columns), max(h, rows)
	}
	return w, h + 2
}

func (t *tabbed) draw(a area, d *dashboard) {
	t.pages[t.at].draw(drawChoices(a, t.names, t.at, nil).Below(1), d)
}

func (t *tabbed) press(d *dashboard, k tea.KeyPressMsg) outcome {
	if by := turnOf(k); by != 0 {
		t.at = (t.at + by + len(t.pages)) % len(t.pages)
		return outcome{}
	}
	return t.pages[t.at].press(d, k)
}

var pageKey = key.Help{Key: "← →", Desc: "page"}

func (t *tabbed) keys(d *dashboard) []key.Help {
	keys := t.pages[t.at].keys(d)
	if len(t.pages) > 1 {
		keys = slices.Insert(keys, len(keys)-1, pageKey)
	}
	return keys
}

// drawChoices shows what ← and → go through, in as many rows as that takes, and returns the area below.
// If they have numbers, which count from 0, a click on one presses its number.
func drawChoices(a area, names []string, chosen int, numbers []int) area {
	x := 0
	for i, name := range names {
		l := line{{plain, " " + name + " "}}
		if i == chosen {
			l = line{{heading, "[" + name + "]"}}
		}
		w := canvas.Width(l.Text())
		if x > 0 && x+w > a.W {
			a, x = a.Below(1), 0
		}
		place := a.Sub(x, 0, w, 1)
		place.PutLine(0, l)
		if numbers != nil {
			onClick(place, func(d *dashboard) { d.press(tea.KeyPressMsg{Code: rune('1' + numbers[i]), Text: itoa(numbers[i] + 1)}) })
		}
		x += w + 1
	}
	return a.Below(1)
}

// turnOf is by how many choices a key goes to the right: 1, -1 or 0.
func turnOf(k tea.KeyPressMsg) int {
	switch k.String() {
	case "left", "h":
		return -1
	case "right", "l":
		return 1
	}
	return 0
}
