package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// An operator who has paused the controller can drop its next step (model.StepDropped). The engine then
// abandons the event, undoes the work that a model.Withdrawal lists, and starts a new term. These tests check
// what it undoes. They use a cluster (see cluster_test.go).

var droppedTP = model.TP("t", 0)

// newDropCluster has the topic t on brokers 1 and 2, and a third broker.
func newDropCluster(t *testing.T) *cluster {
	c := newOutsider(t, nil, nil, 1, 2, 3)
	c.putTopic("t", []int32{1, 2})
	c.run()
	return c
}

// runUntil takes steps until the next one begins with a text.
func (c *cluster) runUntil(next string) {
	c.t.Helper()
	for {
		for in, ok := c.world.Next(); ok; in, ok = c.world.Next() {
			c.engine.Accept(in)
		}
		if at := c.engine.At(); at == nil {
			c.t.Fatalf("no step begins with %q", next)
		} else if strings.HasPrefix(at.String(), next) {
			return
		}
		c.world.TakeStep(c.engine)
	}
}

func (c *cluster) dropStep(w model.Withdrawal) {
	c.world.Push(&model.StepDropped{Why: "a test", Withdraw: w})
	c.run()
}

// shutdownID is the ID of the request that shutDown sends.
const shutdownID = 7

// shutDown queues a broker's request for a controlled shutdown.
func (c *cluster) shutDown(id int32) {
	c.world.Push(&model.Asked{
		ID:      shutdownID,
		Request: &model.ControlledShutdown{BrokerID: id, BrokerEpoch: c.engine.View().Broker(id).Epoch},
	})
}

func TestDroppedWriteIsNotPerformed(t *testing.T) {
	c := newDropCluster(t)
	c.shutDown(1)
	c.runUntil("call set /brokers/topics/t/partitions/0/state")

	c.dropStep(model.Withdrawal{})

	c.wantLeader(droppedTP, 1)
	c.wantISR(droppedTP, []int32{1, 2})
	c.wantActive()
	c.wantEpoch(2)

	if response := c.response(shutdownID).(*model.ControlledShutdownResponse); response.Error == model.ErrNone {
		t.Error("the broker may stop, although it still leads")
	}
}

func TestDropLeavesRoleWithOtherController(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("begin TopicDeletion")
	c.store.Apply(0, server.Set(model.ControllerPath, model.EncodeController(1, 2, 1, -1), server.AnyVersion))
	c.dropStep(model.Withdrawal{Deletions: []string{"t"}})
	c.wantInactive()
	wantEqual(t, "active controller", c.engine.ActiveController(), 2)
	c.wantZnode(model.DeleteTopicPath("t"))
}

func TestWithdrawnDeletionRestoresLeaderAndISR(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted")

	c.dropStep(model.Withdrawal{
		Deletions: []string{"t"},
		Leaders:   []model.FormerLeader{{TopicPartition: droppedTP, Leader: 1, ISR: []int32{1, 2}}},
	})

	c.wantLeader(droppedTP, 1)
	c.wantISR(droppedTP, []int32{1, 2})
	for _, sent := range c.world.Sent {
		if stop, ok := sent.Request.(*model.StopReplicaRequest); ok && stop.Entries[0].Delete {
			t.Errorf("broker %d got %v, want no deletion", sent.Broker, stop)
		}
	}
	c.wantNoZnode(model.DeleteTopicPath("t"))
}

// A new term would complete this reassignment, because its new replicas are in sync.
func TestWithdrawnReassignmentRemovesOnlyAddedReplica(t *testing.T) {
	c := newDropCluster(t)
	c.sendAndRun(1, reassignRequest(droppedTP, []int32{3}))
	c.run()
	c.proposeISR([]int32{1, 2, 3})
	c.runUntil("elect")

	c.dropStep(model.Withdrawal{Reassignments: []model.ReassignmentTarget{{TopicPartition: droppedTP, Target: []int32{1, 2}}}})

	c.wantLeader(droppedTP, 1)
	c.wantISR(droppedTP, []int32{1, 2})
	var emptied []int32
	for _, sent := range c.world.Sent {
		if stop, ok := sent.Request.(*model.StopReplicaRequest); ok && stop.Entries[0].Delete {
			emptied = append(emptied, sent.Broker)
		}
	}

	stored := c.storedTopic("t").Partitions[0]
	wantEqual(t, "stored replicas", stored.Replicas, []int32{1, 2})
	wantEqual(t, "stored as being reassigned", stored.IsBeingReassigned(), false)
	wantEqual(t, "brokers told to delete their logs", emptied, []int32{3})
}

