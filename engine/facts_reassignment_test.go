package engine_test

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller reassigns partitions, bugs included, in situations
// that no case in testdata covers. They run on a simulation (see simulation_test.go), an in-memory cluster
// with the listed brokers. An action such as killBroker takes effect when run lets the controller react.
// wantSteps looks for phrases in the controller's steps and log. orders0 is the partition orders-0.
// A test that causes a fault calls relaxInvariants, because the simulation checks invariants at each step.

// If a topic is deleted during a reassignment, it stays marked as being reassigned. In the next topic of
// that name, the controller completes a reassignment that does not exist.
func TestReassignmentOfDeletedTopicAffectsNextTopic(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3, 4)
	createOrders(s) // on brokers 1 to 3
	s.send(reassignRequest(orders0, []int32{4, 1}))
	s.run()

	// The mark outlives the topic.
	s.markForDeletion("orders")
	s.run()
	s.wantNoZnode(znode.TopicPath("orders"))
	s.wantReassigning(orders0, true)

	// The new topic's first change of the ISR completes the "reassignment", which costs a leader epoch.
	createOrders(s)
	epoch := s.engine.View().Leadership(orders0).LeaderEpoch
	s.proposeISR(orders0, []int32{1, 2})
	s.run()
	s.wantReassigning(orders0, false)
	wantEqual(t, "leader epoch", s.engine.View().Leadership(orders0).LeaderEpoch, epoch+1)
}

// The controller notices when /admin/reassign_partitions is created, but not when it's overwritten.
func TestOverwrittenReassignmentZnodeIsIgnoredUntilFailover(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3, 4)
	createOrders(s) // on brokers 1 to 3
	s.putReassignmentZnode(orders0, []int32{4, 1})
	s.run()

	s.putReassignmentZnode(orders0, []int32{3, 1})
	s.run()
	wantEqual(t, "replicas being added", s.engine.View().Assignment(orders0).Adding, []int32{4})

	s.failOver()
	if replicas := s.engine.View().Assignment(orders0).Replicas; slices.Contains(replicas, 4) {
		t.Errorf("after a failover: got the replicas %v, want none on broker 4", replicas)
	}
}

// reassignNeverLedPartition creates orders-0 on a broker that never starts, so that it gets neither a
// leader nor a state znode. It then asks to move the partition to broker 1, and returns the response.
func reassignNeverLedPartition(s *simulation) *model.AlterPartitionReassignmentsResponse {
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	id := s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	return s.responses[id].(*model.AlterPartitionReassignmentsResponse)
}

func TestReassignmentWithoutLeaderFailsHalfway(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)

	// The request fails after it has changed the assignment, but before the added replica has a state.
	response := reassignNeverLedPartition(s)
	wantEqual(t, "error", response.Partitions[0].Error, model.ErrUnknownServerError)
	s.wantReplicas(orders0, []int32{1, absentBroker})
	s.wantReassigning(orders0, true)
	wantEqual(t, "state of the added replica", s.replicaState(orders0, 1), model.NoReplicaState)

	// The topic can't be deleted now, because the deletion fails on the replica without a state.
	s.markForDeletion("orders")
	s.run()
	wantEqual(t, "an event failed", len(s.eventErrors) > 0, true)
	s.wantZnode(znode.DeleteTopicPath("orders"))
}

// The reassignment of a partition that has never had a leader leaves the added replica without a state.
// If that replica is elected and the reassignment is then canceled, nothing stops the replica.
func TestCanceledReassignmentLeavesUnassignedLeader(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)
	reassignNeverLedPartition(s)
	s.bounceBroker(2) // any change of brokers repeats the election, which broker 1 now wins
	s.run()
	wantLedByUnassignedBroker1 := func(state model.PartitionState) {
		t.Helper()
		s.wantPartitionState(orders0, state)
		s.wantLeader(orders0, 1)
		s.wantReplicas(orders0, []int32{absentBroker})
		s.wantReassigning(orders0, false)
	}

	// Broker 1 goes on leading a partition that isn't assigned to it.
	s.send(cancelReassignmentRequest(orders0))
	s.run()
	wantLedByUnassignedBroker1(model.OnlinePartition)

	// After it restarts, the partition stays offline, because no assigned replica is in the ISR.
	s.killBroker(1)
	s.run()
	s.startBroker(1)
	s.run()
	wantLedByUnassignedBroker1(model.OfflinePartition)

	// A new controller checks only whether the leader is up.
	s.failOver()
	wantLedByUnassignedBroker1(model.OnlinePartition)
}

