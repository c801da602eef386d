package admin

import (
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

// recordOutcomes records the outcomes of the current batch's elections. It asks the new leaders whether
// they lead, and drops a partition from the batch if its leader refuses or doesn't respond.
func (r *batchRun) recordOutcomes(v *model.View) {
	const noElection model.Strategy = 0
	var outcomes []ElectionOutcome
	timeout := newLeaderTimeout // how long the new leaders may take to learn of their elections
	for _, change := range r.rollout.Batch() {
		if change.Election != noElection {
			outcomes = append(outcomes, r.outcomeOf(v, &change))
		}
		if change.Reorders() {
			timeout += timeoutPerReorder
		}
	}

	r.admin.verifyLeaders(r.workCtx, r.planner.brokerResponses(), outcomes, timeout) // updates outcomes
	for _, o := range outcomes {
		if o.leaderFailedToTakeOver() {
			r.rollout.Drop(o.TopicPartition, o.Why)
		}
	}
	r.results.elections = append(r.results.elections, outcomes...)
	r.trackUnconfirmedLeaders(outcomes)
}

// leaderFailedToTakeOver reports whether the elected leader refuses to lead, or has stopped responding.
func (o *ElectionOutcome) leaderFailedToTakeOver() bool {
	return o.Error == codeNotServing || o.Error == codeNotAnswering
}

// trackUnconfirmedLeaders updates the list of unconfirmed leaders with the current batch's outcomes.
// A run begins with proof batches, which try each new leader on one partition. A leader that isn't
// verified there stays on the list until it is verified for another partition.
func (r *batchRun) trackUnconfirmedLeaders(outcomes []ElectionOutcome) {
	verified := map[model.TopicPartition]bool{}
	for _, o := range outcomes {
		verified[o.TopicPartition] = o.Verified
	}

	isProofBatch := r.rollout.Progress().Batch < r.batches.canaryBatchCount
	brokersResponded := r.planner.queried != nil // if not, the plan has already said that nothing is confirmed
	for _, change := range r.rollout.Batch() {
		switch {
		case verified[change.TopicPartition]:
			r.results.unconfirmedLeaders = model.Without(r.results.unconfirmedLeaders, []int32{change.Leader})
		case isProofBatch && brokersResponded:
			r.results.unconfirmedLeaders = append(r.results.unconfirmedLeaders, change.Leader)
		}
	}
}

// changedSincePlan is the ElectionOutcome.Error of a partition that was left out of its batch.
const changedSincePlan = "CHANGED_SINCE_PLAN"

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
		o.Error = changedSincePlan
		o.Why = why
		return o
	}

	responseError := r.electionResults[tp].Error
	whyFailed := leaders.Missed(v, change)
	if whyFailed == "" {
		if responseError == model.ErrRequestTimedOut {
			o.Why = "according to the state znode; the controller did not respond in time"
		}
		return o
	}

	// Use the controller's error if there is one. Otherwise use the error that a request would have got.
	o.Why = whyFailed
	switch {
	case responseError != model.ErrNone:
		o.Error = responseError.String()
	case len(v.Assignment(tp).Replicas) == 0:
		o.Error = model.ErrUnknownTopicOrPartition.String()
	case change.Election == model.PreferredStrategy:
		o.Error = model.ErrPreferredLeaderNotAvailable.String()
	default:
		o.Error = model.ErrEligibleLeadersNotAvailable.String()
	}
	return o
}
