package story

import (
	"slices"

	"kstate/model"
)

// A Following tracks the controller's progress across the whole cluster. It can also track one
// topic in particular, called the followed topic. It supplies the data for the state diagrams, the
// deletion queue and the Step view.
type Following struct {
	Cluster   Story
	own       Story // of the followed topic; its topic is empty if there is none
	deletions deletionLog
	elections electionLog
	requests  requestLog

	chosen  bool // by the operator, so a new deletion does not take its place
	existed bool // the followed topic, in a frame of the present
	queued  int  // deletionLog.queued at the last frame
}

func (w *Following) Topic() string { return w.own.Topic }

// Story returns the followed topic's story, or the cluster's if no topic is followed.
func (w *Following) Story() *Story {
	if w.Topic() == "" {
		return &w.Cluster
	}
	return &w.own
}

// Follow starts following the given topic, or the whole cluster if the name is "". Pass true as the
// last argument if the operator selected the topic. This stops Update from switching to another
// topic when a deletion starts.
func (w *Following) Follow(f *model.Frame, topic string, chosen bool) {
	w.chosen = chosen
	if topic != w.Topic() {
		w.tell(topic, 0)
	}
	if x := w.deletions.topics[topic]; x != nil && x.first > w.own.From { // what came before is not part of the deletion
		w.tell(topic, x.first)
	}
	if topic != "" {
		w.own.update(f.History, &w.elections)
	}
	w.existed = w.existed || f.Past == nil && f.Cluster().KnowsTopic(topic)
}

// Requested returns the history record number at which the followed topic's deletion begins, or 0
// if no deletion is being followed.
func (w *Following) Requested() int {
	if x := w.deletions.topics[w.Topic()]; x != nil && x.first >= w.own.From {
		return x.requested
	}
	return w.own.From
}

// Vanished reports whether the followed topic has disappeared from ZooKeeper. It can be true only
// while kstate is observing another controller, because kstate may never learn the steps of that
// controller's deletions.
func (w *Following) Vanished(f *model.Frame) bool {
	return w.existed && f.Mode.Beside() && f.Past == nil && !f.Cluster().KnowsTopic(w.Topic())
}

// AwaitDeletion starts following a topic whose deletion is about to be requested.
func (w *Following) AwaitDeletion(f *model.Frame, topic string) {
	if !f.Cluster().IsQueued(topic) {
		w.tell(topic, f.History.End())
	}
	w.Follow(f, topic, false)
}

func (w *Following) tell(topic string, from int) {
	w.existed = w.existed && topic == w.Topic()
	w.own = Story{Topic: topic, From: from}
}

// Restart discards everything read so far, in preparation for a new history. The followed topic is
// kept in case the new cluster also has it.
func (w *Following) Restart() {
	*w = Following{own: Story{Topic: w.Topic()}, chosen: w.chosen && w.Topic() != ""}
}

// lingerMillis is for how long a deletion that has ended stays on the screen, if something else happens.
const lingerMillis = 10_000

// Update reads the new records in f. When a topic deletion starts, Update begins following that
// topic. It doesn't switch if the operator has chosen another topic or is viewing the past.
func (w *Following) Update(f *model.Frame) {
	if f.Past == nil && f.History.End() < w.Cluster.read { // another history
		w.Restart()
	}
	w.requests.update(f.History)
	w.elections.update(f.History, &w.requests)
	w.Cluster.update(f.History, &w.elections)
	w.deletions.update(f.History)
	if x := w.deletions.underWay(w.Topic()); x != nil && isCancelled(f, w.Topic()) {
		w.deletions.abandon(w.Topic())
	}
	w.Follow(f, w.Topic(), w.chosen)
	began, v := w.deletions.queued != w.queued, f.Cluster()
	w.queued = w.deletions.queued
	first, waiting := v.TopicsToBeDeleted.After("")
	switch {
	case began && f.Past == nil && !(w.chosen && v.KnowsTopic(w.Topic())):
		w.Follow(f, w.deletions.newest, false)
	case slices.Contains(w.deletions.abandoned, w.Topic()):
		w.Follow(f, "", false)
	case w.Topic() == "" && waiting && !w.chosen && !w.givesWay(f, first):
		w.Follow(f, first, false)
	case w.isOver(f):
		w.Follow(f, "", false)
	}
	if !w.chosen && w.givesWay(f, w.Topic()) {
		w.Follow(f, "", false)
	}
}

// isOver tells that the followed topic is gone, and the controller has turned to something else.
func (w *Following) isOver(f *model.Frame) bool {
	if w.Topic() == "" || f.Past != nil || f.View == nil || f.View.KnowsTopic(w.Topic()) {
		return false
	}
	if w.deletions.topics[w.Topic()] == nil || len(w.own.Phases) == 0 { // there is nothing to tell about it
		return f.Controller.Self && f.At == nil
	}
	acts := (&model.Record{Step: f.At}).IsEffect()
	lingered := f.Now-w.own.Phases[len(w.own.Phases)-1].At > lingerMillis
	return acts && f.Run == model.Paused || w.Cluster.changed > w.own.changed && (lingered || !f.Mode.Beside())
}

