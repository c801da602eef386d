package ui

import (
	"testing"
)

// The key 4 opens the Step view, and from there the whole deletion queue.
func TestTruncatedDeletionQueueNamesKeyForFullList(t *testing.T) {
	cluster := sampleCluster()
	for _, topic := range []string{"a", "b", "c", "d", "e"} {
		addTopic(cluster, topic, []int32{1})
		cluster.QueueTopicDeletion(topic)
	}
	s := newScreen(frameWithCluster(cluster), 120, 36)
	checkContains(t, "Home", s.text(), "1 more; press 4")

	s.pressKeys("4")
	checkContains(t, "Step", s.text(), "2 of 5 topics; press 4 for all")

	s.pressKeys("4")
	checkContains(t, "the full queue", s.text(), "─ 5 topics")
}
