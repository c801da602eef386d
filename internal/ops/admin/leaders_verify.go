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

// An election can succeed in ZooKeeper while the new leader never takes over, for example because
// it is cut off from the controller. So if kstate may query the brokers, it asks the new leaders
// themselves after each batch. The first batch risks only one partition for each (see leaders.SplitOffProofs).

const (
	// leadTimeout is how long a new leader may take to learn of its election.
	leadTimeout = 5 * time.Second
	// reorderDelay is added for each reordered partition, whose requests the controller sends first.
	reorderDelay = 200 * time.Millisecond
)

// The values of ElectionOutcome.Error for a new leader that refuses to lead, or has stopped responding.
const (
	notServing   = "LEADER_NOT_SERVING"
	notAnswering = "LEADER_NOT_ANSWERING"
)

// A leaderChecker verifies new leaders before and after their election. It is the subset of
// probe.Prober's methods that tests can replace.
type leaderChecker interface {
	Lost(context.Context, state.BrokerAnswers, []int32) string
	NotFetching(context.Context, state.BrokerAnswers, []command.LeaderChange) string
	NotLeading(context.Context, state.BrokerAnswers, map[model.TopicPartition]int32, time.Duration) map[model.TopicPartition]probe.Doubt
}

// CheckLeadersWith replaces the leader checker with c. It lets tests supply results that a real
// Prober would return only after a timeout.
func (a *Administrator) CheckLeadersWith(c leaderChecker) { a.checkerOverride = c }

func (a *Administrator) leaderChecker() leaderChecker {
	if a.checkerOverride != nil {
		return a.checkerOverride
	}
	return a.Probe
}

// verifyLeaders asks the winners of successful elections whether they lead, and updates the outcomes
// in place. It takes the brokers' addresses from their earlier responses.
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

	doubts := a.leaderChecker().NotLeading(ctx, earlier, elected, timeout)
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
			o.Error = notServing
			o.Why = doubt.Why
		case doubt.Silent:
			o.Error = notAnswering
			o.Why = doubt.Why
		default:
			o.Why = "not verified: " + doubt.Why
		}
	}
}

// An unservedError says that new leaders have failed to take over their partitions.
type unservedError struct {
	partitions []model.TopicPartition
	leaders    []int32
	refused    bool // the leaders have said so, as opposed to not responding
}

// unservedIn returns the error for the new leaders that refuse to lead or, if there are none, for those
// that don't respond. It returns nil if there are neither.
func unservedIn(outcomes []ElectionOutcome) *unservedError {
	for _, code := range []string{notServing, notAnswering} {
		unserved := &unservedError{refused: code == notServing}
		for _, o := range outcomes {
			if o.Error == code {
				unserved.partitions = append(unserved.partitions, o.TopicPartition)
				unserved.leaders = append(unserved.leaders, o.Leader)
			}
		}

		if len(unserved.partitions) > 0 {
			slices.Sort(unserved.leaders)
			unserved.leaders = slices.Compact(unserved.leaders)
			return unserved
		}
	}
	return nil
}

func (e *unservedError) Error() string {
	partitions := text.FirstOf(e.partitions, maxListed, ", ")
	leaders := model.NameBrokers(e.leaders)
	if e.refused {
		return fmt.Sprintf("clients can't write to %s because %s did not take over as leader", partitions, leaders)
	}
	return fmt.Sprintf("%s may be unavailable because %s did not respond after the election", partitions, leaders)
}

// explain returns the error's text, followed by a sentence on how far the run got, and where to look.
func (e *unservedError) explain(howFar string) string {
	subject := finding.WhyArguments(model.PartitionAsSubject(e.partitions[0]))
	return fmt.Sprintf("%v. %s. For the cause, see: kstate why %s", e, howFar, subject)
}
