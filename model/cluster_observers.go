package model

import "slices"

// Confluent Server has observers, which are replicas that fetch from the leader but deliberately stay
// out of the ISR. kstate records them only in views that are built from znodes.

// An observerSet is a bitmask that marks which of a partition's replicas are observers (see
// Partition.IsObserver). Bit i stands for position i in the replica list. The mask has only 32 bits
// so that it fits into the padding of a Partition. Replicas beyond the first 32 can't be marked.
type observerSet uint32

// IsObserver reports whether the partition's replica on broker is an observer, a Confluent Server
// replica that deliberately stays out of the ISR.
func (p *Partition) IsObserver(broker int32) bool {
	if p.observers == 0 {
		return false
	}
	position := slices.Index(p.Assignment.Replicas, broker)
	return position >= 0 && p.observers&(1<<position) != 0
}

// SyncReplicas returns the replicas that should be in the ISR. It excludes observers and replicas
// that a reassignment is still adding.
func (p *Partition) SyncReplicas() []int32 {
	replicas := p.Assignment.Origin() // omits the replicas that are being added
	if p.observers == 0 {
		return replicas
	}
	return slices.DeleteFunc(slices.Clone(replicas), p.IsObserver)
}

// SetObservers records which brokers hold observer replicas of tp. The partition must already be
// assigned. Updating its assignment clears the observers.
func (c *Cluster) SetObservers(tp TopicPartition, brokers []int32) {
	var observers observerSet
	for position, broker := range c.Assignment(tp).Replicas {
		if slices.Contains(brokers, broker) {
			observers |= 1 << position
		}
	}

	// Edit the partition only if something changes, because an edit may have to copy it.
	if p := c.Partition(tp); p != nil && p.observers != observers {
		_, p = c.editPartition(tp)
		p.observers = observers
	}
}
