package story

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// An Outlook summarizes the transitions that an upcoming step will make and any data loss that it
// could cause.
type Outlook struct {
	Phases          int   // that it begins or goes on with
	Moves           Phase // has all its edges
	TopicMoves      Phase // has those of the followed topic
	DeletesTopic    bool  // it tells a broker to delete a log of a topic that is being deleted
	ErasesOffsets   bool  // it removes a partition, whose committed offsets the brokers then erase
	Elects          bool  // it writes the result of an election
	ElectsUncleanly bool  // it writes a leader that is not in the ISR

	topic        string
	view         *model.View     // before the step
	queued       map[string]bool // the topics that the step itself queues for deletion
	chose        bool            // the next write is that of an election
	choseUnclean bool            // the next write is that of an unclean election
}

// NewOutlook returns an empty Outlook for the next step after frame f.
func (w *Following) NewOutlook(f *model.Frame) Outlook {
	o := Outlook{topic: w.Topic(), view: f.Cluster(), queued: map[string]bool{}}
	if e := w.elections.newest(); e.isNext(f) {
		o.chose = e.Elected() > 0
		o.choseUnclean = e.Tally[model.ChangesUncleanly] > 0
	}
	return o
}

// Count adds the step's next record to the outlook. If the record is a transition, it is counted the given
// number of times, because one record in a forecast may stand for several similar transitions.
func (o *Outlook) Count(r *model.Record, times int) {
	if r.Aside != 0 || r.Passed {
		return
	}
	if r.BeginsPhase || (o.Phases == 0 && r.IsEffect()) {
		o.Phases++
	}
	if t, moves := graph.TransitionOf(r.Step); moves && t.Refused {
		o.Moves.addRefusal(t, times)
		if t.Subject.Topic == o.topic {
			o.TopicMoves.addRefusal(t, times)
		}
	} else if moves {
		o.Moves.add(t, times)
		if t.Subject.Topic == o.topic {
			o.TopicMoves.add(t, times)
		}
		o.ErasesOffsets = o.ErasesOffsets || t.To.Partition == model.NonExistentPartition
	}
	switch s := r.Step.(type) {
	case *model.Mark:
		if s.Set == model.ToBeDeleted {
			o.queued[s.Topic] = true
		}
	case *model.Elect:
		o.chose = o.chose || s.Verdict.Leader != model.NoLeader
		o.choseUnclean = o.choseUnclean || s.Verdict.Unclean
	case *model.Call:
		o.Elects = o.Elects || (o.chose && s.Writes())
		o.ElectsUncleanly = o.ElectsUncleanly || (o.choseUnclean && s.Writes())
	case *model.Send:
		if stop, ok := s.Request.(*model.StopReplicaRequest); ok && slices.ContainsFunc(stop.Entries, o.deletesTopic) {
			o.DeletesTopic = true
		}
	}
}

// deletesTopic is false for the old replica of a reassignment, whose records have been copied.
func (o *Outlook) deletesTopic(e model.StopReplicaEntry) bool {
	return e.Delete && (o.queued[e.Topic] || o.view.IsQueued(e.Topic))
}
