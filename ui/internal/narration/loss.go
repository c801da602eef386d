package narration

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// This file warns the operator before a step that loses data. The best evidence is the forecast, a simulation of
// everything that the step key will execute. But the forecast may be late or fail, and a warning must not wait for
// it. So these functions also examine the pending step (Frame.PendingStep), which is the controller's very next action.
// A forecast can add a warning, but can't take one away.

// NoWayBackBadge is the badge for a step after which records are gone.
const NoWayBackBadge = " NO WAY BACK "

// TransactionRisk warns that abandoning a topic's deletion can't undo everything once the brokers have dropped the
// topic from their metadata. The risk comes on top of losing the topic's committed offsets.
const TransactionRisk = "Transactions may wrongly commit or abort even if you abandon later."

// RisksTransactions reports whether the next step could cause transactions to commit or abort
// incorrectly. This is the case if it removes a topic from the metadata of real brokers. See
// TransactionRisk.
func (n *Narrator) RisksTransactions() bool {
	f := n.Frame
	return f.Pause.Erases && !f.Pause.ErasesLogs && !story.MustDrop(f)
}

// LossWarning returns a warning if Kafka records could be lost by taking one more step of the current
// size. Otherwise it returns "". The warning's first clause can be shown on its own.
func (n *Narrator) LossWarning() string {
	// An outdated step is dropped rather than executed.
	if story.MustDrop(n.Frame) {
		return ""
	}

	step := n.NextStep()
	if step.DeletesTopic || n.pendingStepDeletesLogs() {
		return "All records will be lost: brokers will delete the logs"
	}

	// If an unclean election comes first, its decisions are known and the warning can be specific.
	phase := n.NextPhase()
	if beginsElection(&phase) && phase.Election.Tally[model.ChangesUncleanly] > 0 {
		return uncleanElectionWarning(n.Frame, phase.Election, step.notifiedBrokersText())
	}

	runsWholeUncleanElection := n.StepSize == model.EventGrain && beginsUncleanElection(n.Frame.PendingStep)
	if step.ElectsUncleanly || runsWholeUncleanElection {
		return "Records missing from the new leaders will be lost"
	}
	return ""
}

// beginsUncleanElection reports whether step begins the event for a requested unclean election.
func beginsUncleanElection(step model.Step) bool {
	begin, ok := step.(*model.Begin)
	if !ok {
		return false
	}

	switch event := begin.Event.Event.(type) {
	case *model.OperatorElection:
		return event.Strategy == model.OfflineUncleanStrategy
	case *model.ReplicaLeaderElection:
		return event.Request != nil && event.Request.Type == model.UncleanElection
	}
	return false
}

// pendingStepDeletesLogs reports, without using the forecast, whether the step key can make a broker delete a log
// of a topic that is being deleted.
func (n *Narrator) pendingStepDeletesLogs() bool {
	f := n.Frame

	// At the smallest step size, the key executes the pending step and nothing else. But its confirmation
	// covers the whole phase.
	if n.StepSize == model.IOGrain {
		return sendsLogDeletion(f) || (f.Pause.ErasesLogs && f.Pause.Unconfirmed != nil)
	}

	// A larger step can also reach the request from an earlier point in the same phase or event.
	switch {
	case f.Pause.ErasesLogs:
		return true
	case f.PendingStep == nil || EndsEvent(f.PendingStep):
		return false
	case sendsLogDeletion(f) || startsLogDeletion(f) || hasUnsentLogDeletions(f):
		return true
	}
	return n.StepSize == model.EventGrain && eventDeletesTopic(f)
}

// sendsLogDeletion reports whether the pending step sends a StopReplica request that deletes a log of a topic in
// the deletion queue. Other topics don't count, because a reassignment deletes its old replicas in the same way.
func sendsLogDeletion(f *frame.Frame) bool {
	send, ok := f.PendingStep.(*model.Send)
	if !ok {
		return false
	}
	request, ok := send.Request.(*model.StopReplicaRequest)
	if !ok {
		return false
	}

	cluster := f.Cluster()
	return slices.ContainsFunc(request.Entries, func(entry model.StopReplicaEntry) bool {
		return entry.Delete && cluster.IsQueued(entry.Topic)
	})
}

// startsLogDeletion reports whether the pending step starts deleting a replica of a topic in the deletion queue.
func startsLogDeletion(f *frame.Frame) bool {
	move, ok := f.PendingStep.(*model.MoveReplica)
	return ok && move.To == model.ReplicaDeletionStarted && f.Cluster().IsQueued(move.Topic)
}

// hasUnsentLogDeletions reports whether the controller may still be holding a batch of requests that delete the
// logs of a topic in the deletion queue.
func hasUnsentLogDeletions(f *frame.Frame) bool {
	lastMove := f.LastReplicaEdge
	if lastMove == nil || lastMove.To != model.ReplicaDeletionStarted {
		return false
	}

	// If the pending step can't be part of the batch with that transition, the batch has already been sent.
	batchIsOpen := f.Open != nil && fitsDeletionBatch(f.PendingStep)
	return batchIsOpen && f.Cluster().IsQueued(lastMove.Subject.Topic)
}

// fitsDeletionBatch reports whether step can occur in the batch that moves replicas to ReplicaDeletionStarted.
func fitsDeletionBatch(step model.Step) bool {
	switch step := step.(type) {
	case *model.Call, *model.Elect, *model.MovePartition:
		return false
	case *model.MoveReplica:
		return step.To == model.ReplicaDeletionStarted
	case *model.Send:
		return step.Request.Kind() == model.StopReplicaKind
	}
	return true
}

// eventDeletesTopic reports whether finishing the current event, or the one that is about to begin, carries out a
// newly requested topic deletion.
func eventDeletesTopic(f *frame.Frame) bool {
	event := f.Event
	if begin, ok := f.PendingStep.(*model.Begin); ok {
		event = &begin.Event
	}
	if event == nil || facts.DeletionOff(f) {
		return false
	}
	if _, isDeletion := event.Event.(*model.TopicDeletion); !isDeletion {
		return false
	}

	// When kstate controls a real cluster, a step of any size stops before it erases anything.
	if f.Mode == frame.ControlMode {
		return false
	}

	// The event also fires at the end of a deletion, so check that a request is left.
	return f.Znodes != nil && f.Znodes.HasChildren(znode.DeleteTopicsPath)
}

// erasesOffsets reports whether the pending step is part of the phase that tells the brokers to drop a topic from
// their metadata. The group coordinators then erase the topic's committed offsets.
// Kafka: KafkaApis.handleUpdateMetadataRequest, GroupCoordinator.onPartitionsDeleted.
func erasesOffsets(f *frame.Frame) bool {
	// On real brokers, the frame itself says what the phase erases.
	if f.Pause.Erases {
		return !f.Pause.ErasesLogs
	}

	// The phase begins by removing the topic's partitions.
	transition, ok := graph.TransitionOf(NextRecord(f).Step)
	if ok && transition.To.Partition == model.NonExistentPartition {
		return true
	}

	// It lasts until the brokers have been told, at which point the deletion request reports the loss.
	request := f.Pause.Request
	if request == nil || len(request.Withdrawal.Deletions) == 0 || request.Lost != "" {
		return false
	}
	topic := f.Cluster().Topic(request.Withdrawal.Deletions[0])
	return topic != nil && topic.PartitionCounts[model.NonExistentPartition] > 0
}
