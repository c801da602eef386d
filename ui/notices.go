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

// drawAwaited fills a dialog that is waiting for the result of a command. It draws the text what, such as
// "planning …", and below it the latest warning with a sequence number above seq.
func (d *dashboard) drawAwaited(a area, what string, seq uint64) {
	a.Put(0, 0, faint, what)
	a.Below(2).PutText(warn, d.lastNoticeAfter(seq, model.Warn))
}

// drawNotice draws the current notice in one row. If it is cut off, the row names the key that shows all of it.
func (d *dashboard) drawNotice(a area) {
	more := key.Help{Key: "N", Desc: "full message"}
	text := d.notices.current().text
	if p := d.frame.Batches; p != nil && canvas.Width(text) > a.W { // the result matters more than what was asked for
		text = strings.TrimPrefix(text, p.What+": ")
	}
	if d.showsSteps() { // the Step view already shows the topic's name, so a long notice can omit it
		text = words.WithoutTopic(line{{plain, text}}, d.following.Topic(), a.W).Text()
	}
	if short := words.FitLists(d.frame.Cluster(), line{{plain, text}}, a.W).Text(); canvas.Width(short) <= a.W {
		text = short
	}
	if canvas.Width(text) > a.W && d.dialogs.len() == 0 {
		w := a.W - helpWidthOf(more) - 1
		a.PutIn(0, 0, w, d.notices.current().style(), text)
		drawKey(a, w+1, more)
		return
	}
	a.Put(0, 0, d.notices.current().style(), text)
}

// noticeIndent is the width of the column of times in a list of notices.
const noticeIndent = 9

// newNotices returns the Messages dialog, which lists the recent notices and is scrolled to the newest.
func newNotices(d *dashboard) dialog {
	p := &pages{name: "Messages", indent: noticeIndent, width: helpWidth}
	for _, n := range d.notices.recent() {
		p.lines = append(p.lines, line{{faint, canvas.Pad(d.clock(n.postedAt), noticeIndent)}, {n.style(), n.text}})
	}
	if len(p.lines) == 0 {
		p.lines = []line{{{faint, "no messages yet"}}}
	}
	p.scroll.Move(canvas.MoveEnd)
	return p
}
