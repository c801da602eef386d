package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// If some brokers agree with ZooKeeper about a partition, the others have stale metadata. If none of
// the queried brokers agrees, the partition is disputed. Its znodes may then have been edited or
// restored without the controller's knowledge, so the brokers' metadata is the better evidence of
// what the controller decided.

// findDisputes records the partitions on which every queried broker disagrees with ZooKeeper. For
// each, it prefers the metadata from the controller's own broker. But if some brokers have forgotten
// a partition that has no leader, they have seen its deletion begin, and the others are behind.
func (r *round) findDisputes() {
	r.disputes = map[model.TopicPartition]state.ReportedPartition{}
	controller := r.cluster.Controller().ID
	for _, b := range r.brokers {
		for tp, reported := range b.current.mismatches {
			chosen, found := r.disputes[tp]
			isPreferred := b.id == controller
			if chosen.Missing != reported.Missing && r.view.Partition(tp).Leader() == model.NoLeader {
				isPreferred = reported.Missing
			}
			if !found || isPreferred {
				r.disputes[tp] = reported
			}
		}
	}

	for tp := range r.disputes {
		someAgree := slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.current.agreesWithZnodes(tp) })
		if someAgree {
			delete(r.disputes, tp)
		}
	}
}

// decidedState returns the state that the controller appears to have sent to the brokers for tp. This
// is the state in ZooKeeper unless all queried brokers dispute it. p.Leadership must not be nil.
func (r *round) decidedState(tp model.TopicPartition, p *model.Partition) state.ReportedPartition {
	if reported, disputed := r.disputes[tp]; disputed {
		return reported
	}
	return partitionInZnodes(tp, p)
}

// findLeadersBehind records the partitions whose leader hasn't learned the leader epoch that is in
// ZooKeeper. It is needed for older Kafka releases, whose metadata doesn't report epochs reliably.
func (r *round) findLeadersBehind(ctx context.Context) {
	behind := inParallel(r.brokers, func(b *broker) []model.TopicPartition { return r.askUnknownEpochs(ctx, b) })

	r.leaderIsBehind = map[model.TopicPartition]bool{}
	for _, tp := range behind {
		r.leaderIsBehind[tp] = true
	}
}

// askUnknownEpochs returns the partitions whose leader epoch b didn't know in the first pass and still
// doesn't. It queries b again because the first pass may have raced with a change. It returns nil if
// b's metadata has reliable epochs.
func (r *round) askUnknownEpochs(ctx context.Context, b *broker) (stillUnknown []model.TopicPartition) {
	if b.supports(kmsg.Metadata, firstReliableEpochVersion) {
		return nil
	}

	var queries []partitionQuery
	for _, tp := range sortedPartitions(b.current.refusals) {
		if b.current.refusals[tp] == model.ErrUnknownLeaderEpoch {
			queries = append(queries, partitionQuery{tp, r.view.Leadership(tp).LeaderEpoch})
		}
	}

	req := latestOffsetsRequest(queries)
	b.listOffsets(ctx, state.AboutOffsets, req, func(tp model.TopicPartition, result *offsetResult) {
		if model.KafkaError(result.ErrorCode) == model.ErrUnknownLeaderEpoch {
			stillUnknown = append(stillUnknown, tp)
		}
	})
	return stillUnknown
}
