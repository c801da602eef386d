package admin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file builds the final report of a batchRun, which is its field final. Each batch adds the
// outcomes of its elections. When the run is over, conclude adds the state, the result and the text.

// conclude completes r.final, given the error of runBatches, and returns the error for the operator.
func (r *batchRun) conclude(runErr error) error {
	end := &r.final
	end.State = "partly"
	end.Result = Partly
	end.Text = r.rollout.Text()
	end.Missed = r.rollout.Misses()
	end.Pending = r.rollout.Pending()
	end.Batches = r.rollout.Progress()
	end.Batches.Over = true
	end.GiveBack = r.giveBackCommands()

	// The proofs have run out of order.
	slices.SortFunc(end.Pending, model.TopicPartition.Compare)
	slices.SortFunc(end.Leads, func(a, b ElectionOutcome) int { return a.Compare(b.TopicPartition) })

	if abandonment, ok := errors.AsType[*Abandonment](context.Cause(r.stopCtx)); ok {
		return r.concludeAbandoned(abandonment)
	}
	if runErr != nil && !errors.Is(runErr, errNotFollowed) {
		return r.concludeStopped(runErr)
	}

	followed := runErr == nil
	return r.concludeWritten(followed)
}

// concludeWritten is the rest of conclude for a run that has written every step. It says whether that
// has achieved the goal. If followed is false, kstate hasn't waited for the last step.
func (r *batchRun) concludeWritten(followed bool) error {
	end := &r.final
	unserved := unservedIn(end.Leads)
	if unserved != nil {
		end.Text = r.rollout.Text(unserved.partitions...)
	}
	if !followed {
		if end.Batches.Batch == 0 { // no batch has finished
			end.Text = notFollowedText
		} else {
			end.Text += "; the rest is " + notFollowedText
		}
	}
	shortfall := leaders.Shortfall(r.plan.Leaders)
	if shortfall != "" {
		end.Text += "; " + shortfall
	}
	if unserved != nil {
		end.Text = unserved.explain("The run ended with " + end.Text)
	} else if len(r.unproven) > 0 {
		end.Text += "; kstate went on although it could not confirm that " +
			model.NameBrokers(r.unproven) + " took over"
	}

	if len(end.Missed) > 0 || shortfall != "" {
		achievedNothing := followed && r.rollout.Done() == 0 && unserved == nil
		if achievedNothing {
			end.State = "refused"
		}
		return errors.New(end.Text)
	}
	if !followed {
		end.State = "requested"
		end.Result = Open
		return nil
	}
	end.State = "done"
	end.Result = Done
	if file := r.plan.election.orderFile; file != nil {
		return file.Finish()
	}
	return nil
}

// concludeAbandoned is the rest of conclude for a run whose request is being withdrawn. It waits
// until the result of the withdrawal is known.
func (r *batchRun) concludeAbandoned(abandonment *Abandonment) error {
	end := &r.final
	if confirmed := abandonment.await(); !confirmed {
		end.Text = fmt.Sprintf("%v; %s", abandonment, end.Text)
		return source.Unknown(errors.New(end.Text))
	}

	end.State = "abandoned"
	end.Result = Refused
	end.Text = r.rollout.Abandoned()
	return errors.New(end.Text)
}

