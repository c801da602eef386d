package model

import (
	"slices"

	"kstate/internal/util/cow"
)

// ZooKeeper shows neither the partition and replica states of a deletion nor two of the three
// deletion sets. For a controller that kstate only observes, the history tracks each deletion by
// applying the inferred steps. It stores states rather than steps, so the data does not grow with
// retries and outlives the records it was derived from.

// deletionStatesGeneration keeps the copy-on-write generations of deletionStates distinct from
// those of any cluster that its topics are added to.
const deletionStatesGeneration = 1 << 62

// deletionStates tracks the progress of an observed controller's topic deletions, up to a given
// history record. It derives the partition and replica states from the controller's inferred steps.
type deletionStates struct {
	*Cluster       // holds only the topics whose deletion is tracked
	znodes   *View // from which their leaders and assignments were last copied
	opening  bool  // the running event has started tracking a deletion
	joining  bool  // that deletion had begun earlier
}

func newDeletionStates() *deletionStates {
	return &deletionStates{Cluster: &Cluster{gen: deletionStatesGeneration}, znodes: noView}
}

// frozenDeletionStates is an immutable copy of deletionStates, taken before the first record of a
// chunk. The zero value tracks no deletions.
type frozenDeletionStates struct {
	view, znodes     *View
	opening, joining bool
}

func (a *deletionStates) freeze() frozenDeletionStates {
	if a == nil || a.TopicsToBeDeleted.Len()+a.TopicsIneligibleForDeletion.Len() == 0 {
		return frozenDeletionStates{}
	}
	return frozenDeletionStates{a.Freeze(), a.znodes, a.opening, a.joining}
}

func (f frozenDeletionStates) thaw() *deletionStates {
	if f.view == nil {
		return newDeletionStates()
	}
	return &deletionStates{f.view.Thaw(), f.znodes, f.opening, f.joining}
}

// foldDeletions applies r to the tracked deletions and returns the approximate number of bytes this added.
func (h *History) foldDeletions(r *Record) int64 {
	if h.deletions == nil && (r.ChangesZnodes() || r.Inferred) { // kstate's own controller has neither
		h.deletions = newDeletionStates()
	}
	if h.deletions == nil {
		return 0
	}
	h.deletions.note(r)
	copied := h.deletions.copied
	h.deletions.copied = 0
	return copied
}

// WithDeletions returns a copy of an observed cluster's current view, adding the inferred state of
// its topic deletions. This state isn't stored in ZooKeeper. It consists of partition states,
// replica states and the topics in each DeletionSet.
//
// The result's InferredDeletions field lists the topics whose deletion kstate could track. If there
// are none, WithDeletions returns the original view.
func (h *History) WithDeletions(znodes *View) *View {
	if h.deletions == nil {
		return znodes
	}
	return h.deletions.addTo(znodes, atPresent)
}

// WithDeletions is like History.WithDeletions, but adds the deletion state from just before record
// n. That record must still be in the history.
func (v HistoryView) WithDeletions(znodes *View, n int) *View {
	a := v.deletions[(n-v.First)/historyChunk].thaw()
	for i := n - n%historyChunk; i < n; i++ {
		a.note(v.Record(i))
	}
	if mark, ok := v.Record(n).Step.(*Mark); ok && mark.Set == ToBeDeleted && mark.On {
		a.note(v.Record(n))
	}
	if a.opening {
		a.undoRestOfEvent(v, n)
	}
	return a.addTo(znodes, inThePast)
}

// undoRestOfEvent corrects the initial states of newly tracked deletions. Those states come from
// znodes that already reflect the event's writes or no longer contain the topic.
func (a *deletionStates) undoRestOfEvent(v HistoryView, n int) {
	end := n
	for end < v.End() && !isEventBoundary(v.Record(end).Step) {
		end++
	}
	for i := end - 1; i >= n; i-- {
		switch s := v.Record(i).Step.(type) {
		case *MovePartition:
			a.movePartition(s.TopicPartition, s.From)
		case *MoveReplica:
			a.moveReplica(s.Replica, s.From)
		}
	}
}

func isEventBoundary(s Step) bool {
	switch s.(type) {
	case *Begin, *End:
		return true
	}
	return false
}

