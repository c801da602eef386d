package engine_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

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

func (c *cluster) wantState(leader int32, isr ...int32) {
	c.t.Helper()
	if p := c.engine.View().Partition(droppedTP); p.Leader() != leader || !slices.Equal(p.ISR(), isr) {
		c.t.Errorf("leader %d and ISR %v, want %d and %v", p.Leader(), p.ISR(), leader, isr)
	}
}

func (c *cluster) shutDown(id int32) {
	c.world.Push(&model.Asked{ID: 7, Request: &model.ControlledShutdown{BrokerID: id, BrokerEpoch: c.engine.View().Broker(id).Epoch}})
}

func TestADroppedWriteIsNotMade(t *testing.T) {
	c := newDropCluster(t)
	c.shutDown(1)
	c.runUntil("call set /brokers/topics/t/partitions/0/state")
	c.dropStep(model.Withdrawal{})
	c.wantState(1, 1, 2)
	if !c.engine.IsActive() || c.engine.Epoch() != 2 {
		t.Errorf("active %v in epoch %d", c.engine.IsActive(), c.engine.Epoch())
	}
	if answer := c.response(7).(*model.ControlledShutdownResponse); answer.Error == model.ErrNone {
		t.Error("the broker may stop, although it still leads")
	}
}

// The requests that move the broker's leaders may still be in the queues that the new term drops.
func TestADroppedAnswerGivesNoLeaveToStop(t *testing.T) {
	c := newDropCluster(t)
	c.shutDown(1)
	c.runUntil("reply")
	c.dropStep(model.Withdrawal{})
	if answer := c.response(7).(*model.ControlledShutdownResponse); answer.Error != model.ErrStaleControllerEpoch {
		t.Errorf("the answer is %+v", answer)
	}
}

func TestADropTakesTheRoleFromNobodyElse(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("begin TopicDeletion")
	c.store.Apply(0, server.Set(model.ControllerPath, model.EncodeController(1, 2, 1, -1), server.AnyVersion))
	c.dropStep(model.Withdrawal{Deletions: []string{"t"}})
	if c.engine.IsActive() || c.engine.ActiveController() != 2 || !c.exists(model.DeleteTopicPath("t")) {
		t.Errorf("active %v, controller %d, marker %v", c.engine.IsActive(), c.engine.ActiveController(), c.exists(model.DeleteTopicPath("t")))
	}
}

func TestAWithdrawnDeletionKeepsLeadersAndISRs(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted")
	c.dropStep(model.Withdrawal{Deletions: []string{"t"}, Leaders: []model.FormerLeader{{TopicPartition: droppedTP, Leader: 1, ISR: []int32{1, 2}}}})
	c.wantState(1, 1, 2)
	for _, sent := range c.world.Sent {
		if stop, ok := sent.Request.(*model.StopReplicaRequest); ok && stop.Entries[0].Delete {
			t.Errorf("broker %d got %v", sent.Broker, stop)
		}
	}
	if c.exists(model.DeleteTopicPath("t")) {
		t.Error("the marker is left")
	}
}

// A new term would complete this reassignment, because its new replicas are in sync.
func TestAWithdrawnReassignmentRemovesOnlyTheAddedReplica(t *testing.T) {
	c := newDropCluster(t)
	c.sendAndRun(1, reassignRequest(droppedTP, []int32{3}))
	c.run()
	l := c.engine.View().Leadership(droppedTP)
	caughtUp := model.AlterPartitionEntry{TopicPartition: droppedTP, ISR: []int32{1, 2, 3}, LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch}
	c.world.Push(&model.Asked{ID: 2, Request: &model.AlterPartition{BrokerID: 1, BrokerEpoch: c.engine.View().Broker(1).Epoch, Partitions: []model.AlterPartitionEntry{caughtUp}}})
	c.runUntil("elect")
	c.dropStep(model.Withdrawal{Reassignments: []model.ReassignmentTarget{{TopicPartition: droppedTP, Target: []int32{1, 2}}}})
	c.wantState(1, 1, 2)
	var emptied []int32
	for _, sent := range c.world.Sent {
		if stop, ok := sent.Request.(*model.StopReplicaRequest); ok && stop.Entries[0].Delete {
			emptied = append(emptied, sent.Broker)
		}
	}
	if a := c.storedTopic("t").Partitions[0]; !slices.Equal(a.Replicas, []int32{1, 2}) || a.IsBeingReassigned() || !slices.Equal(emptied, []int32{3}) {
		t.Errorf("the assignment is %+v, and brokers %v have deleted their logs", a, emptied)
	}
}

