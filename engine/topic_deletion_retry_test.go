package engine_test

import (
	"slices"
	"testing"

	"kstate/model"
)

// Kafka: TopicDeletionManager.onPartitionDeletion.
func TestDeletionRetryLeavesOutDeletedReplicas(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	defer s.engine.Close()
	s.putTopic("t", []int32{1, 2, 3})
	s.run()
	s.killBroker(3)
	s.markForDeletion("t")
	s.run() // brokers 1 and 2 delete their replicas

	s.steps = nil
	s.startBroker(3)
	s.run()
	var retried []int32
	for _, step := range s.steps {
		if move, ok := step.(*model.MoveReplica); ok && move.To == model.ReplicaDeletionStarted {
			retried = append(retried, move.Broker)
		}
		if _, refused := step.(*model.RefuseReplica); refused {
			t.Errorf("the retry attempts an illegal transition: %v", step)
		}
	}
	if !slices.Equal(retried, []int32{3}) {
		t.Errorf("the deletion is retried on brokers %v, want only 3", retried)
	}
	if s.exists(model.TopicPath("t")) {
		t.Error("the topic is not deleted")
	}
}
