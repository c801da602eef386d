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

// shadowLink connects an Observer to its shadow: a second controller, which runs in its own goroutine, writes nothing,
// and infers the real controller's steps from the znodes. The link keeps what the shadow has last said. On the
// screen, "~" marks what is inferred.
type shadowLink struct {
	shadow         *shadow.Shadow
	bell           chan struct{} // gets a value when the shadow has news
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
		shadow: shadow.New(shadow.Options{After: opt.Judged, Started: opt.Settled, Bell: ring}),
		bell:   bell,
		status: shadow.Status{Why: "the cluster is being read"},
	}
}

// start runs the shadow beside the loop until stop is called.
func (l *shadowLink) start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		l.shadow.Run(ctx)
	}()
	return func() { cancel(); <-ended }
}

// takeUpdates returns what the shadow has found out, and reports if it has begun or ceased to follow the controller.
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

// reportNotices passes the shadow's notices on. That a controller is followed is said last, so that it supersedes an
// earlier notice of failure.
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

// evidenceOf is how sure a transition is. It is "diverged" if the controller has done
// something unexpected with the partition before.
func (l *shadowLink) evidenceOf(r *model.Record, tp model.TopicPartition) string {
	if r.Inferred && len(l.status.Diverged) > 0 {
		subject := tp.String()
		if slices.ContainsFunc(l.status.Diverged, func(d shadow.Divergence) bool { return d.Subject == subject }) {
			return "diverged"
		}
	}
	return evidence(r.Inferred)
}

// takeShadowUpdates records and reports all that the shadow has found out.
func (o *Observer) takeShadowUpdates() {
	news := o.following.takeUpdates(&o.out)
	for i := range news.Records {
		o.record(news.Records[i])
		o.emitTransition(&news.Records[i])
	}
	o.reportDivergences(news.Divergences)
	o.following.reportNotices(&o.out, &news)
}

// reportDivergences reports writes that Kafka's controller would not make: each as an event, and the last as a notice.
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

// mayPredate24 tells whether nothing shows that the cluster has Kafka 2.4 or newer. Older controllers
// move and delete in other steps than the shadow does.
func (o *Observer) mayPredate24() bool {
	return !state.InferTree(&o.tree).Release().Has(model.IBP_2_4_IV0)
}

// divergenceShown is for how long the screen counts a divergence. The log keeps it.
const divergenceShown = 30 * time.Second

// summary returns, for a frame, how well the controller is followed and how far the given deletions are.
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
