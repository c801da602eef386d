package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file has the Proposers that start dead brokers. They choose which brokers to start, and
// remedyPlanner.startSafely builds the plan that starts them without losing records. Brokers that can be
// started safely only by a single plan form a group; see remedyPlanner.startGroup.

// startBrokers is a Proposer that starts the dead brokers.
func startBrokers(rp *remedyPlanner, _ []*finding.Finding) []Proposal { return rp.startProposals() }

// proposeStarts returns the proposals that start the dead brokers. Call it through rp.startProposals,
// which caches the result.
func (rp *remedyPlanner) proposeStarts() (proposals []Proposal) {
	// While "kstate control" acts as the controller, its ID may look like that of a dead broker.
	down := slices.DeleteFunc(rp.downBrokers(), rp.isOwnController)
	if len(down) == 0 {
		return nil
	}

	// If only a few brokers are down, they may have failed for unrelated reasons, so each group gets a plan.
	if len(down) <= ShortListLen {
		for remaining := down; len(remaining) > 0; {
			group := rp.startGroup(remaining[:1])
			proposals = append(proposals, Proposal{Plan: rp.startSafely(group)})
			remaining = model.Without(remaining, group)
		}
		if len(proposals) == 1 {
			return proposals // the only group has all the brokers
		}
	}
	return append(proposals, Proposal{Plan: rp.startSafely(down), LastResort: true})
}

// startReportedBrokers is like startBrokers, but is for findings about the dead brokers themselves.
// It offers each plan to the findings about the brokers that the plan starts, or prepares for the
// next audit to start.
func startReportedBrokers(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	for _, proposal := range rp.startProposals() {
		// The ISRs prove the start order safe, so offer the plan even if it can't be simulated.
		proposal.Proven = true

		covered := slices.Concat(proposal.Brokers(finding.ActionStart), proposal.postponedStarts)
		for _, f := range findings {
			if slices.Contains(covered, *f.Broker) {
				proposal.For = f
				proposals = append(proposals, proposal)
			}
		}
	}
	return proposals
}

// startReplicasBeforeElection is a Proposer for partitions with no in-sync replica. It proposes starting all
// their replicas before electing one, because any of them may have the most records. The plan isn't
// simulated, because starting the replicas doesn't by itself produce a leader.
func startReplicasBeforeElection(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	var toStart []int32
	hasDeadReplica := map[model.TopicPartition]bool{}
	for _, p := range rp.leaderlessPartitions() {
		if !p.needsUncleanElection() {
			continue
		}

		// A broker with an unparsable registration looks dead, but may be running.
		dead := slices.DeleteFunc(rp.downBrokersAmong(p.replicas), rp.hasUnparsableRegistration)
		hasDeadReplica[p.TopicPartition] = len(dead) > 0
		toStart = append(toStart, model.Without(dead, toStart)...)
	}
	if len(toStart) == 0 {
		return nil
	}

	// One plan serves all of those partitions.
	plan := sequence(rp.startSafely(rp.startGroup(toStart)), rp.auditToCompareLogs()).withoutSimulation()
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
	// If the input was the pasted output of a Kafka tool, the next audit also needs ZooKeeper's address.
	if rp.isPastedOutput() {
		return auditAgain().withTextAppended(" and --zookeeper to elect the replica with the most records")
	}
	return auditAgain().withTextAppended(" to elect the replica with the most records")
}
