package model

// Methods such as TopicAfter and PartitionBefore walk through a view one element at a time, starting
// anywhere and in either direction.

import (
	"fmt"
	"math"
	"slices"
	"testing"
)

// Walking forward or backward must visit the same elements as the view's iterators.
func TestWalksMatchIterators(t *testing.T) {
	// Add many topics out of order, each with up to four widely spaced partitions.
	c := NewCluster()
	for i := range 700 {
		name := fmt.Sprintf("t%04d", i*7%1000)
		c.AddTopic(name)
		for p := range int32(i % 5) {
			c.UpdateAssignment(TP(name, p*40), ReplicaAssignment{Replicas: []int32{1}})
		}
		c.QueueTopicDeletion(name)

		// A removed topic leaves its states behind. Walks must skip it.
		if i%3 == 0 {
			c.PutPartitionState(TP(name, 0), OfflinePartition)
			c.RemoveTopic(name)
		}
	}
	view := c.Freeze()
	if view.TopicCount == 0 || view.TopicsToBeDeleted.Len() == 0 {
		t.Fatal("the view has no topics to walk through")
	}

	t.Run("topics", func(t *testing.T) {
		var want, forward, backward []string
		for topic := range view.Topics() {
			want = append(want, topic.Name)
		}
		for topic := view.TopicAfter(""); topic != nil; topic = view.TopicAfter(topic.Name) {
			forward = append(forward, topic.Name)
		}
		for topic := view.LastTopic(); topic != nil; topic = view.TopicBefore(topic.Name) {
			backward = append(backward, topic.Name)
		}
		checkEqual(t, "number of topics from the iterator", len(want), view.TopicCount)
		checkWalks(t, "topics", forward, backward, want)
	})

	t.Run("partitions", func(t *testing.T) {
		for topic := range view.Topics() {
			var want, forward, backward []int32
			for n := range topic.Partitions() {
				want = append(want, n)
			}
			for n, p := topic.PartitionAfter(-1); p != nil; n, p = topic.PartitionAfter(n) {
				forward = append(forward, n)
			}
			for n, p := topic.PartitionBefore(math.MaxInt32); p != nil; n, p = topic.PartitionBefore(n) {
				backward = append(backward, n)
			}
			checkWalks(t, topic.Name, forward, backward, want)
		}
	})

	t.Run("topic set", func(t *testing.T) {
		set := &view.TopicsToBeDeleted
		var forward, backward []string
		for name, ok := set.After(""); ok; name, ok = set.After(name) {
			forward = append(forward, name)
		}
		for name, ok := set.Last(); ok; name, ok = set.Before(name) {
			backward = append(backward, name)
		}
		checkEqual(t, "length of Slice", len(set.Slice()), set.Len())
		checkWalks(t, "TopicsToBeDeleted", forward, backward, set.Slice())
	})
}

// checkWalks checks that forward equals want, and that backward is its reverse.
func checkWalks[T comparable](t *testing.T, what string, forward, backward, want []T) {
	t.Helper()
	if !slices.Equal(forward, want) {
		t.Errorf("%s, forward: got %v, want %v", what, forward, want)
	}
	slices.Reverse(backward)
	if !slices.Equal(backward, want) {
		t.Errorf("%s, backward (reversed): got %v, want %v", what, backward, want)
	}
}

func TestWalksOfEmptyView(t *testing.T) {
	view := &View{}
	checkEqual(t, "TopicAfter", view.TopicAfter(""), nil)
	checkEqual(t, "TopicBefore", view.TopicBefore("x"), nil)
	checkEqual(t, "LastTopic", view.LastTopic(), nil)
	if name, ok := view.TopicsToBeDeleted.Last(); ok {
		t.Errorf("Last of an empty set: got %q, want none", name)
	}

	topic := &Topic{}
	if n, p := topic.PartitionBefore(9); p != nil {
		t.Errorf("PartitionBefore in an empty topic: got %d, want none", n)
	}
	if n, p := topic.PartitionAfter(math.MaxInt32 - 1); p != nil {
		t.Errorf("PartitionAfter in an empty topic: got %d, want none", n)
	}
}

// A hand-written topic znode can have any partition numbers. A walk over them must end.
func TestPartitionWalkWithExtremeNumbers(t *testing.T) {
	numbers := []int32{math.MinInt32, -3, -2, 0, math.MaxInt32}
	c := NewCluster()
	c.AddTopic("orders")
	for _, n := range numbers {
		c.UpdateAssignment(TP("orders", n), ReplicaAssignment{Replicas: []int32{1}})
	}
	topic := c.Freeze().Topic("orders")

	for i := range len(numbers) - 1 {
		lower := numbers[i]
		higher := numbers[i+1]
		if got, _ := topic.PartitionAfter(lower); got != higher {
			t.Errorf("after %d: got %d, want %d", lower, got, higher)
		}
		if got, _ := topic.PartitionBefore(higher); got != lower {
			t.Errorf("before %d: got %d, want %d", higher, got, lower)
		}
	}

	if got, p := topic.PartitionAfter(math.MaxInt32); p != nil {
		t.Errorf("after the last partition: got %d, want none", got)
	}
	if got, p := topic.PartitionBefore(math.MinInt32); p != nil {
		t.Errorf("before the first partition: got %d, want none", got)
	}
}
