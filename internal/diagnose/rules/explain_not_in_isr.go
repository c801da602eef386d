package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file gives the cause that "kstate why" shows for a single replica that isn't in its partition's ISR.

// replicaNotInISRCause returns the cause that says why a replica isn't in the ISR.
func (e *explanationBuilder) replicaNotInISRCause(r model.Replica, p *model.Partition) finding.Cause {
	tp := r.TopicPartition
	cause := finding.Cause{Kind: NotInISR, Blocking: true, Evidence: []finding.Evidence{e.stateEvidence(tp)}}

	offlineReason := e.offlineReason(r.Broker, tp)
	switch {
	case p.Leadership == nil && p.Unreadable != "":
		cause.Text = "the partition's state is invalid"
		cause.Remedies = seePartitionHint(tp)
	case p.Leadership == nil:
		cause.Text = "the partition has no leader yet"
		cause.Remedies = seePartitionHint(tp)
	case offlineReason != "":
		cause.Text = "it is not in sync" // a separate cause says why it is offline
		cause.BlockedBy = e.offlineCause(offlineReason, r.Broker).BlockedBy
	case p.State != model.OnlinePartition:
		cause.Text = "the partition has no leader to copy from"
		cause.Remedies = seePartitionHint(tp)
	default:
		lag := e.whyReplicaLags(r, p)
		cause.Text = lag.Text
		cause.BlockedBy = lag.BlockedBy
		cause.Evidence = append(cause.Evidence, lag.Evidence...)
	}
	return cause
}

// whyReplicaLags returns the most specific reason known for an online replica to be behind its online leader.
func (e *explanationBuilder) whyReplicaLags(r model.Replica, p *model.Partition) finding.Cause {
	if known, _ := e.lagCause(r.TopicPartition, p, r.Broker); known != nil {
		return *known
	}
	if slices.Contains(p.Assignment.Adding, r.Broker) {
		return finding.Cause{Text: "it is new and has not caught up with its leader"}
	}

	// If the broker keeps up with the same leader elsewhere, the problem is specific to this replica.
	if other, ok := e.findInSyncPartition(r.Broker, p.Leadership.Leader); ok {
		return finding.Cause{
			Text: fmt.Sprintf("it is not replicating from its leader, "+
				"although broker %d is replicating %s from the same leader", r.Broker, other),
			Evidence: []finding.Evidence{e.stateEvidence(other)},
		}
	}
	return finding.Cause{Text: "it has not caught up with its leader"}
}

// findInSyncPartition returns an online partition with the given leader and in-sync follower, and
// reports whether there is one.
func (e *explanationBuilder) findInSyncPartition(follower, leader int32) (model.TopicPartition, bool) {
	if follower == leader {
		return model.TopicPartition{}, false
	}

	for t := range e.view.Topics() {
		for n, p := range t.Partitions() {
			if p.Leader() == leader && p.State == model.OnlinePartition && slices.Contains(p.Leadership.ISR, follower) {
				return model.TP(t.Name, n), true
			}
		}
	}
	return model.TopicPartition{}, false
}
