package rules

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// laggingReplicas filters the replica list, which it shares with the cluster.
func TestCatchingUpDoesNotModifyAssignment(t *testing.T) {
	// Both replicas are out of sync, and only broker 2's is online.
	tp := model.TP("t", 0)
	cluster := model.NewCluster()
	cluster.PutBroker(model.Broker{ID: 2})
	cluster.PutBroker(model.Broker{ID: 3})
	cluster.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2}})
	cluster.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 3, ISR: []int32{3}}})
	cluster.PutPartitionState(tp, model.OnlinePartition)
	known := &knownCluster{input: input{view: cluster.Freeze()}}

	got := known.laggingReplicas(tp, cluster.Partition(tp))

	checkList(t, "replicas catching up", got, 2)
	checkList(t, "assignment afterwards", cluster.Assignment(tp).Replicas, 1, 2)
}

// A follower's log that is less compacted can be larger than the leader's and still be behind. Its
// progress is then estimated from the offsets.
func TestLessCompactedFollowerIsNotComplete(t *testing.T) {
	leader := state.Log{Bytes: 1000, End: 400}
	follower := state.Log{Bytes: 3000, End: 100}

	checkEqual(t, "bytes replicated", copiedBytes(leader, follower), 250)
}
