package probe

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
)

// NotFetching checks that the brokers about to become leaders in clean elections are still fetching
// from the current leaders. A broker fails the check if it is behind and makes no progress within
// the request timeout. NotFetching returns a description of the first failure, or "" if there is
// none. The changes must be sorted. The brokers' addresses come from their earlier responses.
func (p *Prober) NotFetching(ctx context.Context, earlier state.BrokerAnswers, changes []command.LeaderChange) string {
	var pending []command.LeaderChange
	for _, c := range changes {
		isCleanHandover := !c.Unclean && c.Leader != c.OldLeader
		if isCleanHandover && earlier.HasAnswered(c.OldLeader) && earlier.HasAnswered(c.Leader) {
			pending = append(pending, c)
		}
	}

	r := p.followUpRound(earlier, earlier.IDs())
	defer r.close()

	oldLeader := func(c command.LeaderChange) int32 { return c.OldLeader }
	newLeader := func(c command.LeaderChange) int32 { return c.Leader }
	targetEnds := r.logEnds(ctx, pending, oldLeader)
	initialEnds := r.logEnds(ctx, pending, newLeader)
	latestEnds := initialEnds

	// A new leader passes once its log has grown or caught up. If it responds without an offset,
	// there is nothing to wait for.
	hasPassed := func(c command.LeaderChange) bool {
		tp := c.TopicPartition
		end := latestEnds[tp]
		gaveNoOffset := end == state.Unknown && !r.byID[c.Leader].current.unanswered
		return gaveNoOffset || end > initialEnds[tp] || end >= targetEnds[tp]
	}

	deadline := p.Clock.Now().Add(p.requestTimeout())
	for {
		pending = slices.DeleteFunc(pending, hasPassed)
		if len(pending) == 0 {
			return ""
		}
		if !p.Clock.Sleep(ctx, pollInterval) {
			return ""
		}

		stuck := pending[0]
		if b := r.byID[stuck.Leader]; b.ConnectTimedOut() {
			return b.describeNoConnection()
		}
		if p.Clock.Now().After(deadline) {
			return fmt.Sprintf("broker %d has stopped fetching %s, and would lose records as its leader",
				stuck.Leader, stuck.TopicPartition)
		}
		latestEnds = r.logEnds(ctx, pending, newLeader)
	}
}

// logEnds returns the log end offset of each partition whose leader is changing. brokerOf selects the
// broker to query for each change.
func (r *round) logEnds(
	ctx context.Context, changes []command.LeaderChange, brokerOf func(command.LeaderChange) int32,
) map[model.TopicPartition]int64 {
	queries := map[int32][]partitionQuery{}
	for _, c := range changes {
		id := brokerOf(c)
		queries[id] = append(queries[id], partitionQuery{TopicPartition: c.TopicPartition})
	}
	r.eachBroker(func(b *broker) { b.askLogEnds(ctx, queries[b.id]) })

	ends := map[model.TopicPartition]int64{}
	for _, c := range changes {
		b := r.byID[brokerOf(c)]
		ends[c.TopicPartition] = b.logEntry(c.TopicPartition).End
	}
	return ends
}
