package story

import (
	"slices"
	"sort"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// LastMoves returns the most recent event that tried to change the state of a partition or replica, along with the
// event's transitions, both those that were made and those that failed. The first result is nil if there is no such event in the recent history.
//
// A broker's response to a replica deletion request is attributed to the event that sent the
// request, even if other events came in between.
func LastMoves(all model.Episodes) (cause *model.Episode, moves Phase) {
	const searched = 500 // limits the work of a frame
	for i := all.Len() - 1; i >= max(0, all.Len()-searched); i-- {
		e := all.At(i)
		attempted := transitionsOf(e)
		_, isAnswer := e.Event.(*model.TopicDeletionStopReplicaResponseReceived)
		asks := slices.ContainsFunc(attempted.Edges, func(x EdgeCount) bool { return x.To.Replica == model.ReplicaDeletionStarted })
		isUnrelated := cause != nil && !isAnswer && !asks
		isEmpty := attempted.Edges == nil && attempted.Refusals == nil
		if isEmpty || isUnrelated {
			continue
		}
		moves.Include(&attempted)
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
// returns the phase that contains that transition, but its Edges and Refusals cover the whole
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
	attempted := transitionsOf(f.History.Episodes.At(episode))
	last.Edges = attempted.Edges
	last.Refusals = attempted.Refusals
	return last, true
}

// transitionsOf returns an episode's transitions in the Edges and Refusals of a Phase.
func transitionsOf(e *model.Episode) (attempted Phase) {
	for _, x := range e.Effects {
		t, ok := graph.TransitionOf(x.Step)
		count := EdgeCount{Edge: t.Edge, N: x.Count}
		switch {
		case !ok:
			continue
		case !t.Refused:
			attempted.Edges = append(attempted.Edges, count)
		case t.NoLeader != "" && e.Leaders() != 0:
			// A change of leaders reorders replicas first, and a reorder is not meant to elect anybody.
		default:
			attempted.Refusals = withEdges(attempted.Refusals, []EdgeCount{count}, 1)
		}
	}
	return attempted
}

// AllMoves adds up all of the story's transitions in the current controller epoch. It returns the
// totals in the Edges and Refusals of a Phase.
func (s *Story) AllMoves() (moves Phase) {
	for i := range s.Phases {
		if p := &s.Phases[i]; !s.IsOfEarlierTerm(p) {
			moves.AddEdges(p.Edges, 1)
			moves.Refusals = withEdges(moves.Refusals, p.Refusals, 1)
		}
	}
	return moves
}
