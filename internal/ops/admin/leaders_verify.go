package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// An election can succeed in ZooKeeper while the new leader never takes over, for example because it is cut off
// from the controller. So after each batch of elections, kstate asks the new leaders themselves, if it may query
// the brokers. To limit the damage, the first batch gives each new leader only one partition.

// The new leaders of a batch get newLeaderTimeout to learn of their election, plus timeoutPerReorder for each
// partition whose replicas are reordered, because the controller sends those requests first.
const (
	newLeaderTimeout  = 5 * time.Second
	timeoutPerReorder = 200 * time.Millisecond
)

// The values of ElectionOutcome.Error for a new leader that has not taken over.
const (
	codeNotServing   = "LEADER_NOT_SERVING"   // the broker responds that it isn't the leader
	codeNotAnswering = "LEADER_NOT_ANSWERING" // the broker has stopped responding
)

// A leaderChecker verifies new leaders before and after their election. It is the subset of probe.Prober's
// methods that tests can replace. Each method takes the brokers' addresses from their earlier responses.
type leaderChecker interface {
	// Lost describes the first of the brokers that has stopped responding, or returns "".
	Lost(ctx context.Context, earlier state.BrokerAnswers, brokers []int32) string

	// NotFetching describes the first future leader that has stopped fetching from the current one, or returns "".
	NotFetching(ctx context.Context, earlier state.BrokerAnswers, changes []command.LeaderChange) string

	// NotLeading returns the reason for each partition whose elected leader doesn't confirm in time that it leads.
	NotLeading(
		ctx context.Context, earlier state.BrokerAnswers, elected map[model.TopicPartition]int32, timeout time.Duration,
	) map[model.TopicPartition]probe.Doubt
}

// CheckLeadersWith replaces the leader checker with c. It lets tests supply results that a real
// Prober would return only after a timeout.
func (a *Administrator) CheckLeadersWith(c leaderChecker) { a.checkerOverride = c }

func (a *Administrator) activeLeaderChecker() leaderChecker {
	if a.checkerOverride != nil {
		return a.checkerOverride
	}
	return a.Probe
}

// verifyLeaders asks the winners of successful elections whether they lead, and updates the outcomes in place.
func (a *Administrator) verifyLeaders(
	ctx context.Context, earlier state.BrokerAnswers, outcomes []ElectionOutcome, timeout time.Duration,
) {
	elected := map[model.TopicPartition]int32{}
	for _, o := range outcomes {
		if o.Error == "" && o.Leader != model.NoLeader {
			elected[o.TopicPartition] = o.Leader
		}
	}
	if !a.canQueryBrokers() || len(elected) == 0 {
		return
	}

	doubts := a.activeLeaderChecker().NotLeading(ctx, earlier, elected, timeout)
	for i := range outcomes {
		o := &outcomes[i]
		if _, wasElected := elected[o.TopicPartition]; !wasElected {
			continue
		}

		doubt, hasDoubt := doubts[o.TopicPartition]
		switch {
		case !hasDoubt:
			o.Verified = true
		case doubt.Refuses:
			o.Error = codeNotServing
			o.Why = doubt.Why
		case doubt.Silent:
			o.Error = codeNotAnswering
			o.Why = doubt.Why
		default: // inconclusive, so the election still counts as a success
			o.Why = "not verified: " + doubt.Why
		}
	}
}

// failedLeadersError says that new leaders have failed to take over their partitions.
type failedLeadersError struct {
	partitions []model.TopicPartition // never empty
	leaders    []int32
	refused    bool // they respond that they don't lead; if false, they don't respond
}

// findFailedLeaders returns the error for the new leaders that refuse to lead or, if there are none, for those
// that don't respond. It returns nil if there are neither.
func findFailedLeaders(outcomes []ElectionOutcome) *failedLeadersError {
	if err := leadersFailingWith(codeNotServing, outcomes); err != nil {
		return err
	}
	return leadersFailingWith(codeNotAnswering, outcomes)
}

// leadersFailingWith returns the error for the outcomes that have the given code, or nil if there are none.
func leadersFailingWith(code string, outcomes []ElectionOutcome) *failedLeadersError {
	var partitions []model.TopicPartition
	var leaders []int32
	for _, o := range outcomes {
		if o.Error == code {
			partitions = append(partitions, o.TopicPartition)
			leaders = append(leaders, o.Leader)
		}
	}
	if len(partitions) == 0 {
		return nil
	}

	slices.Sort(leaders)
	return &failedLeadersError{
		partitions: partitions,
		leaders:    slices.Compact(leaders),
		refused:    code == codeNotServing,
	}
}

func (e *failedLeadersError) Error() string {
	partitions := text.FirstOf(e.partitions, maxListed, ", ")
	leaders := model.NameBrokers(e.leaders)
	if e.refused {
		return fmt.Sprintf("clients can't write to %s because %s did not take over as leader", partitions, leaders)
	}
	return fmt.Sprintf("%s may be unavailable because %s did not respond after the election", partitions, leaders)
}

// explain returns the error's text and a command that shows the cause. Between them it puts runSummary, which is
// a sentence without its period, such as "The run stopped after 1 of 3 batches, with ...".
func (e *failedLeadersError) explain(runSummary string) string {
	subject := finding.WhyArguments(model.PartitionAsSubject(e.partitions[0]))
	return fmt.Sprintf("%v. %s. For the cause, see: kstate why %s", e, runSummary, subject)
}