func TestAWithdrawalKeepsTheNewTermFromDoingTheSame(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) { cfg.AutoRebalance = true }, nil, 1, 2)
	c.putZnode(model.TopicConfigPath("t"), model.EncodeConfig(engine.WithUnclean(nil, "true")))
	c.putTopic("t", []int32{1, 2})
	c.run()
	c.killBroker(2)
	c.run()
	c.startBroker(2)
	c.run()
	c.killBroker(1)
	c.runUntil("call set /brokers/topics/t/partitions/0/state")
	c.dropStep(model.Withdrawal{ForbidUnclean: []string{"t"}, StopBalancer: true})
	c.wantState(model.NoLeader, 1)
	if c.engine.Config().AutoRebalance {
		t.Error("the balancer is on")
	}
}

func (c *cluster) storedState() model.LeaderAndIsr {
	path := model.TopicPartitionStatePath(droppedTP)
	data, stat, _ := c.store.Get(path)
	l, _, _ := model.DecodePartitionState(path, data)
	return l.WithPartitionEpoch(stat.Version)
}

func TestBrokersThatHaveGoneLeaveTheISRInOrder(t *testing.T) {
	for _, x := range []struct {
		gone, isr []int32
	}{{[]int32{1}, []int32{2}}, {[]int32{1, 2}, []int32{2}}, {[]int32{2, 1}, []int32{1}}, {[]int32{3}, []int32{1, 2}}} {
		c := newDropCluster(t)
		c.dropStep(model.Withdrawal{Gone: x.gone})
		c.wantState(x.isr[0], x.isr...)
	}
}

func TestADropFencesAWaitingRequestToAdmitABrokerThatHasGone(t *testing.T) {
	c := newDropCluster(t)
	c.killBroker(2)
	c.run()
	c.startBroker(2)
	c.run()
	l := c.storedState()
	admission := model.AlterPartitionEntry{TopicPartition: droppedTP, ISR: []int32{1, 2}, LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch}
	c.world.Push(&model.Asked{ID: 2, Request: &model.AlterPartition{BrokerID: 1, BrokerEpoch: c.engine.View().Broker(1).Epoch, Partitions: []model.AlterPartitionEntry{admission}}})
	c.dropStep(model.Withdrawal{Gone: []int32{2}})
	c.wantState(1, 1)
	if answer := c.response(2).(*model.AlterPartitionResponse); answer.Partitions[0].Error != model.ErrFencedLeaderEpoch {
		t.Errorf("the answer is %+v", answer)
	}
}

func TestQuittingWritesEachStateOnceAndElectsNobody(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted")
	before, sent := c.storedState(), len(c.world.Sent)
	former := []model.FormerLeader{{TopicPartition: droppedTP, Leader: 1, ISR: []int32{1, 2}}}
	c.world.Push(&model.StepDropped{Withdraw: model.Withdrawal{Leaders: former, Gone: []int32{1}}})
	c.world.Push(&model.Stopping{})
	c.run()
	l := c.storedState()
	if l.Leader != model.NoLeader || !slices.Equal(l.ISR, []int32{2}) || l.PartitionEpoch != before.PartitionEpoch+1 || len(c.world.Sent) != sent {
		t.Errorf("the state is %+v, and was %+v; %d requests were sent", l, before, len(c.world.Sent)-sent)
	}
}

func TestADropReadsAStateAgainThatItsLeaderHasWritten(t *testing.T) {
	c := newDropCluster(t)
	c.world.Push(&model.StepDropped{Withdraw: model.Withdrawal{Gone: []int32{1}}})
	c.runUntil("call set /brokers/topics/t/partitions/0/state")
	grown := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2, 3}}, ControllerEpoch: 1}
	c.store.Apply(0, server.Set(model.TopicPartitionStatePath(droppedTP), model.EncodePartitionState(grown), server.AnyVersion))
	c.run()
	c.wantState(2, 2, 3)
}

