package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// lookPeriod is how often checks run that depend on the time.
const lookPeriod = time.Second

// following is the shadow of the controller, and what it has reported.
type following struct {
	shadow *shadow.Shadow
	bell   chan struct{}
	status shadow.Status
	edges  model.Edges   // its last transitions
	term   int32         // the last one that was reported
	period time.Duration // see lookPeriod
	looked time.Time
}

func newFollowing(opt *Options) following {
	bell := make(chan struct{}, 1)
	return following{bell: bell, period: lookPeriod, status: shadow.Status{Why: "the cluster is being read"}, shadow: shadow.New(shadow.Options{After: opt.Judged, Started: opt.Settled, Bell: func() {
		select {
		case bell <- struct{}{}:
		default:
		}
	}})}
}

// start runs the shadow beside the loop until stop is called.
func (f *following) start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		f.shadow.Run(ctx)
	}()
	return func() { cancel(); <-ended }
}

// takeShadowNews takes over what the shadow has found out.
func (o *Observer) takeShadowNews() {
	news, status := o.following.shadow.Take()
	was := o.following.status
	if status.Following != was.Following {
		e := Event{Type: FollowingEvent, At: time.Now().UnixMilli(), What: "on", Term: &status.Epoch}
		if !status.Following {
			e.What, e.Reason = "off", status.Why
		}
		o.tell(e)
	}
	o.following.status, o.dirty = status, true
	for i := range news.Records {
		r := &news.Records[i]
		o.following.edges.Take(r)
		o.record(*r)
		o.tellRecord(r)
	}
	for _, d := range news.Divergences {
		o.tell(Event{Type: DivergedEvent, At: d.At, What: d.Text, Topic: d.Topic, Subject: d.Subject, Evidence: "diverged"})
	}
	if n := len(news.Divergences); n > 0 {
		d := news.Divergences[n-1]
		level, text := model.Warn, "~ the controller did something unexpected with "+d.Subject+": "+d.Text
		if o.mayPredate24() {
			level, text = model.Info, "~ this controller may be older than Kafka 2.4, and handles "+d.Subject+" in its own way: "+d.Text
		}
		if n > 1 {
			text += fmt.Sprintf(" (and %d more)", n-1)
		}
		o.notice(level, text)
	}
	if news.BrokeOff {
		o.following.term = 0
	}
	for _, n := range news.Notices {
		o.notice(n.Level, "~ "+n.Text)
		o.tell(Event{Type: NoticeEvent, At: n.At, What: n.Text, Evidence: "inferred"})
	}
	if status.Following && status.Epoch != o.following.term { // last, because the notices may say that it could not
		o.following.term = status.Epoch
		o.notice(model.Info, fmt.Sprintf("kstate follows the controller of epoch %d; what it infers is marked with ~", status.Epoch))
	}
}

// mayPredate24 tells whether nothing shows that the cluster has Kafka 2.4 or newer. Older controllers
// move and delete in other steps than the shadow does.
func (o *Observer) mayPredate24() bool {
	return !state.InferTree(&o.tree).Release().Has(model.IBP_2_4_IV0)
}

// checkRegularly runs the checks that depend on the time, at most once a second.
func (o *Observer) checkRegularly() {
	if !o.synced || o.lost != nil || time.Since(o.following.looked) < o.following.period*9/10 { // tickers are not exact
		return
	}
	o.following.looked = time.Now()
	now := o.following.looked.UnixMilli()
	o.deletions.look(o, now)
	o.forgetDeletions()
	o.remark(o.reorders.End(now))
	o.checkElections(now)
	o.checkStall(now)
	o.checkFlaps(now)
	o.checkMigration(now)
}

// surpriseShown is for how long the screen counts a divergence. The log keeps it.
const surpriseShown = 30 * time.Second

// followed is the part of a frame that says how well the controller can be followed.
func (o *Observer) followed() *model.Following {
	st := &o.following.status
	f := &model.Following{On: st.Following, Why: st.Why, Deletions: map[string]model.DeletionProgress{}}
	for _, d := range st.Diverged {
		if time.Since(time.UnixMilli(d.At)) < surpriseShown {
			f.Diverged++
		}
	}
	for topic, d := range o.deletions.followed {
		p := model.DeletionProgress{State: string(d.status.State), Why: d.status.Why}
		if counts, ok := st.Deleting[topic]; ok && st.Following {
			p.Replicas = &counts
		}
		f.Deletions[topic] = p
	}
	return f
}

