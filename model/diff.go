package model

import (
	"slices"

	"kstate/internal/util/cow"
)

// A ViewDiff lists the differences between two views of a cluster.
type ViewDiff struct {
	Brokers    []int32         // sorted IDs of the brokers that are registered in only one view
	Topics     []TopicDiff     // sorted by name
	Partitions []PartitionDiff // sorted; limited to partitions that exist in both views
}

// A TopicDiff describes a topic that differs between two views. The topic was added or removed, or
// its partition count or deletion status changed. Before or After is nil if the topic is missing
// from that view.
type TopicDiff struct {
	Name          string
	Before, After *Topic
}

// A PartitionDiff describes a partition whose state, leader, ISR or replicas differ between two views. A
// partition also counts as different if its leader or an ISR member is registered in only one view.
type PartitionDiff struct {
	TopicPartition
	Before, After *Partition
}

// DiffViews returns the differences between two views. As an optimization, it skips the partitions of any
// topic that the views share in memory, provided that the same brokers are registered in both.
func DiffViews(before, after *View) *ViewDiff {
	d := &ViewDiff{}

	for _, id := range SortedUnion(before.LiveOrShuttingDown(), after.LiveOrShuttingDown()) {
		if before.IsLiveOrShuttingDown(id) != after.IsLiveOrShuttingDown(id) {
			d.Brokers = append(d.Brokers, id)
		}
	}

	for _, name := range SortedUnion(before.knownTopicNames(), after.knownTopicNames()) {
		topic := TopicDiff{Name: name, Before: before.knownTopic(name), After: after.knownTopic(name)}
		if topic.Before == nil || topic.After == nil {
			d.Topics = append(d.Topics, topic)
			continue
		}

		resized := topic.Before.PartitionCount() != topic.After.PartitionCount()
		if resized || !sameDeletionStatus(before, after, name) {
			d.Topics = append(d.Topics, topic)
		}

		// Views are copy-on-write, so a topic that both of them point to hasn't been modified.
		if topic.Before != topic.After || len(d.Brokers) > 0 {
			d.addPartitions(topic.Before, topic.After)
		}
	}
	return d
}

// addPartitions adds the partitions that differ between two versions of a topic to d.Partitions.
// d.Brokers must already be complete.
func (d *ViewDiff) addPartitions(oldTopic, newTopic *Topic) {
	brokerChanged := func(broker int32) bool { return slices.Contains(d.Brokers, broker) }

	for n, before := range oldTopic.Partitions() {
		after := newTopic.Partition(n)
		if after == nil || after.Assignment == nil {
			continue
		}

		differs := !samePartition(before, after) ||
			brokerChanged(before.Leader()) ||
			slices.ContainsFunc(before.ISR(), brokerChanged)
		if differs {
			tp := TP(oldTopic.Name, n)
			d.Partitions = append(d.Partitions, PartitionDiff{TopicPartition: tp, Before: before, After: after})
		}
	}
}

// sameDeletionStatus reports whether two views agree on whether topic is queued for deletion, and on
// whether it is ineligible for deletion.
func sameDeletionStatus(a, b *View, topic string) bool {
	return a.IsQueued(topic) == b.IsQueued(topic) &&
		a.TopicsIneligibleForDeletion.Has(topic) == b.TopicsIneligibleForDeletion.Has(topic)
}

// samePartition reports whether two assigned partitions have the same state, leader, ISR and replicas.
func samePartition(a, b *Partition) bool {
	if a == b {
		return true
	}
	return a.State == b.State &&
		a.IsOffline() == b.IsOffline() &&
		a.Leader() == b.Leader() &&
		slices.Equal(a.ISR(), b.ISR()) &&
		slices.Equal(a.Assignment.Replicas, b.Assignment.Replicas)
}

// knownTopic is like Topic, but also returns nil for a removed topic that has left state behind.
func (v *View) knownTopic(name string) *Topic {
	if t := v.Topic(name); t != nil && t.Known {
		return t
	}
	return nil
}

func (v *View) knownTopicNames() []string {
	var names []string
	for t := range v.Topics() {
		names = append(names, t.Name)
	}
	return names
}

// Digest returns a nonzero checksum of v. The checksum covers only counts, namely the numbers of
// partitions, replicas, topics, brokers and partition updates.
func (v *View) Digest() uint32 {
	const fnvPrime = 16777619

	totals := []int{
		v.TopicCount,
		v.OfflinePartitionCount,
		v.PreferredReplicaImbalanceCount,
		len(v.brokers),
		len(v.shuttingDown),
		v.TopicsToBeDeleted.Len(),
		v.TopicsWithDeletionStarted.Len(),
		v.TopicsIneligibleForDeletion.Len(),
	}

	sum := v.editCount
	for _, counts := range [][]int{v.PartitionCounts[:], v.ReplicaCounts[:], totals} {
		for _, n := range counts {
			sum = sum*fnvPrime + uint32(n)
		}
	}
	return max(sum, 1)
}

// IsUnchangedFrom reports whether nothing was modified between the frozen views old and v. It mostly
// checks that the two share their storage. It skips the counts, which follow from the topics.
func (v *View) IsUnchangedFrom(old *View) bool {
	sameController := v.Epoch == old.Epoch && v.EpochZkVersion == old.EpochZkVersion && v.KRaft == old.KRaft
	sameTopics := cow.Shares(&v.topics, &old.topics) && v.editCount == old.editCount
	sameDeletions := cow.Shares(&v.TopicsToBeDeleted.names, &old.TopicsToBeDeleted.names) &&
		cow.Shares(&v.TopicsWithDeletionStarted.names, &old.TopicsWithDeletionStarted.names) &&
		cow.Shares(&v.ineligibleReasons, &old.ineligibleReasons)
	sameBrokers := cow.SharesSlice(v.brokers, old.brokers) && slices.Equal(v.shuttingDown, old.shuttingDown)

	return sameController && sameTopics && sameDeletions && sameBrokers
}

// CopiedBytes returns the approximate number of bytes that all the edits up to v have copied.
func (v *View) CopiedBytes() int64 { return v.copiedBytes }
