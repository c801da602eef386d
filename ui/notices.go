package ui

import (
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// notify shows a notice, which is a one-line message to the operator, until the next key or until it expires.
func (d *dashboard) notify(level model.Level, text string) {
	d.notices.post(level, text, d.frame.Present().Now)
	d.dirty = true
}

// lastNoticeAfter returns the text of the cluster's newest notice that has a sequence number above seq and at least
// minLevel, or "". Commands return no errors, so this is how a dialog learns why its command has had no result.
func (d *dashboard) lastNoticeAfter(seq uint64, minLevel model.Level) string {
	for _, n := range slices.Backward(d.frame.Notices) {
		if n.Seq > seq && n.Level >= minLevel {
			return n.Text
		}
	}
	return ""
}

// drawWaiting fills a dialog that is waiting for the result of a command. It draws a status such as
// "planning …", and below it the latest warning with a sequence number above seq.
func (d *dashboard) drawWaiting(a area, status string, seq uint64) {
	const statusHeight = 2 // includes a blank row
	a.Put(0, 0, faint, status)
	a.Below(statusHeight).PutText(warn, d.lastNoticeAfter(seq, model.Warn))
}

// drawNotice draws the current notice in one row. If it is cut off, the row names the key that shows all of it.
func (d *dashboard) drawNotice(a area) {
	n := d.notices.current()
	text := d.shortenNotice(n.text, a.W)

	// An open dialog would take the key for itself, so don't offer it then.
	if canvas.Width(text) <= a.W || d.dialogs.len() > 0 {
		a.Put(0, 0, n.style(), text)
		return
	}

	hint := key.Help{Key: "N", Desc: "full message"}
	hintX := a.W - keyHelpWidth(hint)
	a.PutIn(0, 0, hintX-1, n.style(), text)
	drawKey(a, hintX, hint)
}

// shortenNotice tries to fit a notice's text in width columns by omitting its least useful parts.
// The result may still be too wide.
func (d *dashboard) shortenNotice(text string, width int) string {
	// A notice about a leadership change begins with what was asked for, but the result matters more.
	if change := d.frame.Batches; change != nil && canvas.Width(text) > width {
		text = strings.TrimPrefix(text, change.What+": ")
	}

	// The Step view already shows the topic's name.
	if d.showsSteps() {
		text = words.WithoutTopic(line{{plain, text}}, d.index.Topic(), width).Text()
	}

	// Shorten the lists of names only if that makes the text fit.
	withShortLists := words.FitLists(d.frame.Cluster(), line{{plain, text}}, width).Text()
	if canvas.Width(withShortLists) <= width {
		return withShortLists
	}
	return text
}

// noticeIndent is the width of the column of times in a list of notices.
const noticeIndent = 9

// newMessagesDialog returns a dialog that lists the recent notices and is scrolled to the newest.
func newMessagesDialog(d *dashboard) dialog {
	p := &pages{name: "Messages", indent: noticeIndent, width: helpWidth}
	for _, n := range d.notices.recent() {
		timestamp := canvas.Pad(d.formatTime(n.postedAt), noticeIndent)
		p.lines = append(p.lines, line{{faint, timestamp}, {n.style(), n.text}})
	}
	if len(p.lines) == 0 {
		p.lines = []line{{{faint, "no messages yet"}}}
	}

	p.scroll.Move(canvas.MoveEnd)
	return p
}
