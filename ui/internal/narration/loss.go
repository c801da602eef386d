package narration

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// This file has the warnings of a loss. They must not wait for the forecast, which may be late or fail, so they also
// judge the held step by itself. A forecast only adds to them.

// NoReturn marks the step after which records are gone.
const NoReturn = " NO WAY BACK "

// TransactionRisk is what a rescue cannot undo once the brokers have forgotten a topic, besides its offsets.
const TransactionRisk = "Transactions may wrongly commit or abort even if you abandon later."

// RisksTransactions reports whether the next step could cause transactions to commit or abort
// incorrectly. This is the case if it removes a topic from the metadata of real brokers. See
// TransactionRisk.
func (n *Narrator) RisksTransactions() bool {
	f := n.Frame
	return f.Erases && !f.ErasesLogs && !story.MustDrop(f)
}

// Loss returns a warning if Kafka records could be lost by taking one more step of the current
// size. Otherwise it returns "". The warning's first clause can be shown on its own.
func (n *Narrator) Loss() string {
	if story.MustDrop(n.Frame) {
		return ""
	}
	step := n.NextStep()
	if step.DeletesTopic || n.destroysData() {
		return "All records will be lost: brokers will delete the logs"
	}
	if p := n.NextPhase(); p.Election != nil && !p.Rest && p.Election.Tally[model.ChangesUncleanly] > 0 {
		return uncleanElectionWarning(n.Frame, p.Election, step.notifiedBrokersText())
	}
	if step.ElectsUncleanly || (n.StepSize == model.EventGrain && beginsUncleanElection(n.Frame.At)) {
		return "Records missing from the new leaders will be lost"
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

// destroysData reports whether the held step alone shows that the next key can make a broker delete a log of a topic
// that is being deleted.
func (n *Narrator) destroysData() bool {
	f := n.Frame
	if f.ErasesLogs && n.StepSize != model.IOGrain {
		return true
	}
	v := f.Cluster()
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
			return n.StepSize != model.IOGrain
		}
	}
	if n.StepSize == model.IOGrain {
		return false
	}
	last := f.Edges.LastReplica
	unsent := f.Open != nil && mayEndDeletionBatch(f.At) && last != nil && last.To == model.ReplicaDeletionStarted && v.IsQueued(last.Subject.Topic)
	return unsent || (n.StepSize == model.EventGrain && eventDeletes(f))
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
	if event == nil || facts.DeletionOff(f) || f.Mode == model.ControlMode { // there, every step stops before it erases
		return false
	}
	_, deletion := event.Event.(*model.TopicDeletion)
	// The event also follows the end of a deletion, when there is no request left.
	tree, known := f.Znodes.(interface{ HasChildren(path string) bool })
	return deletion && known && tree.HasChildren(model.DeleteTopicsPath)
}

// erasesOffsets reports whether the held step is a part of the phase that tells the brokers to forget a topic.
// Kafka: KafkaApis.handleUpdateMetadataRequest, GroupCoordinator.onPartitionsDeleted.
func erasesOffsets(f *model.Frame) bool {
	if f.Erases {
		return !f.ErasesLogs
	}
	if t, moves := graph.TransitionOf(NextRecord(f).Step); moves && t.To.Partition == model.NonExistentPartition {
		return true
	}
	r := f.Request
	if r == nil || len(r.Withdrawal.Deletions) == 0 || r.Lost != "" {
		return false
	}
	t := f.Cluster().Topic(r.Withdrawal.Deletions[0])
	return t != nil && t.PartitionCounts[model.NonExistentPartition] > 0
}
