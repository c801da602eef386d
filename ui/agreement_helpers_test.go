package ui

import (
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/config"
	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// This file has the random cluster of TestAllPanelsAgree, and reads what that test can't find in the
// screen's text.

// newBrokenCluster returns a random cluster in which some brokers are down or out of sync, and a topic
// may be marked for deletion.
func newBrokenCluster(r *rand.Rand) *simCluster {
	brokers := 3 + r.IntN(4)
	cluster := newSimClusterWith(func(s *simCluster) {
		s.startBrokers(int32(brokers))
		for _, name := range []string{model.GroupMetadataTopic, "t.a", "t.b", "t.c", "t.d", "t.e"} {
			assignment := make([][]int32, 1+r.IntN(4))
			replicationFactor := 1 + r.IntN(3)
			for n := range assignment {
				assignment[n] = randomReplicas(r, brokers, replicationFactor)
			}
			s.createTopic(name, assignment...)
		}
	})
	cluster.settings = pickOne(r, []*config.Broker{nil, configWithMinISR(1), configWithMinISR(2), configWithMinISR(3)})

	// Kill at least one broker, but not all of them.
	shuffled := r.Perm(brokers)
	killed := 1 + r.IntN(brokers-1)
	for _, i := range shuffled[:killed] {
		id := int32(i + 1)
		cluster.killBroker(id).runUntilIdle()
		if onceIn(r, 3) { // it comes back, but stays out of sync
			cluster.startBroker(id).runUntilIdle()
		}
	}

	if onceIn(r, 3) {
		cluster.deleteTopic("t.c").runUntilIdle()
	}
	return cluster
}

// observerFrameOf returns the frame of an observer that has correctly inferred each of the controller's steps.
func observerFrameOf(controller *model.Frame) *model.Frame {
	fromZnodes := controller.Attention.View
	observer := *controller
	observer.Mode = model.ObserveMode
	observer.View = inferredView(controller.History, fromZnodes)
	return &observer
}

// allGraphStates returns the states on the graphs of the partition and replica state machines.
func allGraphStates() []graph.State {
	return slices.Concat(graph.Of(model.PartitionStateMachine).States, graph.Of(model.ReplicaStateMachine).States)
}

// graphCountInTopic returns how many of a topic's partitions or replicas the graphs show in a state.
func (s *screen) graphCountInTopic(topic string, state graph.State) int {
	counts := s.following.Census(s.frame, topic)
	n, _ := counts.Count(state)
	return n
}

func (s *screen) graphCountInCluster(state graph.State) int {
	const allTopics = ""
	return s.graphCountInTopic(allTopics, state)
}

func (s *screen) showsTopicInRed(topic string) bool {
	return panes.TopicStyle(topicRows.row(s.frame, topic)) == bad
}

// checkPartitionListHasOneOrder checks that the Partitions view, which must have been drawn, goes through
// its rows in the same order when it draws, searches and scrolls back.
func checkPartitionListHasOneOrder(t *testing.T, s *screen) {
	rows, _ := s.partitions.refreshedRows(s.frame)
	var searched, scrolledBack []model.TopicPartition
	for tp := range s.partitions.kind.each(s.frame) {
		searched = append(searched, tp)
	}
	for tp, ok := rows.Last(); ok; tp, ok = rows.Before(tp) {
		scrolledBack = slices.Insert(scrolledBack, 0, tp)
	}

	drawn := s.partitions.visible
	if !slices.Equal(searched, drawn) {
		t.Fatalf("a search visits %v, want the drawn order %v", searched, drawn)
	}
	if !slices.Equal(scrolledBack, drawn) {
		t.Fatalf("scrolling back gives %v, want the drawn order %v", scrolledBack, drawn)
	}
	if !slices.IsSortedFunc(drawn, rows.Compare) {
		t.Fatalf("the drawn order %v is not that of Compare", drawn)
	}
}
