package observe

import (
	"cmp"
	"time"

	"kstate/model"
	"kstate/model/frame"
)

const (
	// framePeriod is the shortest time between two frames.
	framePeriod = time.Second / 30
	// loadingPeriod is the time between frames while the znodes are read, when only a count changes.
	loadingPeriod = 250 * time.Millisecond
	// maxFramePeriod is the longest time between two frames. The ages on the screen grow even if
	// nothing changes.
	maxFramePeriod = time.Second
)

// A reporter delivers the output of an Observer's components. Notices are for the dashboard and are
// sent with the next frame. Events are for kstate watch and are delivered immediately. The zero
// value keeps notices and drops events.
type reporter struct {
	onEvent    func(Event) // nil if nobody wants events
	latestZxid int64       // the newest ZooKeeper transaction seen so far
	// gapSince is set while the changes that were missed during an outage are reported. It is the
	// start of that outage, in Unix milliseconds.
	gapSince int64

	notices   frame.Notices
	dirty     bool // something has changed since the last frame
	lastFrame time.Time
}

// sawZxid records a ZooKeeper transaction ID. Each event carries the highest one seen so far.
func (r *reporter) sawZxid(zxid int64) { r.latestZxid = max(r.latestZxid, zxid) }

// wantsEvents reports whether there is an event listener, so that callers can avoid building unused events.
func (r *reporter) wantsEvents() bool { return r.onEvent != nil }

func (r *reporter) emit(e Event) {
	if !r.wantsEvents() {
		return
	}
	e.Zxid = r.latestZxid
	e.Since = cmp.Or(e.Since, r.gapSince)
	r.onEvent(e)
}

func (r *reporter) notify(level model.Level, text string) {
	r.notices.Add(time.Now().UnixMilli(), level, text)
	r.dirty = true
}

// markDirty requests a new frame.
func (r *reporter) markDirty() { r.dirty = true }

// frameIsDue reports whether it is time to send a frame, either because something has changed or
// because the last frame is too old. Pass true while the znodes are still being read.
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

// hasElapsed reports whether at least 90% of period has passed since the given time. The slack
// prevents a tick that arrives slightly early from being skipped.
func hasElapsed(since time.Time, period time.Duration) bool {
	return time.Since(since) >= period*9/10
}