// concludeStopped is the rest of conclude for a run that has ended early.
func (r *batchRun) concludeStopped(runErr error) error {
	end := &r.final
	if errors.Is(runErr, errUnfinished) {
		end.State = "running"
		end.Result = Open
		end.Text = fmt.Sprintf("%v; %s", runErr, end.Text)
		if r.stopCtx.Err() != nil {
			return source.Unknown(fmt.Errorf("written, but kstate was stopped before it finished: %s", end.Text))
		}
		return source.Unknown(fmt.Errorf("written, but not finished within %v: %s", r.stepTimeout(), end.Text))
	}

	end.State = "stopped"
	if errors.Is(runErr, errInterrupted) {
		end.Text = r.rollout.Interrupted()
		return errors.New(end.Text)
	}

	if unserved, ok := errors.AsType[*unservedError](runErr); ok {
		end.Text = unserved.explain(fmt.Sprintf("The run stopped after %d of %d batches, with %s",
			end.Batches.Batch, end.Batches.Of, r.rollout.Text(unserved.partitions...)))
		return errors.New(end.Text)
	}

	end.Text = r.rollout.Stopped(runErr.Error())
	if _, isUnknown := errors.AsType[*source.UnknownError](runErr); isUnknown {
		end.Result = Open
		return source.Unknown(errors.New(end.Text))
	}
	return errors.New(end.Text)
}

// recordOutcomes adds the outcomes of the batch's elections to r.final. It asks the new leaders whether
// they lead, and drops a partition from the batch if its leader refuses or doesn't respond.
func (r *batchRun) recordOutcomes(v *model.View) {
	const noElection model.Strategy = 0
	var outcomes []ElectionOutcome
	timeout := leadTimeout
	for _, change := range r.rollout.Batch() {
		if change.Election != noElection {
			outcomes = append(outcomes, r.outcomeOf(v, &change))
		}
		if change.Reorders() {
			timeout += reorderDelay
		}
	}

	r.admin.verifyLeaders(r.workCtx, r.planner.brokerResponses(), outcomes, timeout)
	for _, o := range outcomes {
		if o.Error == notServing || o.Error == notAnswering {
			r.rollout.Drop(o.TopicPartition, o.Why)
		}
	}
	r.final.Leads = append(r.final.Leads, outcomes...)
	r.recordUnproven(outcomes)
}

// recordUnproven keeps r.unproven up to date with the current batch's outcomes. If the brokers weren't queried, the
// plan has already said that nothing is confirmed.
func (r *batchRun) recordUnproven(outcomes []ElectionOutcome) {
	verified := map[model.TopicPartition]bool{}
	for _, o := range outcomes {
		verified[o.TopicPartition] = o.Verified
	}

	isProof := r.rollout.Progress().Batch < r.batches.proofs
	for _, change := range r.rollout.Batch() {
		switch {
		case verified[change.TopicPartition]:
			r.unproven = model.Without(r.unproven, []int32{change.Leader})
		case isProof && r.planner.queried != nil:
			r.unproven = append(r.unproven, change.Leader)
		}
	}
}

// giveBackCommands returns the value of Progress.GiveBack. It leaves out the partitions that had no leader before.
func (r *batchRun) giveBackCommands() (commands []string) {
	isUnserved := map[model.TopicPartition]bool{}
	for _, o := range r.final.Leads {
		isUnserved[o.TopicPartition] = o.Error == notServing || o.Error == notAnswering
	}

	byLeader := map[int32][]command.LeaderChange{}
	for _, change := range slices.Concat(r.batches.list...) {
		if isUnserved[change.TopicPartition] && change.OldLeader != model.NoLeader && !change.Unclean {
			byLeader[change.Leader] = append(byLeader[change.Leader], change)
		}
	}

	for _, id := range slices.Sorted(maps.Keys(byLeader)) {
		if len(byLeader[id]) > 1 {
			commands = append(commands, fmt.Sprintf("kstate elect drain --broker %d", id))
			continue
		}
		change := byLeader[id][0]
		commands = append(commands, fmt.Sprintf("kstate elect run --leader %d --topic %s --partition %d",
			change.OldLeader, finding.QuoteTopic(change.Topic), change.Partition))
	}
	return commands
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
	whyMissed := leaders.Missed(v, change)
	if whyMissed == "" {
		if responseError == model.ErrRequestTimedOut {
			o.Why = "according to the state znode; the controller did not respond in time"
		}
		return o
	}

	// Use the controller's error if there is one. Otherwise use the error that a request would have got.
	o.Why = whyMissed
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
