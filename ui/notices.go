package ui

import (
	"slices"

	"charm.land/bubbles/v2/key"

	"kstate/model"
)

// notice is a message in the status row.
type notice struct {
	level model.Level
	text  string
	since int64 // ms since 1970, from the frame's clock
}

const (
	noticeMillis = 8_000
	errorMillis  = 30_000
	noticesKept  = 200 // for the dialog that lists them
)

// expire removes the notice when its time is over.
func (n *notice) expire(now int64) {
	limit := int64(noticeMillis)
	if n.level >= model.Error {
		limit = errorMillis
	}
	if n.since == 0 {
		n.since = now
	}
	if n.text != "" && now-n.since > limit {
		*n = notice{}
	}
}

func (n *notice) style() style {
	switch {
	case n.level >= model.Error:
		return bad
	case n.level == model.Warn:
		return warn
	}
	return strong
}

// toldSince is the last notice of at least some level after the one with that number. It says why a
// request is not answered.
func (d *dashboard) toldSince(seq uint64, least model.Level) string {
	for _, n := range slices.Backward(d.frame.Notices) {
		if n.Seq > seq && n.Level >= least {
			return n.Text
		}
	}
	return ""
}

// drawAwaited says what kstate waits for, and the last warning since notice seq.
func (d *dashboard) drawAwaited(a area, what string, seq uint64) {
	a.put(0, 0, faint, what)
	a.below(2).putText(warn, d.toldSince(seq, model.Warn))
}

// notify shows a notice until the next key, or until its time is over.
func (d *dashboard) notify(l model.Level, text string) {
	d.notice, d.dirty = notice{level: l, text: text, since: d.frame.Present().Now}, true
	if len(d.told) == noticesKept {
		d.told = append(d.told[:0], d.told[1:]...)
	}
	d.told = append(d.told, d.notice)
}

// drawNotice also says where to read the rest of a long notice.
func (d *dashboard) drawNotice(a area) {
	more := key.Help{Key: "N", Desc: "shows it all"}
	text := d.notice.text
	if d.showsSteps() { // the view names the topic, so the room goes to what has happened to it
		text = withoutTopic(line{{plain, text}}, d.following.Topic(), a.w).text()
	}
	if width(text) > a.w && len(d.dialogs) == 0 {
		w := a.w - helpWidthOf(more) - 1
		a.putIn(0, 0, w, d.notice.style(), text)
		drawKey(a, w+1, more)
		return
	}
	a.put(0, 0, d.notice.style(), text)
}

const noticeIndent = 9

// newNotices lists the last notices, the newest at the end.
func newNotices(d *dashboard) dialog {
	p := &pages{name: "Messages", indent: noticeIndent, width: helpWidth}
	for i := range d.told {
		n := &d.told[i]
		p.lines = append(p.lines, line{{faint, pad(d.clock(n.since), noticeIndent)}, {n.style(), n.text}})
	}
	if len(p.lines) == 0 {
		p.lines = []line{{{faint, "no messages yet"}}}
	}
	p.scroll.move(moveEnd)
	return p
}
