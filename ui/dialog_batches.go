package ui

import (
	"fmt"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// batches shows how far a change of leaders is, and can stop it.
type batches struct {
	before   *model.BatchProgress // of the change before this one
	progress *model.BatchProgress // nil until it has begun
	seen     uint64               // the newest notice when the dialog opened
}

// newBatches is for a change that is about to begin.
func newBatches(d *dashboard) *batches { return &batches{before: d.frame.Batches, seen: d.seen} }

func (b *batches) follow(d *dashboard) {
	if p := d.frame.Batches; p != b.before {
		b.progress = p
	}
}

func (b *batches) running() bool { return b.progress != nil && !b.progress.Over }

func (b *batches) title() string { return "Changing leaders" }

func (b *batches) size(d *dashboard) (w, h int) {
	return menuWidth, max(5, len(b.lines(d, min(menuWidth, d.w-frameWidth))))
}

func (b *batches) lines(d *dashboard, w int) []line {
	p := b.progress
	if p == nil { // it may have been refused, or have nothing left to do
		if text := d.toldSince(b.seen, model.Info); text != "" {
			return wrapText(warn, text, w, 0)
		}
		return []line{{{faint, "starting …"}}}
	}
	lines := append(wrapText(strong, sentence(p.What), w, 0), nil, progressBar(p, w), nil)
	switch {
	case p.Over && p.Level >= model.Warn:
		return append(lines, wrapText(warn, sentence(p.Result), w, 0)...)
	case p.Over:
		return append(lines, wrapText(good, sentence(p.Result), w, 0)...)
	case d.frame.Run == model.Paused && !d.frame.Mode.Beside():
		return append(lines, line{{warn, "The controller is paused: press esc, then space."}})
	}
	return lines
}

func progressBar(p *model.BatchProgress, w int) line {
	text := fmt.Sprintf("  %d of %s", p.Done, model.Plural(p.Total, "partition"))
	if p.Of > 1 {
		text += fmt.Sprintf(", %d of %d batches", p.Batch, p.Of)
	}
	cells := max(0, min(w/2, w-width(text)))
	done := cells * p.Done / max(1, p.Total)
	return line{{good, strings.Repeat("▇", done)}, {faint, strings.Repeat("░", cells-done)}, {plain, text}}
}

func (b *batches) draw(a area, d *dashboard) { a.putLines(b.lines(d, a.w)) }

var stopKey = key.Help{Key: "s", Desc: "stop after this batch"}

func (b *batches) press(_ *dashboard, k tea.KeyPressMsg) outcome {
	switch s := k.String(); {
	case s == "esc", s == "q", s == "enter":
		return outcome{close: 1}
	case s == stopKey.Key && b.running():
		return outcome{command: model.StopBatches{}}
	}
	return outcome{}
}

func (b *batches) keys(*dashboard) []key.Help {
	if b.running() {
		return []key.Help{stopKey, {Key: "esc", Desc: "close; V shows it again"}}
	}
	return []key.Help{closeKey}
}
