package hold_test

import (
	"testing"

	"kstate/model"
)

func TestDelayedRequestIsNamed(t *testing.T) {
	waits := model.Mutation{TimeoutMillis: 30_000}
	for want, request := range map[string]model.Request{
		"to create u":             &model.CreateTopics{Mutation: waits, Topics: []model.NewTopic{{Topic: "u", Partitions: 1, ReplicationFactor: 1}}},
		"to add partitions to t":  &model.CreatePartitions{Mutation: waits, Topics: []model.GrownTopic{{Topic: "t", Count: 2}}},
		"to delete t":             &model.DeleteTopics{Mutation: waits, Topics: []model.TopicOrID{{Topic: "t"}}},
		"to elect leaders of t-0": &model.ElectLeaders{},
		"to reassign t-0":         &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: t0, Target: []int32{4}}}},
		"for UpdateFeatures":      &model.UpdateFeatures{},
		"":                        &model.AlterPartition{},
	} {
		r := newRig(t)
		r.ask(1, request)
		r.holdAt("begin")
		if got := r.DelayedRequest(); got != want {
			t.Errorf("%T: got %q, want %q", request, got, want)
		}
	}
}
