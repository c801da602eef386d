package history

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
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
		d.Untrack(r.Untraced)
	}
	if isEventBoundary(r.Step) {
		d.started = noTrackingStarted
	}

	switch s := r.Step.(type) {
	case nil:
		d.applyInput(r)
	case *model.Begin:
		// A change of /controller_epoch has already reset the tracker, but the old controller's last
		// steps can be recorded after that change.
		if s.Event.Event.State() == model.StateControllerChange {
			d.Reset()
		}
	case *model.Mark:
		var before *model.View
		if r.Before != nil {
			before = r.Before.View
		}
		d.applyMark(s, before)
	case *model.MovePartition:
		d.movePartition(s.TopicPartition, s.To)
	case *model.MoveReplica:
		d.moveReplica(s.Replica, s.To)
	case *model.RefuseReplica:
		// A rejection reveals an initial state that the znodes may not show, such as NewReplica.
		if d.startedInThisEvent() {
			d.moveReplica(s.Replica, s.From)
		}
	}
}

// applyInput applies the znode changes in r, if it has any.
func (d *deletionTracker) applyInput(r *Record) {
	if seen, ok := r.Input.(*model.ZnodeSeen); ok {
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
			d.applyZnodeChange(change.Op.Path, change.Op.Kind == model.OpCreate)
		}
	}
}

// applyZnodeChange stops tracking the deletions that a znode change makes obsolete. Removing a
// deletion request is not such a change, because the controller keeps the topic queued.
func (d *deletionTracker) applyZnodeChange(path string, created bool) {
	ref := znode.ParsePath(path)
	switch {
	case ref.Kind == znode.ControllerEpochKind:
		d.Reset()
	case ref.Kind == znode.TopicKind && created:
		d.Untrack(ref.Topic)
	}
}

// queuesTopic reports whether s queues a topic for deletion.
func queuesTopic(s *model.Mark) bool { return s.Set == model.ToBeDeleted && s.On }

// resumesDeletion reports whether s makes a topic eligible for deletion again.
func resumesDeletion(s *model.Mark) bool { return s.Set == model.IneligibleForDeletion && !s.On }

// applyMark applies a step that adds a topic to one of the controller's deletion sets or removes it
// from one. before is the state before the step, and may be nil.
func (d *deletionTracker) applyMark(s *model.Mark, before *model.View) {
	isTracked := d.IsQueued(s.Topic)

	switch {
	case queuesTopic(s):
		d.Track(s.Topic, before)
		d.started = trackedFromStart

	case !isTracked && resumesDeletion(s):
		// The controller takes every replica through its states again, so tracking can start here too.
		d.Track(s.Topic, before)
		d.started = trackedFromResume
		d.ClearIneligible(s.Topic)

	case !isTracked:
		// The deletion's earlier steps are unknown, so it can't be followed.

	case s.Set == model.ToBeDeleted: // the topic leaves the queue
		d.Untrack(s.Topic)

	case s.Set == model.DeletionStarted:
		d.markStarted(s.Topic)

	case s.On: // the topic becomes ineligible
		d.MarkIneligible(s.Topic, s.Why)
		if d.started == trackedFromResume {
			// A broker that is still down may have responded before tracking started.
			d.MarkDoubted(s.Topic)
		}

	default: // the topic becomes eligible again
		d.ClearIneligible(s.Topic)
	}
}

// markStarted records that the controller has started to delete a topic.
//
// ZooKeeper doesn't show the brokers' responses, so kstate assumes that they arrive. If the deletion
// then takes too long, kstate repeats the DeletionStarted step to retract the assumed responses.
func (d *deletionTracker) markStarted(topic string) {
	if d.TopicsWithDeletionStarted.Has(topic) {
		d.MarkDoubted(topic)
	}
	d.BeginTopicDeletion(topic)

	for n, p := range d.Topic(topic).Partitions() {
		for _, r := range p.Replicas {
			if r.State == model.ReplicaDeletionSuccessful {
				replica := model.Replica{TopicPartition: model.TP(topic, n), Broker: r.Broker}
				d.PutReplicaState(replica, model.ReplicaDeletionStarted)
			}
		}
	}
}

// movePartition sets a partition's state if its topic is tracked.
func (d *deletionTracker) movePartition(tp model.TopicPartition, to model.PartitionState) {
	if !d.IsQueued(tp.Topic) {
		return
	}

	// A quick deletion removes the znodes before its steps are known, so the partition may be missing.
	if d.Partition(tp) == nil {
		d.UpdateAssignment(tp, model.ReplicaAssignment{})
	}
	d.PutPartitionState(tp, to)
}

// moveReplica sets a replica's state if its topic is tracked.
func (d *deletionTracker) moveReplica(r model.Replica, to model.ReplicaState) {
	if !d.IsQueued(r.Topic) {
		return
	}
	if to == model.NonExistentReplica {
		d.RemoveReplicaState(r)
		return
	}

	// The replica may be missing for the same reason as in movePartition.
	assignment := d.Assignment(r.TopicPartition)
	if d.ReplicaState(r) == model.NoReplicaState && !slices.Contains(assignment.Replicas, r.Broker) {
		assignment.Replicas = append(slices.Clip(assignment.Replicas), r.Broker)
		d.UpdateAssignment(r.TopicPartition, assignment)
	}
	d.PutReplicaState(r, to)
}
