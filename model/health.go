package model

import "slices"

// Health counts the partitions that need attention, excluding those of topics that are being deleted.
type Health struct {
	Offline         int `json:"offline"`              // partitions with no live leader
	UnderReplicated int `json:"under_replicated"`     // online partitions with out-of-sync replicas
	UnderMinISR     int `json:"under_min_isr"`        // online partitions that reject acks=all writes
	NotPreferred    int `json:"leader_not_preferred"` // online partitions not led by their preferred replica
}

// The following methods assume that the partition is assigned, so p.Assignment is not nil.

// IsUnknown reports whether there is no information about the partition's state, as can happen
// under a KRaft controller.
func (p *Partition) IsUnknown() bool { return p.State == NoPartitionState && p.Unreadable == "" }

// ReadFailed reports whether ZooKeeper didn't return the partition's state znode, for example because
// access was denied.
func (p *Partition) ReadFailed() bool { return p.readFailed }

// IsOnline reports whether the partition is online and can serve producers and consumers.
func (p *Partition) IsOnline() bool { return p.State == OnlinePartition && p.Leadership != nil }

// IsOffline reports whether the partition is known not to be online.
func (p *Partition) IsOffline() bool { return !p.IsOnline() && !p.IsUnknown() && !p.ReadFailed() }

// IsUnderReplicated reports whether the partition is online but has replicas missing from its ISR.
// Observers and replicas that a reassignment is still adding don't count.
func (p *Partition) IsUnderReplicated() bool {
	if !p.IsOnline() {
		return false
	}
	isr := p.Leadership.ISR

	// An observer may have been promoted to the ISR in place of a lagging replica, so the size of
	// the ISR proves nothing.
	if p.observers != 0 {
		return slices.ContainsFunc(p.SyncReplicas(), func(id int32) bool { return !slices.Contains(isr, id) })
	}

	// Origin allocates, so call it only if some assigned replica is out of sync.
	return len(isr) < len(p.Assignment.Replicas) && len(isr) < len(p.Assignment.Origin())
}

// IsNotPreferred reports whether the partition is online but not led by its preferred replica.
func (p *Partition) IsNotPreferred() bool {
	return p.IsOnline() && len(p.Assignment.Replicas) > 0 && !HasPreferredLeader(p.Assignment, p.Leadership)
}

// ISR returns the partition's in-sync replicas, or nil if they are unknown.
func (p *Partition) ISR() []int32 {
	if p.Leadership == nil {
		return nil
	}
	return p.Leadership.ISR
}

// MinISR holds the known min.insync.replicas values of a cluster.
type MinISR struct {
	Topics  map[string]int // per-topic overrides; 0 if the topic's config couldn't be read
	Brokers map[int32]int  // each broker's default, which applies to the partitions it leads unless overridden
	Capped  bool           // the value is capped at the partition's replica count, as in Kafka 3.7 and later
}

// Of returns the minimum ISR size at which partition p of the given topic accepts acks=all writes.
// It returns 0 if the minimum is unknown or m is nil.
func (m *MinISR) Of(topic string, p *Partition) int {
	if m == nil {
		return 0
	}

	minISR, overridden := m.Topics[topic]
	if !overridden {
		minISR = m.Brokers[p.Leader()]
	}
	if m.Capped {
		return min(minISR, len(p.Assignment.Replicas))
	}
	return minISR
}
