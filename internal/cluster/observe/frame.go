package observe

import (
	"time"

	"kstate/model"
)

// A frame is all that the dashboard needs to draw one screen. Nothing in it changes after it is sent.

func (o *Observer) sendFrameIfDue() {
	if o.out.frameIsDue(o.progress.Load() != nil) {
		o.sendFrame()
	}
}

// sendFrame sends a new frame. It replaces the previous one if the dashboard has not taken that yet.
func (o *Observer) sendFrame() {
	if o.conn.isLoaded() {
		o.alarm.update(&o.out, o.whyClusterIsNotShown())
		o.shownTree.Store(new(o.tree.Fork()))
	}
	f := o.frame()
	o.out.noteFrameSent()
	select {
	case <-o.frames:
	default:
	}
	o.frames <- f
}

func (o *Observer) frame() model.Frame {
	if o.brokers == nil {
		o.brokers = o.cluster.Brokers()
	}
	f := model.Frame{
		Mode:       o.mode(),
		ReadOnly:   o.admin.by == nil,
		Source:     o.opt.Source,
		Context:    o.opt.Context,
		Now:        time.Now().UnixMilli(),
		Run:        model.Running,
		Connection: o.conn.status(o.opt.Conn),
		Controller: o.controller.status(o.cluster),
		Progress:   o.progress.Load(),
		View:       o.view(),
		Brokers:    o.brokers,
		History:    o.recorder.history.Snapshot(),
		Notices:    o.out.notices,
		Alert:      o.controller.alert(o.cluster),
		Migration:  o.migration.reported,
		Following:  o.following.summary(o.deletions.followed),
		Edges:      o.following.edges,
	}
	o.admin.Attach(&f)
	if o.opt.Journal != nil {
		f.Journal = o.opt.Journal()
	}
	return f
}

// view returns the topics and brokers for a frame. It is empty until all znodes have been read: half a cluster
// would mislead, and after each Freeze the cluster has to copy every partition that it changes.
func (o *Observer) view() *model.View {
	if !o.conn.isLoaded() {
		return &model.View{}
	}
	return o.cluster.Freeze()
}
