package story

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/graph"
)

// A DeletionStage indicates how far a topic deletion has progressed.
type DeletionStage uint8

const (
	// The stages that a deletion goes through, in order.
	Queued DeletionStage = iota
	RemovesPartitions
	DeletesReplicas
	RemovesZnodes
	Deleted

	// The stages outside that sequence.
	Requested    // the controller has not read the request yet
	StageUnknown // the znodes show only the request
	Inherited    // this controller has not started the deletion, but an earlier one may have
	LeftBehind   // only the request remains, and the controller is not going to remove it
)

// deletionEvidence holds the facts from which the stage of a queued deletion follows.
type deletionEvidence struct {
	isStarted   bool // the topic is in topicsWithDeletionStarted
	isBlocked   bool // it is ineligible for deletion, or something else is known to block it
	isInherited bool // an earlier controller left the deletion unfinished

	// A controller removes the leaders from the state znodes before it deletes any log. Unlike the partitions'
	// states, that doesn't change while a new controller starts up.
	hasLeaderlessZnode bool

	hasLostLeaders        bool // some of the topic's partitions aren't online
	somePartitionsRemoved bool
	allPartitionsRemoved  bool
	allReplicasDeleted    bool
}

// stage returns the furthest stage that the evidence shows.
func (e deletionEvidence) stage() DeletionStage {
	switch {
	case e.isStarted && e.allReplicasDeleted:
		return RemovesZnodes
	case e.isStarted || e.allPartitionsRemoved:
		return DeletesReplicas
	case e.somePartitionsRemoved:
		return RemovesPartitions
	case e.isInherited && e.hasLeaderlessZnode:
		return Inherited
	case e.hasLostLeaders && !e.isBlocked && !e.isInherited:
		return RemovesPartitions
	}
	return Queued
}

// setProgress sets d.Stage and d.Uncounted for a topic that is in the deletion queue. m may be nil.
func (d *Deletion) setProgress(f *frame.Frame, m *deletionMilestones) {
	deletedReplicas, allReplicas := d.Progress()
	removedPartitions, allPartitions := d.Census.Count(graph.OfPartitions(model.NonExistentPartition))
	evidence := deletionEvidence{
		isStarted:   d.isIn(model.DeletionStarted),
		isBlocked:   d.isIn(model.IneligibleForDeletion) || d.BlockedBy != nil,
		isInherited: d.isInherited(f, m),

		hasLostLeaders:        d.Census.partitions[model.OnlinePartition] < allPartitions,
		somePartitionsRemoved: removedPartitions > 0,
		allPartitionsRemoved:  removedPartitions > 0 && removedPartitions == allPartitions,
		allReplicasDeleted:    deletedReplicas == allReplicas,
	}
	if evidence.isInherited {
		evidence.hasLeaderlessZnode = hasLeaderlessZnode(f.Cluster().Topic(d.Topic))
	}

	d.Stage = StageUnknown
	if d.Census.Known {
		d.Stage = evidence.stage()
	}

	// An observer doesn't see the brokers' responses, so they may have deleted their replicas by now.
	mayHaveResponded := d.Inferred && f.Past == nil && d.Census.replicas[model.ReplicaDeletionStarted] > 0
	d.Uncounted = deletedReplicas == 0 && (evidence.isInherited || mayHaveResponded || d.Census.hasUncertainDeletion)
}

// isInherited reports whether an earlier controller left the deletion unfinished. m may be nil.
func (d *Deletion) isInherited(f *frame.Frame, m *deletionMilestones) bool {
	if m != nil && m.firstRecord <= f.NextRecord() {
		return m.inheritedRecord <= f.NextRecord()
	}

	// The history doesn't say. Assume so if the topic is ineligible before its deletion has started,
	// as it is after a failover.
	// Kafka: KafkaController.fetchTopicDeletionsInProgress
	return d.isIn(model.IneligibleForDeletion) && !d.isIn(model.DeletionStarted)
}

// hasLeaderlessZnode reports whether one of t's state znodes is missing or names no leader. A deletion treats all
// partitions alike, so the first few stand for a large topic.
func hasLeaderlessZnode(t *model.Topic) bool {
	const maxExamined = 100
	for n, p := range t.Partitions() {
		if n >= maxExamined {
			break
		}
		if p.Leadership == nil || p.Leader() < 0 {
			return true
		}
	}
	return false
}
