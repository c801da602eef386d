package ui

import (
	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/ui/internal/canvas"
)

// A question is a dialog that asks the operator to confirm a change by pressing y. If the change
// can be stepped through, it also accepts s. No other key confirms it.
type question struct {
	name  string
	lines []string
	yes   string // what y does
	do    outcome
}

func (q *question) title() string { return q.name }

func (q *question) size(d *dashboard) (w, h int) {
	for _, l := range q.lines {
		w = max(w, canvas.Width(l))
	}
	return w, len(q.broken(d.w - frameWidth))
}

func (q *question) broken(w int) (out []line) {
	for _, l := range q.lines {
		out = append(out, canvas.WrapText(plain, l, w, 0)...)
	}
	return out
}

func (q *question) draw(a area, _ *dashboard) { a.PutLines(q.broken(a.W)) }

func (q *question) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch d.demoKey(k) {
	case "y":
		return q.do
	case stepThroughKey.Key:
		if d.offersStep(q.do.command) {
			return q.do.stepped()
		}
	case "esc", "n", "q":
		return outcome{close: 1}
	}
	return outcome{}
}

func (q *question) keys(d *dashboard) []key.Help {
	return append(d.answerKeys(q.do.command, q.yes), cancelKey)
}
