package ui

import (
	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// dialog lies over the views and has the keyboard until it is closed. It can open
// another dialog, which is then the only one on the screen.
type dialog interface {
	title() string
	// size is the space that it would like to have inside, in cells.
	size(d *dashboard) (w, h int)
	draw(a area, d *dashboard)
	press(d *dashboard, k tea.KeyPressMsg) outcome
	// keys are shown in the lower border.
	keys() []key.Help
}

// pasted is a dialog that takes pasted text.
type pasted interface{ paste(text string) }

// outcome is what a key does in a dialog: it closes some dialogs, gives a command, or
// opens another dialog.
type outcome struct {
	close   int
	command model.Command
	open    dialog
	then    func(*dashboard) tea.Cmd // anything else, at the end
	quit    bool
}

const frameWidth = 4 // border and margin on both sides

// drawDialog draws a dialog in the middle of the area.
func drawDialog(a area, d *dashboard, g dialog) {
	w, h := g.size(d)
	w = max(w, width(g.title())+2, keysWidth(g.keys())+2)
	w, h = min(w+frameWidth, a.w), min(h+2, a.h)
	x, y := (a.w-w)/2, (a.h-h)/2
	a.sub(max(x-1, 0), y, w+2, h).clear()                                    // half a word beside a border is hard to read
	a.c.spots, a.c.front = nil, a.sub(x, y, w, h).frame(g.title(), g.keys()) // no click reaches what is behind it
	g.draw(a.c.front, d)
}

// question asks before something that cannot be undone.
type question struct {
	name  string
	lines []string
	yes   string // what enter does
	do    outcome
}

func (q *question) title() string { return q.name }

func (q *question) size(d *dashboard) (w, h int) {
	for _, l := range q.lines {
		w = max(w, width(l))
	}
	return w, len(q.broken(d.w - frameWidth))
}

func (q *question) broken(w int) (out []line) {
	for _, l := range q.lines {
		out = append(out, wrapText(plain, l, w, 0)...)
	}
	return out
}

func (q *question) draw(a area, _ *dashboard) { drawLines(a, q.broken(a.w), scroll{}) }

func (q *question) press(_ *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case "enter", "y":
		return q.do
	case "esc", "n", "q":
		return outcome{close: 1}
	}
	return outcome{}
}

func (q *question) keys() []key.Help { return []key.Help{{Key: "enter", Desc: q.yes}, cancelKey} }

// cancelKey closes a dialog without doing anything.
var cancelKey = key.Help{Key: "esc", Desc: "cancels"}
