package model

import "slices"

// The dashboard's log shows one entry for each Episode. To keep the log short, this file merges an
// episode into the one before it if the two tell the same story:
//
//   - kstate saw some znodes change, and then inferred the controller event that changed them.
//   - The same routine event, such as an ISR change, happened again. This is called folding.
//   - The controller asked brokers to delete replicas, and one of them confirmed that it has.
//   - Both are parts of one leader change. See joinLeaderChange.

const (
	// maxJoinDepth is the number of episodes that a merge can reach back. An event can join the
	// znode changes that it was inferred from, and the result can join the routine event before them.
	maxJoinDepth = 2

	// inferenceMillis is how long after the start of a burst of znode changes an event can still be
	// attributed to that burst.
	inferenceMillis = 2 * burstMillis

	// routineMillis is the longest time for which routine events share one episode.
	routineMillis = 60_000
)

// addZnodeChange counts a record that describes observed znode changes, and remembers which kinds
// of znode have changed.
func (e *Episode) addZnodeChange(r *Record) {
	e.Seen++

	var paths []string
	switch in := r.Input.(type) {
	case *ZnodeSeen:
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
	kind := ParsePath(path).Kind
	return kind == PartitionStateZnode || kind == IsrChangeZnode
}

// joinLast merges the last episode in list into the one before it, repeatedly and for as long as
// that is possible. It returns the shortened list.
func joinLast(list []Episode) []Episode {
	for len(list) > 1 {
		last := len(list) - 1
		if !list[last-1].join(&list[last]) {
			break
		}
		list = list[:last]
	}
	return list
}

// join merges the next episode into e if the two belong together, and reports whether it did.
func (e *Episode) join(next *Episode) bool {
	if e.joinLeaderChange(next) {
		return true
	}
	if e.Leaders() != 0 {
		return false // nothing else may join a leader change
	}

	switch {
	case e.isEvidenceFor(next):
		e.Event = next.Event
		e.Assumed = next.Assumed
		e.Trouble = next.Trouble
	case e.isRepeatedBy(next):
		e.Folded += next.Folded + 1
	case e.isDeletionConfirmedBy(next):
		e.Trouble = e.Trouble || next.Trouble
	default:
		return false
	}

	e.mergeContents(next)
	return true
}

// mergeContents adds the next episode's records, counts and effects to e.
func (e *Episode) mergeContents(next *Episode) {
	e.Last = next.Last
	if e.Input == nil {
		e.Input = next.Input
	}
	e.Inferred = e.Inferred || next.Inferred
	e.Resigned = next.Resigned

	e.Seen += next.Seen
	e.Failovers += next.Failovers
	e.Offline += next.Offline

	e.Relocated = slices.Concat(e.Relocated, next.Relocated)
	e.Gone = slices.Concat(e.Gone, next.Gone)
	for _, change := range next.ISRChanges {
		e.addISRChange(change)
	}
	e.mergeEffects(next.Effects)
}

func (e *Episode) mergeEffects(effects []Effect) {
	e.Effects = slices.Clone(e.Effects) // a snapshot may share the old slice
	for i := range effects {
		other := &effects[i]
		e.ensureEffect(other.kind, other.Step).merge(other)
	}
}

// isEvidenceFor reports whether e is a burst of znode changes, and next is the event that kstate
// inferred from them.
func (e *Episode) isEvidenceFor(next *Episode) bool {
	onlyZnodeChanges := e.Event == nil && e.Seen > 0
	nextIsBareEvent := next.Event != nil && next.Seen == 0
	return onlyZnodeChanges && nextIsBareEvent && next.At-e.At <= inferenceMillis
}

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
	shrinksISR := slices.ContainsFunc(next.ISRChanges, func(c ISRChange) bool { return c.Left })
	if kind == routineISRChange && shrinksISR {
		return elapsedMillis <= burstMillis
	}
	return elapsedMillis <= routineMillis
}

// isDeletionConfirmedBy reports whether next is a broker's timely confirmation that it has deleted
// replicas, as requested in e. A response with an error doesn't count, so it keeps its own episode.
func (e *Episode) isDeletionConfirmedBy(next *Episode) bool {
	if e.Resigned || next.At-e.At > routineMillis {
		return false
	}
	response, ok := next.Event.(*TopicDeletionStopReplicaResponseReceived)
	if !ok || response.Error != ErrNone || len(response.Partitions) == 0 {
		return false
	}

	var requestedTopics map[string]bool
	for _, effect := range e.Effects {
		if move, ok := effect.Step.(*MoveReplica); ok && move.To == ReplicaDeletionStarted {
			requestedTopics = effect.topicNames
		}
	}

	for _, p := range response.Partitions {
		if p.Error != ErrNone || !requestedTopics[p.Topic] {
			return false
		}
	}
	return true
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
	if note, ok := e.Input.(*Remarked); ok && note.Routine {
		return routineNote
	}

	state := e.controllerState()
	_, requestedByZnode := e.Event.(*ZkPartitionReassignment)
	isInferredRequest := e.Inferred && state == StateAlterPartitionReassignment && !requestedByZnode

	// A change to an unrelated znode must not disappear among routine events. The exception is a
	// reassignment that adds or removes replicas, because its throttles may change at the same time.
	switch {
	case isInferredRequest && e.movesReplicasTo(NewReplica):
		return inferredReassignment
	case isInferredRequest && e.movesReplicasTo(ReplicaDeletionStarted):
		return inferredRemoval
	case e.sawNonLeaderZnode:
		return notRoutine
	case isInferredRequest:
		return inferredReassignment
	case state == StateIsrChange && !e.hasOnlyEffects(writeEffect, sendEffect):
		return routineReassignmentEnd
	case state == StateIsrChange && !e.sawNonStateZnode:
		return routineISRChange
	case state == StateManualLeaderBalance && e.Inferred && !e.sawNonStateZnode:
		return inferredElection
	}
	return notRoutine
}

// controllerState returns the kind of work that the episode's event does. It returns StateIdle if
// there is no event, or if the event must not be folded.
//
// Episodes are folded by this state instead of by the event's type. A journal stores only the name
// of an event that carries a request, and its replay must be folded in the same way as the live log.
func (e *Episode) controllerState() ControllerState {
	switch e.Event.(type) {
	case nil, *OperatorTransition, *PartitionReassignmentIsrChange:
		return StateIdle
	}
	return e.Event.State()
}

// movesReplicasTo reports whether any replica enters the given state during the episode.
func (e *Episode) movesReplicasTo(state ReplicaState) bool {
	return slices.ContainsFunc(e.Effects, func(x Effect) bool {
		move, ok := x.Step.(*MoveReplica)
		return ok && move.To == state
	})
}
