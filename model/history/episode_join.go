package history

import (
	"slices"

	"kstate/model"
)

// The dashboard's log shows one entry for each Episode. To keep the log short, this file merges an
// episode into the one before it if the two tell the same story.

// A joinReason says why an episode can be merged into the one before it.
type joinReason uint8

const (
	noJoin joinReason = iota

	joinInferredEvent // kstate saw znodes change, and then inferred the event that changed them
	joinRepetition    // the same routine event, such as an ISR change, happened again
	joinConfirmation  // a broker confirmed that it has deleted replicas, as the controller asked

	// A leader change, such as draining a broker, lies between two notes (see model.Bracket).

	joinLeaderChangeStart // its first note follows the znode changes that requested it
	joinLeaderChangeWork  // it reordered replicas or elected leaders
	joinLeaderChangeEnd   // its last note has arrived, and sums it up
)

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

// joinLast merges the last episode in list into the one before it, repeatedly and for as long as
// that is possible. It returns the shortened list.
func joinLast(list []Episode) []Episode {
	for len(list) > 1 {
		previous, last := &list[len(list)-2], &list[len(list)-1]
		reason := previous.reasonToJoin(last)
		if reason == noJoin {
			break
		}
		previous.join(last, reason)
		list = list[:len(list)-1]
	}
	return list
}

// reasonToJoin returns the reason why the next episode belongs to e, or noJoin if it doesn't.
func (e *Episode) reasonToJoin(next *Episode) joinReason {
	switch {
	case e.Leaders() == model.Begins && next.Leaders() == model.Ends:
		return joinLeaderChangeEnd
	case e.requestsLeaderChange(next):
		return joinLeaderChangeStart
	case e.isLeaderChangeContinuedBy(next):
		return joinLeaderChangeWork
	case e.isLeaderChange():
		return noJoin // nothing else may join a leader change

	case e.isEvidenceFor(next):
		return joinInferredEvent
	case e.isRepeatedBy(next):
		return joinRepetition
	case e.isDeletionConfirmedBy(next):
		return joinConfirmation
	}
	return noJoin
}

// join merges the next episode into e, for the reason that reasonToJoin gave.
func (e *Episode) join(next *Episode, reason joinReason) {
	switch reason {
	case joinInferredEvent:
		e.Event = next.Event
		e.Assumed = next.Assumed
		e.Trouble = next.Trouble
		e.mergeContents(next)
	case joinRepetition:
		e.Folded += next.Folded + 1
		e.mergeContents(next)
	case joinConfirmation:
		e.Trouble = e.Trouble || next.Trouble
		e.mergeContents(next)

	case joinLeaderChangeStart:
		e.Input = next.Input
		e.mergeIntoLeaderChange(next)
	case joinLeaderChangeWork:
		e.mergeIntoLeaderChange(next)
	case joinLeaderChangeEnd:
		e.Input = next.Input
		e.leaderChangeEndedAt = next.At
		e.mergeIntoLeaderChange(next)
	}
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

// isDeletionConfirmedBy reports whether next is a broker's timely confirmation that it has deleted
// replicas, as requested in e. A response with an error doesn't count, so it keeps its own episode.
func (e *Episode) isDeletionConfirmedBy(next *Episode) bool {
	if e.Resigned || next.At-e.At > routineMillis {
		return false
	}
	response, ok := next.Event.(*model.TopicDeletionStopReplicaResponseReceived)
	if !ok || response.Error != model.ErrNone || len(response.Partitions) == 0 {
		return false
	}

	var requestedTopics map[string]bool
	for _, effect := range e.Effects {
		if move, ok := effect.Step.(*model.MoveReplica); ok && move.To == model.ReplicaDeletionStarted {
			requestedTopics = effect.topicNames
		}
	}

	for _, p := range response.Partitions {
		if p.Error != model.ErrNone || !requestedTopics[p.Topic] {
			return false
		}
	}
	return true
}
