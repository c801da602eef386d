package admin

import (
	"context"
	"fmt"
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

// badLeadersText names the partitions whose new leader refuses to lead or, if there are none, those
// whose new leader doesn't respond. It returns "" if there are neither.
func badLeadersText(outcomes []ElectionOutcome) string {
	var refusing, silent []model.TopicPartition
	for _, o := range outcomes {
		switch o.Error {
		case notServing:
			refusing = append(refusing, o.TopicPartition)
		case notAnswering:
			silent = append(silent, o.TopicPartition)
		}
	}

	switch {
	case len(refusing) > 0:
		return fmt.Sprintf("clients can't write to %s because the new leader has not taken over (see kstate why %s)",
			text.FirstOf(refusing, maxListed, ", "), finding.WhyArguments(model.PartitionAsSubject(refusing[0])))
	case len(silent) > 0:
		return fmt.Sprintf("%s may be unavailable because the new leader is not responding (see kstate why %s)",
			text.FirstOf(silent, maxListed, ", "), finding.WhyArguments(model.PartitionAsSubject(silent[0])))
	}
	return ""
}
