package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file has the Proposers that start dead brokers. They choose which brokers to start, and
// remedyPlanner.startSafely builds the plan that starts them without losing records. Brokers that can be
// started safely only by a single plan form a group; see remedyPlanner.brokersToStartTogether.

// startBrokers is a Proposer that starts the dead brokers.
func startBrokers(rp *remedyPlanner, _ []*finding.Finding) []Proposal { return rp.startProposals() }

// maxBrokersForSeparateStarts is the most dead brokers that are taken to have failed for unrelated
// reasons, so that each group of them gets a plan of its own.
const maxBrokersForSeparateStarts = ShortListLen

// findStartProposals computes the proposals of startBrokers. startProposals caches the result.
func (rp *remedyPlanner) findStartProposals() (proposals []Proposal) {
	// While "kstate control" acts as the controller, its ID may look like that of a dead broker.
	dead := slices.DeleteFunc(rp.downBrokers(), rp.isOwnController)
	if len(dead) == 0 {
		return nil
	}

	var groups [][]int32
	if len(dead) <= maxBrokersForSeparateStarts {
		groups = rp.splitIntoStartGroups(dead)
	}
	for _, group := range groups {
		proposals = append(proposals, Proposal{Plan: rp.startSafely(group)})
	}

	// Some findings need all the brokers. A single group's plan starts them all already.
	if len(groups) == 1 {
		return proposals
	}
	return append(proposals, Proposal{Plan: rp.startSafely(dead), LastResort: true})
}

// splitIntoStartGroups returns groups that together include all the given dead brokers.
func (rp *remedyPlanner) splitIntoStartGroups(dead []int32) (groups [][]int32) {
	for len(dead) > 0 {
		group := rp.brokersToStartTogether(dead[:1])
		groups = append(groups, group)
		dead = model.Without(dead, group)
	}
	return groups
}

// startReportedBrokers is like startBrokers, but is for findings about the dead brokers themselves.
// It offers each plan only to the findings about the brokers that the plan deals with.
func startReportedBrokers(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	for _, proposal := range rp.startProposals() {
		// The ISRs prove the start order safe, so offer the plan even if it can't be simulated.
		proposal.OfferIfUnconfirmed = true

		// The plan may leave a broker's start to the next audit, but is still the first step for that broker.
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
	plan := sequence(rp.startSafely(rp.brokersToStartTogether(toStart)), rp.auditToCompareLogs()).withoutSimulation()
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
	// The step begins "run kstate audit again with --ask-brokers". If the input was the pasted output of
	// a Kafka tool, the next audit also needs ZooKeeper's address.
	if rp.isPastedOutput() {
		return auditAgain().withTextAppended(" and --zookeeper to elect the replica with the most records")
	}
	return auditAgain().withTextAppended(" to elect the replica with the most records")
}
