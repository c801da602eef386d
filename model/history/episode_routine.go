package history

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// The dashboard's log shows one entry for each Episode, so routine events such as ISR changes could
// flood it. A run of them is therefore folded into one episode (see Episode.Folded). This file
// decides which episodes are routine.

// isRepeatedBy reports whether e and next are routine episodes of the same kind, and close enough
// in time to be folded.
func (e *Episode) isRepeatedBy(next *Episode) bool {
	kind := e.routineKind()
	if kind == notRoutine || kind != next.routineKind() {
		return false
	}

	// A folded episode shows only the time of its first event. An ISR shrink must keep roughly its
	// own time, because that is how an operator finds its cause.
	elapsedMillis := next.At - e.At
	shrinksISR := slices.ContainsFunc(next.ISRChanges, func(c model.ISRChange) bool { return c.Left })
	if kind == routineISRChange && shrinksISR {
		return elapsedMillis <= burstMillis
	}
	return elapsedMillis <= routineMillis
}

// A routineKind classifies routine episodes. Consecutive episodes of the same kind can be folded into one.
type routineKind uint8

const (
	notRoutine             routineKind = iota
	routineISRChange                   // an ISR change and nothing else
	routineNote                        // a note with Remarked.Routine set
	routineReassignmentEnd             // an ISR change that completes a reassignment

	// To an observer, one request for many partitions looks like a separate request for each.

	inferredElection     // a requested election
	inferredReassignment // a requested reassignment
	inferredRemoval      // a requested reassignment that only removes replicas, as a cancellation does
)

// routineKind returns the kind of routine episode that e is, or notRoutine.
func (e *Episode) routineKind() routineKind {
	if e.Trouble {
		return notRoutine
	}
	if note, ok := e.Input.(*model.Remarked); ok && note.Routine {
		return routineNote
	}

	// A change to an unrelated znode must not disappear among routine events. The exception is a
	// reassignment that adds or removes replicas, because its throttles may change at the same time.
	if e.isInferredReassignment() {
		switch {
		case e.movesReplicasTo(model.NewReplica):
			return inferredReassignment
		case e.movesReplicasTo(model.ReplicaDeletionStarted):
			return inferredRemoval
		}
	}
	if e.sawNonLeaderZnode {
		return notRoutine
	}

	state := e.controllerState()
	switch {
	case e.isInferredReassignment():
		return inferredReassignment
	case state == model.StateIsrChange && !e.hasOnlyEffects(writeEffect, sendEffect):
		return routineReassignmentEnd
	case state == model.StateIsrChange && !e.sawNonStateZnode:
		return routineISRChange
	case state == model.StateManualLeaderBalance && e.Inferred && !e.sawNonStateZnode:
		return inferredElection
	}
	return notRoutine
}

// isInferredReassignment reports whether kstate inferred that e is a reassignment that was requested
// through Kafka's API, and not through a znode.
func (e *Episode) isInferredReassignment() bool {
	_, requestedByZnode := e.Event.(*model.ZkPartitionReassignment)
	return e.Inferred && e.controllerState() == model.StateAlterPartitionReassignment && !requestedByZnode
}

// controllerState returns the kind of work that the episode's event does. It returns model.StateIdle if
// there is no event, or if the event must not be folded.
//
// Episodes are folded by this state instead of by the event's type. A journal stores only the name
// of an event that carries a request, and its replay must be folded in the same way as the live log.
func (e *Episode) controllerState() model.ControllerState {
	switch e.Event.(type) {
	case nil, *model.OperatorTransition, *model.PartitionReassignmentIsrChange:
		return model.StateIdle
	}
	return e.Event.State()
}

// movesReplicasTo reports whether any replica enters the given state during the episode.
func (e *Episode) movesReplicasTo(state model.ReplicaState) bool {
	return slices.ContainsFunc(e.Effects, func(x Effect) bool { return movesReplicaTo(x.Step, state) })
}

// addZnodeChange counts a record that describes observed znode changes, and remembers which kinds
// of znode have changed.
func (e *Episode) addZnodeChange(r *Record) {
	e.Seen++

	var paths []string
	switch in := r.Input.(type) {
	case *model.ZnodeSeen:
		paths = []string{in.Path}
	case *Written:
		paths = in.Paths
	}

	for _, path := range paths {
		e.sawNonStateZnode = e.sawNonStateZnode || !isStateZnode(path)
		e.sawNonLeaderZnode = e.sawNonLeaderZnode || !isLeaderChangeZnode(path)
	}
}

// isStateZnode reports whether path is a partition's state znode or an ISR change notification.
func isStateZnode(path string) bool {
	kind := znode.ParsePath(path).Kind
	return kind == znode.PartitionStateKind || kind == znode.IsrChangeKind
}
