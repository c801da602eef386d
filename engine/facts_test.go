package engine_test

import (
	"slices"
	"testing"

	"kstate/model"
)

// This file tests facts that no case in testdata covers.

// If a topic is deleted during a reassignment, it stays marked as being reassigned.
// When a topic of the same name is created, the controller completes a reassignment that
// does not exist.
func TestReassignmentOfDeletedTopicAffectsNextTopic(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	createOrders(s)
	s.send(reassignRequest(orders0, []int32{4, 1}))
	s.run()
	s.markForDeletion("orders")
	s.run()

	s.wantNoZnode(model.TopicPath("orders"))
	s.wantReassigning(orders0, true)

	createOrders(s)
	epoch := s.engine.View().Leadership(orders0).LeaderEpoch
	s.proposeISR(orders0, []int32{1, 2})
	s.run()

	s.wantReassigning(orders0, false)
	wantEqual(t, "leader epoch", s.engine.View().Leadership(orders0).LeaderEpoch, epoch+1)
}

// The controller notices when /admin/reassign_partitions is created, but not when it's overwritten.
func TestOverwrittenReassignmentZnodeIsIgnoredUntilFailover(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	createOrders(s)
	reassignTo := func(target ...int32) {
		s.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: orders0, Replicas: target}}))
		s.run()
	}
	reassignTo(4, 1)
	reassignTo(3, 1)
	wantEqual(t, "replicas being added", s.engine.View().Assignment(orders0).Adding, []int32{4})

	s.failOver()
	if a := s.engine.View().Assignment(orders0); slices.Contains(a.Replicas, 4) {
		t.Fatalf("after a failover: got %+v, want no replica on broker 4", a)
	}
}

// If a partition without a state znode is reassigned, it gets the new assignment,
// but the request fails. The added replica has no state.
func TestReassignmentWithoutLeaderFailsHalfway(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	id := s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	response := s.responses[id].(*model.AlterPartitionReassignmentsResponse)
	wantEqual(t, "error", response.Partitions[0].Error, model.ErrUnknownServerError)
	s.wantReplicas(orders0, []int32{1, absentBroker})
	s.wantReassigning(orders0, true)

	wantEqual(t, "state of the added replica", s.replicaState(orders0, 1), model.NoReplicaState)

	s.markForDeletion("orders") // the deletion fails on the replica without a state
	s.run()

	wantEqual(t, "an event failed", len(s.eventErrors) > 0, true)
	s.wantZnode(model.DeleteTopicPath("orders"))
}

// If such a reassignment is canceled after the added replica became the leader,
// that replica has no state, so nothing stops it. It continues to lead a partition that
// is not assigned to it. After a restart of its broker, the partition is offline in
// memory, since no assigned replica is in the ISR. But a new controller checks only
// whether the leader is up.
func TestCanceledReassignmentLeavesUnassignedLeader(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	s.bounceBroker(2) // partitions without a leader are tried again: replica 1 is elected
	s.run()
	s.send(cancelReassignmentRequest(orders0))
	s.run()

	wantUnassignedLeader := func(want model.PartitionState) {
		t.Helper()
		s.wantPartitionState(orders0, want)
		s.wantLeader(orders0, 1)
		s.wantReplicas(orders0, []int32{absentBroker})
		s.wantReassigning(orders0, false)
	}

	wantUnassignedLeader(model.OnlinePartition)
	s.killBroker(1)
	s.run()
	s.startBroker(1)
	s.run()

	wantUnassignedLeader(model.OfflinePartition)
	s.failOver()

	wantUnassignedLeader(model.OnlinePartition)
}

// If a partition without a state znode and without a live replica is being
// reassigned, every new controller fails on it, until somebody repairs the topic's znode.
func TestReassignmentWithoutLeaderStopsEveryController(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	s.world.Expire()
	s.run()
	s.killBroker(1)
	s.world.Renew()
	s.wantFailoverLoop()

	s.putTopic("orders", []int32{absentBroker}) // without the reassignment
	s.run()

	s.wantActive()
}

// If a client asks for an election of a partition that has never had a leader, it
// gets no answer. If the request is in the znode, the znode stays. Then every new
// controller fails on that znode, until somebody deletes it.
func TestElectionOfNeverLedPartitionStopsEveryController(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	id := s.send(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{orders0}})
	s.run()

	wantEqual(t, "responses", s.responseCounts[id], 0)
	wantEqual(t, "failed events", len(s.eventErrors), 1)

	s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{orders0}))
	s.run()

	s.wantZnode(model.PreferredReplicaElectionPath)

	s.world.Expire()
	s.run()
	s.world.Renew()
	s.wantFailoverLoop()

	s.deleteZnode(model.PreferredReplicaElectionPath)
	s.run()

	s.wantActive()
}

// If one topic has an invalid setting, the elections of all partitions in the
// same call fail. The partitions keep their states.
func TestInvalidTopicConfigBlocksOtherElections(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createTopicsWithDeadISR(s)
	s.setTopicConfig("orders", "retention.ms", "soon")
	s.setTopicConfig("payments", "unclean.leader.election.enable", "true")
	s.world.Push(&model.UncleanEnabled{})
	s.run()
	for _, topic := range []string{"orders", "payments"} {
		s.wantPartitionState(partition0(topic), model.OfflinePartition)
	}
	s.setTopicConfig("orders", "retention.ms", "1000")
	s.world.Push(&model.UncleanEnabled{})
	s.run()

	s.wantPartitionState(partition0("payments"), model.OnlinePartition)

	s.checkInvariants("in the end")
}
