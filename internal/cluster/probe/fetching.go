package probe

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// NotFetching checks that the brokers about to become leaders in clean elections are still fetching
// from the current leaders. A broker fails the check if it is behind and makes no progress within
// the request timeout. NotFetching returns a description of the first failure, or "" if there is
// none. The changes must be sorted. The brokers' addresses come from their earlier responses.
func (p *Prober) NotFetching(ctx context.Context, earlier state.BrokerAnswers, changes []model.LeaderChange) string {
	open := slices.DeleteFunc(slices.Clone(changes), func(c model.LeaderChange) bool {
		return c.Unclean || c.Leader == c.OldLeader || !earlier.HasAnswered(c.OldLeader) || !earlier.HasAnswered(c.Leader)
	})
	r := p.followUpRound(earlier, earlier.IDs())
	defer r.close()
	newLeader := func(c model.LeaderChange) int32 { return c.Leader }
	goal := r.logEnds(ctx, open, func(c model.LeaderChange) int32 { return c.OldLeader })
	first := r.logEnds(ctx, open, newLeader)
	deadline := p.Clock.Now().Add(p.requestTimeout())
	for now := first; ; now = r.logEnds(ctx, open, newLeader) {
		open = slices.DeleteFunc(open, func(c model.LeaderChange) bool {
			end := now[c.TopicPartition]
			unknown := end == state.Unknown && !r.byID[c.Leader].current.unanswered
			return unknown || end > first[c.TopicPartition] || end >= goal[c.TopicPartition]
		})
		if len(open) == 0 || !p.Clock.Sleep(ctx, pollInterval) {
			return ""
		}
		if b := r.byID[open[0].Leader]; b.ConnectTimedOut() {
			return b.describeNoConnection()
		}
		if p.Clock.Now().After(deadline) {
			return fmt.Sprintf("broker %d has stopped fetching %s, and would lose records as its leader", open[0].Leader, open[0].TopicPartition)
		}
	}
}

// logEnds returns the log end offset of each partition whose leader is changing. The callback
// selects the broker to query for each change.
func (r *round) logEnds(ctx context.Context, changes []model.LeaderChange, who func(model.LeaderChange) int32) map[model.TopicPartition]int64 {
	questions := map[int32][]partitionQuery{}
	for _, c := range changes {
		questions[who(c)] = append(questions[who(c)], partitionQuery{TopicPartition: c.TopicPartition})
	}
	r.eachBroker(func(b *broker) { b.askLogEnds(ctx, questions[b.id]) })
	ends := map[model.TopicPartition]int64{}
	for _, c := range changes {
		ends[c.TopicPartition] = r.byID[who(c)].logEntry(c.TopicPartition).End
	}
	return ends
}