// givesWay tells that the deletion of a topic is blocked, and that a later request has the controller's attention. A
// broker's return does not count, as the deletion may go on with it.
func (w *Following) givesWay(f *model.Frame, topic string) bool {
	v := f.Cluster()
	isHalted := v.TopicsIneligibleForDeletion.Has(topic) || FoundAbout(f.Attention, topic).Waits != nil
	if f.Past != nil || !v.IsQueued(topic) || !isHalted {
		return false
	}
	r, x := w.Request(f), w.deletions.topics[topic]
	switch {
	case r == nil || r.Kind == OtherWork || r.Kind == BrokerStarts:
		return false
	case r.Kind == BrokerFails && r.Brokers == nil: // until the registrations are read, it may be a start
		return false
	case r.Kind == ChangesISRs:
		return w.Topic() == ""
	}
	return x == nil || r.First > max(x.first, x.blocked)
}

// Election returns the election to display for frame f, or nil if there is none. This is the latest
// election in the current Request. If there is no Request, Election looks in the phases just before
// and after f. It always returns nil while the followed topic is being deleted or has been deleted.
func (w *Following) Election(f *model.Frame) *Election {
	e := w.elections.at(f.Moment())
	if e == nil || e.Incidental || w.FollowsDeletion(f) {
		return nil
	}
	if r := w.Request(f); r != nil && e.first >= r.First {
		return e
	} else if r != nil {
		return nil
	}
	if last, next := w.Cluster.Around(f); last.Election == e || next.Election == e {
		return e
	}
	return nil
}

// FollowsDeletion reports whether the followed topic is being deleted or has been deleted.
func (w *Following) FollowsDeletion(f *model.Frame) bool {
	return w.Topic() != "" && (w.own.From > 0 || f.Cluster().IsQueued(w.Topic()))
}

// Unqueued returns the followed topic's deletion if the topic is not in the controller's deletion
// queue. This is the case before the topic is queued and after it leaves the queue. The result is a
// one-element slice in that case, and nil otherwise.
func (w *Following) Unqueued(f *model.Frame) []Deletion {
	if x, ok := w.Deletion(f, w.Topic()); ok && !f.Cluster().IsQueued(x.Topic) {
		return []Deletion{x}
	}
	return nil
}

// Census returns the number of partitions and replicas in each state for topic, or for the whole
// cluster if topic is "".
func (w *Following) Census(f *model.Frame, topic string) Census {
	if a := f.Attention; f.OnStandby() && topic == "" && a != nil && a.View != nil && a.Unknown == "" {
		// The controller's memory is empty, but the findings come with what the znodes show.
		return Census{partitions: a.View.PartitionCounts, replicas: a.View.ReplicaCounts, Known: true}
	}
	if f.View == nil || f.Unaware() {
		return Census{}
	}
	if topic == "" {
		c := Census{partitions: f.View.PartitionCounts, replicas: f.View.ReplicaCounts, Known: true}
		c.doubted = f.View.DoubtedDeletions.Len() > 0
		w.undoInferred(f, &w.Cluster, &c)
		return c
	}
	isOfLogs := f.Past != nil && f.Past.NoZnodes // which have states of their own
	if x, ok := w.Deletion(f, topic); ok && (x.Census.Known || !isOfLogs) {
		return x.Census
	}
	if t := f.View.Topic(topic); f.View.KnowsTopic(topic) {
		c := Census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, Known: true}
		if topic == w.Topic() {
			w.undoInferred(f, &w.own, &c)
		}
		return c
	}
	return Census{Known: true}
}

// undoInferred takes back what the znodes of a past moment are ahead of its steps. The steps of another controller are
// inferred after its writes were seen. The view has a deletion's states of that moment already.
func (w *Following) undoInferred(f *model.Frame, s *Story, c *Census) {
	if f.Past == nil || !f.Mode.Beside() || s.seen == 0 || f.History.Record(f.Past.Record).Step == nil {
		return
	}
	_, next := s.Around(f)
	first := s.Done(f)
	for i := first; i < min(len(s.Phases), first+maxUndone) && s.Phases[i].seen == s.Phases[first].seen; i++ {
		p := &s.Phases[i]
		if i == first {
			p = &next
		}
		topic := p.Member.Subject.Topic
		x := w.deletions.topics[topic]
		isOfDeletion := x != nil && x.first <= p.First && p.First <= x.deleted
		if !isOfDeletion && !f.View.InferredDeletions.Has(topic) {
			c.Undo(p.Edges...)
		}
	}
}

// maxUndone limits the work of a frame.
const maxUndone = 1000
