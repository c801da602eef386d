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
	proposals := perPartition((*remedyPlanner).finishMove)(rp, findings)
	if rp.moveSimulationCost() <= maxMoveSimulationCost {
		return proposals
	}

	hasProposal := map[*finding.Finding]bool{}
	for i, proposal := range proposals {
		if f := proposal.For; f.InProgress {
			proposals[i].Plan = proposal.Plan.withoutSimulation()
			hasProposal[f] = true
		}
	}

	// perPartition stops after maxFindingsWithPlans findings. For the rest, advise waiting.
	for _, f := range findings {
		if f.InProgress && !hasProposal[f] {
			tp := partitionOf(f)
			lagging := rp.reassignmentStatusOf(tp, rp.view.Partition(tp)).lagging
			proposals = append(proposals, Proposal{For: f, Plan: awaitLaggingTargets(lagging).withoutSimulation()})
		}
	}
	return proposals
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
func (rp *remedyPlanner) finishMove(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	reassignment := rp.reassignmentStatusOf(tp, p)
	switch reassignment.stage {
	case emptyTarget: // it can't complete, so remove it from the topic's znode
		return []Plan{rp.eraseMove(tp)}
	case targetsOffline: // choose other targets
		plans = rp.replaceMove(tp, p)
	case targetsLagging:
		if len(reassignment.blocked) > 0 { // something other than a throttle holds them back
			plans = rp.lagRemedies(tp, p, reassignment.blocked)
		} else {
			plans = rp.letTargetsCatchUp(tp, p, reassignment.lagging)
		}
	}

	if rp.view.IsQueued(tp.Topic) { // the topic is being deleted
		return plans
	}
	if rp.predatesKafka24() { // Kafka can't cancel a single reassignment
		return append(plans, rp.abandonMoves())
	}
	return append(plans, rp.cancelReassignment(tp))
}

// letTargetsCatchUp returns the plans for a reassignment that is still replicating to the lagging
// brokers, best first: waiting, or removing a throttle or another known cause of their lag.
func (rp *remedyPlanner) letTargetsCatchUp(tp model.TopicPartition, p *model.Partition, lagging []int32) []Plan {
	await := awaitLaggingTargets(lagging)
	if rp.view.IsQueued(tp.Topic) {
		// In a simulation, the replicas of a topic that is being deleted don't catch up.
		await = await.withoutSimulation()
	}

	if throttles := rp.rateLimits(tp, p.Leader(), lagging...); len(throttles) > 0 {
		unthrottle := rp.relieveThrottle(tp, throttles, lagging...)
		switch {
		case rp.isThrottleTooLow(tp, p, lagging...): // waiting would take hours or days
			return []Plan{unthrottle, await}
		case rp.mayFinishDespiteThrottle(tp, lagging): // it is likely to finish despite the throttle
			return []Plan{await, unthrottle}
		default:
			return []Plan{unthrottle, await.withoutSimulation()}
		}
	}

	if remedies := rp.lagRemedies(tp, p, lagging); remedies != nil {
		return remedies
	}

	// Simulated followers catch up even if the log sizes don't show the real ones doing so.
	logSizesKnown := rp.ReplicationProgress(tp, lagging) != nil
	if logSizesKnown && !rp.isCatchingUp(tp, lagging...) {
		return []Plan{await.withoutSimulation()}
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