func (a *deletionStates) note(r *Record) {
	if r.Untraced != "" {
		a.close(r.Untraced)
	}
	if isEventBoundary(r.Step) {
		a.opening = false
	}
	switch s := r.Step.(type) {
	case nil:
		a.noteZnodes(r)
	case *Begin:
		if s.Event.Event.State() == StateControllerChange { // the last steps of a term can follow the next election
			a.Reset()
		}
	case *Mark:
		a.mark(s, r.Before)
	case *MovePartition:
		a.movePartition(s.TopicPartition, s.To)
	case *MoveReplica:
		a.moveReplica(s.Replica, s.To)
	case *RefuseReplica:
		if a.opening { // the znodes do not show every first state, such as NewReplica
			a.moveReplica(s.Replica, s.From)
		}
	}
}

// noteZnodes stops tracking the deletions that a znode change makes obsolete. Removing a deletion
// request is not such a change, because the controller keeps the topic queued.
func (a *deletionStates) noteZnodes(r *Record) {
	changed := func(path string, created bool) {
		switch ref := ParsePath(path); {
		case ref.Kind == ControllerEpochZnode:
			a.Reset()
		case ref.Kind == TopicZnode && created:
			a.close(ref.Topic)
		}
	}
	switch seen, ok := r.Input.(*ZnodeSeen); {
	case ok && seen.Missed: // so were the controller's steps
		a.Reset()
	case ok:
		changed(seen.Path, !seen.Gone && seen.Version == 0)
	case r.Changed != nil:
		for _, c := range r.Changed.Changes {
			changed(c.Op.Path, c.Op.Kind == OpCreate)
		}
	}
}

func (a *deletionStates) mark(s *Mark, before *Moment) {
	isQueued := s.Set == ToBeDeleted && s.On
	isResumed := s.Set == IneligibleForDeletion && !s.On // that takes every replica through its states again
	if isQueued || (isResumed && !a.IsQueued(s.Topic)) {
		a.open(s.Topic, before)
		a.joining = !isQueued
	}
	switch {
	case isQueued, !a.IsQueued(s.Topic):
	case s.Set == ToBeDeleted:
		a.close(s.Topic)
	case s.Set == DeletionStarted:
		a.start(s.Topic)
	case s.On:
		a.MarkIneligible(s.Topic, s.Why)
		if a.opening && a.joining { // a broker that is still down may have responded earlier
			a.doubt(s.Topic)
		}
	default:
		a.ClearIneligible(s.Topic)
	}
}

// open starts tracking a topic's deletion, taking the initial states from the znodes. before may be nil.
func (a *deletionStates) open(topic string, before *Moment) {
	znodes := a.znodes
	if before != nil {
		znodes = before.View
	}
	a.close(topic)
	a.AddTopic(topic)
	a.QueueTopicDeletion(topic)
	a.opening = true
	if t := znodes.Topic(topic); t != nil {
		a.PutTopicID(topic, t.ID)
	}
	for n, p := range znodes.Topic(topic).Partitions() {
		tp := TP(topic, n)
		a.copyPartition(tp, p)
		a.PutPartitionState(tp, p.State)
		for _, r := range p.Replicas {
			a.PutReplicaState(Replica{tp, r.Broker}, r.State)
		}
	}
}

// start also takes back the responses that were assumed so far: an observer repeats this mark when it doubts them.
func (a *deletionStates) start(topic string) {
	if a.TopicsWithDeletionStarted.Has(topic) {
		a.doubt(topic)
	}
	a.BeginTopicDeletion(topic)
	for n, p := range a.Topic(topic).Partitions() {
		for _, r := range p.Replicas {
			if r.State == ReplicaDeletionSuccessful {
				a.PutReplicaState(Replica{TP(topic, n), r.Broker}, ReplicaDeletionStarted)
			}
		}
	}
}

func (a *deletionStates) doubt(topic string) {
	cow.Put(&a.DoubtedDeletions.s, a.gen, topic, struct{}{})
}

// close leaves the topic in topicsIneligibleForDeletion, as Kafka does.
func (a *deletionStates) close(topic string) {
	cow.Remove(&a.TopicsToBeDeleted.s, a.gen, topic)
	cow.Remove(&a.TopicsWithDeletionStarted.s, a.gen, topic)
	cow.Remove(&a.DoubtedDeletions.s, a.gen, topic)
	cow.Remove(&a.topics, a.gen, topic)
	a.last = nil
}

func (a *deletionStates) movePartition(tp TopicPartition, to PartitionState) {
	if !a.IsQueued(tp.Topic) {
		return
	}
	if a.Partition(tp) == nil { // a quick deletion removes the znodes before its steps are known
		a.UpdateAssignment(tp, ReplicaAssignment{})
	}
	a.PutPartitionState(tp, to)
}

