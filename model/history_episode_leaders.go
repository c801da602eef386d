package model

import "slices"

// A Bracket marks a note in the history (see Remarked) as the start or end of a leader change. The
// replica reorderings and elections between the two notes are merged into one Episode.
type Bracket uint8

// Values for Remarked.Leaders.
const (
	Begins Bracket = iota + 1
	Ends
)

// Leaders returns the status of the leader change that e describes. The result is the constant
// Begins while the change is in progress, and Ends once it has finished. It is 0 if e isn't a
// leader change.
func (e *Episode) Leaders() Bracket {
	if r, ok := e.Input.(*Remarked); ok {
		return r.Leaders
	}
	return 0
}

// joinLeaders is join for the parts of a change of leaders. Its last remark sums up their effects.
func (e *Episode) joinLeaders(next *Episode) bool {
	switch {
	case e.Leaders() == Begins && next.Leaders() == Ends:
		e.Input, e.ended = next.Input, next.At
	case next.Leaders() == Begins && e.Event == nil && e.movesLeaders() && next.At-e.At <= burstMillis: // its request
		e.Input = next.Input
	case e.Leaders() == Begins && next.movesLeaders():
	case e.Leaders() == Ends && next.movesLeaders() && next.At-e.ended <= burstMillis: // an observer is a little behind
	default:
		return false
	}
	e.Last = max(e.Last, next.Last)
	e.Seen += next.Seen
	e.addEffects(next.Effects)
	return true
}

// movesLeaders tells that an episode has nothing but what reorders and clean elections cause.
func (e *Episode) movesLeaders() bool {
	if e.Trouble || e.Resigned || e.beyondLeaders || slices.ContainsFunc(e.Effects, Effect.changesData) {
		return false
	}
	if e.Event == nil {
		return e.Seen > 0 && e.Leaders() == 0
	}
	switch e.controllerState() {
	case StateAlterPartitionReassignment, StateManualLeaderBalance, StateIsrChange:
		return true
	}
	return false
}

// changesData tells that replicas come or go, or lose records.
func (x Effect) changesData() bool {
	switch s := x.Step.(type) {
	case *MoveReplica:
		return s.To != OnlineReplica
	case *Elect:
		return s.Verdict.Unclean
	}
	return false
}

// beyondLeaders tells that no change of leaders writes the znode.
func beyondLeaders(path string) bool {
	switch ParsePath(path).Kind {
	case TopicZnode, PartitionStateZnode, IsrChangeZnode:
		return false
	}
	return path != ReassignPartitionsPath && path != PreferredReplicaElectionPath
}
