package engine_test

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// This file holds the helpers of drop_test.go and drop_requests_test.go.

// partitionT0 is the only partition of newDropCluster.
var partitionT0 = model.TP("t", 0)

// newDropCluster returns a cluster with brokers 1 to 3, in which t-0 has the replicas 1,2 and the leader 1.
func newDropCluster(t *testing.T) *cluster {
	c := newBrokerlessCluster(t, 1, 2, 3)
	c.putTopic("t", []int32{1, 2})
	c.run()
	return c
}

// The steps before which the tests stop the controller, as prefixes of their texts.
const (
	stateWriteStep      = "call set /brokers/topics/t/partitions/0/state"
	electionStep        = "elect"
	responseStep        = "reply"
	deletionEventStep   = "begin TopicDeletion"
	reassignmentStep    = "begin ApiPartitionReassignment"
	replicaDeletionStep = "move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted"
)

// runUntil runs the controller until the text of its next step has the given prefix.
func (c *cluster) runUntil(prefix string) {
	c.t.Helper()
	for {
		c.deliverInputs()

		next := c.engine.At()
		if next == nil {
			c.t.Fatalf("the controller became idle, want a step that begins with %q", prefix)
		}
		if strings.HasPrefix(next.String(), prefix) {
			return
		}
		c.world.TakeStep(c.engine)
	}
}

// startTopicRequests takes the steps of the requests to create, grow or delete topics, which bypass the event
// queue. It leaves the queued events waiting.
func (c *cluster) startTopicRequests() {
	c.world.TakeStep(c.engine) // this also delivers the requests
	for len(c.engine.AdminSteps()) > 0 {
		c.world.TakeStep(c.engine)
	}
}

// dropStep drops the controller's next step, and runs the controller until it is idle.
func (c *cluster) dropStep(drop model.StepDropped) {
	drop.Why = "a test"
	c.world.Push(&drop)
	c.run()
}

// requestShutdown queues a broker's request for a controlled shutdown, and returns its ID.
func (c *cluster) requestShutdown(broker int32) uint64 {
	return c.send(&model.ControlledShutdown{BrokerID: broker, BrokerEpoch: c.engine.View().Broker(broker).Epoch})
}

// proposeISR queues an AlterPartition request from a partition's leader, and returns its ID.
func (c *cluster) proposeISR(tp model.TopicPartition, isr []int32) uint64 {
	view := c.engine.View()
	current := view.Leadership(tp)
	return c.send(&model.AlterPartition{
		BrokerID:    current.Leader,
		BrokerEpoch: view.Broker(current.Leader).Epoch,
		Partitions: []model.AlterPartitionEntry{{
			TopicPartition: tp,
			ISR:            isr,
			LeaderEpoch:    current.LeaderEpoch,
			PartitionEpoch: current.PartitionEpoch,
		}},
	})
}

// storedState returns the content of a partition's state znode. Its partition epoch is the znode's version.
func (c *cluster) storedState(tp model.TopicPartition) model.LeaderAndIsr {
	path := znode.TopicPartitionStatePath(tp)
	data, stat, _ := c.store.Get(path)
	stored, _, _ := znode.DecodePartitionState(path, data)
	return stored.WithPartitionEpoch(stat.Version)
}

// brokersToldToDelete returns the recipients of the StopReplica requests that have the delete flag.
func (c *cluster) brokersToldToDelete() []int32 {
	var brokers []int32
	for _, sent := range c.world.Sent {
		if stop, ok := sent.Request.(*model.StopReplicaRequest); ok && stop.Entries[0].Delete {
			brokers = append(brokers, sent.Broker)
		}
	}
	return brokers
}
