package model

import "slices"

// Confluent Server has observers: replicas that copy their partition, and stay out of the ISR on
// purpose. Only a view of a tree has them.

// observerSet has a bit for each place in a partition's list of replicas. It needs no memory of its
// own in a Partition; a replica after the 32nd is never an observer.
type observerSet uint32

// IsObserver tells whether the replica on a broker is an observer.
func (p *Partition) IsObserver(broker int32) bool {
	if p.observers == 0 {
		return false
	}
	i := slices.Index(p.Assignment.Replicas, broker)
	return i >= 0 && p.observers&(1<<i) != 0
}

// SyncReplicas are the replicas that should be in the ISR: all but observers, and those that are
// still being added.
func (p *Partition) SyncReplicas() []int32 {
	if p.observers == 0 {
		return p.Assignment.Origin()
	}
	return slices.DeleteFunc(slices.Clone(p.Assignment.Origin()), p.IsObserver)
}

// SetObservers says which replicas of an assigned partition are observers. That holds until its
// assignment changes.
func (c *Cluster) SetObservers(tp TopicPartition, brokers []int32) {
	var set observerSet
	for i, id := range c.Assignment(tp).Replicas {
		if slices.Contains(brokers, id) {
			set |= 1 << i
		}
	}
	if p := c.Partition(tp); p != nil && p.observers != set {
		_, p = c.edit(tp)
		p.observers = set
	}
}
