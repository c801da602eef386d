package model

import (
	"slices"

	"kstate/internal/util/cow"
)

// When kstate only observes a controller, it builds its View from the znodes. But ZooKeeper shows
// neither the partition and replica states of a topic deletion nor two of the three sets in which
// the controller tracks deletions (see DeletionSet).
//
// kstate does infer the controller's steps, so the history applies those steps to a small Cluster
// that holds only the topics being deleted. WithDeletions then lays these topics over the View from
// the znodes. The history stores states rather than steps, so the data does not grow with retries
// and outlives the records it was derived from.
//
// To show the past, the history freezes the tracked state at the start of each chunk of records,
// and applies the chunk's records again from there.

// deletionTrackerGeneration keeps the copy-on-write generations of a deletionTracker distinct from
// those of any cluster that its topics are added to.
const deletionTrackerGeneration = 1 << 62

// A deletionTracker tracks the progress of an observed controller's topic deletions, up to a given
// history record.
type deletionTracker struct {
	*Cluster // holds only the tracked topics, all of which are queued for deletion

	znodes  *View         // the view from which their leaders and assignments were last copied
	started trackingStart // whether tracking of a topic started during the running event
}

// A trackingStart says how the tracker last started to track a topic during the running event. It
// is reset when an event begins or ends.
type trackingStart uint8

const (
	noTrackingStarted trackingStart = iota
	trackedFromStart                // the controller queued the topic for deletion
	trackedFromResume               // the controller resumed a deletion whose earlier steps are unknown
)

func newDeletionTracker() *deletionTracker {
	return &deletionTracker{Cluster: &Cluster{gen: deletionTrackerGeneration}, znodes: emptyView}
}

// frozenDeletions is an immutable copy of a deletionTracker. The zero value tracks no deletions.
type frozenDeletions struct {
	tracked *View
	znodes  *View
	started trackingStart
}

// freeze returns an immutable copy of d, which may be nil.
func (d *deletionTracker) freeze() frozenDeletions {
	if d == nil || d.TopicsToBeDeleted.Len()+d.TopicsIneligibleForDeletion.Len() == 0 {
		return frozenDeletions{}
	}
	return frozenDeletions{tracked: d.Freeze(), znodes: d.znodes, started: d.started}
}

// thaw returns a new tracker that continues from f.
func (f frozenDeletions) thaw() *deletionTracker {
	if f.tracked == nil {
		return newDeletionTracker()
	}
	return &deletionTracker{Cluster: f.tracked.Thaw(), znodes: f.znodes, started: f.started}
}

// trackDeletions applies r to the tracked deletions.
func (h *History) trackDeletions(r *Record) {
	// The history of kstate's own controller has neither kind of record, and needs no tracker.
	isObserved := r.ChangesZnodes() || r.Inferred
	if h.deletions == nil && isObserved {
		h.deletions = newDeletionTracker()
	}
	if h.deletions != nil {
		h.deletions.apply(r)
	}
}

// takeCopiedBytes returns the approximate number of bytes that d has copied since the last call.
// d may be nil.
func (d *deletionTracker) takeCopiedBytes() int64 {
	if d == nil {
		return 0
	}
	bytes := d.copiedBytes
	d.copiedBytes = 0
	return bytes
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
	h.deletions.syncWith(znodes)
	return h.deletions.overlay(znodes, omitFinishedDeletions)
}

// WithDeletions is like History.WithDeletions, but adds the deletion state from just before record
// n. That record must still be in the history.
func (v HistoryView) WithDeletions(znodes *View, n int) *View {
	d := v.chunkDeletions[(n-v.First)/recordsPerChunk].thaw()
	chunkStart := n - n%recordsPerChunk
	for i := chunkStart; i < n; i++ {
		d.apply(v.Record(i))
	}

	// If record n queues a topic, track that topic already so that its initial states are shown.
	if mark, ok := v.Record(n).Step.(*Mark); ok && mark.queuesTopic() {
		d.apply(v.Record(n))
	}
	if d.started != noTrackingStarted {
		d.undoRestOfEvent(v, n)
	}

	d.syncWith(znodes)
	return d.overlay(znodes, keepFinishedDeletions)
}