func TestWithdrawalKeepsNewTermFromRepeatingElection(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) { cfg.AutoRebalance = true }, nil, 1, 2)
	c.putZnode(model.TopicConfigPath("t"), model.EncodeConfig(engine.WithUnclean(nil, "true")))
	c.putTopic("t", []int32{1, 2})
	c.run()

	// Broker 2 falls out of sync. When broker 1 dies, the controller is about to elect broker 2 uncleanly.
	c.killBroker(2)
	c.run()
	c.startBroker(2)
	c.run()
	c.killBroker(1)
	c.runUntil("call set /brokers/topics/t/partitions/0/state")

	c.dropStep(model.Withdrawal{ForbidUnclean: []string{"t"}, StopBalancer: true})

	c.wantLeader(droppedTP, model.NoLeader)
	c.wantISR(droppedTP, []int32{1})
	wantEqual(t, "AutoRebalance", c.engine.Config().AutoRebalance, false)
}

func (c *cluster) storedState() model.LeaderAndIsr {
	path := model.TopicPartitionStatePath(droppedTP)
	data, stat, _ := c.store.Get(path)
	l, _, _ := model.DecodePartitionState(path, data)
	return l.WithPartitionEpoch(stat.Version)
}

func TestDropRemovesFailedBrokersFromISRInOrder(t *testing.T) {
	tests := []struct{ gone, wantISR []int32 }{
		{gone: []int32{1}, wantISR: []int32{2}},
		{gone: []int32{1, 2}, wantISR: []int32{2}}, // the last member stays
		{gone: []int32{2, 1}, wantISR: []int32{1}},
		{gone: []int32{3}, wantISR: []int32{1, 2}},
	}

	for _, tt := range tests {
		t.Run(fmt.Sprint(tt.gone), func(t *testing.T) {
			c := newDropCluster(t)
			c.dropStep(model.Withdrawal{Gone: tt.gone})
			c.wantLeader(droppedTP, tt.wantISR[0])
			c.wantISR(droppedTP, tt.wantISR)
		})
	}
}

func TestQuittingWritesEachStateOnceAndElectsNobody(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted")
	before := c.storedState()
	sent := len(c.world.Sent)

	former := []model.FormerLeader{{TopicPartition: droppedTP, Leader: 1, ISR: []int32{1, 2}}}
	c.world.Push(&model.StepDropped{Withdraw: model.Withdrawal{Leaders: former, Gone: []int32{1}}})
	c.world.Push(&model.Stopping{})
	c.run()

	after := c.storedState()
	wantEqual(t, "stored leader", after.Leader, model.NoLeader)
	wantEqual(t, "stored ISR", after.ISR, []int32{2})
	wantEqual(t, "writes to the state znode", after.PartitionEpoch-before.PartitionEpoch, 1)
	wantEqual(t, "new requests to brokers", len(c.world.Sent)-sent, 0)
}

func TestDropRetriesWriteThatConflictsWithLeader(t *testing.T) {
	c := newDropCluster(t)
	c.world.Push(&model.StepDropped{Withdraw: model.Withdrawal{Gone: []int32{1}}})
	c.runUntil("call set /brokers/topics/t/partitions/0/state")

	// The leader adds broker 3 to the ISR just before the withdrawal removes broker 1.
	expanded := model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2, 3}}
	grown := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: expanded, ControllerEpoch: 1}
	c.store.Apply(0, server.Set(model.TopicPartitionStatePath(droppedTP), model.EncodePartitionState(grown), server.AnyVersion))
	c.run()

	c.wantLeader(droppedTP, 2)
	c.wantISR(droppedTP, []int32{2, 3})
}

func TestQuittingRemovesTheMarkerBeforeItRestoresTheISR(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted")
	epoch := c.engine.Epoch()
	former := []model.FormerLeader{{TopicPartition: droppedTP, Leader: 1, ISR: []int32{1, 2}}}
	c.world.Push(&model.StepDropped{
		Abandons: "the deletion of t",
		Withdraw: model.Withdrawal{Deletions: []string{"t"}, Leaders: former},
	})
	c.world.Push(&model.Stopping{})
	c.runUntil("call set /brokers/topics/t/partitions/0/state")
	c.wantNoZnode(model.DeleteTopicPath("t"))
	c.wantEpoch(epoch)

	c.run()
	wantEqual(t, "stored leader", c.storedState().Leader, 1)
	wantEqual(t, "stored ISR", c.storedState().ISR, []int32{1, 2})
}

// proposalID is the ID of the request that proposeISR sends.
const proposalID = 2

// proposeISR queues an AlterPartition request for droppedTP from its leader, broker 1.
func (c *cluster) proposeISR(isr []int32) {
	view := c.engine.View()
	current := view.Leadership(droppedTP)
	entry := model.AlterPartitionEntry{
		TopicPartition: droppedTP,
		ISR:            isr,
		LeaderEpoch:    current.LeaderEpoch,
		PartitionEpoch: current.PartitionEpoch,
	}

	request := &model.AlterPartition{
		BrokerID:    1,
		BrokerEpoch: view.Broker(1).Epoch,
		Partitions:  []model.AlterPartitionEntry{entry},
	}
	c.world.Push(&model.Asked{ID: proposalID, Request: request})
}
