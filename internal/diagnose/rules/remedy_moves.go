package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for reassignments that haven't finished. In names, a "move" is a
// reassignment, and its "targets" are the replicas that the partition is meant to end up with.

// maxMoveSimulationCost limits the cost of simulating remedies for reassignments. The cost is the
// number of reassignments times the number of partitions in their topics, because each simulation
// starts a controller on all those partitions. Skipping one loses little, since it only shows that
// a reassignment ends once its replicas have caught up.
const maxMoveSimulationCost = 500

// proposeFinishingMoves proposes the plans of finishMove for running reassignments. If there are too many to
// simulate, it skips the simulation for those that are making progress.
func proposeFinishingMoves(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	proposeForEach := perPartition((*remedyPlanner).finishMove)
	proposals := proposeForEach(rp, findings)
	if rp.moveSimulationCost() <= maxMoveSimulationCost {
		return proposals
	}

	proposals = append(proposals, rp.awaitRemainingMoves(findings, proposals)...)
	for i, proposal := range proposals {
		if proposal.For.InProgress {
			proposals[i].Plan = proposal.withoutSimulation()
		}
	}
	return proposals
}

// awaitRemainingMoves proposes waiting for each reassignment that is making progress but has none of the
// given proposals, as happens beyond the first maxFindingsWithPlans.
func (rp *remedyPlanner) awaitRemainingMoves(findings []*finding.Finding, proposals []Proposal) (waits []Proposal) {
	hasProposal := map[*finding.Finding]bool{}
	for _, proposal := range proposals {
		hasProposal[proposal.For] = true
	}

	for _, f := range findings {
		if f.InProgress && !hasProposal[f] {
			tp := partitionOf(f)
			lagging := rp.reassignmentStatusOf(tp, rp.view.Partition(tp)).lagging
			waits = append(waits, Proposal{For: f, Plan: awaitLaggingTargets(lagging)})
		}
	}
	return waits
}

// moveSimulationCost returns the cost that maxMoveSimulationCost limits.
func (rp *remedyPlanner) moveSimulationCost() int {
	partitionCount := 0
	for t := range rp.view.Topics() {
		if t.Reassigning > 0 {
			partitionCount += t.PartitionCount()
		}
	}
	return rp.view.ReassigningCount() * partitionCount
}

// finishMove returns plans that let tp's reassignment complete, usually followed by one that
// cancels it. Plans that start brokers are proposed separately.
func (rp *remedyPlanner) finishMove(tp model.TopicPartition, p *model.Partition) []Plan {
	status := rp.reassignmentStatusOf(tp, p)
	if status.stage == emptyTarget {
		return []Plan{rp.eraseMove(tp)} // it can never complete
	}

	plans := rp.unblockMove(tp, p, status)
	isBeingDeleted := rp.view.IsQueued(tp.Topic)
	switch {
	case isBeingDeleted:
		return plans
	case rp.predatesKafka24(): // Kafka can't cancel a single reassignment
		return append(plans, rp.abandonMoves())
	default:
		return append(plans, rp.cancelReassignment(tp))
	}
}

// unblockMove returns the plans for targets that are offline or lagging. It returns nil for a
// reassignment that is waiting for something else, such as a leader.
func (rp *remedyPlanner) unblockMove(tp model.TopicPartition, p *model.Partition, status reassignmentStatus) []Plan {
	switch {
	case status.stage == targetsOffline:
		return rp.replaceMove(tp, p)
	case status.stage != targetsLagging:
		return nil
	case len(status.blocked) > 0: // something other than a throttle holds them back
		return rp.lagRemedies(tp, p, status.blocked)
	default:
		return rp.letTargetsCatchUp(tp, p, status.lagging)
	}
}

// letTargetsCatchUp returns the plans for a reassignment that is still replicating to the lagging
// brokers, best first: waiting, or removing a throttle or another known cause of their lag.
func (rp *remedyPlanner) letTargetsCatchUp(tp model.TopicPartition, p *model.Partition, lagging []int32) []Plan {
	await := awaitLaggingTargets(lagging)
	if rp.view.IsQueued(tp.Topic) {
		// In a simulation, the replicas of a topic that is being deleted don't catch up.
		await = await.withoutSimulation()
	}

	// Other simulated followers always catch up. If the real ones may not, a simulation would mislead.
	awaitInDoubt := await.withoutSimulation()

	if throttles := rp.rateLimits(tp, p.Leader(), lagging...); len(throttles) > 0 {
		unthrottle := rp.relieveThrottle(tp, throttles, lagging...)
		switch {
		case rp.isThrottleTooLow(tp, p, lagging...): // waiting would take hours or days
			return []Plan{unthrottle, await}
		case rp.mayFinishDespiteThrottle(tp, lagging):
			return []Plan{await, unthrottle}
		default: // nothing shows that the followers are gaining on the leader
			return []Plan{unthrottle, awaitInDoubt}
		}
	}

	if remedies := rp.lagRemedies(tp, p, lagging); remedies != nil {
		return remedies
	}

	logSizesKnown := rp.ReplicationProgress(tp, lagging) != nil
	if logSizesKnown && !rp.isCatchingUp(tp, lagging...) {
		return []Plan{awaitInDoubt}
	}
	return []Plan{await}
}

// awaitLaggingTargets returns a plan that waits for a reassignment's lagging brokers to join the ISR.
func awaitLaggingTargets(lagging []int32) Plan {
	return awaitSync(AwaitMove, slices.Sorted(slices.Values(lagging))...)
}

// lagRemedies returns the plans for the known causes of the followers' lag.
func (rp *remedyPlanner) lagRemedies(tp model.TopicPartition, p *model.Partition, followers []int32) (plans []Plan) {
	for _, id := range followers {
		_, remedies := rp.lagCause(tp, p, id)
		plans = append(plans, remedies...)
	}
	return plans
}
