package rules

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestAskingWhoCatchesUpLeavesTheAssignmentAlone(t *testing.T) {
	c, tp := model.NewCluster(), model.TP("t", 0)
	c.PutBroker(model.Broker{ID: 2})
	c.PutBroker(model.Broker{ID: 3})
	c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2}})
	c.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 3, ISR: []int32{3}}})
	c.PutPartitionState(tp, model.OnlinePartition)
	got := (&knownCluster{input: input{view: c.Freeze()}}).catchingUp(tp, c.Partition(tp))
	if replicas := c.Assignment(tp).Replicas; !slices.Equal(got, []int32{2}) || !slices.Equal(replicas, []int32{1, 2}) {
		t.Errorf("%v of %v catch up", got, replicas)
	}
}

func TestALessCompactedFollowerIsNotComplete(t *testing.T) {
	if copied := copiedBytes(state.Log{Bytes: 1000, End: 400}, state.Log{Bytes: 3000, End: 100}); copied != 250 {
		t.Errorf("it has copied %d of 1000 bytes", copied)
	}
}
