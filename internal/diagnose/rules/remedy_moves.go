package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for reassignments (called "moves" in names) that haven't finished.

// finishMove returns plans that let tp's reassignment complete, usually followed by one that
// cancels it. Plans that start brokers are proposed separately.
func (rp *remedyPlanner) finishMove(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	m := rp.moveOf(tp, p)
	switch m.stage {
	case emptyTarget:
		return []Plan{rp.eraseMove(tp)}
	case targetsOffline:
		plans = rp.replaceMove(tp, p)
	case targetsLagging:
		if len(m.blocked) > 0 {
			plans = rp.lagRemedies(tp, p, m.blocked)
		} else {
			plans = rp.letMoveReplicate(tp, p, m.lagging)
		}
	}

	switch {
	case rp.view.IsQueued(tp.Topic): // the topic is being deleted
		return plans
	case rp.predates24():
		return append(plans, rp.abandonMoves())
	}
	return append(plans, rp.cancelReassignment(tp))
}

// letMoveReplicate returns the plans for a reassignment that is still replicating to the given brokers. It
// proposes waiting, along with remedies for any throttle or other known cause of their lag.
func (rp *remedyPlanner) letMoveReplicate(tp model.TopicPartition, p *model.Partition, lagging []int32) []Plan {
	// In a simulation, the replicas of a topic that is being deleted don't catch up.
	await := awaitSync(AwaitMove, slices.Sorted(slices.Values(lagging))...)
	if rp.view.IsQueued(tp.Topic) {
		await = await.withoutSimulation()
	}

	// With a throttle, the better option depends on whether the reassignment will finish in good time.
	if limits := rp.rateLimits(tp, p.Leader(), lagging...); len(limits) > 0 {
		unthrottle := rp.relieveThrottle(tp, limits, lagging...)
		switch {
		case rp.throttledTooHard(tp, p, lagging...):
			return []Plan{unthrottle, await}
		case rp.mayEndThrottled(tp, lagging):
			return []Plan{await, unthrottle}
		}
		return []Plan{unthrottle, await.withoutSimulation()}
	}

	if remedies := rp.lagRemedies(tp, p, lagging); remedies != nil {
		return remedies
	}

	// Simulated followers catch up even if the brokers' responses don't show the real ones doing so.
	if rp.Progress(tp, lagging) != nil && !rp.isCatchingUp(tp, lagging...) {
		return []Plan{await.withoutSimulation()}
	}
	return []Plan{await}
}

// lagRemedies returns the plans for the known causes of the followers' lag.
func (rp *remedyPlanner) lagRemedies(tp model.TopicPartition, p *model.Partition, followers []int32) (plans []Plan) {
	for _, id := range followers {
		_, remedies := rp.lagCause(tp, p, id)
		plans = append(plans, remedies...)
	}
	return plans
}

// maxMoveTrials limits the cost of simulating remedies for reassignments. The cost is the number of
// reassignments times the number of partitions in their topics, because each simulation starts a
// controller on all those partitions. It only shows that a reassignment ends once it has caught up.
const maxMoveTrials = 500

// finishMoves is the Proposer for running reassignments. If there are too many to simulate, it
// skips the simulation for reassignments that are making progress.
func finishMoves(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	proposals := perPartition((*remedyPlanner).finishMove)(rp, findings)

	partitionCount := 0
	for t := range rp.view.Topics() {
		if t.Reassigning > 0 {
			partitionCount += t.PartitionCount()
		}
	}
	if rp.view.ReassigningCount()*partitionCount <= maxMoveTrials {
		return proposals
	}

	hasProposal := map[*finding.Finding]bool{}
	for i := range proposals {
		if p := &proposals[i]; p.For.InProgress {
			hasProposal[p.For] = true
			p.Plan = p.withoutSimulation()
		}
	}

	// perPartition covers only the first findings. For the rest that are making progress, advise waiting.
	for _, f := range findings {
		if f.InProgress && !hasProposal[f] {
			tp := partitionOf(f)
			lagging := slices.Sorted(slices.Values(rp.moveOf(tp, rp.view.Partition(tp)).lagging))
			proposals = append(proposals, Proposal{For: f, Plan: awaitSync(AwaitMove, lagging...).withoutSimulation()})
		}
	}
	return proposals
}
