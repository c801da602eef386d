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

// dropStaleEntries is a Proposer for ineffective entries in the reassignment request znode. It
// normally proposes moving the controller, because a new controller rereads the request and removes
// the entries it rejects.
func dropStaleEntries(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	entries, _, _ := rp.requestedMoves()
	isForEarlierTopic := func(e znode.PartitionReassignment) bool {
		return rp.znodes.OutlivedByMoveRequest(e.TopicPartition)
	}
	if !slices.ContainsFunc(entries, isForEarlierTopic) {
		return moveControllerElsewhere(rp, findings)
	}

	// A new controller would apply such an entry to the topic that now has the name, so the request
	// must be removed first.
	if rp.predates24() && rp.view.ReassigningCount() > 0 {
		return []Proposal{{Plan: rp.abandonMoves()}}
	}
	withdraw := rp.withdrawRequest(&finding.Finding{Path: znode.ReassignPartitionsPath})
	return []Proposal{{Plan: withdraw[0]}}
}

// endElection returns the plan for a pending preferred election. It withdraws the request if the
// next controller would fail on it, and otherwise waits.
func (rp *remedyPlanner) endElection(f *finding.Finding) []Plan {
	if _, found := rp.neverLedInElection(); found {
		return rp.withdrawRequest(f)
	}
	return []Plan{waitStep("wait until the controller has finished and deleted the znode")}
}

// neverLedInElection returns a partition in the pending preferred election that has never had a
// leader, and reports whether there is one. Such a partition makes the election fail and prevents a
// new controller from starting.
func (rp *remedyPlanner) neverLedInElection() (model.TopicPartition, bool) {
	requested, _, _ := rp.requestedElection()
	for _, tp := range requested {
		p := rp.view.Partition(tp)
		if p == nil || p.Assignment == nil || len(p.Assignment.Replicas) == 0 {
			continue
		}

		neverLed := p.Leadership == nil && !p.ReadFailed()
		controllerIsDeletingIt := rp.view.IsQueued(tp.Topic) && rp.knows(state.ControllerMemory)
		if neverLed && !controllerIsDeletingIt {
			return tp, true
		}
	}
	return model.TopicPartition{}, false
}
