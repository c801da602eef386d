package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for requests that linger below /admin: ineffective entries in
// reassign_partitions, and a pending preferred_replica_election.

// dropStaleReassignmentEntries proposes a remedy for ineffective entries in /admin/reassign_partitions. Moving
// the controller is normally enough, because a new one rereads the request and removes the entries
// that it rejects.
func dropStaleReassignmentEntries(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	if !rp.reassignsRecreatedTopic() {
		return moveControllerElsewhere(rp, findings)
	}

	// A new controller would apply the entry to the new topic, so the request must be deleted first.
	// Before Kafka 2.4, that abandons any running reassignments.
	if rp.predatesKafka24() && rp.view.ReassigningCount() > 0 {
		return []Proposal{{Plan: rp.abandonMoves()}}
	}
	return groupWideProposals(rp.withdrawRequest(&finding.Finding{Path: znode.ReassignPartitionsPath}))
}

// reassignsRecreatedTopic reports whether an entry in /admin/reassign_partitions was meant for a topic
// that has since been replaced by a new one with the same name.
func (rp *remedyPlanner) reassignsRecreatedTopic() bool {
	entries, _, _ := rp.readReassignmentRequest()
	return slices.ContainsFunc(entries, func(e znode.PartitionReassignment) bool {
		return rp.znodes.OutlivedByMoveRequest(e.TopicPartition)
	})
}

// withdrawOrAwaitElection returns the plan for a pending preferred election. It deletes the request if the
// next controller would fail on it, and otherwise waits.
func (rp *remedyPlanner) withdrawOrAwaitElection(f *finding.Finding) []Plan {
	if _, willFail := rp.partitionThatBreaksElection(); willFail {
		return rp.withdrawRequest(f)
	}
	return []Plan{waitStep("wait until the controller has finished and deleted the znode")}
}

// partitionThatBreaksElection returns a partition that makes the pending preferred election fail, and reports
// whether there is one. That is a requested partition that has never had a leader. It also prevents a
// new controller from starting.
func (rp *remedyPlanner) partitionThatBreaksElection() (model.TopicPartition, bool) {
	requested, _, _ := rp.readElectionRequest()
	for _, tp := range requested {
		p := rp.view.Partition(tp)
		if p == nil || p.Assignment == nil || len(p.Assignment.Replicas) == 0 {
			continue
		}

		neverHadLeader := p.Leadership == nil && !p.ReadFailed()

		// A topic that is being deleted doesn't count, but only the controller's in-memory state
		// shows that the controller has taken up the deletion.
		isBeingDeleted := rp.view.IsQueued(tp.Topic) && rp.knows(state.ControllerMemory)
		if neverHadLeader && !isBeingDeleted {
			return tp, true
		}
	}
	return model.TopicPartition{}, false
}
