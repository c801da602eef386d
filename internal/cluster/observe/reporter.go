package observe

import (
	"cmp"
	"time"

	"kstate/model"
)

// reporter is how the parts of an Observer tell the outside of what they have found. There are two audiences: the
// dashboard shows notices, which reach it with the next frame, and kstate watch prints events, which are passed on at
// once. The zero value keeps notices and drops events.
type reporter struct {
	onEvent   func(Event) // nil if nobody wants events
	zxid      int64       // the newest ZooKeeper transaction seen so far
	gapSince  int64       // while the changes of a gap are reported: when it began
	notices   model.Notices
	dirty     bool // something has changed since the last frame
	lastFrame time.Time
}

// sawZxid notes a ZooKeeper transaction. Every event carries the newest one.
func (r *reporter) sawZxid(zxid int64) { r.zxid = max(r.zxid, zxid) }

// wantsEvents lets a caller skip building events that nobody would get.
func (r *reporter) wantsEvents() bool { return r.onEvent != nil }

func (r *reporter) emit(e Event) {
	if r.onEvent != nil {
		e.Zxid = r.zxid
		e.Since = cmp.Or(e.Since, r.gapSince)
		r.onEvent(e)
	}
}

func (r *reporter) notify(level model.Level, text string) {
	r.notices.Add(time.Now().UnixMilli(), level, text)
	r.dirty = true
}

// markDirty asks for a new frame.
func (r *reporter) markDirty() { r.dirty = true }

// frameIsDue reports whether there is news for a frame, or the last frame is old. loading tells that the znodes are
// still being read.
func (r *reporter) frameIsDue(loading bool) bool {
	switch {
	case loading:
		return time.Since(r.lastFrame) >= loadingPeriod
	case r.dirty:
		return hasElapsed(r.lastFrame, framePeriod)
	}
	return hasElapsed(r.lastFrame, maxFramePeriod)
}

func (r *reporter) noteFrameSent() {
	r.dirty = false
	r.lastFrame = time.Now()
}

// hasElapsed reports whether a period has nearly passed. Ticks do not come exactly on time, and one that came a little
// early would otherwise be skipped.
func hasElapsed(since time.Time, period time.Duration) bool { return time.Since(since) >= period*9/10 }
