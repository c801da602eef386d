package model

import "slices"

// Health counts the partitions that need attention. Those of topics that are being deleted
// are not among them.
type Health struct {
	Offline         int `json:"offline"`              // without a leader that is up
	UnderReplicated int `json:"under_replicated"`     // online, but with replicas that are out of sync
	UnderMinISR     int `json:"under_min_isr"`        // online, but producers with acks=all are refused
	NotPreferred    int `json:"leader_not_preferred"` // online, but led by another replica than the first
}

// The following are for assigned partitions.

// IsUnknown tells that nothing shows the partition's state, as under a KRaft controller.
func (p *Partition) IsUnknown() bool { return p.State == NoPartitionState && p.Unreadable == "" }

// IsUnseen tells that ZooKeeper has not shown the partition's state, as for lack of permission.
func (p *Partition) IsUnseen() bool { return p.unseen }

// IsOnline tells that the partition serves producers and consumers.
func (p *Partition) IsOnline() bool { return p.State == OnlinePartition && p.Leadership != nil }

// IsOffline tells that it is known not to serve them.
func (p *Partition) IsOffline() bool { return !p.IsOnline() && !p.IsUnknown() && !p.IsUnseen() }

// IsUnderReplicated tells that it is online, with fewer replicas in sync than it has. Observers, and
// those that are still being added, don't count.
func (p *Partition) IsUnderReplicated() bool {
	if p.observers != 0 { // one may have been promoted, in place of a replica that is behind
		return p.IsOnline() && slices.ContainsFunc(p.SyncReplicas(), func(id int32) bool { return !slices.Contains(p.Leadership.ISR, id) })
	}
	return p.IsOnline() && len(p.Leadership.ISR) < len(p.Assignment.Replicas) && len(p.Leadership.ISR) < len(p.Assignment.Origin())
}

// IsNotPreferred tells that it is online, and led by another replica than its first.
func (p *Partition) IsNotPreferred() bool {
	return p.IsOnline() && len(p.Assignment.Replicas) > 0 && !HasPreferredLeader(p.Assignment, p.Leadership)
}

// ISR lists the replicas in sync; nil if that is not known.
func (p *Partition) ISR() []int32 {
	if p.Leadership == nil {
		return nil
	}
	return p.Leadership.ISR
}

// MinISR is min.insync.replicas of a cluster, as far as it is known.
type MinISR struct {
	Topics  map[string]int // that have a value of their own; 0 if their settings could not be read
	Brokers map[int32]int  // for the other partitions that they lead
	Capped  bool           // a partition needs no more replicas than it has, as from Kafka 3.7 on
}

// Of is how many replicas of a partition must be in sync for producers with acks=all; 0 if that is not
// known. m may be nil.
func (m *MinISR) Of(topic string, p *Partition) int {
	if m == nil {
		return 0
	}
	n, own := m.Topics[topic]
	if !own {
		n = m.Brokers[p.Leader()]
	}
	if m.Capped {
		return min(n, len(p.Assignment.Replicas))
	}
	return n
}
