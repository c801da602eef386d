package timeline

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// This file moves the dashboard to a position in the history. The history is a list of numbered
// records, one for each input or step of the controller. Position n is the state just before
// record n, so the position after the last record is the present.

// position returns the position that the dashboard shows.
func (t *timeline) position() int {
	if t.showsPresent() {
		return t.history.End()
	}
	return t.past.Past.Record
}

// lastPosition returns the latest position in h that the operator can move to. A replay has no
// present. It stops before its last record, which only marks the end.
func (t *timeline) lastPosition(h history.View) int {
	if t.present.Mode.Replays() {
		return h.End() - 1
	}
	return h.End()
}

// lookAt moves to the position c.Record. If c.Time is set, it shows the cluster at that time, which
// lies between that record and the previous one.
func (t *timeline) lookAt(c command.LookAt) {
	if c.Time == 0 {
		t.goTo(c.Record, "")
		return
	}

	// In a controller's history, the znodes just before a record already include the change that
	// causes the record. At c.Time, that change was still to come.
	n := c.Record
	if !t.present.Mode.Observes() && n < t.lastPosition(t.history) {
		n--
	}
	t.goTo(n, "")

	if t.showsPast() && t.position() < t.lastPosition(t.history) {
		frame := *t.past // a copy, because the worker may be reading the original
		frame.Now = c.Time
		t.past = &frame
		t.reanalyse()
	}
}

// goTo moves to position n and shows the given reason for stopping there. If the history is live and
// n is at or past its end, the dashboard returns to the present.
func (t *timeline) goTo(n int, reason string) {
	n = max(n, t.history.First)
	n = min(n, t.lastPosition(t.history))
	if n == t.history.End() {
		t.returnToPresent()
		return
	}

	frame := FrameAt(&t.present, t.history, n)
	if frame == nil {
		t.notify(model.Warn, "history is disabled; enable it with --history-size")
		return
	}
	frame.Pause.Reason = reason
	t.past = frame
	t.reanalyse()
}

func (t *timeline) returnToPresent() {
	t.past = nil
	t.history = t.present.History
	t.playTimer.stop()
	t.redrawDelay.stop()
	t.reanalyse()
}

// reanalyse requests a new analysis from the workers. It is called when the dashboard moves to a
// different position or the operator's selection changes.
func (t *timeline) reanalyse() {
	if t.showsPast() {
		t.pastWorker.Submit(t.past, t.subjects)
		t.delayRedraw()
	}
	t.analysePresent()
}
