package ui

import (
	"testing"
)

// The key 4 opens the Step view, and from there the whole deletion queue.
func TestTruncatedDeletionQueueNamesKeyForFullList(t *testing.T) {
	cluster := sampleCluster()
	for _, topic := range []string{"a", "b", "c", "d", "e", "f", "g"} {
		addTopic(cluster, topic, []int32{1})
		cluster.QueueTopicDeletion(topic)
	}
	s := newScreen(frameWithCluster(cluster), 120, 36)
	checkContains(t, "Home", s.text(), "1 more; press 4")

	s.pressKeys("4")
	checkContains(t, "Step", s.text(), "2 of 7 topics; press 4 for all")

	s.pressKeys("4")
	checkContains(t, "the full queue", s.text(), "─ 7 topics")
}

func TestSmallHomeSaysWhatAllHiddenDeletionsWaitFor(t *testing.T) {
	cluster := newSimClusterWith(func(s *simCluster) {
		s.startBrokers(3)
		s.createTopic("a", []int32{1, 2})
		s.createTopic("b", []int32{1, 2})
		s.createTopic("c", []int32{1, 3})
	})
	defer cluster.engine.Close()
	cluster.killBroker(2).killBroker(3).runUntilIdle()

	f := cluster.deleteTopic("a").deleteTopic("b").frameWhenIdle()
	checkContains(t, "with one blocker", newScreen(f, 80, 24).text(), "1 of 2 topics, all wait for broker 2")

	f = cluster.deleteTopic("c").frameWhenIdle()
	checkOmits(t, "with two blockers", newScreen(f, 80, 24).text(), "all wait for")
}
