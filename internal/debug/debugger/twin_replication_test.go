package debugger_test

import (
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file simulates producing and replication for the twin test (see twin_test.go). Each broker acts on
// its own view of a partition, which may be out of date. A record is just a unique number. Brokers share
// the slices that hold their logs, so a log is cloned before it is changed.

// actsAsLeader reports whether a broker believes that it leads tp.
func (c *twinCluster) actsAsLeader(id int32, tp model.TopicPartition) bool {
	if id == model.NoLeader {
		return false
	}
	replica := c.brokers[id].replicas[tp]
	return replica != nil && replica.Leader == id
}

// keepsUpWith reports whether a broker is the given leader of tp, or fetches from it in the same leader epoch.
func (c *twinCluster) keepsUpWith(id, leader int32, tp model.TopicPartition) bool {
	replica := c.brokers[id].replicas[tp]
	if replica == nil || !c.actsAsLeader(leader, tp) {
		return false
	}
	if id == leader {
		return true
	}
	return replica.LeaderEpoch == c.brokers[leader].replicas[tp].LeaderEpoch && !c.brokers[id].lagging
}

// forEachLeader calls do for each replica that believes that it leads. A partition may have several.
func (c *twinCluster) forEachLeader(do func(tp model.TopicPartition, leader *activeReplica)) {
	for _, tp := range c.partitions {
		for id := range int32(twinBrokers) {
			if c.actsAsLeader(id, tp) {
				do(tp, c.brokers[id].replicas[tp])
			}
		}
	}
}

// recordsMissingOn returns the acknowledged records of tp that a broker lacks.
func (c *twinCluster) recordsMissingOn(id int32, tp model.TopicPartition) []int {
	isStored := func(record int) bool { return slices.Contains(c.brokers[id].logs[tp], record) }
	return slices.DeleteFunc(slices.Clone(c.acked[tp]), isStored)
}

// truncateFollowers makes the followers of tp discard the records that their leader lacks.
func (c *twinCluster) truncateFollowers(tp model.TopicPartition) {
	for id := range int32(twinBrokers) {
		b := &c.brokers[id]
		replica := b.replicas[tp]
		if replica == nil || !c.keepsUpWith(id, replica.Leader, tp) {
			continue
		}
		leaderLog := c.brokers[replica.Leader].logs[tp]
		isDivergent := func(record int) bool { return !slices.Contains(leaderLog, record) }
		b.logs[tp] = slices.DeleteFunc(slices.Clone(b.logs[tp]), isDivergent)
	}
}

// produce writes a record with acks=all to each partition whose whole ISR keeps up with the leader.
func (c *twinCluster) produce() {
	c.lastRecord++
	c.forEachLeader(func(tp model.TopicPartition, leader *activeReplica) {
		// As in Kafka, the leader also waits for the replicas that it has proposed to add.
		isr := slices.Concat(leader.ISR, model.Without(leader.proposedISR, leader.ISR))
		for _, id := range isr {
			if !c.keepsUpWith(id, leader.Leader, tp) {
				return
			}
		}

		c.acked[tp] = append(c.acked[tp], c.lastRecord)
		for _, id := range isr {
			c.brokers[id].logs[tp] = append(slices.Clone(c.brokers[id].logs[tp]), c.lastRecord)
		}
	})
}

// replicate lets the followers catch up. Each leader then changes its ISR to the replicas that have done so.
func (c *twinCluster) replicate() {
	c.forEachLeader(func(tp model.TopicPartition, leader *activeReplica) {
		var inSync []int32
		outsideISR := model.Without(leader.assignment, leader.ISR)
		for _, id := range slices.Concat(leader.ISR, outsideISR) {
			if c.keepsUpWith(id, leader.Leader, tp) {
				c.brokers[id].logs[tp] = c.brokers[leader.Leader].logs[tp]
				inSync = append(inSync, id)
			}
		}

		if leader.proposedISR != nil || slices.Equal(inSync, leader.ISR) {
			return
		}
		if c.protocol.AlterPartition() {
			c.proposeISR(tp, leader, inSync)
		} else {
			c.writeISR(tp, leader, inSync)
		}
	})
}

// writeISR changes an ISR directly in ZooKeeper, as a leader does before inter-broker protocol 2.7.
func (c *twinCluster) writeISR(tp model.TopicPartition, leader *activeReplica, isr []int32) {
	state := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: leader.LeaderAndIsr, ControllerEpoch: firstControllerEpoch}
	state.ISR = isr
	set := server.Set(znode.TopicPartitionStatePath(tp), znode.EncodePartitionState(state), leader.PartitionEpoch)
	result, _ := c.store.Apply(noZKSession, set)
	if result.Code != server.OK {
		return
	}

	leader.ISR = isr
	leader.PartitionEpoch = result.Stat.Version
	notification := znode.EncodeIsrChange([]model.TopicPartition{tp})
	c.store.Apply(noZKSession, server.Create(znode.IsrChangePath(""), notification, server.Sequential))
}

// proposeISR asks the controller to change an ISR, with an AlterPartition request.
func (c *twinCluster) proposeISR(tp model.TopicPartition, leader *activeReplica, isr []int32) {
	leader.proposedISR = isr
	request := &model.AlterPartition{
		BrokerID:    leader.Leader,
		BrokerEpoch: c.brokers[leader.Leader].epoch,
		Partitions: []model.AlterPartitionEntry{
			{TopicPartition: tp, ISR: isr, LeaderEpoch: leader.LeaderEpoch, PartitionEpoch: leader.PartitionEpoch},
		},
	}
	c.send(&clientCall{from: leader.Leader, request: request, onResponse: leader.onAlterPartitionResponse})
}

func (r *activeReplica) onAlterPartitionResponse(received model.Response) {
	response := received.(*model.AlterPartitionResponse)
	if response.Error != model.ErrNone {
		r.proposedISR = nil
		return
	}

	switch result := response.Partitions[0]; result.Error {
	case model.ErrNone:
		r.LeaderAndIsr = result.Leadership.LeaderAndIsr
		r.proposedISR = nil
	case model.ErrIneligibleReplica, model.ErrOperationNotAttempted:
		r.proposedISR = nil
	default:
		// The proposal stays pending until a LeaderAndIsr request replaces the leader's state.
	}
}
