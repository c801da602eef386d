package model

import (
	"slices"

	"kstate/internal/util/cow"
)

// This file applies the history's records to a deletionTracker, which follows the topic deletions
// of a controller that kstate only observes.
//
// Tracking of a topic starts when the controller queues it for deletion or resumes its deletion. It
// stops when the topic leaves the queue or is created again, when the controller changes, or when
// kstate loses track of the steps.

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
		if d.startedInThisEvent() {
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

// resumesDeletion reports whether s makes a topic eligible for deletion again.
func (s *Mark) resumesDeletion() bool { return s.Set == IneligibleForDeletion && !s.On }

// applyMark applies a step that adds a topic to one of the controller's deletion sets or removes it
// from one. before is the state before the step, and may be nil.
func (d *deletionTracker) applyMark(s *Mark, before *Moment) {
	isTracked := d.IsQueued(s.Topic)

	switch {
	case s.queuesTopic():
		d.startTracking(s.Topic, before)
		d.started = trackedFromStart

	case !isTracked && s.resumesDeletion():
		// The controller takes every replica through its states again, so tracking can start here too.
		d.startTracking(s.Topic, before)
		d.started = trackedFromResume
		d.ClearIneligible(s.Topic)

	case !isTracked:
		// The deletion's earlier steps are unknown, so it can't be followed.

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
