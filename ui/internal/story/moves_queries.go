package story

import (
	"iter"
	"slices"
	"sort"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// This file adds up state transitions ("moves") for the state diagrams. An episode (history.Episode)
// is the history's summary of one controller event or outside change.

// maxEpisodesSearched limits the work that LastMoves does for one frame.
const maxEpisodesSearched = 500

// LastMoves returns the transitions of the last thing that happened, both those that were made and
// those that failed, and the event with which it began. That event is nil if nothing in the recent
// history tried to change the state of a partition or replica.
//
// The thing is a whole Job, such as a controlled shutdown, which may take several events.
func (ix *Index) LastMoves(episodes history.Episodes) (cause *history.Episode, moves Moves) {
	last, moves := lastEventWithMoves(episodes)
	if last == nil {
		return nil, moves
	}

	cause = ix.includeEarlier(episodes, last, &moves)
	return cause, moves
}

// includeEarlier adds the transitions of the earlier events that form one thing with last to moves. It
// returns the first of all those events.
func (ix *Index) includeEarlier(episodes history.Episodes, last *history.Episode, moves *Moves) *history.Episode {
	first := last
	for earlier := range ix.jobs.episodesBefore(episodes, last) {
		if attempted := transitionsOf(earlier); !attempted.isEmpty() {
			moves.Include(&attempted)
			first = earlier
		}
	}

	for _, shutdown := range shutdownsBefore(episodes, first) {
		moves.Include(new(transitionsOf(shutdown)))
		first = shutdown
	}
	return first
}

// shutdownsBefore returns the requests for a controlled shutdown that have led to event, newest first,
// if that is a broker's exit or a failover. The jobLog doesn't join these: an observer may not have
// the shutdown as a Job, and the controller's own broker exits with a failover.
func shutdownsBefore(episodes history.Episodes, event *history.Episode) (shutdowns []*history.Episode) {
	isFailover := event.Event != nil && event.Event.State() == model.StateControllerChange
	_, isBrokerChange := event.Event.(*model.BrokerChange)
	isExit := isBrokerChange && slices.ContainsFunc(transitionsOf(event).Edges, stopsReplica)
	if !isFailover && !isExit {
		return nil
	}

	gone := event.Gone
	end := episodes.Search(event.First)

	for i := end - 1; i >= max(0, end-maxEpisodesSearched); i-- {
		e := episodes.At(i)
		shutdown, isShutdown := e.Event.(*model.ControlledShutdownEvent)
		gone = slices.Concat(gone, e.Gone) // an observer may see the exit before it has inferred the shutdown

		switch attempted := transitionsOf(e); {
		case isShutdown && slices.Contains(gone, shutdown.Request.BrokerID):
			shutdowns = append(shutdowns, e)
		case !attempted.isEmpty():
			return shutdowns
		}
	}
	return shutdowns
}

// episodesBefore yields the episodes between the start of last's job and last itself, newest
// first. It yields none unless last has the job's last transition.
func (l *jobLog) episodesBefore(episodes history.Episodes, last *history.Episode) iter.Seq[*history.Episode] {
	return func(yield func(*history.Episode) bool) {
		job := l.at(last.Last)
		if job == nil || job.milestones.lastTransitionRecord < last.First {
			return
		}

		end := episodes.Search(last.First)
		start := max(episodes.Search(job.First), end-maxEpisodesSearched)
		for i := end - 1; i >= start; i-- {
			if !yield(episodes.At(i)) {
				return
			}
		}
	}
}

// lastEventWithMoves returns the most recent event that tried to change the state of a partition or
// replica, along with its transitions.
//
// A broker's response to a replica deletion request is attributed to the event that sent the
// request, even if other events came in between.
func lastEventWithMoves(episodes history.Episodes) (cause *history.Episode, moves Moves) {
	var lastResponse *history.Episode
	for i := episodes.Len() - 1; i >= max(0, episodes.Len()-maxEpisodesSearched); i-- {
		e := episodes.At(i)
		attempted := transitionsOf(e)
		if attempted.isEmpty() {
			continue
		}

		// Collect the responses, and keep looking for the event that sent the requests.
		if _, isResponse := e.Event.(*model.TopicDeletionStopReplicaResponseReceived); isResponse {
			moves.Include(&attempted)
			if lastResponse == nil {
				lastResponse = e
			}
			continue
		}

		if lastResponse == nil || slices.ContainsFunc(attempted.Edges, startsReplicaDeletion) {
			moves.Include(&attempted)
			return e, moves
		}
	}
	return lastResponse, moves
}

func stopsReplica(e EdgeCount) bool { return e.To.Replica == model.OfflineReplica }

func startsReplicaDeletion(e EdgeCount) bool { return e.To.Replica == model.ReplicaDeletionStarted }

// MainEvent summarizes the controller event in which the job made its last state transition. It
// returns the phase that contains that transition, but its Edges and Refusals cover the whole
// job. Routine work that follows, such as the ISR updates after a broker restarts, is ignored. ok
// is false if the transition isn't in the history.
func (ix *Index) MainEvent(f *frame.Frame, job *Job) (summary Phase, ok bool) {
	if job == nil || job.milestones.lastTransitionRecord <= f.History.First {
		return Phase{}, false
	}
	record := job.milestones.lastTransitionRecord

	phases := ix.Cluster.Phases
	i := sort.Search(len(phases), func(i int) bool { return phases[i].Last >= record })
	episode := episodeContaining(f.History.Episodes, record)
	if i == len(phases) || episode == nil {
		return Phase{}, false
	}

	attempted := transitionsOf(episode)
	ix.includeEarlier(f.History.Episodes, episode, &attempted)

	summary = phases[i]
	summary.Edges = attempted.Edges
	summary.Refusals = attempted.Refusals
	return summary, true
}

// episodeContaining returns the last episode that spans the given record number, or nil.
func episodeContaining(episodes history.Episodes, record int) *history.Episode {
	// The last episode to start before the record isn't always the one. A note that was added to the
	// history in the middle of an event has an episode of its own.
	for i := episodes.Search(record+1) - 1; i >= 0; i-- {
		if e := episodes.At(i); e.Last >= record {
			return e
		}
	}
	return nil
}

// transitionsOf counts an episode's transitions. It leaves RefusedMembers empty.
func transitionsOf(e *history.Episode) (attempted Moves) {
	for _, effect := range e.Effects {
		t, ok := graph.TransitionOf(effect.Step)
		if !ok {
			continue
		}

		count := EdgeCount{Edge: t.Edge, N: effect.Count}
		switch {
		case !t.Refused:
			attempted.Edges = append(attempted.Edges, count)
		case t.NoLeader != "" && e.Leaders() != 0:
			// An election found no leader during a leader change. That isn't a failure, because such
			// a change reorders replicas first, and a reorder isn't meant to elect anybody.
		default:
			attempted.Refusals.Add(count)
		}
	}
	return attempted
}

// AllMoves adds up all of the phase log's transitions in the current controller epoch. It leaves
// RefusedMembers empty.
func (l *PhaseLog) AllMoves() (moves Moves) {
	for i := range l.Phases {
		if p := &l.Phases[i]; !l.IsOfEarlierTerm(p) {
			moves.Edges.Add(p.Edges...)
			moves.Refusals.Add(p.Refusals...)
		}
	}
	return moves
}
