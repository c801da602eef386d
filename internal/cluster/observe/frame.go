package observe

// This file builds frames. A frame is all that the dashboard needs to draw one screen, and nothing
// in it changes after it is sent.

import (
	"time"

	"kstate/model"
	"kstate/model/frame"
)

func (o *Observer) sendFrameIfDue() {
	readingZnodes := o.loadProgress.Load() != nil
	if o.out.frameIsDue(readingZnodes) {
		o.sendFrame()
	}
}

// sendFrame sends a new frame to the dashboard, replacing the previous one if it has not been received yet.
func (o *Observer) sendFrame() {
	if o.conn.isLoaded() {
		// Warn if the frame would mislead, as it does without the permission to read the znodes.
		o.alarm.update(&o.out, o.whyClusterIsNotShown())

		// Publish the values that belong to this frame, for Observer.ObservedChanges and Observer.Tree.
		o.observedChanges.Store(new(o.changeRecorder.ObservedChanges))
		o.shownTree.Store(new(o.tree.Fork()))
	}

	f := o.frame()
	if o.conn.isLoaded() {
		f.Znodes = o.shownTree.Load()
	}
	o.out.noteFrameSent()

	// Only this goroutine sends frames, so once the channel is empty, the send can't block.
	select {
	case <-o.frames:
	default:
	}
	o.frames <- f
}

// frame builds a dashboard frame from the Observer's current state.
func (o *Observer) frame() frame.Frame {
	if o.brokers == nil { // the list is cached until a znode changes
		o.brokers = o.cluster.Brokers()
	}

	f := frame.Frame{
		Mode:       o.mode(),
		ReadOnly:   o.admin.isReadOnly(),
		Source:     o.opt.Source,
		Context:    o.opt.Context,
		Now:        time.Now().UnixMilli(),
		Run:        frame.Running,
		Connection: o.conn.refresh(o.opt.Conn),
		Controller: o.controller.status(o.cluster),
		Progress:   o.loadProgress.Load(),
		View:       o.view(),
		Brokers:    o.brokers,
		History:    o.recorder.history.Snapshot(),
		Notices:    o.out.notices,
		Alert:      o.controller.alert(o.cluster),
		Migration:  o.migration.reported,
		Inference:  o.shadowLink.summary(), // how well the controller's steps can be inferred

		LastReplicaEdge: o.shadowLink.lastReplicaEdge,
	}

	o.admin.Attach(&f)
	if o.opt.Journal != nil {
		f.Journal = o.opt.Journal()
	}
	return f
}

// view returns the topics and brokers for a frame. It returns an empty view until all znodes have
// been read. A partial cluster would be misleading, and freezing it for every frame would slow down
// the read.
func (o *Observer) view() *model.View {
	if !o.conn.isLoaded() {
		return &model.View{}
	}
	return o.recorder.history.WithDeletions(o.cluster.Freeze())
}