func TestReassignmentWithoutLeaderStopsEveryController(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	reassignNeverLedPartition(s)

	// Broker 1 dies while there is no controller. Every new one then fails on the reassignment, because
	// no replica is live, and so the partition still gets no state znode.
	s.expireControllerSession()
	s.run()
	s.killBroker(1)
	s.renewControllerSession()
	s.runAndWantFailoverLoop()

	// Rewriting the topic's znode without the reassignment ends the loop.
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	s.wantActive()
}

// If no target replica can become the leader, the controller logs that and
// completes the reassignment.
func TestReassignmentCompletesWithoutLeader(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3, 4)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.send(reassignRequest(orders0, []int32{4}))
	s.run()

	// The leader adds broker 4 to the ISR, not knowing that it has just died.
	s.killBroker(4)
	s.run()
	s.writeISRAsLeader(orders0, []int32{1, 2, 4})
	s.run()

	s.wantReplicas(orders0, []int32{4})
	wantEqual(t, "being reassigned", s.engine.View().Assignment(orders0).IsBeingReassigned(), false)
	s.wantLeader(orders0, model.NoLeader)
	s.wantISR(orders0, []int32{4})
	s.wantPartitionState(orders0, model.OnlinePartition) // although it has no leader
}

// startReplacingBroker2With3 creates orders-0 on brokers 1 and 2, and starts to move it to 1 and 3.
func startReplacingBroker2With3(s *simulation) {
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.send(reassignRequest(orders0, []int32{1, 3}))
	s.run()
}

func TestReassignmentCompletesAfterAlterPartitionResponse(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	startReplacingBroker2With3(s)
	s.forgetSteps()

	s.proposeISR(orders0, []int32{1, 2, 3})
	s.run()

	s.wantSteps("reply", "move replica orders-0@3 NewReplica -> OnlineReplica")
}

// An AlterPartition request completes a reassignment even if it proposes the ISR that is already stored.
func TestReassignmentCompletesOnUnchangedISR(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	startReplacingBroker2With3(s)

	// The first proposal is stored, but a failed read keeps it from completing the reassignment.
	s.relaxInvariants("a read fails")
	var fault completionCheckFault
	s.world.Fault = fault.intercept
	s.proposeISR(orders0, []int32{1, 2, 3})
	s.run()
	wantEqual(t, "reads after the write", fault.readsAfterWrite, 2)
	s.wantISR(orders0, []int32{1, 2, 3})
	s.wantReassigning(orders0, true)

	// The second proposal changes nothing, and completes it.
	s.proposeISR(orders0, []int32{1, 2, 3})
	s.run()
	s.wantReassigning(orders0, false)
}

// A completionCheckFault fails the read with which the controller checks whether a reassignment is
// complete. That is the second read of a state znode after the write of the new ISR.
type completionCheckFault struct {
	written         bool
	readsAfterWrite int
}

// intercept returns a result to use instead of ZooKeeper's, or nil to let the call proceed.
func (f *completionCheckFault) intercept(call *model.Call) *model.Result {
	if call.Purpose == "update_state" {
		f.written = true
	}
	if f.written && call.Purpose == "get_state" {
		f.readsAfterWrite++
		if f.readsAfterWrite == 2 {
			return &model.Result{Code: model.CodeNoAuth}
		}
	}
	return nil
}
