package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// noReturn marks the step after which the data of a topic is gone.
const noReturn = " NO WAY BACK "

// consequence says what comes of the next phase.
func (d *dashboard) consequence(p *story.Phase) string {
	t := p.Member
	if p.Moves() && !t.Refused && t.To == graph.OfPartitions(model.OfflinePartition) && d.frame.Cluster().IsQueued(t.Subject.Topic) {
		return "Only in the controller's memory: clients notice nothing yet"
	}
	return wordsOf(p).then
}

// destroysData tells whether the next step, at the chosen size, can make a broker delete a log of a topic that is
// being deleted.
func (d *dashboard) destroysData() bool {
	f, v := d.frame, d.frame.Cluster()
	switch at := f.At.(type) {
	case nil, *model.End:
		return false
	case *model.Send:
		stop, ok := at.Request.(*model.StopReplicaRequest)
		if ok && slices.ContainsFunc(stop.Entries, func(e model.StopReplicaEntry) bool { return e.Delete && v.IsQueued(e.Topic) }) {
			return true
		}
	case *model.MoveReplica:
		if at.To == model.ReplicaDeletionStarted && v.IsQueued(at.Topic) {
			return d.stepper.size != model.IOGrain
		}
	}
	if d.stepper.size == model.IOGrain {
		return false
	}
	last := f.Edges.LastReplica
	unsent := f.Open != nil && last != nil && last.To == model.ReplicaDeletionStarted && v.IsQueued(last.Subject.Topic)
	return unsent || d.stepper.size == model.EventGrain && eventDeletes(f)
}

// eventDeletes tells whether the rest of an event carries out a deletion that was just requested.
func eventDeletes(f *model.Frame) bool {
	event := f.Event
	if begin, ok := f.At.(*model.Begin); ok {
		event = &begin.Event
	}
	if event == nil || deletionOff(f) {
		return false
	}
	_, deletion := event.Event.(*model.TopicDeletion)
	// The event also follows the end of a deletion, when there is no request left.
	tree, known := f.Znodes.(interface{ HasChildren(path string) bool })
	return deletion && known && tree.HasChildren(model.DeleteTopicsPath)
}
