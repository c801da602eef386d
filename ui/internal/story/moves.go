package story

import (
	"slices"
	"sort"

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

// MainEvent returns the phase of a request's last transition, with the edges of its whole event. That passes over routine
// work, such as the ISR reports after a broker's return. ok is false if the history has no such transition.
func (w *Following) MainEvent(f *model.Frame, r *Request) (last Phase, ok bool) {
	if r == nil || r.lastMove <= f.History.First {
		return last, false
	}
	phases := w.Cluster.Phases
	i := sort.Search(len(phases), func(i int) bool { return phases[i].Last >= r.lastMove })
	episode := f.History.Episodes.Search(r.lastMove+1) - 1
	for episode >= 0 && f.History.Episodes.At(episode).Last < r.lastMove { // a remark that was made during the event
		episode--
	}
	if i == len(phases) || episode < 0 {
		return last, false
	}
	last = phases[i]
	last.Edges = edgesOf(f.History.Episodes.At(episode))
	return last, true
}

func edgesOf(e *model.Episode) (edges []EdgeCount) {
	for _, x := range e.Effects {
		if t, ok := graph.TransitionOf(x.Step); ok && !t.Refused {
			edges = append(edges, EdgeCount{Edge: t.Edge, N: x.Count})
		}
	}
	return edges
}

// AllMoves returns the edges of all its phases under the present controller.
func (s *Story) AllMoves() (moves Phase) {
	for i := range s.Phases {
		if p := &s.Phases[i]; !s.IsOfEarlierTerm(p) {
			moves.AddEdges(p.Edges, 1)
		}
	}
	return moves
}
