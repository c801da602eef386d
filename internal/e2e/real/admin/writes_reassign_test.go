//go:build real

package admin_test

import (
	"path/filepath"
)

// These parts of TestRealWritesBesideKafkasTools compare "kstate reassign" and "kstate elect" with
// Kafka's tools.
//
// checkSameResult runs Kafka's tool on the topic kafka-SUFFIX and kstate on kstate-SUFFIX, and compares
// their znodes. checkRejected checks that both reject a change, and checkWarned that kstate warns where
// Kafka rejects. The topic "fixed" has the replicas [1 2] and [2 1], and no change to it succeeds.
//
// In a command, $TOPIC is the topic, and $MOVES a flag for a JSON file with the change's moves. kstate
// writes znodes, unless $BOOTSTRAP gives it a broker to send a request to. A loop over routes tries
// both ways. See writes_rig_test.go.

func (c *toolComparison) compareReassignmentsAndElections() {
	for _, via := range routes {
		c.checkReassignmentAndElection(via)
		c.checkInvalidReassignments(via)
		c.checkInvalidElections(via)
	}
	for _, via := range routes {
		c.checkLeaderMoves(via)
	}

	c.compareDuringReassignment() // in writes_slow_reassign_test.go
}

// checkReassignmentAndElection makes three successive changes to the same pair of topics.
func (c *toolComparison) checkReassignmentAndElection(via route) {
	suffix := "moved-" + via.name

	// Move both partitions.
	c.checkSameResult(validChange{
		topicSuffix:     suffix,
		prepare:         c.createsTopic([][]int32{{1, 2}, {2, 1}}),
		kstate:          "reassign $MOVES" + via.flag,
		kafka:           "reassign --execute $MOVES",
		moves:           []move{{partition: 0, to: "2,3"}, {partition: 1, to: "2,1,3"}},
		allowedWarnings: []string{"full speed"},
	})

	// Make broker 3 the preferred replica of partition 0, and elect it.
	c.checkSameResult(validChange{
		topicSuffix:     suffix,
		kstate:          "reassign --topic $TOPIC --partition 0 --replicas 3,2" + via.flag,
		kafka:           "reassign --execute $MOVES",
		moves:           []move{{partition: 0, to: "3,2"}},
		allowedWarnings: []string{"full speed"},
	})
	c.checkSameResult(validChange{
		topicSuffix: suffix,
		kstate:      "elect run --strategy preferred --topic $TOPIC --partition 0" + via.flag,
		kafka:       "elect --election-type preferred --topic $TOPIC --partition 0",
	})
}

// kstate's errors must name this broker and this partition, which don't exist.
const unknownBroker, unknownPartition = "9", "7"

func (c *toolComparison) checkInvalidReassignments(via route) {
	tests := []struct {
		topic   string
		moves   []move
		wantErr string
	}{
		{"fixed", []move{{partition: 0, to: "1,1"}}, "twice"},
		{"fixed", []move{{partition: 0, to: "1," + unknownBroker}}, unknownBroker},
		{"fixed", []move{{partition: 0, to: ""}}, "replica"},
		{"fixed", []move{{partition: 7, to: "1,2"}}, "fixed-7"},
		{"fixed", []move{{partition: 0, to: "2,3"}, {partition: 0, to: "3,1"}}, "twice"},
		{"nosuch", []move{{partition: 0, to: "1"}}, "nosuch"},
	}
	for _, tt := range tests {
		c.checkRejected(invalidChange{
			topic:   tt.topic,
			kstate:  "reassign $MOVES" + via.flag,
			kafka:   "reassign --execute $MOVES",
			moves:   tt.moves,
			wantErr: tt.wantErr,
		})
	}
}

func (c *toolComparison) checkInvalidElections(via route) {
	tests := []struct{ topic, strategy, partition, wantErr string }{
		{"nosuch", "preferred", unknownPartition, "there is no topic"},
		{"fixed", "preferred", unknownPartition, unknownPartition},
		// Only the controller itself can start elections with these strategies.
		{"fixed", "offline", "0", "election"},
		{"fixed", "reassign", "0", "election"},
		{"fixed", "controlled-shutdown", "0", "election"},
	}
	for _, tt := range tests {
		args := tt.strategy + " --topic $TOPIC --partition " + tt.partition
		c.checkRejected(invalidChange{
			topic:   tt.topic,
			kstate:  "elect run --strategy " + args + via.flag,
			kafka:   "elect --election-type " + args,
			wantErr: tt.wantErr,
		})
	}
}

// checkLeaderMoves compares each kstate command that moves leaders with what Kafka's tools need two
// steps for: reordering the replicas, and a preferred election.
func (c *toolComparison) checkLeaderMoves(via route) {
	const (
		reorder         = "reassign --execute $MOVES"
		electPartition1 = "elect --election-type preferred --topic $TOPIC --partition 1"
	)
	dir := c.t.TempDir()
	orderBeforeDrain := filepath.Join(dir, "drain.json")
	orderBeforeBalance := filepath.Join(dir, "balance.json")

	// In one pair of topics, move the leader of partition 1 to broker 2, back, and to broker 2 again.
	suffix := "led-" + via.name
	c.checkSameResult(validChange{
		topicSuffix: suffix,
		prepare:     c.createsTopic([][]int32{{2, 1}, {1, 2}}),
		kstate:      "elect drain --broker 1 --topic $TOPIC --save " + orderBeforeDrain + via.flag,
		kafkaFirst:  reorder,
		kafka:       electPartition1,
		moves:       []move{{partition: 1, to: "2,1"}},
	})
	c.checkSameResult(validChange{
		topicSuffix: suffix,
		kstate:      "elect restore " + orderBeforeDrain + via.flag,
		kafkaFirst:  reorder,
		kafka:       electPartition1,
		moves:       []move{{partition: 1, to: "1,2"}},
	})
	c.checkSameResult(validChange{
		topicSuffix: suffix,
		kstate:      "elect run --leader 2 --topic $TOPIC" + via.flag,
		kafkaFirst:  reorder,
		kafka:       electPartition1,
		moves:       []move{{partition: 1, to: "2,1"}},
	})

	// In another pair, broker 1 leads both partitions.
	c.checkSameResult(validChange{
		topicSuffix: "even-" + via.name,
		prepare:     c.createsTopic([][]int32{{1, 3}, {1, 3}}),
		kstate:      "elect balance --topic $TOPIC --save " + orderBeforeBalance + via.flag,
		kafkaFirst:  reorder,
		kafka:       electPartition1,
		moves:       []move{{partition: 1, to: "3,1"}},
	})
}
