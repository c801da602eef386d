package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file finds overruns: consumer groups whose committed offset is beyond the end of the
// partition's log. An overrun suggests that the log has lost records that the group had already read.

// These limits apply to all group coordinators together.
const (
	maxGroups  = 1_000
	maxCommits = 100_000
)

// groupsPerRequest is the size of a batch, on brokers that accept several groups in one OffsetFetch.
const groupsPerRequest = 20

// coordinators returns the brokers that lead a partition of the given internal topic. complete is
// false if any of its partitions is offline.
func (r *round) coordinators(topic string) (ids []int32, complete bool) {
	if !r.view.KnowsTopic(topic) {
		return nil, true
	}

	complete = true
	for _, p := range r.view.Topic(topic).Partitions() {
		if p.IsOnline() {
			ids = append(ids, p.Leader())
		} else {
			complete = false
		}
	}
	return model.Distinct(ids), complete
}

// askCommits records the highest offset that b's consumer groups have committed for each partition.
// It must run before the leaders are queried, so that a healthy log never appears to end before a
// committed offset.
func (r *round) askCommits(ctx context.Context, b *broker) {
	coordinators, _ := r.coordinators(model.GroupMetadataTopic)
	if !slices.Contains(coordinators, b.id) || !b.supports(kmsg.ListGroups, anyVersion) {
		return
	}

	// For each group, the broker would log the topics that it leaves out. Kafka: KafkaApis.fetchAllOffsetsForGroup.
	if len(b.refused.topics) > 0 {
		b.addGap(state.AboutCommits, describeCode(kmsg.OffsetFetch, model.ErrTopicAuthorizationFailed))
		return
	}

	b.ask(ctx, state.AboutCommits, func(ctx context.Context) error {
		groups, err := listConsumerGroups(ctx, b.node)
		if err != nil {
			return err
		}
		return r.fetchCommits(ctx, b, b.node, groups, len(coordinators))
	})

	// Listing all groups takes the same permission as listing log directories.
	if b.Contact == state.Answered && b.Dirs == nil {
		b.addGap(state.AboutCommits, groupsMayBeHidden)
	}
}

// fetchCommits fetches the given groups' committed offsets from b and records the highest offset
// for each partition. The limits on groups and offsets are split evenly among the coordinators.
// Fetching stops once b has used its share.
func (r *round) fetchCommits(
	ctx context.Context, b *broker, node kmsg.Requestor, groups []string, coordinatorCount int,
) error {
	batchSize := 1
	if b.supports(kmsg.OffsetFetch, firstMultiGroupVersion) {
		batchSize = groupsPerRequest
	}

	var groupCount, commitCount int
	record := func(tp model.TopicPartition, c commit) {
		commitCount++
		if c.offset > b.current.commits[tp].offset {
			b.current.commits[tp] = c
		}
	}

	for batch := range slices.Chunk(groups, batchSize) {
		// This is groupCount >= maxGroups/coordinatorCount, without rounding, and likewise for commits.
		shareUsed := groupCount*coordinatorCount >= maxGroups || commitCount*coordinatorCount >= maxCommits
		if shareUsed && !r.Everything {
			b.addLimitGap(state.AboutCommits, groupCount, len(groups), "groups")
			break
		}
		groupCount += len(batch)

		code, err := fetchOffsets(ctx, node, batch, nil, record)
		if err != nil {
			return err
		}
		if code != model.ErrNone {
			b.addErrorGap(state.AboutCommits, kmsg.OffsetFetch, code)
		}
	}
	return nil
}

// keepOverruns discards the committed offsets reported by b, except those known to be beyond the
// end of their partition's log.
func (r *round) keepOverruns(b *broker) {
	for tp, c := range b.current.commits {
		if position, known := r.position(tp); !known || c.offset <= position.End {
			delete(b.current.commits, tp)
		}
	}
}

// askCommitsAgain refetches the suspicious committed offsets during the recheck. They may be gone
// by then, because Kafka removes a deleted topic's offsets shortly after the topic itself.
func (r *round) askCommitsAgain(ctx context.Context, b *broker) {
	var groups []string
	for _, c := range b.first.commits {
		groups = append(groups, c.group)
	}
	if groups == nil {
		return
	}
	slices.Sort(groups)
	groups = slices.Compact(groups)

	// Count b as the only coordinator, so that it gets the whole of the limits.
	const coordinatorCount = 1
	b.ask(ctx, state.AboutCommits, func(ctx context.Context) error {
		return r.fetchCommits(ctx, b, b.node, groups, coordinatorCount)
	})
}

// findOverruns returns the highest overrun of each partition after the recheck. It considers only
// partitions whose znodes are unchanged.
func (r *round) findOverruns(unchanged map[model.TopicPartition]bool) (overruns []state.Overrun) {
	highest := map[model.TopicPartition]commit{}
	for _, b := range r.brokers {
		r.keepOverruns(b)
		for tp, c := range b.current.commits {
			if unchanged[tp] && c.offset > highest[tp].offset {
				highest[tp] = c
			}
		}
	}

	for _, tp := range sortedPartitions(highest) {
		position, _ := r.position(tp)
		overruns = append(overruns, state.Overrun{
			Observed:  observed(tp, r.view.Partition(tp)),
			Group:     highest[tp].group,
			Committed: highest[tp].offset,
			End:       position.End,
		})
	}
	return overruns
}
