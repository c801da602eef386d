package state

import (
	"fmt"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/model"
)

func TestWhatASmallTopicAllocates(t *testing.T) {
	const topics = 1000
	snap, replicas := NewSnapshot(""), model.ReplicaAssignment{Replicas: []int32{1, 2, 3}}
	for i := range topics {
		name := fmt.Sprintf("orders-%04d", i)
		snap.Apply(model.Znode{Path: model.TopicPath(name), Data: model.EncodeTopic(model.TopicAssignment{ID: model.Uuid{1, byte(i >> 8), byte(i)},
			Partitions: []model.PartitionAssignment{{Partition: 0, ReplicaAssignment: replicas}, {Partition: 1, ReplicaAssignment: replicas}}})})
		snap.Apply(model.Znode{Path: model.TopicConfigPath(name), Data: model.EncodeConfig(nil)})
		for n := range int32(2) {
			snap.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP(name, n)),
				Data: model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: replicas.Replicas}})})
		}
	}
	var s *Cluster
	decoding, _ := cost.Allocations(func() { s = ClusterOf(snap) })
	looking, _ := cost.Allocations(func() { s.Fork(); s.Health() })
	if decoding > 40*topics || looking > 50 {
		t.Errorf("%d objects to decode %d topics, %d to fork them and look at them", decoding, topics, looking)
	}
}
