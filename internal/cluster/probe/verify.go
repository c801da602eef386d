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

const pollInterval = 200 * time.Millisecond

// followUpRound returns a new round for the brokers in ids that responded to the earlier queries. It
// does not connect.
func (p *Prober) followUpRound(earlier state.BrokerAnswers, ids []int32) *round {
	r := &round{Prober: p, byID: map[int32]*broker{}}
	for _, id := range ids {
		if earlier.HasAnswered(id) {
			was := earlier.Brokers[id]
			b := p.newBrokerAt(id, was.Address)
			b.Oldest = was.Oldest
			b.Newest = was.Newest
			r.byID[id] = b
			r.brokers = append(r.brokers, b)
		}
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
		if b.Contact == state.Silent || b.ConnectTimedOut() { // it may be busy with the last batch
			r.greet(ctx, b)
		}
	})
	for _, b := range r.brokers {
		switch {
		case b.Contact == state.Answered || ctx.Err() != nil:
		case b.ConnectTimedOut():
			return b.describeNoConnection()
		default:
			return fmt.Sprintf("broker %d has stopped answering (%s: %s)", b.id, b.Address, b.Err)
		}
	}
	return ""
}

func (b *broker) describeNoConnection() string {
	return fmt.Sprintf("kstate can no longer connect to broker %d (%s: %s)", b.id, b.Address, b.Err)
}

// NotLeading polls newly elected leaders until all of them confirm that they are leading or the
// timeout expires. It returns a Doubt for each partition whose leader has not confirmed. The
// brokers' addresses come from their earlier responses.
func (p *Prober) NotLeading(ctx context.Context, earlier state.BrokerAnswers, leaders map[model.TopicPartition]int32, timeout time.Duration) map[model.TopicPartition]Doubt {
	open := map[int32][]partitionQuery{}
	doubts := map[model.TopicPartition]Doubt{}
	for _, tp := range sortedPartitions(leaders) {
		id := leaders[tp]
		if !earlier.HasAnswered(id) {
			doubts[tp] = Doubt{Why: fmt.Sprintf("broker %d could not be queried", id)}
			continue
		}
		open[id] = append(open[id], partitionQuery{tp, state.Unknown})
	}
	r := p.followUpRound(earlier, slices.Collect(maps.Keys(open)))
	defer r.close()
	deadline := p.Clock.Now().Add(timeout)
	r.eachBroker(func(b *broker) { b.awaitLeading(ctx, open[b.id], deadline) })
	for _, b := range r.brokers {
		for tp, code := range b.current.refusals {
			doubts[tp] = Doubt{Refuses: true, Why: fmt.Sprintf("broker %d does not lead it: it answers %s", b.id, code)}
		}
		for _, l := range open[b.id] {
			switch _, refuses := doubts[l.TopicPartition]; {
			case refuses || len(b.Gaps) == 0:
			case b.current.unanswered && !b.ConnectTimedOut() && ctx.Err() == nil:
				doubts[l.TopicPartition] = Doubt{Silent: true, Why: fmt.Sprintf("broker %d does not say whether it leads: %s", b.id, b.Gaps[0].Why)}
			default:
				doubts[l.TopicPartition] = Doubt{Why: fmt.Sprintf("broker %d could not be queried: %s", b.id, b.Gaps[0].Why)}
			}
		}
	}
	return doubts
}

// A Doubt explains why a broker couldn't be confirmed as a partition's leader.
type Doubt struct {
	Refuses bool // it is known not to
	Silent  bool // it has answered earlier, and does not now
	Why     string
}

// awaitLeading polls b until it stops rejecting requests for the listed partitions or the deadline
// passes. Rejections from the last attempt remain in b.observation.
func (b *broker) awaitLeading(ctx context.Context, list []partitionQuery, deadline time.Time) {
	for {
		b.current, b.Gaps, b.Contact = newObservation(), nil, state.Answered
		b.askHighWatermarks(ctx, list)
		if len(b.current.refusals) == 0 && b.Contact != state.Silent || b.clock.Now().After(deadline) || !b.clock.Sleep(ctx, pollInterval) {
			return
		}
	}
}
