package audit

import "testing"

func TestABrokenTopicZnodeIsNamedForWhatItIs(t *testing.T) {
	topic := func(data string) func(*cluster) { return func(c *cluster) { c.put("/brokers/topics/t", data) } }
	badID := topic(`{"version":3,"topic_id":"x!","partitions":{"0":[1,2,3]}}`)
	badReplica := topic(`{"version":2,"partitions":{"0":[1,"two"]}}`)
	const id, replicas, blocks = "write /brokers/topics/t again with its topic_id, which", "with each partition's replicas", "no other broker can become the controller"
	checkSpoken(t, []spokenCase{
		{name: "its id", change: badID, why: "topic t", says: []string{"its topic_id is malformed", id, blocks}, never: []string{replicas}},
		{name: "its id, of a partition", change: badID, why: "partition t-0", says: []string{id, blocks}, never: []string{replicas}},
		{name: "its id, of the controller", change: badID, why: "controller", says: []string{id, blocks}},
		{name: "a replica", change: badReplica, why: "topic t", says: []string{replicas, "and the topic_id", blocks}, never: []string{"malformed"}},
		{name: "a state", change: func(c *cluster) { c.put("/brokers/topics/t/partitions/0/state", "{") }, why: "replica t-0@1", says: []string{"the partition's state is invalid"}, never: []string{"no leader yet"}},
	})
}
