package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
)

// When an operator drops the controller's next step (model.StepDropped), the engine abandons the event and starts
// a new term. These tests check the responses to the requests that are waiting at that moment. newDropCluster, in
// drop_test.go, puts droppedTP (t-0) on brokers 1 and 2. c.response takes the ID of a request.

// The requests that move the broker's leaders may still be in the queues that the new term drops.
func TestDroppedShutdownResponseBecomesError(t *testing.T) {
	c := newDropCluster(t)
	c.shutDown(1)
	c.runUntil("reply")

	c.dropStep(model.Withdrawal{})
	wantEqual(t, "error", c.response(shutdownID).(*model.ControlledShutdownResponse).Error, model.ErrStaleControllerEpoch)
}

func TestDropFencesWaitingRequestToAddFailedBrokerToISR(t *testing.T) {
	c := newDropCluster(t)
	c.killBroker(2)
	c.run()
	c.startBroker(2)
	c.run()
	c.proposeISR([]int32{1, 2})
	c.dropStep(model.Withdrawal{Gone: []int32{2}})

	c.wantLeader(droppedTP, 1)
	c.wantISR(droppedTP, []int32{1})
	wantEqual(t, "error", c.response(proposalID).(*model.AlterPartitionResponse).Partitions[0].Error, model.ErrFencedLeaderEpoch)
}

func TestDropRefusesOnlyRequestsForItsPartitions(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) { cfg.Self = nil }, nil, 1, 2, 3) // so that no answer waits for the brokers
	c.putTopic("t", []int32{1, 2})
	c.putTopic("other", []int32{1, 2})
	c.run()
	other := model.TP("other", 0)
	requests := []model.Request{
		&model.ElectLeaders{Type: model.PreferredElection},
		reassignRequest(other, []int32{3}),
		&model.DeleteTopics{
			Version:  5,
			Mutation: model.Mutation{TimeoutMillis: 60_000},
			Topics:   []model.TopicOrID{{Topic: "t"}, {Topic: "other"}},
		},
	}

	for id, request := range requests {
		c.world.Push(&model.Asked{ID: uint64(id + 1), Request: request})
	}

	// Let the deletion request write its markers, before any event begins.
	c.world.TakeStep(c.engine)
	for len(c.engine.Asides()) > 0 {
		c.world.TakeStep(c.engine)
	}
	c.world.Push(&model.StepDropped{
		Abandons: "the deletion of t",
		Refuse:   []model.TopicPartition{droppedTP},
		Withdraw: model.Withdrawal{Deletions: []string{"t"}},
	})
	c.run()
	elections := c.response(1).(*model.ElectLeadersResponse).Results
	wantEqual(t, "election results", len(elections), 1)
	wantEqual(t, "election error", elections[0].Error, model.ErrPolicyViolation)
	wantContains(t, "election message", elections[0].Why, "abandoned the deletion of t")

	wantEqual(t, "reassignment error", c.response(2).(*model.AlterPartitionReassignmentsResponse).Error, model.ErrNotController)

	wantTopicErrors(t, c.response(3), model.ErrPolicyViolation, model.ErrNone)
	c.wantNoZnode(model.TopicPath("other"))
}

// A drop may refuse a partition because of another request, such as a waiting unclean election. A
// reassignment that has already taken effect must still be reported as a success.
func TestDropDoesNotRefuseStartedReassignment(t *testing.T) {
	c := newDropCluster(t)
	c.world.Push(&model.Asked{ID: 1, Request: reassignRequest(droppedTP, []int32{3})})
	c.runUntil("reply")
	c.world.Push(&model.StepDropped{Refuse: []model.TopicPartition{droppedTP}})
	c.run()
	response := c.response(1).(*model.AlterPartitionReassignmentsResponse)
	wantEqual(t, "partition error", response.Partitions[0].Error, model.ErrNone)
	c.wantReassigning(droppedTP, true)
}

func TestDropLeavesSparedRequestsToNewTerm(t *testing.T) {
	for _, next := range []string{"begin ApiPartitionReassignment", "call set /brokers/topics/t/partitions/0/state"} {
		c := newDropCluster(t)
		c.world.Push(&model.Asked{ID: 1, Request: reassignRequest(droppedTP, []int32{3})})
		c.runUntil(next)
		c.world.Push(&model.StepDropped{Refuse: []model.TopicPartition{droppedTP}, Spare: []uint64{1}})
		c.run()
		response := c.response(1).(*model.AlterPartitionReassignmentsResponse)
		wantEqual(t, next+": top-level error", response.Error, model.ErrNone)
		wantEqual(t, next+": partition error", response.Partitions[0].Error, model.ErrNone)
		c.wantReassigning(droppedTP, true)
	}
}
