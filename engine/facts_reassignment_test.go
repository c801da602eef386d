package engine_test

import (
	"slices"
	"testing"

	"kstate/model"
)

// These tests pin down how Kafka's controller reassigns partitions, in situations that no case in
// testdata covers. Where Kafka has a bug, the engine has it too. They run on a simulation (see
// simulation_test.go): newSimulation takes a change to the config and the brokers' IDs. orders0 is orders-0.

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
		s.putReassignmentZnode(orders0, target)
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
	s.runAndWantFailoverLoop()

	s.putTopic("orders", []int32{absentBroker}) // without the reassignment
	s.run()

	s.wantActive()
}

// If no target replica can become the leader, the controller logs that and
// completes the reassignment.
func TestReassignmentCompletesWithoutLeader(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.send(reassignRequest(orders0, []int32{4}))
	s.run()
	s.killBroker(4)
	s.run()
	s.writeISRAsLeader(orders0, []int32{1, 2, 4}) // the leader does not know yet that broker 4 is gone
	s.run()

	s.wantReplicas(orders0, []int32{4})
	wantEqual(t, "being reassigned", s.engine.View().Assignment(orders0).IsBeingReassigned(), false)

	s.wantLeader(orders0, model.NoLeader)
	s.wantISR(orders0, []int32{4})

	s.wantPartitionState(orders0, model.OnlinePartition) // although it has no leader
}

// A reassignment is completed after the answer to AlterPartition, even if the
// proposed ISR is the one that the controller already knows.
func TestReassignmentCompletesAfterAlterPartitionResponse(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	tp := orders0
	s.send(reassignRequest(tp, []int32{1, 3}))
	s.run()
	s.forgetSteps()

	s.proposeISR(tp, []int32{1, 2, 3})
	s.run()

	s.wantSteps("reply", "move replica orders-0@3 NewReplica -> OnlineReplica")

	s.putTopic("payments", []int32{1, 2})
	s.run()
	tp = partition0("payments")
	s.send(reassignRequest(tp, []int32{1, 3}))
	s.run()

	// The first proposal is stored but completes nothing, because the second read after the write, which
	// checks for completion, fails.
	s.checker.Fault("a read fails")
	written := false
	readsAfterWrite := 0
	s.world.Fault = func(call *model.Call) *model.Result {
		written = written || call.Purpose == "update_state"
		if written && call.Purpose == "get_state" {
			readsAfterWrite++
			if readsAfterWrite == 2 {
				return &model.Result{Code: model.CodeNoAuth}
			}
		}
		return nil
	}
	s.proposeISR(tp, []int32{1, 2, 3})
	s.run()

	wantEqual(t, "reads after the write", readsAfterWrite, 2)
	s.wantISR(tp, []int32{1, 2, 3})
	s.wantReassigning(tp, true)

	s.proposeISR(tp, []int32{1, 2, 3}) // nothing to change
	s.run()

	s.wantReassigning(tp, false)
}
