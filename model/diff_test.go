package model

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

// After random writes, a diff must list each topic that was added or removed, and each partition
// whose leader or ISR changed. Without writes, it must be empty.
func TestDiffViewsFindsEveryChange(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		c := NewCluster()
		t.Repeat(randomWrites(c))
		before := c.Freeze()
		if diff := DiffViews(before, c.Freeze()); diff.Brokers != nil || diff.Topics != nil || diff.Partitions != nil {
			t.Fatalf("without any writes: got diff %+v, want an empty one", diff)
		}

		t.Repeat(randomWrites(c))
		after := c.Freeze()
		diff := DiffViews(before, after)

		for _, topic := range randomTopics {
			existed := before.KnowsTopic(topic)
			exists := after.KnowsTopic(topic)
			if existed != exists {
				checkDiffListsTopic(t, diff, topic, existed, exists)
			} else if exists {
				checkDiffListsChangedPartitions(t, diff, topic, before, after)
			}
		}
	})
}

func checkDiffListsTopic(t *rapid.T, diff *ViewDiff, topic string, existed, exists bool) {
	for _, entry := range diff.Topics {
		hasBefore := entry.Before != nil
		hasAfter := entry.After != nil
		if entry.Name == topic && hasBefore == existed && hasAfter == exists {
			return
		}
	}
	t.Fatalf("topic %s (existed: %t, exists: %t) is missing from diff %+v", topic, existed, exists, diff)
}

func checkDiffListsChangedPartitions(t *rapid.T, diff *ViewDiff, topic string, before, after *View) {
	for n, old := range before.Topic(topic).Partitions() {
		now := after.Topic(topic).Partition(n)
		if now == nil || now.Assignment == nil {
			continue // the partition was dropped
		}

		changed := old.Leader() != now.Leader() ||
			!slices.Equal(old.ISR(), now.ISR()) ||
			before.IsLiveOrShuttingDown(old.Leader()) != after.IsLiveOrShuttingDown(old.Leader())
		want := PartitionDiff{TopicPartition: TP(topic, n), Before: old, After: now}
		if changed && !slices.Contains(diff.Partitions, want) {
			t.Fatalf("changed partition %v is missing from diff %+v", TP(topic, n), diff)
		}
	}
}
