package observe

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A deletionWatch tracks all topic deletions in progress and reports each change in their status.
// It keeps one Deletion per topic. Times are in Unix milliseconds.
type deletionWatch struct {
	cluster *state.Cluster
	report  func(status DeletionStatus, now int64)

	followed map[string]*Deletion
	touched  map[string]bool // topics that have changed since the last pollDue
	gone     map[string]goneTopic
	// enabledEpoch is the last controller epoch in which a deletion was seen to advance, which proves
	// delete.topic.enable=true for that controller. What one Deletion learns of it is passed to the others.
	enabledEpoch int32
}

// A goneTopic records a topic that disappeared before any deletion request was seen. A fast
// deletion can finish before kstate reads the request, so kstate may see the request late or see
// only its removal.
type goneTopic struct{ czxid, at int64 }

// lateRequestMillis is how long a goneTopic is remembered.
const lateRequestMillis = 5_000

func newDeletionWatch(cluster *state.Cluster, report func(DeletionStatus, int64)) deletionWatch {
	return deletionWatch{cluster: cluster, report: report,
		followed: map[string]*Deletion{}, touched: map[string]bool{}, gone: map[string]goneTopic{}}
}

// followExisting starts tracking the deletions that were requested before kstate started.
func (d *deletionWatch) followExisting(now int64) {
	for topic := range d.cluster.View().TopicsToBeDeleted.All() {
		d.follow(topic, now)
	}
}

func (d *deletionWatch) follow(topic string, now int64) {
	if d.followed[topic] != nil {
		return
	}
	czxid := d.cluster.TopicCzxid(topic)
	if czxid == 0 {
		czxid = d.gone[topic].czxid
	}
	delete(d.gone, topic)
	f := FollowDeletion(topic, czxid, d.cluster, now)
	if !f.Status().State.Over() {
		d.followed[topic] = f
	}
	d.report(f.Status(), now)
}

// noteTopicRemoved remembers a removed topic in case its deletion request is seen later. It must be
// called before the removal is applied to the cluster, while the topic's czxid is still known.
func (d *deletionWatch) noteTopicRemoved(topic string, now int64) {
	if czxid := d.cluster.TopicCzxid(topic); czxid != 0 && d.followed[topic] == nil {
		d.gone[topic] = goneTopic{czxid, now}
	}
}

// noteChange updates the tracked deletions after a znode change. It reports the start and end of a
// deletion immediately. For other changes, which can arrive by the thousand, it only flags the
// topic so that the next pollDue polls it.
func (d *deletionWatch) noteChange(ref model.ZnodeRef, missing bool, now int64) {
	switch ref.Kind {
	case model.DeleteTopicZnode:
		if _, unexplained := d.gone[ref.Topic]; !missing || unexplained {
			d.follow(ref.Topic, now)
			return
		}
		if f := d.followed[ref.Topic]; f != nil {
			d.poll(ref.Topic, f, now)
		}
	case model.TopicZnode:
		if f := d.followed[ref.Topic]; f != nil {
			d.poll(ref.Topic, f, now)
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

// pollDue polls the deletions whose znodes have changed or whose status may change over time.
func (d *deletionWatch) pollDue(now int64) {
	for _, topic := range slices.Sorted(maps.Keys(d.followed)) {
		f := d.followed[topic]
		if d.touched[topic] || f.Status().State == DeletionRunning || f.Status().State == DeletionRetrying {
			d.poll(topic, f, now)
		}
	}
	clear(d.touched)
	maps.DeleteFunc(d.gone, func(_ string, g goneTopic) bool { return now-g.at > lateRequestMillis })
}

func (d *deletionWatch) poll(topic string, f *Deletion, now int64) {
	f.enabledEpoch = max(f.enabledEpoch, d.enabledEpoch)
	st, changed := f.Poll(d.cluster, now)
	d.enabledEpoch = f.enabledEpoch
	if !changed {
		return
	}
	if st.State.Over() {
		delete(d.followed, topic)
	}
	d.report(st, now)
}

func (d *deletionWatch) isFollowed(topic string) bool { return d.followed[topic] != nil }

// reportDeletion reports a deletion's new status. It shows no notice for a deletion requested from
// this dashboard, because the plan already shows its progress.
func (o *Observer) reportDeletion(st DeletionStatus, now int64) {
	o.changeRecorder.NoteDeletion(o.cluster, st.Topic, st.State == DeletionDropped)
	level, mark := model.Info, ""
	if st.State == DeletionWaiting || st.State == DeletionRetrying || st.State.Over() && st.State != DeletionDone {
		level = model.Warn
	}
	if st.Inferred {
		mark = "~ "
	}
	isLeftToFindings := o.opt.Judged != nil && st.BlockedBy != nil // those of a dashboard know more than the znodes
	if !o.admin.ownDeletions[st.Topic] && !isLeftToFindings {
		o.out.notify(level, mark+st.Text())
	}
	o.out.emit(Event{Type: DeletionEvent, At: now, What: st.Text(), Topic: st.Topic, State: string(st.State), Reason: st.Why, BlockedBy: st.BlockedBy, Evidence: evidence(st.Inferred)})
}
