package model

import "testing"

// A cluster can have 50,000 of them: one allocation is for the partitions, and one for their replicas.
func TestASmallTopicIsDecodedWithTwoAllocations(t *testing.T) {
	data := []byte(`{"partitions":{"0":[1,2,3],"1":[2,3,1]},"topic_id":"AQIDBAUGBwgJCgsMDQ4PEA","adding_replicas":{},"removing_replicas":{},"version":3}`)
	n := testing.AllocsPerRun(100, func() {
		if a, _, err := DecodeTopic("", data); err != nil || len(a.Partitions) != 2 {
			t.Fatal(a, err)
		}
	})
	if n > 2 {
		t.Errorf("%v allocations", n)
	}
}
