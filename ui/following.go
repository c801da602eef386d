package ui

import (
	"kstate/model"
	"kstate/ui/internal/graph"
)

// following is what the graphs, the deletion queue and the steps tell about: the whole cluster, and in
// the Step view one topic.
type following struct {
	cluster   story
	own       story // of the followed topic; its topic is empty if there is none
	deletions deletionLog

	chosen bool // by the operator, so a new deletion does not take its place
	queued int  // deletionLog.queued at the last frame

	inferred struct { // the last result of inferredTopic, and what it was made from
		moment, changed int
		from, topic     *model.Topic
	}
}

func (w *following) topic() string { return w.own.topic }

// story is that of what is followed.
func (w *following) story() *story {
	if w.topic() == "" {
		return &w.cluster
	}
	return &w.own
}

// follow turns to a topic, or with "" to the whole cluster.
func (w *following) follow(f *model.Frame, topic string, chosen bool) {
	if w.chosen = chosen; topic != w.topic() {
		w.own, w.inferred.moment = story{topic: topic}, -1
	}
	if topic != "" {
		w.own.update(f.History)
	}
}

// restart forgets what was read, because another history begins. The topic stays if the new cluster has it.
func (w *following) restart() {
	*w = following{own: story{topic: w.topic()}, chosen: w.chosen && w.topic() != ""}
}

// lingerMillis is for how long a deletion that has ended stays on the screen, if something else happens.
const lingerMillis = 10_000

// update reads a new frame. A deletion that begins is followed, unless the operator is busy with something else.
func (w *following) update(f *model.Frame) {
	if f.Past == nil && f.History.End() < w.cluster.read { // another history
		w.restart()
	}
	w.cluster.update(f.History)
	w.deletions.update(f.History)
	w.follow(f, w.topic(), w.chosen)
	began, v := w.deletions.queued != w.queued, f.Cluster()
	w.queued = w.deletions.queued
	first, waiting := v.TopicsToBeDeleted.After("")
	switch {
	case began && f.Past == nil && !(w.chosen && v.KnowsTopic(w.topic())):
		w.follow(f, w.deletions.newest, false)
	case w.topic() == "" && waiting && !w.chosen:
		w.follow(f, first, false)
	case w.isOver(f):
		w.follow(f, "", false)
	}
}

// isOver tells that the followed topic is gone, and the controller has turned to something else.
func (w *following) isOver(f *model.Frame) bool {
	if w.topic() == "" || f.Past != nil || f.View == nil || f.View.KnowsTopic(w.topic()) {
		return false
	}
	if w.deletions.topics[w.topic()] == nil || len(w.own.phases) == 0 { // there is nothing to tell about it
		return f.Controller.Self && f.At == nil
	}
	_, moves := graph.TransitionOf(f.At)
	lingered := f.Now-w.own.phases[len(w.own.phases)-1].at > lingerMillis
	return moves && f.Run == model.Paused || w.cluster.changed > w.own.changed && (lingered || !f.Mode.Beside())
}

// states is a topic with the states that the controller has at the moment of a frame; nil if it is gone.
func (w *following) states(f *model.Frame, topic string) (t *model.Topic, inferred bool) {
	if f.Cluster().KnowsTopic(topic) {
		t = f.View.Topic(topic)
	}
	if !f.Mode.Beside() || topic != w.topic() {
		return t, false
	}
	c := &w.inferred
	n := min(f.Moment(), w.own.changed+1) // later records are about other topics
	if c.moment != n || c.changed != w.own.changed || c.from != t {
		c.moment, c.changed, c.from, c.topic = n, w.own.changed, t, inferredTopic(f, &w.own, w.deletions.topics[topic])
	}
	if c.topic != nil {
		return c.topic, true
	}
	return t, false
}

// deletion is that of a topic, see deletionLog.deletionOf.
func (w *following) deletion(f *model.Frame, topic string) (deletion, bool) {
	t, inferred := w.states(f, topic)
	return w.deletions.deletionOf(f, topic, t, inferred)
}

// census counts the members of each state, in a topic or with "" in the cluster.
func (w *following) census(f *model.Frame, topic string) census {
	if f.View == nil || f.Unaware() {
		return census{}
	}
	if topic == "" {
		return census{partitions: f.View.PartitionCounts, replicas: f.View.ReplicaCounts, known: true}
	}
	if x, ok := w.deletion(f, topic); ok && x.census.known {
		return x.census
	}
	if t, _ := w.states(f, topic); t != nil {
		return census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, known: true}
	}
	return census{known: true}
}