// undoRestOfEvent reverts the transitions from record n to the end of the running event. This
// corrects the initial states of newly tracked deletions. Those states come from znodes that already
// reflect the event's writes or no longer contain the topic.
func (d *deletionTracker) undoRestOfEvent(v HistoryView, n int) {
	end := n
	for end < v.End() && !isEventBoundary(v.Record(end).Step) {
		end++
	}

	for i := end - 1; i >= n; i-- {
		switch s := v.Record(i).Step.(type) {
		case *MovePartition:
			d.movePartition(s.TopicPartition, s.From)
		case *MoveReplica:
			d.moveReplica(s.Replica, s.From)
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

// apply updates the tracked deletions with the next record.
func (d *deletionTracker) apply(r *Record) {
	if r.Untraced != "" {
		d.stopTracking(r.Untraced)
	}
	if isEventBoundary(r.Step) {
		d.started = noTrackingStarted
	}

	switch s := r.Step.(type) {
	case nil:
		d.applyInput(r)
	case *Begin:
		// A change of /controller_epoch has already reset the tracker, but the old controller's last
		// steps can be recorded after that change.
		if s.Event.Event.State() == StateControllerChange {
			d.Reset()
		}
	case *Mark:
		d.applyMark(s, r.Before)
	case *MovePartition:
		d.movePartition(s.TopicPartition, s.To)
	case *MoveReplica:
		d.moveReplica(s.Replica, s.To)
	case *RefuseReplica:
		// A rejection reveals an initial state that the znodes may not show, such as NewReplica.
		if d.started != noTrackingStarted {
			d.moveReplica(s.Replica, s.From)
		}
	}
}

// applyInput applies the znode changes in r, if it has any.
func (d *deletionTracker) applyInput(r *Record) {
	if seen, ok := r.Input.(*ZnodeSeen); ok {
		if seen.Missed {
			// kstate was disconnected, so it has missed the controller's steps too.
			d.Reset()
			return
		}
		created := !seen.Gone && seen.Version == 0
		d.applyZnodeChange(seen.Path, created)
		return
	}

	if r.Changed != nil {
		for _, change := range r.Changed.Changes {
			d.applyZnodeChange(change.Op.Path, change.Op.Kind == OpCreate)
		}
	}
}

// applyZnodeChange stops tracking the deletions that a znode change makes obsolete. Removing a
// deletion request is not such a change, because the controller keeps the topic queued.
func (d *deletionTracker) applyZnodeChange(path string, created bool) {
	ref := ParsePath(path)
	switch {
	case ref.Kind == ControllerEpochZnode:
		d.Reset()
	case ref.Kind == TopicZnode && created:
		d.stopTracking(ref.Topic)
	}
}

// queuesTopic reports whether s queues a topic for deletion.
func (s *Mark) queuesTopic() bool { return s.Set == ToBeDeleted && s.On }

// applyMark applies a step that adds a topic to one of the controller's deletion sets or removes it
// from one. before is the state before the step, and may be nil.
func (d *deletionTracker) applyMark(s *Mark, before *Moment) {
	if s.queuesTopic() {
		d.startTracking(s.Topic, before)
		d.started = trackedFromStart
		return
	}

	// Tracking can also start when a deletion is resumed, because the controller then takes every
	// replica through its states again.
	if !d.IsQueued(s.Topic) {
		resumes := s.Set == IneligibleForDeletion && !s.On
		if !resumes {
			return
		}
		d.startTracking(s.Topic, before)
		d.started = trackedFromResume
	}

	switch {
	case s.Set == ToBeDeleted: // the topic leaves the queue
		d.stopTracking(s.Topic)
	case s.Set == DeletionStarted:
		d.markStarted(s.Topic)
	case s.On: // the topic becomes ineligible
		d.MarkIneligible(s.Topic, s.Why)
		if d.started == trackedFromResume {
			// A broker that is still down may have responded before tracking started.
			d.markDoubted(s.Topic)
		}
	default: // the topic becomes eligible again
		d.ClearIneligible(s.Topic)
	}
}

// startTracking starts tracking a topic's deletion. It takes the initial states from before or, if
// that is nil, from the last known znodes.
func (d *deletionTracker) startTracking(topic string, before *Moment) {
	znodes := d.znodes
	if before != nil {
		znodes = before.View
	}

	d.stopTracking(topic) // discard any earlier deletion of the same topic
	d.AddTopic(topic)
	d.QueueTopicDeletion(topic)

	t := znodes.Topic(topic)
	if t == nil {
		return
	}
	d.PutTopicID(topic, t.ID)
	for n, p := range t.Partitions() {
		tp := TP(topic, n)
		d.copyPartition(tp, p)
		d.PutPartitionState(tp, p.State)
		for _, r := range p.Replicas {
			d.PutReplicaState(Replica{tp, r.Broker}, r.State)
		}
	}
}

// stopTracking forgets a topic. Like Kafka, it leaves the topic in topicsIneligibleForDeletion.
func (d *deletionTracker) stopTracking(topic string) {
	cow.Remove(&d.TopicsToBeDeleted.names, d.gen, topic)
	cow.Remove(&d.TopicsWithDeletionStarted.names, d.gen, topic)
	cow.Remove(&d.DoubtedDeletions.names, d.gen, topic)
	cow.Remove(&d.topics, d.gen, topic)
	d.lastTopic = nil // the Cluster may have cached the topic
}

// markStarted records that the controller has started to delete a topic.
//
// ZooKeeper doesn't show the brokers' responses, so kstate assumes that they arrive. If the deletion
// then takes too long, kstate repeats the DeletionStarted step to retract the assumed responses.
func (d *deletionTracker) markStarted(topic string) {
	if d.TopicsWithDeletionStarted.Has(topic) {
		d.markDoubted(topic)
	}
	d.BeginTopicDeletion(topic)

	for n, p := range d.Topic(topic).Partitions() {
		for _, r := range p.Replicas {
			if r.State == ReplicaDeletionSuccessful {
				d.PutReplicaState(Replica{TP(topic, n), r.Broker}, ReplicaDeletionStarted)
			}
		}
	}
}

// markDoubted records that kstate can't tell which brokers have deleted their replicas of a topic.
func (d *deletionTracker) markDoubted(topic string) {
	cow.Put(&d.DoubtedDeletions.names, d.gen, topic, struct{}{})
}

// movePartition sets a partition's state if its topic is tracked.
func (d *deletionTracker) movePartition(tp TopicPartition, to PartitionState) {
	if !d.IsQueued(tp.Topic) {
		return
	}

	// A quick deletion removes the znodes before its steps are known, so the partition may be missing.
	if d.Partition(tp) == nil {
		d.UpdateAssignment(tp, ReplicaAssignment{})
	}
	d.PutPartitionState(tp, to)
}

// moveReplica sets a replica's state if its topic is tracked.
func (d *deletionTracker) moveReplica(r Replica, to ReplicaState) {
	if !d.IsQueued(r.Topic) {
		return
	}
	if to == NonExistentReplica {
		d.RemoveReplicaState(r)
		return
	}

	// The replica may be missing for the same reason as in movePartition.
	assignment := d.Assignment(r.TopicPartition)
	if d.ReplicaState(r) == NoReplicaState && !slices.Contains(assignment.Replicas, r.Broker) {
		assignment.Replicas = append(slices.Clip(assignment.Replicas), r.Broker)
		d.UpdateAssignment(r.TopicPartition, assignment)
	}
	d.PutReplicaState(r, to)
}

// copyPartition copies what the znodes say about a partition, except for its partition and replica states.
func (d *deletionTracker) copyPartition(tp TopicPartition, from *Partition) {
	d.UpdateAssignment(tp, *from.Assignment)
	d.SetReassigning(tp, from.Reassigning)

	_, p := d.editPartition(tp)
	p.Leadership = from.Leadership
	p.Unreadable = from.Unreadable
	p.unseen = from.unseen
	p.observers = from.observers
}

// syncWith updates the leaders and assignments of the tracked topics from another view of the znodes.
func (d *deletionTracker) syncWith(znodes *View) {
	if d.TopicsToBeDeleted.Len() > 0 {
		for name, topic := range cow.Changed(&d.znodes.topics, &znodes.topics) {
			if topic.Known && d.IsQueued(name) {
				d.syncTopic(d.znodes.Topic(name), topic)
			}
		}
	}
	d.znodes = znodes
}

// syncTopic copies the tracked partitions that differ between two versions of a topic. old may be nil.
func (d *deletionTracker) syncTopic(old, current *Topic) {
	d.PutTopicID(current.Name, current.ID)

	for i, pg := range current.pages {
		// A topic stores its partitions in copy-on-write pages, so a shared page has no changes.
		if old != nil && i < len(old.pages) && old.pages[i] == pg {
			continue
		}

		for slot, p := range pg.slots {
			if p == nil || p.Assignment == nil {
				continue
			}
			tp := TP(current.Name, pg.key*pageSize+int32(slot))
			if p != old.Partition(tp.Partition) && d.Partition(tp) != nil {
				d.copyPartition(tp, p)
			}
		}
	}
}

// A finishedDeletionPolicy tells overlay what to do with a tracked topic whose znodes and deletion
// request are both gone. The znodes show the end of a deletion before the inferred steps do.
type finishedDeletionPolicy uint8

const (
	omitFinishedDeletions finishedDeletionPolicy = iota // for the present, which should be up to date
	keepFinishedDeletions                               // for the past, which follows the steps
)

// overlay returns a copy of znodes in which the tracked topics replace those read from ZooKeeper.
// If no topics are tracked, it returns znodes itself.
func (d *deletionTracker) overlay(znodes *View, policy finishedDeletionPolicy) *View {
	if d.TopicsToBeDeleted.Len() == 0 {
		return znodes
	}
	tracked := d.Freeze()

	c := znodes.Thaw()
	c.InferredDeletions = tracked.TopicsToBeDeleted
	c.TopicsWithDeletionStarted = tracked.TopicsWithDeletionStarted
	c.DoubtedDeletions = tracked.DoubtedDeletions

	// A tracked topic that has no deletion request in ZooKeeper is either finished or still queued
	// in the controller's memory.
	omitted := map[string]bool{}
	for name := range cow.Changed(&znodes.TopicsToBeDeleted.names, &tracked.TopicsToBeDeleted.names) {
		if policy == omitFinishedDeletions && !znodes.KnowsTopic(name) {
			omitted[name] = true
			cow.Remove(&c.InferredDeletions.names, c.gen, name)
			cow.Remove(&c.TopicsWithDeletionStarted.names, c.gen, name)
			cow.Remove(&c.DoubtedDeletions.names, c.gen, name)
		} else {
			c.QueueTopicDeletion(name)
		}
	}

	for t := range tracked.Topics() {
		if !omitted[t.Name] {
			c.replaceTopic(t)
		}
	}
	c.copyIneligible(znodes, tracked)
	return c.Freeze()
}

// replaceTopic stores t in c, in place of any topic with the same name, and updates c's counts.
func (c *Cluster) replaceTopic(t *Topic) {
	old, existed := cow.Swap(&c.topics, c.gen, t.Name, t)
	if !existed {
		cow.Put(&c.topics, c.gen, t.Name, t)
	}

	if existed && old.Known {
		c.addTopicCounts(old, -1)
	} else {
		c.TopicCount++
	}
	c.addTopicCounts(t, +1)
}

// copyIneligible updates which topics are ineligible for deletion, preferring the tracked state
// wherever the znodes disagree with it.
func (c *Cluster) copyIneligible(znodes, tracked *View) {
	for name := range cow.Changed(&tracked.ineligibleReasons, &znodes.ineligibleReasons) {
		if c.InferredDeletions.Has(name) {
			c.ClearIneligible(name)
		}
	}
	for name, why := range cow.Changed(&znodes.ineligibleReasons, &tracked.ineligibleReasons) {
		if c.InferredDeletions.Has(name) {
			c.MarkIneligible(name, why)
		}
	}
}
