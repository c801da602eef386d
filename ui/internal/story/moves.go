package story

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// LastMoves returns the last event that has moved a partition or replica, with its edges; nil if there is none. The
// brokers' answers to a deletion count as a part of the event that has asked them, whatever came in between.
func LastMoves(all model.Episodes) (cause *model.Episode, moves Phase) {
	const searched = 500 // limits the work of a frame
	for i := all.Len() - 1; i >= max(0, all.Len()-searched); i-- {
		e := all.At(i)
		edges := edgesOf(e)
		_, isAnswer := e.Event.(*model.TopicDeletionStopReplicaResponseReceived)
		asks := slices.ContainsFunc(edges, func(x EdgeCount) bool { return x.To.Replica == model.ReplicaDeletionStarted })
		isUnrelated := cause != nil && !isAnswer && !asks
		if edges == nil || isUnrelated {
			continue
		}
		moves.AddEdges(edges, 1)
		if !isAnswer {
			return e, moves
		}
		if cause == nil {
			cause = e
		}
	}
	return cause, moves
}

func edgesOf(e *model.Episode) (edges []EdgeCount) {
	for _, x := range e.Effects {
		if t, ok := graph.TransitionOf(x.Step); ok && !t.Refused {
			edges = append(edges, EdgeCount{Edge: t.Edge, N: x.Count})
		}
	}
	return edges
}

// AllMoves has the edges of all its phases.
func (s *Story) AllMoves() (moves Phase) {
	for i := range s.Phases {
		moves.AddEdges(s.Phases[i].Edges, 1)
	}
	return moves
}
