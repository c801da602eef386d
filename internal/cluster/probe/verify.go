package probe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file holds the quick checks that run before and after kstate moves leaders. They reuse the
// brokers' addresses and releases from an earlier call to Ask, and don't read ZooKeeper.

// pollInterval is the wait between two queries to a broker that hasn't passed a check yet.
const pollInterval = 200 * time.Millisecond

// followUpRound returns a new round for the brokers in ids that responded to the earlier queries. It
// does not connect.
func (p *Prober) followUpRound(earlier state.BrokerAnswers, ids []int32) *round {
	r := &round{Prober: p, byID: map[int32]*broker{}}
	for _, id := range ids {
		if !earlier.HasAnswered(id) {
			continue
		}
		answer := earlier.Brokers[id]
		b := p.newBrokerAt(id, answer.Epoch, answer.Address)
		b.Oldest = answer.Oldest
		b.Newest = answer.Newest
		r.addBroker(b)
	}
	return r
}

// Lost checks whether the given brokers are still responding, skipping any that didn't respond earlier. It
// returns a message about the first broker that has stopped responding, or "" if there is none.
func (p *Prober) Lost(ctx context.Context, earlier state.BrokerAnswers, ids []int32) string {
	r := p.followUpRound(earlier, ids)
	defer r.close()

	r.eachBroker(func(b *broker) {
		r.greet(ctx, b)
		// Retry after a timeout, because the broker may be busy with the last batch of changes.
		if b.Contact == state.Silent || b.ConnectTimedOut() {
			r.greet(ctx, b)
		}
	})

	// After a cancellation, a failure says nothing about the broker.
	if ctx.Err() != nil {
		return ""
	}
	for _, b := range r.brokers {
		if b.ConnectTimedOut() {
			return b.describeNoConnection()
		}
		if b.Contact != state.Answered {
			return fmt.Sprintf("broker %d has stopped answering (%s: %s)", b.id, b.Address, b.Err)
		}
	}
	return ""
}

func (b *broker) describeNoConnection() string {
	return fmt.Sprintf("kstate can no longer connect to broker %d (%s: %s)", b.id, b.Address, b.Err)
}

// A Doubt explains why a broker couldn't be confirmed as a partition's leader.
type Doubt struct {
	Refuses bool // the broker responded that it isn't the leader
	Silent  bool // the broker responded earlier, but doesn't now
	Why     string
}

// NotLeading polls newly elected leaders until all of them confirm that they are leading or the
// timeout expires. It returns a Doubt for each partition whose leader has not confirmed. The
// brokers' addresses come from their earlier responses.
func (p *Prober) NotLeading(
	ctx context.Context, earlier state.BrokerAnswers, leaders map[model.TopicPartition]int32, timeout time.Duration,
) map[model.TopicPartition]Doubt {
	doubts := map[model.TopicPartition]Doubt{}
	queries := map[int32][]partitionQuery{}
	for _, tp := range sortedPartitions(leaders) {
		id := leaders[tp]
		if !earlier.HasAnswered(id) {
			doubts[tp] = Doubt{Why: fmt.Sprintf("broker %d could not be queried", id)}
			continue
		}
		queries[id] = append(queries[id], partitionQuery{tp, state.Unknown})
	}

	r := p.followUpRound(earlier, slices.Collect(maps.Keys(queries)))
	defer r.close()

	deadline := p.Clock.Now().Add(timeout)
	r.eachBroker(func(b *broker) { b.awaitLeading(ctx, queries[b.id], deadline) })

	for _, b := range r.brokers {
		for tp, code := range b.current.refusals {
			doubts[tp] = Doubt{Refuses: true, Why: fmt.Sprintf("broker %d does not lead it: it answers %s", b.id, code)}
		}

		// If the query failed in part, the partitions that it left out are unconfirmed.
		if len(b.Gaps) == 0 {
			continue
		}
		for _, query := range queries[b.id] {
			_, refused := doubts[query.TopicPartition]
			_, leads := b.current.highWatermarks[query.TopicPartition]
			if !refused && !leads {
				doubts[query.TopicPartition] = b.failedQueryDoubt(ctx)
			}
		}
	}
	return doubts
}

// awaitLeading polls b until it responds without rejecting any of the given partitions, or the deadline
// passes. It also stops if b can't be reached. Rejections from the last attempt remain in b.current.
func (b *broker) awaitLeading(ctx context.Context, partitions []partitionQuery, deadline time.Time) {
	for {
		// Forget the previous attempt, so that a silent broker is queried again.
		b.current = newObservation()
		b.Gaps = nil
		b.Contact = state.Answered
		b.askHighWatermarks(ctx, partitions)

		worthRetrying := len(b.current.refusals) > 0 || b.Contact == state.Silent
		if !worthRetrying || b.clock.Now().After(deadline) {
			return
		}
		if !b.clock.Sleep(ctx, pollInterval) {
			return
		}
	}
}

// failedQueryDoubt explains why the last query to b failed. b must have a gap.
func (b *broker) failedQueryDoubt(ctx context.Context) Doubt {
	why := b.Gaps[0].Why
	if b.current.unanswered && !b.ConnectTimedOut() && ctx.Err() == nil {
		return Doubt{Silent: true, Why: fmt.Sprintf("broker %d does not say whether it leads: %s", b.id, why)}
	}
	return Doubt{Why: fmt.Sprintf("broker %d could not be queried: %s", b.id, why)}
}
