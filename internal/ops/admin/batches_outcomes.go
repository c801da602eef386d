package admin

import (
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/command"
)

// batchRunResults collects what the batches of a run contribute to its final report.
type batchRunResults struct {
	elections          []ElectionOutcome
	rejectedReorders   []client.ReassignResult // the reorders that the controller has rejected
	unconfirmedLeaders []int32                 // see trackUnconfirmedLeaders
}

// recordOutcomes adds the elections of the current batch to the run's results, given the state after them.
func (r *batchRun) recordOutcomes(after *model.View, batch []command.LeaderChange) {
	outcomes := r.verifiedOutcomes(after, batch)
	r.results.elections = append(r.results.elections, outcomes...)
	r.trackUnconfirmedLeaders(batch, outcomes)

	// The znodes show these partitions as planned, so the rollout would count them as done.
	for _, o := range outcomes {
		if o.leaderFailedToTakeOver() {
			r.rollout.Drop(o.TopicPartition, o.Why)
		}
	}
}

// verifiedOutcomes returns the outcomes of the batch's elections according to the znodes, corrected by what
// the new leaders say.
func (r *batchRun) verifiedOutcomes(after *model.View, batch []command.LeaderChange) (outcomes []ElectionOutcome) {
	for _, change := range batch {
		if hasElection := change.Election != 0; hasElection {
			outcomes = append(outcomes, r.outcomeOf(after, &change))
		}
	}
	r.admin.verifyLeaders(r.workCtx, r.planner.brokerResponses(), outcomes, leaderTakeoverTimeout(batch))
	return outcomes
}

// leaderTakeoverTimeout returns how long the new leaders of a batch may take to learn of their elections.
func leaderTakeoverTimeout(batch []command.LeaderChange) time.Duration {
	timeout := newLeaderTimeout
	for _, change := range batch {
		if change.Reorders() {
			timeout += timeoutPerReorder
		}
	}
	return timeout
}

// leaderFailedToTakeOver reports whether the elected leader refuses to lead, or has stopped responding.
func (o *ElectionOutcome) leaderFailedToTakeOver() bool {
	return o.Error == codeNotServing || o.Error == codeNotAnswering
}

// trackUnconfirmedLeaders updates the list of unconfirmed leaders with the current batch's outcomes.
// A new leader joins the list if it isn't verified for its canary, the single partition that it
// gets first. It leaves the list once it is verified for another partition.
func (r *batchRun) trackUnconfirmedLeaders(batch []command.LeaderChange, outcomes []ElectionOutcome) {
	verified := map[model.TopicPartition]bool{}
	for _, o := range outcomes {
		verified[o.TopicPartition] = o.Verified
	}

	batchIndex := r.rollout.Progress().Batch
	isCanaryBatch := batchIndex < r.batches.canaryBatchCount
	promisedVerification := r.planner.hasBrokerResponses() // otherwise the plan has said that there will be none
	for _, change := range batch {
		switch {
		case verified[change.TopicPartition]:
			r.results.unconfirmedLeaders = model.Without(r.results.unconfirmedLeaders, []int32{change.Leader})
		case isCanaryBatch && promisedVerification:
			r.results.unconfirmedLeaders = append(r.results.unconfirmedLeaders, change.Leader)
		}
	}
}

// codeChangedSincePlan is the ElectionOutcome.Error of a partition that was left out of its batch.
const codeChangedSincePlan = "CHANGED_SINCE_PLAN"

// outcomeOf returns the result of a partition's election. The znodes decide whether it succeeded,
// because a controller whose metadata cache is late responds with REQUEST_TIMED_OUT even though it
// has elected a leader.
func (r *batchRun) outcomeOf(v *model.View, change *command.LeaderChange) ElectionOutcome {
	tp := change.TopicPartition
	o := ElectionOutcome{TopicPartition: tp, Leader: model.NoLeader, ISR: []int32{}}
	if l := v.Leadership(tp); l != nil {
		o.Leader = l.Leader
		o.ISR = l.ISR
	}
	if why := r.rollout.Dropped(tp); why != "" {
		o.Error = codeChangedSincePlan
		o.Why = why
		return o
	}

	response := r.electionResponses[tp].Error
	if whyFailed := leaders.Missed(v, change); whyFailed != "" {
		o.Error = failedElectionError(v, change, response).String()
		o.Why = whyFailed
	} else if response == model.ErrRequestTimedOut {
		o.Why = "according to the state znode; the controller did not respond in time"
	}
	return o
}

// failedElectionError returns the error in the controller's response if there is one. Otherwise it returns
// the error that a request would have got.
func failedElectionError(v *model.View, change *command.LeaderChange, response model.KafkaError) model.KafkaError {
	switch {
	case response != model.ErrNone:
		return response
	case len(v.Assignment(change.TopicPartition).Replicas) == 0:
		return model.ErrUnknownTopicOrPartition
	case change.Election == model.PreferredStrategy:
		return model.ErrPreferredLeaderNotAvailable
	default:
		return model.ErrEligibleLeadersNotAvailable
	}
}
