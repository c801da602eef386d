package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/shadow"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A shadowLink connects an Observer to its shadow, a read-only controller that runs in its own
// goroutine and infers the real controller's steps from the znodes. The link stores the shadow's
// latest status. The dashboard marks inferred state with "~".
//
// The shadow is "following" while it can keep track of the real controller. A "divergence" is a
// partition state write that Kafka's controller, as kstate models it, would never have made.
type shadowLink struct {
	shadow       *shadow.Shadow
	updatesReady chan struct{} // receives a value when the shadow has updates

	status          shadow.Status
	lastReplicaEdge *history.ReplicaEdge // the latest transition of a replica
	announcedEpoch  int32                // the controller epoch that the operator was last told is followed, or 0
}

func newShadowLink(opt *Options) shadowLink {
	updatesReady := make(chan struct{}, 1)
	signal := func() {
		select {
		case updatesReady <- struct{}{}:
		default: // a signal is already pending
		}
	}

	return shadowLink{
		shadow:       shadow.New(shadow.Options{After: opt.FirstDiagnosis, Started: opt.OnFirstInference, Bell: signal}),
		updatesReady: updatesReady,
		status:       shadow.Status{Why: "the cluster is being read"},
	}
}

// start runs the shadow in a new goroutine until stop is called or ctx is done.
func (l *shadowLink) start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		l.shadow.Run(ctx)
	}()

	return func() {
		cancel()
		<-ended
	}
}

// takeShadowUpdates records and reports the pending updates from the shadow controller.
func (o *Observer) takeShadowUpdates() {
	link := &o.shadowLink
	updates, status := link.shadow.Take()

	link.setStatus(&o.out, status)
	for i := range updates.Records {
		if edge := history.ReplicaEdgeOf(updates.Records[i].Step); edge != nil {
			link.lastReplicaEdge = edge
		}
	}
	o.out.markDirty()

	for i := range updates.Records {
		o.record(updates.Records[i])
		o.emitTransition(&updates.Records[i])
	}
	o.reportDivergences(updates.Divergences)
	link.reportNotices(&o.out, &updates)
}

// setStatus stores the shadow's status. It emits an event if the shadow has started or stopped
// following the real controller.
func (l *shadowLink) setStatus(out *reporter, status shadow.Status) {
	if status.Following != l.status.Following {
		e := Event{Type: FollowingEvent, At: time.Now().UnixMilli(), What: "on", Term: &status.Epoch}
		if !status.Following {
			e.What = "off"
			e.Reason = status.Why
		}
		out.emit(e)
	}
	l.status = status
}

// reportNotices forwards notices from the shadow controller to the operator. If the shadow has
// started following the real controller, that is announced last, so that it supersedes any earlier
// failure notice.
func (l *shadowLink) reportNotices(out *reporter, updates *shadow.Output) {
	for _, notice := range updates.Notices {
		out.notify(notice.Level, "~ "+notice.Text)
		out.emit(Event{Type: NoticeEvent, At: notice.At, What: notice.Text, Evidence: evidenceInferred})
	}

	// After a notice that the shadow has lost track, even the same epoch must be announced again.
	if updates.CannotFollow {
		l.announcedEpoch = 0
	}
	if l.status.Following && l.status.Epoch != l.announcedEpoch {
		l.announcedEpoch = l.status.Epoch
		out.notify(model.Info, fmt.Sprintf(
			"kstate is following the controller (epoch %d); inferred state is marked with ~", l.status.Epoch))
	}
}

// evidenceOf returns the Event.Evidence value for a state transition of tp. An inferred transition
// is marked as diverged if the partition has had a divergence.
func (l *shadowLink) evidenceOf(r *history.Record, tp model.TopicPartition) string {
	if r.Inferred && len(l.status.Diverged) > 0 {
		subject := tp.String()
		if slices.ContainsFunc(l.status.Diverged, func(d shadow.Divergence) bool { return d.Subject == subject }) {
			return evidenceDiverged
		}
	}
	return evidence(r.Inferred)
}

// divergenceDisplayTime is how long the dashboard counts a divergence. It stays in the log after that.
const divergenceDisplayTime = 30 * time.Second

// summary returns the shadow controller's status for display on the dashboard.
func (l *shadowLink) summary() *frame.InferenceStatus {
	summary := &frame.InferenceStatus{On: l.status.Following, Why: l.status.Why}

	for _, d := range l.status.Diverged {
		if time.Since(time.UnixMilli(d.At)) < divergenceDisplayTime {
			summary.Diverged++
		}
	}
	return summary
}
