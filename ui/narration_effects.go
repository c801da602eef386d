package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/story"
)

// noReturn marks the step after which records are gone.
const noReturn = " NO WAY BACK "

// consequence says what comes of the next step in ZooKeeper and at the brokers; empty if its sentence says all.
func (d *dashboard) consequence() string {
	f, p := d.frame, d.nextPhase()
	switch {
	case mustDrop(f):
		return "Nothing of the step is written or sent, and kstate pauses again"
	case p.Election != nil && !d.stepsWholePhases() && p.Election.Elected() > 0:
		return "That is written to ZooKeeper; the brokers are told in later steps"
	case p.Election != nil && (!p.Rest || p.Count > 0):
		return electionOutcome(f, p.Election, !p.Rest)
	case p.Count == 0:
		return effectConsequence(f, &p)
	}
	return membersConsequence(f, &p)
}

// erasesOffsets reports whether the next phase tells the brokers to forget a topic, or is a part of the one that does.
// Kafka: KafkaApis.handleUpdateMetadataRequest, GroupCoordinator.onPartitionsDeleted.
func erasesOffsets(f *model.Frame, next *story.Phase) bool {
	if next.Moves() && next.Member.To.Partition == model.NonExistentPartition {
		return true
	}
	r := f.Request
	if r == nil || len(r.Withdrawal.Deletions) == 0 || r.Lost != "" {
		return false
	}
	t := f.Cluster().Topic(r.Withdrawal.Deletions[0])
	return t != nil && t.PartitionCounts[model.NonExistentPartition] > 0
}

// membersConsequence is consequence for transitions, and for topics that enter or leave the deletion queue.
func membersConsequence(f *model.Frame, p *story.Phase) string {
	t, v, then := p.Member, f.Cluster(), wordsOf(p).then
	allNew := len(p.Edges) == 1 && p.Edges[0].N > 0 && t.From.Replica == model.NewReplica
	switch {
	case !p.Moves() || t.Refused:
	case t.To.Partition == model.OfflinePartition && t.From == t.To && v.IsQueued(t.Subject.Topic):
		return inMemory + "; the leader is gone already"
	case t.To.Partition == model.OfflinePartition && v.IsQueued(t.Subject.Topic):
		return inMemory + ": clients notice nothing yet"
	case t.To.Replica == model.NewReplica && v.Leadership(t.Subject.TopicPartition) == nil, t.To.Replica == model.OnlineReplica && allNew:
		return inMemory
	case t.To.Partition == model.OnlinePartition && p.Writes:
		return "That is written to ZooKeeper, and the brokers are told"
	case t.To.Replica == model.OfflineReplica && p.Writes && mayDropLeaders(v, p):
		return "Leader and ISR change in ZooKeeper; " + offlineRequests(v, p)
	case t.To.Replica == model.OfflineReplica && p.Writes && len(p.Brokers) == 1 && p.Others == 0 && isrsWritten(p) > 0:
		return capitalized(brokersText(p.Brokers)) + " leaves " + model.Plural(isrsWritten(p), "ISR") + " in ZooKeeper; " + offlineRequests(v, p)
	case t.To.Replica == model.OfflineReplica && p.Writes:
		return "The ISR changes in ZooKeeper; " + offlineRequests(v, p)
	case t.To.Replica == model.OfflineReplica:
		return capitalized(offlineRequests(v, p))
	}
	return then
}

// isrsWritten is how many states the write has with which a phase begins; 0 if it begins otherwise.
func isrsWritten(p *story.Phase) int {
	if call, ok := p.Effect.(*model.Call); ok {
		return len(call.Ops)
	}
	return 0
}

// mayDropLeaders tells that a replica which goes offline in a phase may still be the leader. That is so in a deletion,
// and on a dead broker for whose partitions nobody could be elected. Otherwise an election has come first.
func mayDropLeaders(v *model.View, p *story.Phase) bool {
	first := p.Member.Subject
	leadership := v.Leadership(first.TopicPartition)
	deadLeader := func(id int32) bool { return !v.IsLiveOrShuttingDown(id) && v.Leads(id) > 0 }
	switch {
	case v.IsQueued(first.Topic), leadership != nil && leadership.Leader == first.Broker:
		return true
	case p.Brokers == nil:
		return slices.ContainsFunc(v.Assigned(), deadLeader)
	}
	return slices.ContainsFunc(p.Brokers, deadLeader)
}

// offlineRequests says what the brokers hear when replicas go offline.
func offlineRequests(v *model.View, p *story.Phase) string {
	tp := p.Member.Subject.TopicPartition
	switch {
	case p.Brokers == nil || p.Others > 0:
		return "the brokers are told"
	case slices.ContainsFunc(p.Brokers, v.IsLiveOrShuttingDown):
		return "the brokers stop these replicas"
	case p.Member.From.Replica == model.ReplicaDeletionIneligible && v.IsQueued(tp.Topic) && v.Leadership(tp) != nil:
		return "the retry waits for their broker"
	}
	return "the other brokers are told"
}

// loss says which records the next step, at the chosen size, gives up; empty if none. Its first clause
// stands alone.
func (d *dashboard) loss() string {
	if mustDrop(d.frame) {
		return ""
	}
	if d.destroysData() {
		return "All records are lost: the brokers delete the logs"
	}
	if p := d.nextPhase(); p.Election != nil && !p.Rest {
		return electionLoss(d.frame, p.Election)
	}
	if d.stepSize == model.EventGrain && beginsUncleanElection(d.frame.At) {
		return "Records that the new leaders lack are lost"
	}
	return ""
}

func beginsUncleanElection(s model.Step) bool {
	begin, ok := s.(*model.Begin)
	if !ok {
		return false
	}
	switch e := begin.Event.Event.(type) {
	case *model.OperatorElection:
		return e.Strategy == model.OfflineUncleanStrategy
	case *model.ReplicaLeaderElection:
		return e.Request != nil && e.Request.Type == model.UncleanElection
	}
	return false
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
			return d.stepSize != model.IOGrain
		}
	}
	if d.stepSize == model.IOGrain {
		return false
	}
	last := f.Edges.LastReplica
	unsent := f.Open != nil && mayEndDeletionBatch(f.At) && last != nil && last.To == model.ReplicaDeletionStarted && v.IsQueued(last.Subject.Topic)
	return unsent || d.stepSize == model.EventGrain && eventDeletes(f)
}

// mayEndDeletionBatch is false for a step that the batch which starts deletions never has. The last transition is
// then that of an earlier batch, whose requests have been sent.
func mayEndDeletionBatch(s model.Step) bool {
	switch s := s.(type) {
	case *model.Call, *model.Elect, *model.MovePartition:
		return false
	case *model.MoveReplica:
		return s.To == model.ReplicaDeletionStarted
	case *model.Send:
		return s.Request.Kind() == model.StopReplicaKind
	}
	return true
}

// eventDeletes tells whether the rest of an event carries out a deletion that was just requested.
func eventDeletes(f *model.Frame) bool {
	event := f.Event
	if begin, ok := f.At.(*model.Begin); ok {
		event = &begin.Event
	}
	if event == nil || deletionOff(f) || f.Mode == model.ControlMode { // there, every step stops before it erases
		return false
	}
	_, deletion := event.Event.(*model.TopicDeletion)
	// The event also follows the end of a deletion, when there is no request left.
	tree, known := f.Znodes.(interface{ HasChildren(path string) bool })
	return deletion && known && tree.HasChildren(model.DeleteTopicsPath)
}
