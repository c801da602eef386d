package story

import (
	"slices"

	"kstate/model"
)

// Following is what the graphs, the deletion queue and the steps tell about: the whole cluster, and in
// the Step view one topic.
type Following struct {
	Cluster   Story
	own       Story // of the followed topic; its topic is empty if there is none
	deletions deletionLog
	elections electionLog
	requests  requestLog

	chosen  bool // by the operator, so a new deletion does not take its place
	existed bool // the followed topic, in a frame of the present
	queued  int  // deletionLog.queued at the last frame

	inferred map[string]inference // by topic
}

// inference is a result of inferredTopic, and what it was made from.
type inference struct {
	moment, changed int
	from, topic     *model.Topic
}

func (w *Following) Topic() string { return w.own.Topic }

// Story is that of what is followed.
func (w *Following) Story() *Story {
	if w.Topic() == "" {
		return &w.Cluster
	}
	return &w.own
}

// Follow turns to a topic, or with "" to the whole cluster.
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

// Requested is the record at which the followed deletion begins; 0 if none is followed.
func (w *Following) Requested() int {
	if x := w.deletions.topics[w.Topic()]; x != nil && x.first >= w.own.From {
		return x.requested
	}
	return w.own.From
}

// Vanished tells that an observer has seen the followed topic's znode go. The steps of that may never be known.
func (w *Following) Vanished(f *model.Frame) bool {
	return w.existed && f.Mode.Beside() && f.Past == nil && !f.Cluster().KnowsTopic(w.Topic())
}

// AwaitDeletion follows a topic whose deletion is about to be requested.
func (w *Following) AwaitDeletion(f *model.Frame, topic string) {
	if !f.Cluster().IsQueued(topic) {
		w.tell(topic, f.History.End())
	}
	w.Follow(f, topic, false)
}

func (w *Following) tell(topic string, from int) {
	w.existed = w.existed && topic == w.Topic()
	w.own, w.inferred = Story{Topic: topic, From: from}, nil
}

// Restart forgets what was read, because another history begins. The topic stays if the new cluster has it.
func (w *Following) Restart() {
	*w = Following{own: Story{Topic: w.Topic()}, chosen: w.chosen && w.Topic() != ""}
}

// lingerMillis is for how long a deletion that has ended stays on the screen, if something else happens.
const lingerMillis = 10_000

