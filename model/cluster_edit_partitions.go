package model

import (
	"maps"
	"slices"
)

// This file holds the methods that change a partition in a Cluster. They keep the cluster's counts
// up to date, usually by counting the old value with a delta of -1 and the new value with +1.

// PutPartitionState sets the state of tp and updates the partition counts.
// Kafka: ControllerContext.putPartitionState.
func (c *Cluster) PutPartitionState(tp TopicPartition, state PartitionState) {
	t, p := c.editPartition(tp)

	// As in Kafka, the offline count ignores the transitions of a topic whose deletion has started.
	if !c.TopicsWithDeletionStarted.Has(tp.Topic) {
		wasOffline := p.State == OfflinePartition
		isOffline := state == OfflinePartition
		switch {
		case isOffline && !wasOffline:
			c.OfflinePartitionCount++
		case wasOffline && !isOffline:
			c.OfflinePartitionCount--
		}
	}

	// The per-state counts cover only assigned partitions.
	if p.Assignment != nil {
		c.countPartition(t, p.State, -1)
		c.countPartition(t, state, +1)
	}
	p.State = state
}

// PutReplicaState sets the state of r and updates the replica counts.
// Kafka: ControllerContext.putReplicaState.
func (c *Cluster) PutReplicaState(r Replica, state ReplicaState) {
	// The error of a failed deletion is kept in the two states in which a replica awaits a retry.
	keepsError := state == OfflineReplica || state == ReplicaDeletionIneligible

	// Skip the edit if nothing would change. A controller failover sets the state of every replica,
	// and each edit can cost a copy of the partition.
	if p := c.Partition(r.TopicPartition); p != nil {
		old, ok := p.Replica(r.Broker)
		if ok && old.State == state && (keepsError || old.DeletionError == ErrNone) {
			return
		}
	}

	t, p := c.editPartition(r.TopicPartition)
	status := p.findOrAddReplica(r.Broker)
	c.countReplica(t, status.State, -1)
	c.countReplica(t, state, +1)
	status.State = state
	if !keepsError {
		status.DeletionError = ErrNone
	}
}

// RemoveReplicaState clears the state of r.
func (c *Cluster) RemoveReplicaState(r Replica) {
	c.PutReplicaState(r, NoReplicaState)

	// An entry without a state is still needed if it records a failed log directory.
	_, p := c.editPartition(r.TopicPartition)
	p.Replicas = slices.DeleteFunc(p.Replicas, func(status ReplicaStatus) bool {
		return status.State == NoReplicaState && !status.OfflineDir
	})
}

// findOrAddReplica returns the entry for broker in p.Replicas, and inserts one if there is none. The
// partition must come from Cluster.editPartition.
func (p *Partition) findOrAddReplica(broker int32) *ReplicaStatus {
	compareBroker := func(status ReplicaStatus, id int32) int { return int(status.Broker) - int(id) }
	i, found := slices.BinarySearchFunc(p.Replicas, broker, compareBroker)
	if !found {
		p.Replicas = slices.Insert(p.Replicas, i, ReplicaStatus{Broker: broker})
	}
	return &p.Replicas[i]
}

// Apply performs the state change that a MovePartition or MoveReplica step describes. It ignores
// all other steps.
func (c *Cluster) Apply(s Step) {
	switch s := s.(type) {
	case *MovePartition:
		c.PutPartitionState(s.TopicPartition, s.To)
	case *MoveReplica:
		c.PutReplicaState(s.Replica, s.To)
		if s.To == NonExistentReplica {
			c.RemoveReplicaState(s.Replica)
		}
	}
}

// UpdateAssignment sets the replica assignment of tp.
// Kafka: ControllerContext.updatePartitionFullReplicaAssignment.
func (c *Cluster) UpdateAssignment(tp TopicPartition, a ReplicaAssignment) {
	t, p := c.editPartition(tp)
	wasImbalanced := isImbalanced(p)

	// A partition enters the per-state counts when it is first assigned.
	if p.Assignment == nil {
		c.countPartition(t, p.State, +1)
	}

	c.countAssignment(p.Assignment, -1)
	p.Assignment = c.assignments.intern(a)
	c.countAssignment(p.Assignment, +1)

	p.observers = 0 // its bits stood for positions in the old replica list
	c.updateImbalanceCount(t, wasImbalanced, isImbalanced(p))
}

// Unassign removes r from its partition's replica assignment.
func (c *Cluster) Unassign(r Replica) {
	a := c.Assignment(r.TopicPartition)
	c.UpdateAssignment(r.TopicPartition, a.RemoveReplica(r.Broker))
}

