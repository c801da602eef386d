package audit

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check the advice for problems that concern a topic as a whole: it should have one remedy
// instead of one for each partition, and fit the topic's other partitions. They start from
// healthyCluster (cluster_test.go), with brokers 1 to 3 and topics t and u.

// setPartitionsLedBy1 gives a topic a partition for each list of replicas. Broker 1 leads them, and all
// replicas are in sync.
func (c *cluster) setPartitionsLedBy1(topic string, lists ...[]int32) {
	c.setReplicas(topic, lists...)
	for n, list := range lists {
		c.setState(fmt.Sprint(topic, "-", n), leader(1), isr(list...))
	}
}

var fiftyPartitions = slices.Repeat([][]int32{{1, 2, 3}}, 50)

func TestTopicsRejectedByLeaderGetOneRemedyEach(t *testing.T) {
	for _, unserved := range []bool{true, false} {
		t.Run(fmt.Sprint("unserved=", unserved), func(t *testing.T) {
			// Broker 1 rejects requests for every partition of both topics.
			c := healthyCluster()
			response := c.response(1)
			for _, topic := range []string{"t", "u"} {
				c.setPartitionsLedBy1(topic, fiftyPartitions...)
				var logs []state.Log
				for n := range int32(len(fiftyPartitions)) {
					logs = append(logs, state.Log{Partition: n, End: state.Unknown, Unserved: unserved})
					response.Refusals = append(response.Refusals, state.Refusal{
						Observed: state.Observed{Topic: topic, Partition: n},
						Code:     model.ErrNotLeaderOrFollower,
					})
				}
				response.Logs[topic] = logs
			}

			text := auditText(t, c.Snapshot)

			texttest.CheckInOrder(t, text, "t-0/partition.metadata", "u-0/partition.metadata")
			wantCount(t, text, "compare the topic id", 2)
			wantContainsIf(t, unserved, text, "50 folders (u-0 to u-49)") // only unserved logs are moved away
		})
	}
}

func TestLostStatesOfTopicGetOneRemedy(t *testing.T) {
	c := healthyCluster()
	c.setPartitionsLedBy1("t", fiftyPartitions...)
	for n := 1; n < len(fiftyPartitions); n++ {
		c.Znodes.Remove(statePath(fmt.Sprint("t-", n)))
	}

	text := whyText(t, c.Snapshot, "partition t-7")

	wantCount(t, text, "last leader and ISR", 1)
	wantContains(t, text, "49 state znodes for t")
}

// The finding names the odd partition, and the first remedy brings it into line with the others.
func TestUnevenReplicaCountsAssumeMajorityIsRight(t *testing.T) {
	const ifTwo = "if t is meant to have 2 replicas"
	const ifThree = "if t is meant to have 3 replicas"
	tests := []struct {
		name  string
		lists [][]int32
		want  []string // in order
	}{
		{
			name:  "one partition has more",
			lists: [][]int32{{1, 2}, {1, 2, 3}, {1, 3}},
			want: []string{
				"t-1 has 3 replicas while the other partitions in t have 2",
				ifTwo,
				"reassign t-1 to drop",
				ifThree,
			},
		},
		{
			name:  "one partition has fewer",
			lists: [][]int32{{1, 2, 3}, {1, 2}, {1, 3, 2}},
			want: []string{
				"t-1 has 2 replicas while the other partitions in t have 3",
				ifThree,
				ifTwo,
				"reassign t-0, t-2 to drop",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := healthyCluster()
			c.setPartitionsLedBy1("t", tt.lists...)

			texttest.CheckInOrder(t, whyText(t, c.Snapshot, "topic t"), tt.want...)
		})
	}
}

func TestSurplusReplicaOfALostBrokerIsNotReplaced(t *testing.T) {
	// On Kafka 2.2, t-0 has an extra replica on the dead broker 9, as an abandoned reassignment leaves it.
	c := healthyCluster()
	c.setRelease(model.IBP_2_2_IV0, model.IBP_2_2_IV1)
	c.removeTopic("u")
	c.put(znode.TopicPath("t"), `{"version":1,"partitions":{"0":[1,9,2],"1":[1,2],"2":[1,3]}}`)
	c.setState("t-1", leader(1), isr(1, 2))
	c.setState("t-2", leader(1), isr(1, 3))

	// If the other two replicas are in sync, it is just dropped.
	c.setState("t-0", leader(1), isr(1, 2))
	text := whyText(t, c.Snapshot, "broker 9")
	texttest.CheckInOrder(t, text, "gone for good", "--topic t --partition 0 --replicas 1,2")
	wantAbsent(t, text, "--replace-broker")

	// Dropping it copies nothing, and neither does shrinking another partition.
	withTopic("u", replicas(1, 2, 3, 9), leader(1), isr(1, 2, 3))(c)
	text = whyText(t, c.Snapshot, "broker 9")
	texttest.CheckInOrder(t, text, "--replicas 1,2", "--replace-broker 9")
	wantAbsent(t, text, "copies data")

	// If the other two aren't both in sync, it is replaced as usual.
	c.setState("t-0", leader(1), isr(1))
	texttest.CheckInOrder(t, whyText(t, c.Snapshot, "broker 9"), "gone for good", "copies data", "--replace-broker 9")
}
