package ui

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// A notice is a one-line message to the operator, shown near the bottom of the screen.
type notice struct {
	level    model.Level
	text     string
	postedAt int64 // in Unix milliseconds; 0 if no frame had brought the time yet
}

func (n notice) style() style {
	switch {
	case n.level >= model.Error:
		return bad
	case n.level == model.Warn:
		return warn
	}
	return strong
}

const (
	noticeMillis      = 8_000  // how long a notice stays on the screen
	errorNoticeMillis = 30_000 // how long it stays if it is an error

	maxRecentNotices = 200
)

// A noticeBoard holds the notice that is currently displayed, and recent notices for the Messages dialog.
//
// Notices come from two sources. The dashboard posts its own, for example to explain why a key is
// disabled, and notices about the cluster arrive in frames. All timestamps also come from frames,
// not from the wall clock.
//
// The zero value is an empty board.
type noticeBoard struct {
	shown       notice
	history     []notice // oldest first
	receivedSeq uint64   // the highest sequence number among the notices received in frames
	neverExpire bool     // for tests, which may be stalled for longer than a notice lasts
}

// post shows a notice in place of the current one.
func (b *noticeBoard) post(level model.Level, text string, now int64) {
	b.shown = notice{level: level, text: text, postedAt: now}

	if len(b.history) == maxRecentNotices {
		b.history = slices.Delete(b.history, 0, 1)
	}
	b.history = append(b.history, b.shown)
}

// postBehindWarning posts an informational notice. If a warning or an error is on the screen, that
// stays, and the new notice only joins the recent ones.
func (b *noticeBoard) postBehindWarning(text string, now int64) {
	previous := b.shown
	b.post(model.Info, text, now)
	if previous.level >= model.Warn {
		b.shown = previous
	}
}

// receive posts the notices of f that are new. Each frame repeats the latest notices, because frames may be dropped.
func (b *noticeBoard) receive(f *frame.Frame) {
	for _, n := range f.Notices {
		if n.Seq > b.receivedSeq {
			b.receivedSeq = n.Seq
			b.post(n.Level, n.Text, f.Present().Now)
		}
	}
}

// dismiss takes the current notice off the screen. It stays among the recent ones.
func (b *noticeBoard) dismiss() { b.shown = notice{} }

// expire dismisses the current notice if it has been shown long enough.
func (b *noticeBoard) expire(now int64) {
	if b.neverExpire {
		return
	}

	// A notice that was posted before the first frame has no timestamp, so its time starts now.
	if b.shown.postedAt == 0 {
		b.shown.postedAt = now
	}

	lifetimeMillis := int64(noticeMillis)
	if b.shown.level >= model.Error {
		lifetimeMillis = errorNoticeMillis
	}
	if b.shown.text != "" && now-b.shown.postedAt > lifetimeMillis {
		b.dismiss()
	}
}

// current returns the notice on the screen. Its text is empty if there is none.
func (b *noticeBoard) current() notice { return b.shown }

// recent returns the latest notices, oldest first. The caller must not modify them.
func (b *noticeBoard) recent() []notice { return b.history }