// PutLeadership sets the leader and ISR of tp. It retains l without copying it.
// Kafka: ControllerContext.putPartitionLeadershipInfo.
func (c *Cluster) PutLeadership(tp TopicPartition, l *LeaderIsrAndControllerEpoch) {
	t, p := c.editPartition(tp)
	wasImbalanced := isImbalanced(p)

	c.countLeader(p.Leadership, -1)
	p.Leadership = l
	c.countLeader(p.Leadership, +1)

	c.updateImbalanceCount(t, wasImbalanced, isImbalanced(p))
}

// ClearLeadership clears the leader and ISR of every partition.
// Kafka: ControllerContext.clearPartitionLeadershipInfo.
func (c *Cluster) ClearLeadership() {
	for t := range c.Entries() {
		for n, p := range t.Entries() {
			if p.Leadership != nil {
				c.PutLeadership(TP(t.Name, n), nil)
			}
		}
	}
}

// SetReassigning records whether tp is being reassigned (in Kafka's partitionsBeingReassigned set).
func (c *Cluster) SetReassigning(tp TopicPartition, reassigning bool) {
	if c.IsBeingReassigned(tp) == reassigning {
		return
	}

	t, p := c.editPartition(tp)
	p.Reassigning = reassigning
	if reassigning {
		t.Reassigning++
		c.reassigningCount++
	} else {
		t.Reassigning--
		c.reassigningCount--
	}
}

// countPartition adds delta to the number of t's partitions in the given state. The cluster's total
// changes too if the topic is known.
func (c *Cluster) countPartition(t *Topic, state PartitionState, delta int) {
	t.PartitionCounts[state] += delta
	if t.Known {
		c.PartitionCounts[state] += delta
	}
}

// countReplica is like countPartition for replicas. Those without a state aren't counted.
func (c *Cluster) countReplica(t *Topic, state ReplicaState, delta int) {
	if state == NoReplicaState {
		return
	}
	t.ReplicaCounts[state] += delta
	if t.Known {
		c.ReplicaCounts[state] += delta
	}
}

// countAssignment adds delta to the replica count of each broker in a, which may be nil.
func (c *Cluster) countAssignment(a *ReplicaAssignment, delta int) {
	if a == nil {
		return
	}
	c.unshareBrokerCounts()
	for _, broker := range a.Replicas {
		c.replicasByBroker[broker] += delta
	}
}

// countLeader adds delta to the number of partitions that l's leader leads, if there is a leader.
func (c *Cluster) countLeader(l *LeaderIsrAndControllerEpoch, delta int) {
	if l == nil || l.Leader < 0 {
		return
	}
	c.unshareBrokerCounts()
	c.leadersByBroker[l.Leader] += delta
}

// unshareBrokerCounts makes the two maps of per-broker counts safe to modify. It copies them on the
// first call after each Freeze, because the frozen view shares them.
func (c *Cluster) unshareBrokerCounts() {
	if c.brokerCountsGen == c.gen {
		return
	}
	c.brokerCountsGen = c.gen
	c.copiedBytes += brokerMapsCopyBytes + brokerEntryCopyBytes*int64(len(c.replicasByBroker))

	c.leadersByBroker = cloneBrokerCounts(c.leadersByBroker)
	c.replicasByBroker = cloneBrokerCounts(c.replicasByBroker)
}

// cloneBrokerCounts returns a copy of counts that can be written to, even if counts is nil.
func cloneBrokerCounts(counts map[int32]int) map[int32]int {
	if counts == nil {
		return map[int32]int{}
	}
	return maps.Clone(counts)
}

// isImbalanced reports whether p's replicas and leadership are known, and it isn't led by its
// preferred replica (see HasPreferredLeader).
func isImbalanced(p *Partition) bool {
	if p.Assignment == nil || p.Leadership == nil || len(p.Assignment.Replicas) == 0 {
		return false
	}
	return !HasPreferredLeader(p.Assignment, p.Leadership)
}

// updateImbalanceCount updates the counts of imbalanced partitions after one of t's has changed.
// PreferredReplicaImbalanceCount excludes topics that are queued for deletion.
func (c *Cluster) updateImbalanceCount(t *Topic, wasImbalanced, nowImbalanced bool) {
	if wasImbalanced == nowImbalanced {
		return
	}

	change := -1
	if nowImbalanced {
		change = +1
	}
	t.NotPreferred += change
	if !c.IsQueued(t.Name) {
		c.PreferredReplicaImbalanceCount += change
	}
}
