package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file has the remedies for an under-replicated partition whose followers are up but out of
// sync. The first plan is to wait for them. A restart is only for a follower that stays behind for no
// known reason, which is called a laggard.

// letCatchUp returns the plans for tp's live, out-of-sync replicas. It first proposes waiting for
// the replicas that are catching up or are lagging for an unknown reason. The remedies for any
// known causes of lag follow.
func (rp *remedyPlanner) letCatchUp(tp model.TopicPartition, p *model.Partition) []Plan {
	var toAwait []int32
	var remedies []Plan
	for _, id := range rp.catchingUp(tp, p) {
		cause, plans := rp.lagCause(tp, p, id)
		worthWaiting := cause == nil || (rp.isCatchingUp(tp, id) && !rp.throttledTooHard(tp, p, id))
		if worthWaiting {
			toAwait = append(toAwait, id)
		}
		remedies = append(remedies, plans...)
	}
	if toAwait == nil {
		return remedies
	}

	slices.Sort(toAwait)
	return slices.Concat(rp.suspectLeader(tp, p), []Plan{rp.awaitFollowers(tp, toAwait...)}, remedies)
}

// awaitFollowers returns a plan that waits for the given followers to catch up. If they are lagging
// and no restart, reassignment or throttle explains it, the plan first has the operator measure the
// lag again. A single measurement can't show whether the lag is shrinking.
func (rp *remedyPlanner) awaitFollowers(tp model.TopicPartition, ids ...int32) Plan {
	_, isRecreated := rp.znodes.RecreatedTopic(tp.Topic)
	if isRecreated && !rp.answers().Informative() {
		query := askBrokers(fmt.Sprintf("query the brokers to see whether they are serving %s, "+
			"which was deleted and recreated", tp.Topic))
		return sequence(query, waitFor(ids...).withTextAppended(" if they are")).withoutSimulation()
	}

	var unexplained []int32
	for _, id := range ids {
		progress := rp.Progress(tp, []int32{id})
		lagsWithoutEstimate := progress != nil && progress.Untimed && progress.RecordsBehind != nil
		if lagsWithoutEstimate && !rp.justStarted(id, tp) {
			unexplained = append(unexplained, id)
		}
	}
	if len(unexplained) == 0 {
		return waitFor(ids...)
	}

	measureAgain := inspectionStep("audit again in a minute. If the lag on %s has not shrunk, the likely cause is %s; "+
		"remove the bottleneck or reduce the write load", model.NameBrokers(unexplained), slowness)
	return sequence(measureAgain, waitFor(ids...))
}

// isCatchingUp reports whether broker responses show that the given followers are catching up on tp.
func (rp *remedyPlanner) isCatchingUp(tp model.TopicPartition, followers ...int32) bool {
	progress := rp.measureProgress(tp, followers)
	return progress != nil && progress.SecondsLeft != nil
}

// laggards returns the live followers of tp that are staying out of sync for no known reason.
func (rp *remedyPlanner) laggards(tp model.TopicPartition, p *model.Partition) (ids []int32) {
	for _, id := range model.Without(rp.catchingUp(tp, p), p.Assignment.Adding) {
		cause, _ := rp.lagCause(tp, p, id)
		if cause == nil && !rp.isCatchingUp(tp, id) && !rp.justStarted(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

// restartLaggards returns a restartStalled plan for each of tp's laggards.
func (rp *remedyPlanner) restartLaggards(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	for _, id := range rp.laggards(tp, p) {
		plans = append(plans, rp.restartStalled(id))
	}
	return plans
}

// restartStalled returns a plan that restarts a stalled follower, or points to "kstate why
// controller" if the controller wouldn't notice the restart. The plan isn't simulated, because a
// restart always helps in a simulation.
func (rp *remedyPlanner) restartStalled(id int32) Plan {
	if !rp.noticesRestarts() {
		return seeWhy(model.Subject{Kind: model.ControllerSubject})
	}
	return rp.restartAfterError(id)
}

// restartAfterError returns a plan that restarts a lagging follower only if its replication stopped
// after an error. In any other case, a restart would needlessly drop it from more ISRs.
// Kafka: AbstractFetcherThread.markPartitionFailed.
func (rp *remedyPlanner) restartAfterError(id int32) Plan {
	return rp.restart(id).
		withTextAppended(" only if its server.log shows that replication stopped after an error " +
			"(a restart puts a slow follower further behind)").
		withoutSimulation()
}
