package engine_test

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// When an operator drops the controller's next step (model.StepDropped), the engine abandons the event and
// starts a new term, which is a new controller epoch. These tests check the responses to the requests that
// are waiting at that moment. By default, they get an error such as NOT_CONTROLLER, which clients retry.
// The fields of the drop change that:
//   - Refuse lists partitions whose requests get POLICY_VIOLATION instead, which no client retries.
//   - Spare lists the IDs of requests that get no error, because the new term handles them.
//   - Withdraw lists what to undo before the new term, such as the deletion of a topic.
//   - Abandons describes the dropped work, for the message of a refusal.
//
// In newDropCluster (see drop_helpers_test.go), partition t-0 has the replicas 1,2 and the leader 1, and
// broker 3 has no replicas. runUntil stops the controller just before the given step.

// The broker must not stop: the requests that move its leaders may still be in the queues that the new
// term discards.
func TestDroppedShutdownResponseBecomesError(t *testing.T) {
	c := newDropCluster(t)
	shutdown := c.requestShutdown(1)
	c.runUntil(responseStep)

	c.dropStep(model.StepDropped{})

	response := c.response(shutdown).(*model.ControlledShutdownResponse)
	wantEqual(t, "error", response.Error, model.ErrStaleControllerEpoch)
}

// The leader asks to add broker 2 to the ISR, but the drop says that broker 2 has failed (Gone).
func TestDropFencesWaitingRequestToAddFailedBrokerToISR(t *testing.T) {
	c := newDropCluster(t)
	c.killBroker(2)
	c.run()
	c.startBroker(2)
	c.run()
	proposal := c.proposeISR(partitionT0, []int32{1, 2})

	c.dropStep(model.StepDropped{Withdraw: model.Withdrawal{Gone: []int32{2}}})

	c.wantLeader(partitionT0, 1)
	c.wantISR(partitionT0, []int32{1})
	response := c.response(proposal).(*model.AlterPartitionResponse)
	wantEqual(t, "error", response.Partitions[0].Error, model.ErrFencedLeaderEpoch)
}

func TestDropRefusesOnlyRequestsForItsPartitions(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.putTopic("t", []int32{1, 2})
	c.putTopic("other", []int32{1, 2})
	c.run()

	// The election and the reassignment wait in the event queue. The deletion marks both topics, and then waits too.
	electAll := c.send(&model.ElectLeaders{Type: model.PreferredElection})
	reassignOther := c.send(reassignRequest(model.TP("other", 0), []int32{3}))
	deleteBoth := c.send(&model.DeleteTopics{
		Version:  deleteByNameVersion,
		Mutation: model.Mutation{TimeoutMillis: 60_000},
		Topics:   []model.TopicOrID{{Topic: "t"}, {Topic: "other"}},
	})
	c.startTopicRequests()

	c.dropStep(model.StepDropped{
		Abandons: "the deletion of t",
		Refuse:   []model.TopicPartition{partitionT0},
		Withdraw: model.Withdrawal{Deletions: []string{"t"}},
	})

	// The election is for all partitions, so it includes t-0.
	elections := c.response(electAll).(*model.ElectLeadersResponse).Results
	wantEqual(t, "election results", len(elections), 1)
	wantEqual(t, "election error", elections[0].Error, model.ErrPolicyViolation)
	wantContains(t, "election message", elections[0].Why, "abandoned the deletion of t")

	// The reassignment doesn't involve t-0. It ends with the term, and its client may try again.
	reassignment := c.response(reassignOther).(*model.AlterPartitionReassignmentsResponse)
	wantEqual(t, "reassignment error", reassignment.Error, model.ErrNotController)

	// The deletion fails for t, and goes ahead for the other topic.
	wantTopicErrors(t, c.response(deleteBoth), model.ErrPolicyViolation, model.ErrNone)
	c.wantNoZnode(znode.TopicPath("other"))
}

// A drop may refuse a partition because of another request, such as a waiting unclean election. A
// reassignment that has already taken effect must still be reported as a success.
func TestDropDoesNotRefuseStartedReassignment(t *testing.T) {
	c := newDropCluster(t)
	reassignment := c.send(reassignRequest(partitionT0, []int32{3}))
	c.runUntil(responseStep)

	c.dropStep(model.StepDropped{Refuse: []model.TopicPartition{partitionT0}})

	response := c.response(reassignment).(*model.AlterPartitionReassignmentsResponse)
	wantEqual(t, "partition error", response.Partitions[0].Error, model.ErrNone)
	c.wantReassigning(partitionT0, true)
}

func TestDropLeavesSparedRequestsToNewTerm(t *testing.T) {
	tests := []struct{ name, droppedStep string }{
		{"before the event begins", reassignmentStep},
		{"during the event", stateWriteStep},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newDropCluster(t)
			reassignment := c.send(reassignRequest(partitionT0, []int32{3}))
			c.runUntil(tt.droppedStep)

			c.dropStep(model.StepDropped{Refuse: []model.TopicPartition{partitionT0}, Spare: []uint64{reassignment}})

			response := c.response(reassignment).(*model.AlterPartitionReassignmentsResponse)
			wantEqual(t, "top-level error", response.Error, model.ErrNone)
			wantEqual(t, "partition error", response.Partitions[0].Error, model.ErrNone)
			c.wantReassigning(partitionT0, true)
		})
	}
}