// deletions are the topics that are being deleted.
type deletions struct {
	followed map[string]*Deletion
	touched  map[string]bool // topics that have changed since the last look
	gone     map[string]goneTopic
	able     int32 // see Deletion
}

// goneTopic is a topic that vanished without a request to delete it. A quick deletion is
// over before the request has been read, so the request may be seen after it, or only its removal.
type goneTopic struct{ czxid, at int64 }

// markerDelay is how many ms later that can be.
const markerDelay = 5_000

func newDeletions() deletions {
	return deletions{followed: map[string]*Deletion{}, touched: map[string]bool{}, gone: map[string]goneTopic{}}
}

// begin starts with the deletions that the first picture of the tree shows.
func (d *deletions) begin(o *Observer, now int64) {
	for topic := range o.survey.View().TopicsToBeDeleted.All() {
		d.add(o, topic, now)
	}
}

func (d *deletions) add(o *Observer, topic string, now int64) {
	if d.followed[topic] != nil {
		return
	}
	czxid := o.survey.TopicCzxid(topic)
	if czxid == 0 {
		czxid = d.gone[topic].czxid
	}
	delete(d.gone, topic)
	f := FollowDeletion(topic, czxid, o.survey, now)
	if !f.Status().State.Over() {
		d.followed[topic] = f
	}
	o.tellDeletion(f.Status(), now)
}

// goes notes a topic before it leaves the survey.
func (d *deletions) goes(o *Observer, topic string, now int64) {
	if czxid := o.survey.TopicCzxid(topic); czxid != 0 && d.followed[topic] == nil {
		d.gone[topic] = goneTopic{czxid, now}
	}
}

// seen notes a change of a znode that may belong to a deletion.
func (d *deletions) seen(o *Observer, ref model.ZnodeRef, missing bool, now int64) {
	switch ref.Kind {
	case model.DeleteTopicZnode:
		if _, unexplained := d.gone[ref.Topic]; !missing || unexplained {
			d.add(o, ref.Topic, now)
			return
		}
		if f := d.followed[ref.Topic]; f != nil {
			d.lookAt(o, ref.Topic, f, now)
		}
	case model.TopicZnode:
		if f := d.followed[ref.Topic]; f != nil {
			d.lookAt(o, ref.Topic, f, now)
		}
	case model.PartitionStateZnode:
		if d.followed[ref.Topic] != nil {
			d.touched[ref.Topic] = true
		}
	case model.BrokerZnode, model.ControllerEpochZnode:
		for topic := range d.followed {
			d.touched[topic] = true
		}
	}
}

// look checks the deletions that have changed, or whose state may change with time.
func (d *deletions) look(o *Observer, now int64) {
	for _, topic := range slices.Sorted(maps.Keys(d.followed)) {
		f := d.followed[topic]
		if d.touched[topic] || f.Status().State == DeletionRunning || f.Status().State == DeletionRetrying {
			d.lookAt(o, topic, f, now)
		}
	}
	clear(d.touched)
	maps.DeleteFunc(d.gone, func(_ string, g goneTopic) bool { return now-g.at > markerDelay })
}

func (d *deletions) lookAt(o *Observer, topic string, f *Deletion, now int64) {
	f.able = max(f.able, d.able)
	st, changed := f.Look(o.survey, now)
	d.able = f.able
	if !changed {
		return
	}
	if st.State.Over() {
		delete(d.followed, topic)
	}
	o.tellDeletion(st, now)
}

func (o *Observer) tellDeletion(st DeletionStatus, now int64) {
	level, mark := model.Info, ""
	if st.State == DeletionWaiting || st.State == DeletionRetrying || st.State.Over() && st.State != DeletionDone {
		level = model.Warn
	}
	if st.Inferred {
		mark = "~ "
	}
	if !o.admin.deleting[st.Topic] {
		o.notice(level, mark+st.Text())
	}
	o.tell(Event{Type: DeletionEvent, At: now, What: st.Text(), Topic: st.Topic, State: string(st.State), Reason: st.Why, BlockedBy: st.BlockedBy, Evidence: evidence(st.Inferred)})
}
