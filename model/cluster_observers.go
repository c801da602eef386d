package model

import "slices"

// Confluent Server has observers: replicas that copy their partition, and stay out of the ISR on
// purpose. Only a view of a tree has them.

// An observerSet is a bitmask that marks which of a partition's replicas are observers (see
// Partition.IsObserver). Bit i stands for position i in the replica list. The mask has only 32 bits
// so that it fits into the padding of a Partition, and later replicas can't be marked.
type observerSet uint32

// IsObserver reports whether the partition's replica on broker is an observer, a Confluent Server
// replica that deliberately stays out of the ISR.
func (p *Partition) IsObserver(broker int32) bool {
	if p.observers == 0 {
		return false
	}
	i := slices.Index(p.Assignment.Replicas, broker)
	return i >= 0 && p.observers&(1<<i) != 0
}

// SyncReplicas returns the replicas that should be in the ISR. It excludes observers and replicas
// that a reassignment is still adding.
func (p *Partition) SyncReplicas() []int32 {
	if p.observers == 0 {
		return p.Assignment.Origin()
	}
	return slices.DeleteFunc(slices.Clone(p.Assignment.Origin()), p.IsObserver)
}

// SetObservers records which brokers hold observer replicas of tp. The partition must already be
// assigned. Updating its assignment clears the observers.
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
