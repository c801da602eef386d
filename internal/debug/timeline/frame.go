package timeline

import (
	"kstate/model/frame"
	"kstate/model/history"
)

// pastPositionOffset is added to a record's number to form the Position of a past frame. No live step
// has such a high position, so a controller rejects any StepBy command that refers to a past frame.
const pastPositionOffset = 1 << 62

// FrameAt returns a frame that shows the state just before record n of h. The frame has no
// findings. FrameAt returns nil if h stores no snapshots (see history.Moment).
func FrameAt(present *frame.Frame, h history.View, n int) *frame.Frame {
	moment, differs := h.Moment(n)
	if moment == nil {
		return nil
	}
	record := h.Record(n)

	settings := moment.Settings
	if settings == nil {
		settings = present.Settings
	}
	view := moment.View
	if present.Mode.Observes() {
		view = h.WithDeletions(view, n)
	}

	return &frame.Frame{
		// The history doesn't record these facts about the session.
		Mode:     present.Mode,
		ReadOnly: present.ReadOnly,
		Source:   present.Source,
		Context:  present.Context,
		ForkOf:   present.ForkOf,
		Address:  present.Address,
		Resets:   present.Resets,
		Doubts:   present.Doubts,
		Summary:  present.Summary,

		// The past looks like a controller that is paused before the record's step.
		Run:         frame.Paused,
		Connection:  frame.Connection{Connected: true},
		Position:    pastPositionOffset + uint64(n),
		Now:         record.At,
		PendingStep: record.Step,
		CallStack:   record.CallStack,

		// The controller and the cluster at that moment.
		Settings:   settings,
		View:       view,
		Controller: moment.Controller,
		Brokers:    moment.Brokers,
		Event:      moment.Event,
		Queue:      moment.Queue,
		QueueLen:   moment.QueueLen,
		Open:       moment.Open,
		Channels:   moment.Channels,

		Past:            &frame.Past{Record: n, Differs: differs, NoZnodes: moment.Znodes == nil},
		LastReplicaEdge: h.LastReplicaEdge(n),
		History:         h,
	}
}

// frame returns the frame that the dashboard should draw now.
func (t *timeline) frame() frame.Frame {
	f := t.present
	if t.showsPast() {
		f = t.pastFrame()
	}

	f.Notices = t.notices
	f.Breakpoints = t.Breakpoints.List()
	f.Methods = t.Breakpoints.Methods()
	return f
}

// pastFrame returns a copy of t.past, completed with the parts that change while the dashboard stays
// at one moment: the present, its analysis and the state of the playback.
func (t *timeline) pastFrame() frame.Frame {
	past := *t.past.Past
	past.Present = new(t.present)

	f := *t.past
	f.Past = &past
	f.History = t.history
	f.Journal = t.present.Journal
	f.Scenario = t.present.Scenario

	results, _ := t.pastWorker.Answers()
	results.Attach(&f)

	f.Pace = t.pace
	if t.playTimer.isRunning() {
		f.Run = frame.Running
	}
	return f
}