// Update reads a new frame. A deletion that begins is followed, unless the operator is busy with something else.
func (w *Following) Update(f *model.Frame) {
	if f.Past == nil && f.History.End() < w.Cluster.read { // another history
		w.Restart()
	}
	w.requests.update(f.History)
	w.elections.update(f.History, &w.requests)
	w.Cluster.update(f.History, &w.elections)
	w.deletions.update(f.History)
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
	blocked := v.TopicsIneligibleForDeletion.Has(topic) || v.IsQueued(topic) && FoundAbout(f.Attention, topic).Waits != nil
	if f.Past != nil || !blocked {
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

// Election is the last one of the request at the moment of a frame. It is nil if there is none, or a deletion is
// followed. Where the history shows no requests, it is that of the last or the next phase.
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

// FollowsDeletion tells that the followed topic is being deleted, or was.
func (w *Following) FollowsDeletion(f *model.Frame) bool {
	return w.Topic() != "" && (w.own.From > 0 || f.Cluster().IsQueued(w.Topic()))
}

// States is a topic with the states that the controller has at the moment of a frame; nil if it is gone.
func (w *Following) States(f *model.Frame, topic string) (t *model.Topic, inferred bool) {
	if f.Cluster().KnowsTopic(topic) {
		t = f.View.Topic(topic)
	}
	if isGoneNow(f, topic) {
		return nil, false
	}
	of := &w.own
	if topic != w.Topic() {
		of = &w.Cluster
	}
	if !f.Mode.Beside() || topic != w.Topic() && !w.infersToo(f, topic) {
		return t, false
	}
	n := min(f.Moment(), of.changed+1) // later records are about other topics
	c, known := w.inferred[topic]
	if !known || c.moment != n || c.changed != of.changed || c.from != t {
		c = inference{n, of.changed, t, inferredTopic(f, of, topic, w.deletions.topics[topic])}
		if w.inferred == nil || len(w.inferred) > 2*mostDeparted {
			w.inferred = map[string]inference{}
		}
		w.inferred[topic] = c
	}
	if c.topic != nil {
		return c.topic, true
	}
	return t, false
}

// wasUnderWay tells that a frame of the past is among the steps of a deletion by another controller. Those are worked
// out after its writes, so the znodes of that frame may no longer have the topic.
func (w *Following) wasUnderWay(f *model.Frame, topic string) bool {
	x, n := w.deletions.topics[topic], f.Moment()
	return f.Past != nil && f.Mode.Beside() && x != nil && x.queued < n && n <= x.deleted
}

// infersToo tells that the states of a topic are inferred, although it is not followed.
func (w *Following) infersToo(f *model.Frame, topic string) bool {
	return w.wasUnderWay(f, topic) && (len(w.deletions.topics) <= mostDeparted || !f.Cluster().KnowsTopic(topic))
}

// mostDeparted limits the work of a frame: the states of each of these deletions have to be inferred.
const mostDeparted = 8

// Departed are the deletions that belong in the queue although the frame does not have them there: the followed one,
// and those that the znodes are ahead of. more counts those of the latter that are left out.
func (w *Following) Departed(f *model.Frame) (list []Deletion, more int) {
	var topics []string
	if f.Past != nil && f.Mode.Beside() {
		for topic := range w.deletions.topics {
			if topic != w.Topic() && w.wasUnderWay(f, topic) && !f.Cluster().KnowsTopic(topic) {
				topics = append(topics, topic)
			}
		}
	}
	slices.Sort(topics)
	more = max(0, len(topics)-mostDeparted)
	for _, topic := range slices.Concat([]string{w.Topic()}, topics[:len(topics)-more]) {
		if x, ok := w.Deletion(f, topic); ok && !f.Cluster().IsQueued(topic) {
			list = append(list, x)
		}
	}
	return list, more
}

// Deletion is that of a topic, see deletionLog.deletionOf.
func (w *Following) Deletion(f *model.Frame, topic string) (Deletion, bool) {
	t, inferred := w.States(f, topic)
	return w.deletions.deletionOf(f, topic, t, inferred)
}

// Census counts the members of each state, in a topic or with "" in the cluster.
func (w *Following) Census(f *model.Frame, topic string) Census {
	if a := f.Attention; f.OnStandby() && topic == "" && a != nil && a.View != nil && a.Unknown == "" {
		// The controller's memory is empty, but the findings come with what the znodes show.
		return Census{partitions: a.View.PartitionCounts, replicas: a.View.ReplicaCounts, Known: true}
	}
	if f.View == nil || f.Unaware() {
		return Census{}
	}
	if topic == "" {
		return w.clusterCensus(f)
	}
	if x, ok := w.Deletion(f, topic); ok && x.Census.Known {
		return x.Census
	}
	if t, _ := w.States(f, topic); t != nil {
		c := Census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, Known: true}
		if topic == w.Topic() {
			w.undoInferred(f, &w.own, &c)
		}
		return c
	}
	return Census{Known: true}
}

// clusterCensus counts each topic as its own Census does. The znodes don't show the states of a deletion.
func (w *Following) clusterCensus(f *model.Frame) Census {
	c := Census{partitions: f.View.PartitionCounts, replicas: f.View.ReplicaCounts, Known: true}
	if !f.Mode.Beside() {
		return c
	}
	w.undoInferred(f, &w.Cluster, &c)
	for topic := range w.deletions.topics {
		if !f.View.IsQueued(topic) || !f.View.KnowsTopic(topic) {
			continue
		}
		own, t := w.Census(f, topic), f.View.Topic(topic)
		for state, n := range own.partitions {
			c.partitions[state] += n - t.PartitionCounts[state]
		}
		for state, n := range own.replicas {
			c.replicas[state] += n - t.ReplicaCounts[state]
		}
	}
	departed, _ := w.Departed(f)
	for _, x := range departed {
		if x.Stage != Deleted && !f.View.KnowsTopic(x.Topic) {
			c.add(&x.Census)
		}
	}
	return c
}

// undoInferred takes back what the znodes of a past moment are ahead of its steps. The steps of another controller are
// inferred after its writes were seen. The states of a deletion are worked out by States.
func (w *Following) undoInferred(f *model.Frame, s *Story, c *Census) {
	if f.Past == nil || !f.Mode.Beside() || s.seen == 0 || f.History.Record(f.Past.Record).Step == nil {
		return
	}
	_, next := s.Around(f)
	first := s.Done(f)
	for i := first; i < min(len(s.Phases), first+mostUndone) && s.Phases[i].seen == s.Phases[first].seen; i++ {
		p := &s.Phases[i]
		if i == first {
			p = &next
		}
		if x := w.deletions.topics[p.Member.Subject.Topic]; x == nil || p.First < x.first || p.First > x.deleted {
			c.Undo(p.Edges...)
		}
	}
}

// mostUndone limits the work of a frame.
const mostUndone = 1000
