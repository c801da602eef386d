package model

import "slices"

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
	for _, id := range union(before.LiveOrShuttingDown(), after.LiveOrShuttingDown()) {
		if before.IsLiveOrShuttingDown(id) != after.IsLiveOrShuttingDown(id) {
			d.Brokers = append(d.Brokers, id)
		}
	}
	for _, name := range union(before.knownTopicNames(), after.knownTopicNames()) {
		was, is := before.knownTopic(name), after.knownTopic(name)
		if was == nil || is == nil {
			d.Topics = append(d.Topics, TopicDiff{name, was, is})
			continue
		}
		sameDeletion := before.IsQueued(name) == after.IsQueued(name) &&
			before.TopicsIneligibleForDeletion.Has(name) == after.TopicsIneligibleForDeletion.Has(name)
		if !sameDeletion || was.PartitionCount() != is.PartitionCount() {
			d.Topics = append(d.Topics, TopicDiff{name, was, is})
		}
		if was != is || d.Brokers != nil {
			d.addPartitions(was, is)
		}
	}
	return d
}

func (d *ViewDiff) addPartitions(before, after *Topic) {
	changed := func(broker int32) bool { return slices.Contains(d.Brokers, broker) }
	for n, p := range before.Partitions() {
		q := after.Partition(n)
		if q == nil || q.Assignment == nil {
			continue
		}
		if !samePartition(p, q) || changed(p.Leader()) || slices.ContainsFunc(p.ISR(), changed) {
			d.Partitions = append(d.Partitions, PartitionDiff{TP(before.Name, n), p, q})
		}
	}
}

func samePartition(p, q *Partition) bool {
	return p == q || p.State == q.State && p.IsOffline() == q.IsOffline() && p.Leader() == q.Leader() &&
		slices.Equal(p.ISR(), q.ISR()) && slices.Equal(p.Assignment.Replicas, q.Assignment.Replicas)
}

func (v *View) knownTopic(name string) *Topic {
	if t := v.Topic(name); t != nil && t.Known {
		return t
	}
	return nil
}

func (v *View) knownTopicNames() (names []string) {
	for t := range v.Topics() {
		names = append(names, t.Name)
	}
	return names
}

// union is sorted.
func union[T int32 | string](a, b []T) []T {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}