func TestADropRefusesOnlyTheClientsOfItsPartitions(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) { cfg.Self = nil }, nil, 1, 2, 3) // so that no answer waits for the brokers
	c.putTopic("t", []int32{1, 2})
	c.putTopic("other", []int32{1, 2})
	c.run()
	other := model.TP("other", 0)
	requests := []model.Request{
		&model.ElectLeaders{Type: model.PreferredElection},
		reassignRequest(other, []int32{3}),
		&model.DeleteTopics{Version: 5, Mutation: model.Mutation{TimeoutMillis: 60_000}, Topics: []model.TopicOrID{{Topic: "t"}, {Topic: "other"}}},
	}
	for id, request := range requests {
		c.world.Push(&model.Asked{ID: uint64(id + 1), Request: request})
	}
	for c.world.TakeStep(c.engine); len(c.engine.Asides()) > 0; { // the markers are written, and no event has begun
		c.world.TakeStep(c.engine)
	}
	c.world.Push(&model.StepDropped{Abandons: "the deletion of t", Refuse: []model.TopicPartition{droppedTP}, Withdraw: model.Withdrawal{Deletions: []string{"t"}}})
	c.run()
	if r := c.response(1).(*model.ElectLeadersResponse).Results; len(r) != 1 || r[0].Error != model.ErrPolicyViolation || !strings.Contains(r[0].Why, "abandoned the deletion of t") {
		t.Errorf("the election is answered with %+v", r)
	}
	if r := c.response(2).(*model.AlterPartitionReassignmentsResponse); r.Error != model.ErrNotController {
		t.Errorf("the reassignment of another topic is answered with %+v", r)
	}
	if r := c.response(3).(*model.DeleteTopicsResponse).Topics; r[0].Error != model.ErrPolicyViolation || r[1].Error != model.ErrNone || c.exists(model.TopicPath("other")) {
		t.Errorf("the deletion is answered with %+v", r)
	}
}

// The timer refuses an unclean election that waits behind the answer to a reassignment of the same partition.
func TestADropDoesNotRefuseAReassignmentThatStands(t *testing.T) {
	c := newDropCluster(t)
	c.world.Push(&model.Asked{ID: 1, Request: reassignRequest(droppedTP, []int32{3})})
	c.runUntil("reply")
	c.world.Push(&model.StepDropped{Refuse: []model.TopicPartition{droppedTP}})
	c.run()
	answer := c.response(1).(*model.AlterPartitionReassignmentsResponse)
	if answer.Partitions[0].Error != model.ErrNone || !c.engine.View().IsBeingReassigned(droppedTP) {
		t.Errorf("the answer is %+v, and the assignment %+v", answer, c.engine.View().Assignment(droppedTP))
	}
}

func TestADropLeavesSparedRequestsToTheNewTerm(t *testing.T) {
	for _, next := range []string{"begin ApiPartitionReassignment", "call set /brokers/topics/t/partitions/0/state"} {
		c := newDropCluster(t)
		move := model.ReassignmentTarget{TopicPartition: droppedTP, Target: []int32{3}}
		c.world.Push(&model.Asked{ID: 1, Request: &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{move}}})
		c.runUntil(next)
		c.world.Push(&model.StepDropped{Refuse: []model.TopicPartition{droppedTP}, Spare: []uint64{1}})
		c.run()
		answer := c.response(1).(*model.AlterPartitionReassignmentsResponse)
		if answer.Error != model.ErrNone || answer.Partitions[0].Error != model.ErrNone || !c.engine.View().IsBeingReassigned(droppedTP) {
			t.Errorf("at %q, the answer is %+v, and the assignment %+v", next, answer, c.engine.View().Assignment(droppedTP))
		}
	}
}

func TestQuittingRemovesTheMarkerBeforeItRestoresTheISR(t *testing.T) {
	c := newDropCluster(t)
	c.putZnode(model.DeleteTopicPath("t"), nil)
	c.runUntil("move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted")
	epoch := c.engine.Epoch()
	former := []model.FormerLeader{{TopicPartition: droppedTP, Leader: 1, ISR: []int32{1, 2}}}
	c.world.Push(&model.StepDropped{Abandons: "the deletion of t", Withdraw: model.Withdrawal{Deletions: []string{"t"}, Leaders: former}})
	c.world.Push(&model.Stopping{})
	c.runUntil("call set /brokers/topics/t/partitions/0/state")
	if c.exists(model.DeleteTopicPath("t")) || c.engine.Epoch() != epoch {
		t.Errorf("the marker is still there, or epoch %d has followed %d", c.engine.Epoch(), epoch)
	}
	c.run()
	if l := c.storedState(); l.Leader != 1 || !slices.Equal(l.ISR, []int32{1, 2}) {
		t.Errorf("the state is %+v", l)
	}
}
