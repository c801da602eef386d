package story

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// An Outlook summarizes the transitions that an upcoming debugger step will make and any data loss
// that it could cause. Create one with NewOutlook, and pass each of the step's records to Count.
type Outlook struct {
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

// NewOutlook returns an empty Outlook for the next step after frame f.
func (w *Following) NewOutlook(f *model.Frame) Outlook {
	o := Outlook{followedTopic: w.Topic(), viewBefore: f.Cluster(), queuedByStep: map[string]bool{}}

	// The controller may be paused between an election's decisions and its write.
	if e := w.elections.newest(); e.isNext(f) {
		o.choseLeader = e.Elected() > 0
		o.choseUncleanLeader = e.Tally[model.ChangesUncleanly] > 0
	}
	return o
}

// Count adds the step's next record to the outlook. If the record is a transition, it is counted the
// given number of times, because one record in a forecast may stand for several similar transitions.
func (o *Outlook) Count(r *model.Record, times int) {
	// Skip admin requests that run outside the event queue, and ISR reports that the step runs through.
	if r.Aside != 0 || r.Passed {
		return
	}

	// The step's first effect counts even if it only continues a phase.
	if r.BeginsPhase || (o.Phases == 0 && r.IsEffect()) {
		o.Phases++
	}
	if t, ok := graph.TransitionOf(r.Step); ok {
		o.countTransition(t, times)
	}

	switch step := r.Step.(type) {
	case *model.Mark:
		if step.Set == model.ToBeDeleted {
			o.queuedByStep[step.Topic] = true
		}
	case *model.Elect:
		if step.Verdict.Leader != model.NoLeader {
			o.choseLeader = true
		}
		if step.Verdict.Unclean {
			o.choseUncleanLeader = true
		}
	case *model.Call:
		if step.Writes() {
			o.Elects = o.Elects || o.choseLeader
			o.ElectsUncleanly = o.ElectsUncleanly || o.choseUncleanLeader
		}
	case *model.Send:
		stop, ok := step.Request.(*model.StopReplicaRequest)
		if ok && slices.ContainsFunc(stop.Entries, o.deletesTopicLog) {
			o.DeletesTopic = true
		}
	}
}

// countTransition adds t to the totals the given number of times.
func (o *Outlook) countTransition(t graph.Transition, times int) {
	o.Moves.addTransition(t, times)
	if t.Subject.Topic == o.followedTopic {
		o.TopicMoves.addTransition(t, times)
	}
	if t.Refused {
		return
	}

	o.Moved.add(t, times)
	if t.To.Partition == model.NonExistentPartition {
		o.ErasesOffsets = true
	}
}

// deletesTopicLog reports whether an entry deletes a log as part of a topic deletion. A reassignment
// also deletes the logs of old replicas, but their records have been replicated elsewhere.
func (o *Outlook) deletesTopicLog(entry model.StopReplicaEntry) bool {
	return entry.Delete && (o.queuedByStep[entry.Topic] || o.viewBefore.IsQueued(entry.Topic))
}