func (a *deletionStates) moveReplica(r Replica, to ReplicaState) {
	if !a.IsQueued(r.Topic) {
		return
	}
	if to == NonExistentReplica {
		a.RemoveReplicaState(r)
		return
	}
	assignment := a.Assignment(r.TopicPartition)
	if a.ReplicaState(r) == NoReplicaState && !slices.Contains(assignment.Replicas, r.Broker) {
		assignment.Replicas = append(slices.Clip(assignment.Replicas), r.Broker)
		a.UpdateAssignment(r.TopicPartition, assignment)
	}
	a.PutReplicaState(r, to)
}

// copyPartition copies everything but the states.
func (a *deletionStates) copyPartition(tp TopicPartition, from *Partition) {
	a.UpdateAssignment(tp, *from.Assignment)
	a.SetReassigning(tp, from.Reassigning)
	_, p := a.edit(tp)
	p.Leadership = from.Leadership
	p.Unreadable = from.Unreadable
	p.unseen = from.unseen
	p.observers = from.observers
}

// catchUp copies the partitions of a topic whose znodes have changed. Views share the pages that have not.
func (a *deletionStates) catchUp(old, now *Topic) {
	a.PutTopicID(now.Name, now.ID)
	for i, pg := range now.pages {
		if old != nil && i < len(old.pages) && old.pages[i] == pg {
			continue
		}
		for slot, p := range pg.slots {
			tp := TP(now.Name, pg.key*pageSize+int32(slot))
			if p != nil && p.Assignment != nil && p != old.Partition(tp.Partition) && a.Partition(tp) != nil {
				a.copyPartition(tp, p)
			}
		}
	}
}

const (
	atPresent = true
	inThePast = false
)

// addTo returns a copy of znodes in which the tracked topics replace those read from ZooKeeper.
func (a *deletionStates) addTo(znodes *View, isPresent bool) *View {
	defer func() { a.znodes = znodes }()
	if a.TopicsToBeDeleted.Len() == 0 {
		return znodes
	}
	for name, stored := range cow.Changed(&a.znodes.topics, &znodes.topics) {
		if stored.Known && a.IsQueued(name) {
			a.catchUp(a.znodes.Topic(name), stored)
		}
	}
	deletions := a.Freeze()
	c := znodes.Thaw()
	c.InferredDeletions = deletions.TopicsToBeDeleted
	c.TopicsWithDeletionStarted = deletions.TopicsWithDeletionStarted
	c.DoubtedDeletions = deletions.DoubtedDeletions
	isOver := map[string]bool{} // the znodes are the first to show that
	for name := range cow.Changed(&znodes.TopicsToBeDeleted.s, &deletions.TopicsToBeDeleted.s) {
		if isPresent && !znodes.KnowsTopic(name) {
			isOver[name] = true
			cow.Remove(&c.InferredDeletions.s, c.gen, name)
			cow.Remove(&c.TopicsWithDeletionStarted.s, c.gen, name)
			cow.Remove(&c.DoubtedDeletions.s, c.gen, name)
		} else {
			c.QueueTopicDeletion(name)
		}
	}
	for t := range deletions.Topics() {
		if !isOver[t.Name] {
			c.replaceTopic(t)
		}
	}
	c.copyIneligible(znodes, deletions)
	return c.Freeze()
}

func (c *Cluster) replaceTopic(t *Topic) {
	old, ok := cow.Swap(&c.topics, c.gen, t.Name, t)
	if !ok {
		cow.Put(&c.topics, c.gen, t.Name, t)
	}
	if ok && old.Known {
		c.addCounts(old, -1)
	} else {
		c.TopicCount++
	}
	c.addCounts(t, +1)
}

// copyIneligible updates which topics are ineligible for deletion, preferring the tracked state
// wherever the znodes disagree with it.
func (c *Cluster) copyIneligible(znodes, deletions *View) {
	for name := range cow.Changed(&deletions.ineligibleReasons, &znodes.ineligibleReasons) {
		if c.InferredDeletions.Has(name) {
			c.ClearIneligible(name)
		}
	}
	for name, why := range cow.Changed(&znodes.ineligibleReasons, &deletions.ineligibleReasons) {
		if c.InferredDeletions.Has(name) {
			c.MarkIneligible(name, why)
		}
	}
}
