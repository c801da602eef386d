package story

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// StepTransitions summarizes the transitions that an upcoming debugger step will make and any data
// loss that it could cause. Create one with NewStepTransitions, and pass each of the step's records
// to Count.
type StepTransitions struct {
	Phases     int     // number of phases that the step starts or continues
	Moved      Members // the partitions and replicas that it moves successfully
	Moves      Moves   // totals of all the step's transitions
	TopicMoves Moves   // totals of the transitions in the topic that the dashboard follows

	DeletesTopic    bool // the step tells a broker to delete a log of a topic that is being deleted
	ErasesOffsets   bool // it removes a partition, whose committed offsets the brokers then erase
	Elects          bool // it writes the result of an election
	ElectsUncleanly bool // it writes a leader that is not in the ISR

	followedTopic string
	viewBefore    *model.View     // the controller's state before the step
	queuedByStep  map[string]bool // the topics that the step itself queues for deletion

	// An election's decisions precede its write, so these say what the next write will contain.
	choseLeader        bool
	choseUncleanLeader bool
}

// NewStepTransitions returns an empty StepTransitions for the next step after frame f.
func (ix *Index) NewStepTransitions(f *frame.Frame) StepTransitions {
	st := StepTransitions{followedTopic: ix.Topic(), viewBefore: f.Cluster(), queuedByStep: map[string]bool{}}

	// The controller may be paused between an election's decisions and its write.
	if e := ix.elections.newest(); e.isNext(f) {
		st.choseLeader = e.Elected() > 0
		st.choseUncleanLeader = e.Tally[model.ChangesUncleanly] > 0
	}
	return st
}

// Count adds the step's next record to the summary. If the record is a transition, it is counted the
// given number of times, because one record in a forecast may stand for several similar transitions.
func (st *StepTransitions) Count(r *history.Record, times int) {
	// Skip admin requests that run outside the event queue, and ISR reports that the step runs through.
	if r.AdminRequestID != 0 || r.SteppedOver {
		return
	}

	// The step's first effect counts even if it only continues a phase.
	if r.BeginsPhase || (st.Phases == 0 && r.IsEffect()) {
		st.Phases++
	}
	if t, ok := graph.TransitionOf(r.Step); ok {
		st.countTransition(t, times)
	}

	switch step := r.Step.(type) {
	case *model.Mark:
		if step.Set == model.ToBeDeleted {
			st.queuedByStep[step.Topic] = true
		}
	case *model.Elect:
		if step.Verdict.Leader != model.NoLeader {
			st.choseLeader = true
		}
		if step.Verdict.Unclean {
			st.choseUncleanLeader = true
		}
	case *model.Call:
		if step.Writes() {
			st.Elects = st.Elects || st.choseLeader
			st.ElectsUncleanly = st.ElectsUncleanly || st.choseUncleanLeader
		}
	case *model.Send:
		stop, ok := step.Request.(*model.StopReplicaRequest)
		if ok && slices.ContainsFunc(stop.Entries, st.deletesTopicLog) {
			st.DeletesTopic = true
		}
	}
}

// countTransition adds t to the totals the given number of times.
func (st *StepTransitions) countTransition(t graph.Transition, times int) {
	st.Moves.addTransition(t, times)
	if t.Subject.Topic == st.followedTopic {
		st.TopicMoves.addTransition(t, times)
	}
	if t.Refused {
		return
	}

	st.Moved.add(t, times)
	if t.To.Partition == model.NonExistentPartition {
		st.ErasesOffsets = true
	}
}

// deletesTopicLog reports whether an entry deletes a log as part of a topic deletion. A reassignment
// also deletes the logs of old replicas, but their records have been replicated elsewhere.
func (st *StepTransitions) deletesTopicLog(entry model.StopReplicaEntry) bool {
	return entry.Delete && (st.queuedByStep[entry.Topic] || st.viewBefore.IsQueued(entry.Topic))
}
