package story

import (
	"slices"
	"sort"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// LastMoves returns the most recent event that changed the state of a partition or replica, along with the
// event's transitions. The first result is nil if there is no such event in the recent history.
//
// A broker's response to a replica deletion request is attributed to the event that sent the
// request, even if other events came in between.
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

// MainEvent summarizes the controller event in which request r made its last state transition. It
// returns the phase that contains that transition, but the phase's Edges field covers the whole
// event. Routine work that follows, such as the ISR updates after a broker restarts, is ignored. ok
// is false if the transition isn't in the history.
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

// AllMoves adds up all of the story's transitions in the current controller epoch. It returns the
// totals in the Edges field of a Phase.
func (s *Story) AllMoves() (moves Phase) {
	for i := range s.Phases {
		if p := &s.Phases[i]; !s.IsOfEarlierTerm(p) {
			moves.AddEdges(p.Edges, 1)
		}
	}
	return moves
}
