package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file has the Proposers that start dead brokers. They choose which brokers to start, and
// remedyPlanner.bringBack builds the plan that starts them without losing records.

// startBrokers is a Proposer that starts the dead brokers. If only a few are down, they may have
// failed for unrelated reasons, so it also proposes starting each independent group separately.
func startBrokers(rp *remedyPlanner, _ []*finding.Finding) []Proposal { return rp.startProposals() }

// proposeStarts computes the proposals for startBrokers. Use adv.startProposals, which caches them.
func (rp *remedyPlanner) proposeStarts() (proposals []Proposal) {
	down := slices.DeleteFunc(rp.downBrokers(), rp.isOwnController)
	if len(down) == 0 {
		return nil
	}

	if len(down) <= FewLines {
		for remaining := down; len(remaining) > 0; {
			group := rp.startGroup(remaining[:1])
			proposals = append(proposals, Proposal{Plan: rp.bringBack(group)})
			remaining = model.Without(remaining, group)
		}
	}

	// Add a plan for all the brokers, unless they already form a single group.
	if len(proposals) != 1 {
		proposals = append(proposals, Proposal{Plan: rp.bringBack(down), LastResort: true})
	}
	return proposals
}

// gatherReplicas is a Proposer for partitions with no in-sync replica. It proposes starting all
// their replicas before electing one, because any of them may have the most records. The plan isn't
// simulated, because starting the replicas doesn't by itself produce a leader.
func gatherReplicas(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	var toStart []int32
	hasDeadReplica := map[model.TopicPartition]bool{}
	for _, p := range rp.leaderlessPartitions() {
		if !p.needsUncleanElection() {
			continue
		}
		dead := slices.DeleteFunc(rp.downOf(p.replicas), rp.hasUnparsableRegistration)
		hasDeadReplica[p.TopicPartition] = len(dead) > 0
		toStart = append(toStart, model.Without(dead, toStart)...)
	}
	if len(toStart) == 0 {
		return nil
	}

	// One plan serves all of those partitions.
	plan := sequence(rp.bringBack(rp.startGroup(toStart)), rp.auditToCompareLogs()).withoutSimulation()
	for _, f := range findings {
		if hasDeadReplica[partitionOf(f)] {
			proposals = append(proposals, Proposal{Plan: plan, For: f})
		}
	}
	return proposals
}

// auditToCompareLogs returns a step that reruns the audit to find the replica with the most records.
// It comes before an unclean election, once all replicas are up.
func (rp *remedyPlanner) auditToCompareLogs() Plan {
	audit := auditAgain()
	if rp.isPastedOutput() {
		audit = audit.withTextAppended(" and --zookeeper")
	}
	return audit.withTextAppended(" to elect the replica with the most records")
}

// startReportedBrokers is like startBrokers but is for findings about the dead brokers themselves.
// Its plans are offered even if they can't be simulated, because the ISRs prove the start order safe.
func startReportedBrokers(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	for _, proposal := range rp.startProposals() {
		served := append(proposal.Brokers(finding.ActionStart), proposal.postponed...)
		for _, f := range findings {
			if slices.Contains(served, *f.Broker) {
				proposal.For = f
				proposal.Proven = true
				proposals = append(proposals, proposal)
			}
		}
	}
	return proposals
}

func auditAgain() Plan { return inspectionStep("run kstate audit again with --ask-brokers") }
