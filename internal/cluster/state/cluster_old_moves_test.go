package state

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// Before Kafka 2.4, a topic's znode has no adding or removing replicas. A Cluster must derive them
// from /admin/reassign_partitions, in whatever order the znodes arrive.
func TestReassignmentBeforeKafka24IsDerivedFromRequest(t *testing.T) {
	// mv-0 is moving from [1,2] to [1,3], and is assigned to all three. The move of mv-1 has not begun.
	topic := model.Znode{
		Path: "/brokers/topics/mv",
		Data: []byte(`{"version":1,"partitions":{"0":[1,3,2],"1":[1,2]}}`),
	}
	state := model.Znode{
		Path: "/brokers/topics/mv/partitions/0/state",
		Data: []byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":1,"isr":[1,2]}`),
	}
	request := model.Znode{
		Path: znode.ReassignPartitionsPath,
		Data: []byte(`{"version":1,"partitions":[` +
			`{"topic":"mv","partition":0,"replicas":[1,3]},{"topic":"mv","partition":1,"replicas":[1,4]}]}`),
	}
	orders := [][]model.Znode{
		{topic, state, request},
		{topic, request, state},
		{state, topic, request},
		{state, request, topic},
		{request, topic, state},
		{request, state, topic},
	}

	const (
		moving    = "replicas [1 3 2], adding [3], removing [2]; 1 reassigning"
		notMoving = "replicas [1 3 2], adding [], removing []; 0 reassigning"
	)
	describe := func(s *Cluster) string {
		mv0 := s.View().Assignment(model.TP("mv", 0))
		return fmt.Sprintf("replicas %v, adding %v, removing %v; %d reassigning",
			mv0.Replicas, mv0.Adding, mv0.Removing, s.View().Topic("mv").Reassigning)
	}

	for i, order := range orders {
		t.Run(fmt.Sprint("order ", i), func(t *testing.T) {
			mayBeOld := NewCluster(DefaultConfig())
			since24 := NewCluster(Config{Inferred: Inferred{Releases: model.ReleaseRange{}.Since(model.IBP_2_4_IV0)}})
			for _, z := range order {
				mayBeOld.Apply(z)
				since24.Apply(z)
			}
			checkEqual(t, "release may be older than 2.4", describe(mayBeOld), moving)
			checkEqual(t, "release is 2.4 or later", describe(since24), notMoving)

			mayBeOld.Apply(model.Znode{Path: request.Path, Missing: true})
			checkEqual(t, "request is gone", describe(mayBeOld), notMoving)
		})
	}
}
