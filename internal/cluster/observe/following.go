package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// A shadowLink connects an Observer to its shadow, a read-only controller that runs in its own
// goroutine and infers the real controller's steps from the znodes. The link stores the shadow's
// latest status. The dashboard marks inferred state with "~".
type shadowLink struct {
	shadow         *shadow.Shadow
	updatesReady   chan struct{} // receives a value when the shadow has updates
	status         shadow.Status
	edges          model.Edges // its latest state transitions, which the graphs highlight
	announcedEpoch int32       // the controller epoch that the operator was last told is followed
}

func newShadowLink(opt *Options) shadowLink {
	bell := make(chan struct{}, 1)
	ring := func() {
		select {
		case bell <- struct{}{}:
		default:
		}
	}
	return shadowLink{
		shadow:       shadow.New(shadow.Options{After: opt.Judged, Started: opt.Settled, Bell: ring}),
		updatesReady: bell,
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
	return func() { cancel(); <-ended }
}

// takeUpdates returns the pending updates from the shadow controller. It emits an event if the
// shadow has started or stopped following the real controller.
func (l *shadowLink) takeUpdates(out *reporter) shadow.Updates {
	news, status := l.shadow.Take()
	if status.Following != l.status.Following {
		e := Event{Type: FollowingEvent, At: time.Now().UnixMilli(), What: "on", Term: &status.Epoch}
		if !status.Following {
			e.What = "off"
			e.Reason = status.Why
		}
		out.emit(e)
	}
	l.status = status
	for i := range news.Records {
		l.edges.Take(&news.Records[i])
	}
	out.markDirty()
	return news
}

// reportNotices forwards notices from the shadow controller to the operator. If the shadow has
// started following the real controller, that is announced last, so that it supersedes any earlier
// failure notice.
func (l *shadowLink) reportNotices(out *reporter, news *shadow.Updates) {
	if news.BrokeOff {
		l.announcedEpoch = 0
	}
	for _, n := range news.Notices {
		out.notify(n.Level, "~ "+n.Text)
		out.emit(Event{Type: NoticeEvent, At: n.At, What: n.Text, Evidence: "inferred"})
	}
	if l.status.Following && l.status.Epoch != l.announcedEpoch {
		l.announcedEpoch = l.status.Epoch
		out.notify(model.Info, fmt.Sprintf("kstate is following the controller (epoch %d); inferred state is marked with ~", l.status.Epoch))
	}
}

// evidenceOf returns the Event.Evidence value for a state transition of tp. An inferred transition
// is marked "diverged" if the real controller has previously changed the partition in a way that
// kstate didn't predict.
func (l *shadowLink) evidenceOf(r *model.Record, tp model.TopicPartition) string {
	if r.Inferred && len(l.status.Diverged) > 0 {
		subject := tp.String()
		if slices.ContainsFunc(l.status.Diverged, func(d shadow.Divergence) bool { return d.Subject == subject }) {
			return "diverged"
		}
	}
	return evidence(r.Inferred)
}

// takeShadowUpdates records and reports the pending updates from the shadow controller.
func (o *Observer) takeShadowUpdates() {
	news := o.shadowLink.takeUpdates(&o.out)
	for i := range news.Records {
		o.record(news.Records[i])
		o.emitTransition(&news.Records[i])
	}
	o.reportDivergences(news.Divergences)
	o.shadowLink.reportNotices(&o.out, &news)
}

// reportDivergences reports unexpected writes by the real controller. It emits an event for each
// write but shows a notice only for the last.
func (o *Observer) reportDivergences(list []shadow.Divergence) {
	for _, d := range list {
		o.out.emit(Event{Type: DivergedEvent, At: d.At, What: d.Text, Topic: d.Topic, Subject: d.Subject, Evidence: "diverged"})
	}
	if n := len(list); n > 0 {
		d := list[n-1]
		level, text := model.Warn, "~ the controller did something unexpected with "+d.Subject+": "+d.Text
		if o.mayPredate24() {
			level, text = model.Info, "~ this controller may be older than Kafka 2.4, and handles "+d.Subject+" in its own way: "+d.Text
		}
		if n > 1 {
			text += fmt.Sprintf(" (and %d more)", n-1)
		}
		o.out.notify(level, text)
	}
}

// mayPredate24 reports whether the cluster could be running a release older than Kafka 2.4. Those
// releases handle reassignments and deletions differently from kstate's shadow controller.
func (o *Observer) mayPredate24() bool {
	return !state.InferTree(&o.tree).Release().Has(model.IBP_2_4_IV0)
}

// divergenceShown is for how long the screen counts a divergence. The log keeps it.
const divergenceShown = 30 * time.Second

// summary returns the shadow controller's status and the progress of the given deletions, for
// display on the dashboard.
func (l *shadowLink) summary(deletions map[string]*Deletion) *model.Following {
	st := &l.status
	f := &model.Following{On: st.Following, Why: st.Why, Deletions: map[string]model.DeletionProgress{}}
	for _, d := range st.Diverged {
		if time.Since(time.UnixMilli(d.At)) < divergenceShown {
			f.Diverged++
		}
	}
	for topic, d := range deletions {
		p := model.DeletionProgress{State: string(d.status.State), Why: d.status.Why}
		if counts, ok := st.Deleting[topic]; ok && st.Following {
			p.Replicas = &counts
		}
		f.Deletions[topic] = p
	}
	return f
}
