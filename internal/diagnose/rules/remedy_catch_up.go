package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file has the remedies for an under-replicated partition whose followers are up but out of
// sync. The first choice is to wait for them. A restart is only for a stuck follower, one that stays
// behind for no known reason.

// letCatchUp returns the plans for tp's live, out-of-sync followers. In order, they are to:
//   - examine the leader, if it seems to cause the lag
//   - wait for the followers that are gaining on the leader, or whose lag has no known cause
//   - remove each known cause of lag
func (rp *remedyPlanner) letCatchUp(tp model.TopicPartition, p *model.Partition) []Plan {
	var toAwait []int32
	var causeRemedies []Plan
	for _, id := range rp.laggingReplicas(tp, p) {
		cause, plans := rp.lagCause(tp, p, id)
		worthWaiting := cause == nil || (rp.isCatchingUp(tp, id) && !rp.isThrottleTooLow(tp, p, id))
		if worthWaiting {
			toAwait = append(toAwait, id)
		}
		causeRemedies = append(causeRemedies, plans...)
	}
	if toAwait == nil {
		return causeRemedies
	}

	slices.Sort(toAwait)
	leaderPlans := rp.examineSuspectLeader(tp, p)
	wait := rp.awaitFollowers(tp, toAwait...)
	return slices.Concat(leaderPlans, []Plan{wait}, causeRemedies)
}

// awaitFollowers returns a plan that waits for the given followers to catch up. If it is in doubt
// that they will, the plan begins with a check.
func (rp *remedyPlanner) awaitFollowers(tp model.TopicPartition, ids ...int32) Plan {
	// Only the brokers can tell whether they are serving a recreated topic.
	_, isRecreated := rp.znodes.RecreatedTopic(tp.Topic)
	if isRecreated && !rp.answers().Informative() {
		query := askBrokers(fmt.Sprintf("query the brokers to see whether they are serving %s, "+
			"which was deleted and recreated", tp.Topic))
		// This continues the sentence: "..., then wait for broker 2 to catch up if they are".
		awaitIfServing := awaitSyncUnsimulated(ids...).withTextAppended(" if they are")
		return sequence(query, awaitIfServing)
	}

	// A single measurement can't show whether the lag is shrinking.
	if lagging := rp.followersToMeasureAgain(tp, ids); len(lagging) > 0 {
		measureAgain := inspectionStep("audit again in a minute. "+
			"If the lag on %s has not shrunk, the likely cause is %s; remove the bottleneck or reduce the write load",
			model.NameBrokers(lagging), slownessCauses)
		return sequence(measureAgain, awaitSyncUnsimulated(ids...))
	}
	return awaitSyncUnsimulated(ids...)
}

// followersToMeasureAgain returns those of the followers that were measured to be behind the leader,
// although no reassignment, throttle or recent start explains it.
func (rp *remedyPlanner) followersToMeasureAgain(tp model.TopicPartition, followers []int32) (ids []int32) {
	for _, id := range followers {
		progress := rp.measureProgress(tp, []int32{id})
		if progress == nil || progress.RecordsBehind == nil {
			continue
		}

		p := rp.view.Partition(tp)
		isThrottled := len(rp.rateLimits(tp, p.Leader(), id)) > 0
		hasJustStarted := rp.unchangedSinceStart(id, tp)
		if !p.Reassigning && !isThrottled && !hasJustStarted {
			ids = append(ids, id)
		}
	}
	return ids
}

// isCatchingUp reports whether the log sizes that the brokers have reported show the given followers
// gaining on tp's leader, so that they will catch up in a finite time.
func (rp *remedyPlanner) isCatchingUp(tp model.TopicPartition, followers ...int32) bool {
	progress := rp.measureProgress(tp, followers)
	return progress != nil && progress.SecondsLeft != nil
}

// stuckFollowers returns the live followers of tp that are staying out of sync for no known reason.
func (rp *remedyPlanner) stuckFollowers(tp model.TopicPartition, p *model.Partition) (ids []int32) {
	// A replica that a reassignment is adding is expected to be behind.
	outOfSync := model.Without(rp.laggingReplicas(tp, p), p.Assignment.Adding)
	for _, id := range outOfSync {
		cause, _ := rp.lagCause(tp, p, id)
		hasJustStarted := rp.unchangedSinceStart(id, tp)
		if cause == nil && !hasJustStarted && !rp.isCatchingUp(tp, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// restartStuckFollowers returns a plan for each of tp's stuck followers that restarts it.
func (rp *remedyPlanner) restartStuckFollowers(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	for _, id := range rp.stuckFollowers(tp, p) {
		plans = append(plans, rp.restartIfNoticed(id))
	}
	return plans
}

// restartIfNoticed returns a plan that restarts a stuck follower. If the controller wouldn't notice the
// restart, the plan refers to "kstate why controller" instead.
func (rp *remedyPlanner) restartIfNoticed(id int32) Plan {
	if !rp.controllerNoticesRestarts() {
		return referToWhy(model.Subject{Kind: model.ControllerSubject})
	}
	return rp.restartIfFetcherFailed(id)
}

// restartIfFetcherFailed returns a plan that restarts a follower only if its replication stopped
// after an error. In any other case, a restart would needlessly drop it from more ISRs. The plan
// isn't simulated, because a restart always helps in a simulation.
// Kafka: AbstractFetcherThread.markPartitionFailed.
func (rp *remedyPlanner) restartIfFetcherFailed(id int32) Plan {
	return rp.restart(id).
		withTextAppended(" only if its server.log shows that replication stopped after an error " +
			"(a restart puts a slow follower further behind)").
		withoutSimulation()
}
