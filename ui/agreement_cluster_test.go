package ui

import (
	"math/rand/v2"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/frame"
)

// This file makes the random clusters and frames that TestAllPanelsAgree draws.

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
func observerFrameOf(controller *frame.Frame) *frame.Frame {
	fromZnodes := controller.Attention.View // findings (Attention) are computed from the znodes alone
	observer := *controller
	observer.Mode = frame.ObserveMode
	observer.View = inferredView(controller.History, fromZnodes)
	return &observer
}
