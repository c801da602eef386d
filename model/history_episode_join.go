package model

import "slices"

const (
	// episodesJoined is how far back an event can reach: to the changes that showed it, and then to the
	// routine event before them.
	episodesJoined = 2
	// inferredMillis is how long after a burst of changes began an event may be inferred from it.
	inferredMillis = 2 * burstMillis
	// routineMillis is the longest time that routine events share one episode.
	routineMillis = 60_000
)

// see counts a change of znodes.
func (e *Episode) see(r *Record) {
	e.Seen++
	var paths []string
	switch in := r.Input.(type) {
	case *ZnodeSeen:
		paths = []string{in.Path}
	case *Written:
		paths = in.Paths
	}
	e.beyondLeaders = e.beyondLeaders || slices.ContainsFunc(paths, beyondLeaders)
	e.otherZnodes = e.otherZnodes || slices.ContainsFunc(paths, func(path string) bool {
		kind := ParsePath(path).Kind
		return kind != PartitionStateZnode && kind != IsrChangeZnode
	})
}

// joinLast makes the last episode a part of the one before, as long as both have the same cause.
func joinLast(list []Episode) []Episode {
	for n := len(list); n > 1 && list[n-2].join(&list[n-1]); n-- {
		list = list[:n-1]
	}
	return list
}

// join takes in the next episode: an event that was inferred from these changes of znodes, one more routine
// event, or a broker's answer to its deletion. It is false if next is none of these.
func (e *Episode) join(next *Episode) bool {
	if e.joinLeaders(next) {
		return true
	}
	trouble := next.Trouble
	switch after := next.At - e.At; {
	case e.Leaders() != 0:
		return false
	case e.Event == nil && e.Seen > 0 && next.Event != nil && next.Seen == 0 && after <= inferredMillis:
		e.Event, e.Assumed = next.Event, next.Assumed
	case e.routine() != notRoutine && e.routine() == next.routine() && after <= next.foldMillis():
		e.Folded += next.Folded + 1
	case e.isAnsweredBy(next) && after <= routineMillis:
		trouble = trouble || e.Trouble
	default:
		return false
	}
	e.Last, e.Seen = next.Last, e.Seen+next.Seen
	if e.Input == nil {
		e.Input = next.Input
	}
	e.Inferred = e.Inferred || next.Inferred
	e.Resigned = next.Resigned
	e.Trouble = trouble
	e.Relocated = slices.Concat(e.Relocated, next.Relocated)
	e.Gone = slices.Concat(e.Gone, next.Gone)
	e.Failovers += next.Failovers
	e.Offline += next.Offline
	for _, change := range next.ISRChanges {
		e.addISRChange(change)
	}
	e.addEffects(next.Effects)
	return true
}

func (e *Episode) addEffects(effects []Effect) {
	e.Effects = slices.Clone(e.Effects) // a snapshot may have them
	for _, more := range effects {
		x := e.effect(more.Step, more.kind)
		x.Count += more.Count
		x.Inferred = x.Inferred || more.Inferred
		x.addTopics(more.topics)
		if m, ok := more.Step.(*MovePartition); ok {
			x.SeveralTopics = x.SeveralTopics || more.SeveralTopics || m.Topic != x.Step.(*MovePartition).Topic
		}
		for _, id := range more.Brokers {
			x.addBroker(id)
		}
	}
}

// foldMillis returns how much older an episode may be that this routine one is folded into. It then has that episode's
// time, and the time of an ISR shrink is how an operator finds its cause.
func (e *Episode) foldMillis() int64 {
	shrinks := slices.ContainsFunc(e.ISRChanges, func(c ISRChange) bool { return c.Left })
	if shrinks && e.routine() == isrChange {
		return burstMillis
	}
	return routineMillis
}

// isAnsweredBy reports whether a broker confirms in next that it has deleted replicas, as this episode has asked. A
// failure keeps its own episode.
func (e *Episode) isAnsweredBy(next *Episode) bool {
	answer, ok := next.Event.(*TopicDeletionStopReplicaResponseReceived)
	if !ok || answer.Error != ErrNone || len(answer.Partitions) == 0 || e.Resigned {
		return false
	}
	var asked map[string]bool
	for _, x := range e.Effects {
		if move, ok := x.Step.(*MoveReplica); ok && move.To == ReplicaDeletionStarted {
			asked = x.topics
		}
	}
	for _, p := range answer.Partitions {
		if p.Error != ErrNone || !asked[p.Topic] {
			return false
		}
	}
	return true
}

// A routineKind classifies routine episodes. Consecutive episodes of the same kind can be merged into one.
type routineKind uint8

const (
	notRoutine routineKind = iota
	isrChange
	routineRemark
	endOfMove        // an ISR change with which a reassignment ends
	inferredElection // from outside, one election looks like one for each partition
	inferredMove     // and so does one request for reassignments
	inferredRemoval  // the same if it only removes replicas, as a cancellation does
)

// controllerState returns what kind of work the episode's event is, or StateIdle if it has none that can be folded.
// Episodes are folded by this state and not by the event's type, because a journal keeps only the name of an event
// that carries a request, and its replay must be folded like the live log.
func (e *Episode) controllerState() ControllerState {
	switch e.Event.(type) {
	case nil, *OperatorTransition, *PartitionReassignmentIsrChange:
		return StateIdle
	}
	return e.Event.State()
}

func (e *Episode) routine() routineKind {
	_, byZnode := e.Event.(*ZkPartitionReassignment)
	requested := e.controllerState() == StateAlterPartitionReassignment && !byZnode
	remark, _ := e.Input.(*Remarked)
	switch {
	case e.Trouble:
		return notRoutine
	case remark != nil && remark.Routine:
		return routineRemark
	case requested && e.Inferred && e.movesReplicasTo(NewReplica): // throttles may change at the same time
		return inferredMove
	case requested && e.Inferred && e.movesReplicasTo(ReplicaDeletionStarted):
		return inferredRemoval
	case e.beyondLeaders:
		return notRoutine
	case requested && e.Inferred:
		return inferredMove
	}
	switch e.controllerState() {
	case StateIsrChange:
		if slices.ContainsFunc(e.Effects, func(x Effect) bool { return x.kind.step != 'w' && x.kind.step != 's' }) {
			return endOfMove
		}
		if !e.otherZnodes {
			return isrChange
		}
	case StateManualLeaderBalance:
		if e.Inferred && !e.otherZnodes {
			return inferredElection
		}
	}
	return notRoutine
}

func (e *Episode) movesReplicasTo(state ReplicaState) bool {
	return slices.ContainsFunc(e.Effects, func(x Effect) bool {
		move, ok := x.Step.(*MoveReplica)
		return ok && move.To == state
	})
}
