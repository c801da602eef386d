package znode

import "testing"

// A cluster can have 50,000 small topics. One allocation is for the partitions, and one for all
// of their replicas.
func TestDecodeTopicAllocatesTwiceForSmallTopic(t *testing.T) {
	data := []byte(`{"partitions":{"0":[1,2,3],"1":[2,3,1]},"topic_id":"AQIDBAUGBwgJCgsMDQ4PEA","adding_replicas":{},"removing_replicas":{},"version":3}`)

	allocs := testing.AllocsPerRun(100, func() {
		if topic, _, err := DecodeTopic("", data); err != nil || len(topic.Partitions) != 2 {
			t.Fatalf("got %v, %v; want two partitions", topic, err)
		}
	})

	if allocs > 2 {
		t.Errorf("got %v allocations, want at most 2", allocs)
	}
}

// A topic's replica lists share one buffer. Appending to one list must not overwrite the next.
func TestDecodedReplicaListsDoNotOverlap(t *testing.T) {
	topic, _, err := DecodeTopic("/t", []byte(`{"partitions":{"0":[1,2],"1":[3]},"version":3}`))
	if err != nil {
		t.Fatal(err)
	}

	_ = append(topic.Partitions[0].Replicas, 9)

	checkEqual(t, "replicas of partition 1", topic.Partitions[1].Replicas, []int32{3})

	assignment, ok := topic.Assignment(1)
	checkEqual(t, "Assignment(1) exists", ok, true)
	checkEqual(t, "Assignment(1)", assignment.Replicas, []int32{3})
	if assignment, ok := topic.Assignment(2); ok {
		t.Errorf("Assignment(2) = %v, want none", assignment)
	}
}
