package history

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A leader change, such as draining a broker, reorders the replicas of many partitions and runs many
// elections. The dashboard's log should show all of this as one entry, that is, one Episode. So
// kstate adds a note to the history when a leader change begins and another when it ends, and this
// file recognizes the episodes that belong between them.

// Leaders returns the status of the leader change that e describes. The result is the constant
// model.Begins while the change is in progress, and model.Ends once it has finished. It is 0 if e isn't a
// leader change.
func (e *Episode) Leaders() model.Bracket {
	if note, ok := e.Input.(*model.Remarked); ok {
		return note.Leaders
	}
	return 0
}

func (e *Episode) isLeaderChange() bool { return e.Leaders() != 0 }

// requestsLeaderChange reports whether next is the first note of a leader change, and e holds the
// znode changes that requested that change.
func (e *Episode) requestsLeaderChange(next *Episode) bool {
	return next.Leaders() == model.Begins && e.Event == nil && e.onlyMovesLeaders() && next.At-e.At <= burstMillis
}

// isLeaderChangeContinuedBy reports whether e is a leader change, and next is part of its work.
func (e *Episode) isLeaderChangeContinuedBy(next *Episode) bool {
	switch e.Leaders() {
	case model.Begins:
		return next.onlyMovesLeaders()
	case model.Ends:
		// When kstate only observes the controller, it may see the last of the work after the final note.
		return next.onlyMovesLeaders() && next.At-e.leaderChangeEndedAt <= burstMillis
	}
	return false
}

// mergeIntoLeaderChange adds the next episode's records and effects to the leader change e.
func (e *Episode) mergeIntoLeaderChange(next *Episode) {
	e.Last = max(e.Last, next.Last)
	e.Seen += next.Seen
	e.mergeEffects(next.Effects)
}

// onlyMovesLeaders reports whether everything in e could result from reordering replicas and
// running clean elections.
func (e *Episode) onlyMovesLeaders() bool {
	if e.Trouble || e.Resigned || e.sawNonLeaderZnode || slices.ContainsFunc(e.Effects, Effect.affectsData) {
		return false
	}

	// Without an event, e qualifies if it is a burst of znode changes that isn't part of a leader change yet.
	if e.Event == nil {
		return e.Seen > 0 && !e.isLeaderChange()
	}

	switch e.controllerState() {
	case model.StateAlterPartitionReassignment, model.StateManualLeaderBalance, model.StateIsrChange:
		return true
	}
	return false
}

// affectsData reports whether x adds or removes replicas, takes them offline or makes them lose records.
func (x Effect) affectsData() bool {
	switch s := x.Step.(type) {
	case *model.MoveReplica:
		return s.To != model.OnlineReplica
	case *model.Elect:
		return s.Verdict.Unclean
	}
	return false
}

// isLeaderChangeZnode reports whether a leader change may write the znode at path.
func isLeaderChangeZnode(path string) bool {
	switch znode.ParsePath(path).Kind {
	case znode.TopicKind, znode.PartitionStateKind, znode.IsrChangeKind:
		return true
	}
	return path == znode.ReassignPartitionsPath || path == znode.PreferredReplicaElectionPath
}
