package history

import "kstate/model"

// A ReplicaEdge is a state transition of a particular replica, which the controller made or refused.
type ReplicaEdge struct {
	model.Edge[model.ReplicaState]
	Subject model.Replica
}

// ReplicaEdgeOf returns the replica transition in step, or nil if step is something else.
func ReplicaEdgeOf(step model.Step) *ReplicaEdge {
	switch step := step.(type) {
	case *model.MoveReplica:
		return &ReplicaEdge{Edge: model.Edge[model.ReplicaState]{From: step.From, To: step.To}, Subject: step.Replica}
	case *model.RefuseReplica:
		return &ReplicaEdge{Edge: model.Edge[model.ReplicaState]{From: step.From, To: step.To}, Subject: step.Replica}
	}
	return nil
}

// LastReplicaEdge returns the last replica transition before record n, or nil. n may be v.End().
func (v View) LastReplicaEdge(n int) *ReplicaEdge {
	for i := n - 1; i >= v.First; i-- {
		if edge := ReplicaEdgeOf(v.Record(i).Step); edge != nil {
			return edge
		}
	}
	return nil
}
