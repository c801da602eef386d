package model

// This file holds the methods that record what brokers report about their replicas: failed
// deletions and failed log directories.

// SetDeletionError records the error code that a broker returned when asked to delete replica r.
// The code is used only in explanations and doesn't affect the replica's state. SetDeletionError
// does nothing if the replica has no state.
func (c *Cluster) SetDeletionError(r Replica, code KafkaError) {
	if c.ReplicaState(r) == NoReplicaState {
		return
	}

	_, p := c.editPartition(r.TopicPartition)
	p.findOrAddReplica(r.Broker).DeletionError = code
}

// SetOfflineDir records whether a replica is on a failed log directory.
func (c *Cluster) SetOfflineDir(r Replica, offline bool) {
	if c.OnOfflineDir(r.Broker, r.TopicPartition) == offline {
		return
	}

	_, p := c.editPartition(r.TopicPartition)
	p.findOrAddReplica(r.Broker).OfflineDir = offline

	// Frozen views may share the per-broker counts, so change a copy.
	counts := cloneBrokerCounts(c.offlineDirs)
	if offline {
		counts[r.Broker]++
	} else {
		counts[r.Broker]--
	}
	c.offlineDirs = counts
}

// ClearOfflineDirs records that none of the broker's replicas is on a failed log directory.
func (c *Cluster) ClearOfflineDirs(broker int32) {
	if c.OnOfflineDirs(broker) == 0 {
		return
	}

	for t := range c.Entries() {
		for n, p := range t.Entries() {
			if status, ok := p.Replica(broker); ok && status.OfflineDir {
				c.SetOfflineDir(Replica{TP(t.Name, n), broker}, false)
			}
		}
	}
}
