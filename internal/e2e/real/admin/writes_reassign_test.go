//go:build real

package admin_test

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// These parts of TestRealWritesBesideKafkasTools compare "kstate reassign" and "kstate elect" with
// Kafka's tools. checkSameResult runs both, each on a topic of its own, and compares the znodes.
// checkRejected checks that neither changes anything. $TOPIC stands for the topic, and MOVE:0:2,3
// for a JSON file that moves partition 0 to brokers 2 and 3. See writes_rig_test.go.

func (c *toolComparison) checkReassignmentAndElection(via route) {
	name := "moved-" + via.name
	c.checkSameResult(validChange{
		name:            name,
		prepare:         c.createsTopic([][]int32{{1, 2}, {2, 1}}),
		kstate:          "reassign MOVE:0:2,3+1:2,1,3" + via.flag,
		kafka:           "reassign --execute MOVE:0:2,3+1:2,1,3",
		allowedWarnings: []string{"full speed"},
	})
	c.checkSameResult(validChange{
		name:            name,
		kstate:          "reassign --topic $TOPIC --partition 0 --replicas 3,2" + via.flag,
		kafka:           "reassign --execute MOVE:0:3,2",
		allowedWarnings: []string{"full speed"},
	})
	c.checkSameResult(validChange{
		name:   name,
		kstate: "elect run --strategy preferred --topic $TOPIC --partition 0" + via.flag,
		kafka:  "elect --election-type preferred --topic $TOPIC --partition 0",
	})
}

func (c *toolComparison) checkInvalidReassignments(via route) {
	tests := []struct{ topic, move, wantErr string }{
		{"fixed", "MOVE:0:1,1", "twice"},       // the same broker twice
		{"fixed", "MOVE:0:1,9", "9"},           // an unknown broker
		{"fixed", "MOVE:0:", "replica"},        // no replicas
		{"fixed", "MOVE:7:1,2", "fixed-7"},     // an unknown partition
		{"fixed", "MOVE:0:2,3+0:3,1", "twice"}, // the same partition twice
		{"nosuch", "MOVE:0:1", "nosuch"},       // an unknown topic
	}
	for _, tt := range tests {
		c.checkRejected(invalidChange{
			topic:   tt.topic,
			kstate:  "reassign " + tt.move + via.flag,
			kafka:   "reassign --execute " + tt.move,
			wantErr: tt.wantErr,
		})
	}
}

func (c *toolComparison) checkInvalidElections(via route) {
	tests := []struct{ topic, strategy, partition, wantErr string }{
		{"nosuch", "preferred", "7", "there is no topic"},
		{"fixed", "preferred", "7", "7"},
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
	const electPartition1 = "elect --election-type preferred --topic $TOPIC --partition 1"
	name := "led-" + via.name
	orderFile := filepath.Join(c.t.TempDir(), "order.json")

	c.checkSameResult(validChange{
		name:       name,
		prepare:    c.createsTopic([][]int32{{2, 1}, {1, 2}}),
		kstate:     "elect drain --broker 1 --topic $TOPIC --save " + orderFile + via.flag,
		kafkaFirst: "reassign --execute MOVE:1:2,1",
		kafka:      electPartition1,
	})
	c.checkSameResult(validChange{
		name:       name,
		kstate:     "elect restore " + orderFile + via.flag,
		kafkaFirst: "reassign --execute MOVE:1:1,2",
		kafka:      electPartition1,
	})
	c.checkSameResult(validChange{
		name:       name,
		kstate:     "elect run --leader 2 --topic $TOPIC" + via.flag,
		kafkaFirst: "reassign --execute MOVE:1:2,1",
		kafka:      electPartition1,
	})
	c.checkSameResult(validChange{
		name:       "even-" + via.name,
		prepare:    c.createsTopic([][]int32{{1, 3}, {1, 3}}),
		kstate:     "elect balance --topic $TOPIC --save " + orderFile + "2" + via.flag,
		kafkaFirst: "reassign --execute MOVE:1:3,1",
		kafka:      electPartition1,
	})
}

// startSlowReassignments moves "kafka-slow" and "kstate-slow" from broker 1 to broker 2, throttled
// so that the moves don't finish.
func (c *toolComparison) startSlowReassignments() {
	const partition, megabytes = 0, 8
	c.mustRunKafkaTool("configs --alter --entity-type brokers --entity-name 1 --add-config leader.replication.throttled.rate=1", "")
	for _, topic := range []string{"kafka-slow", "kstate-slow"} {
		c.cluster.CreateTopic(topic, [][]int32{{1}}, nil)
		realtest.ProduceMegabytes(c.t, c.cluster, topic, partition, megabytes)
		c.throttleLeader(topic)
		c.startReassignment(topic, []int32{2})
	}
}

// throttleLeader throttles a topic's replication, and waits until broker 1, its leader, knows that.
func (c *toolComparison) throttleLeader(topic string) {
	c.t.Helper()
	configs := []kadm.AlterConfig{{Name: "leader.replication.throttled.replicas", Value: kadm.StringPtr("*")}}
	responses, err := kadm.NewClient(c.cluster.Client()).AlterTopicConfigs(realtest.MinutesContext(c.t, 1), configs, topic)
	if err != nil || responses[0].Err != nil {
		c.t.Fatalf("throttle %s: %+v, %v", topic, responses, err)
	}

	wait.For(c.t, "broker 1 has read the throttle", func() bool {
		log, _ := os.ReadFile(c.cluster.LogPath(1))
		return strings.Contains(string(log), "entityPath: topics/"+topic+" ")
	})
}

func (c *toolComparison) checkChangesDuringReassignment() {
	c.checkRejected(invalidChange{
		topic:   "kstate-slow",
		kstate:  "topics alter --topic $TOPIC --partitions 2",
		kafka:   c.onlyOn("3.9.2", "topics --alter --topic $TOPIC --partitions 2"),
		wantErr: "being reassigned",
	})

	// Kafka's new tool rejects any further move without --additional. kstate rejects a new target for
	// the moving partition if it would write znodes, and otherwise only warns.
	kafkaMove := c.onlyOn("3.9.2", "reassign --execute MOVE:0:3,1")
	c.checkRejected(invalidChange{
		topic:   "kstate-slow",
		kstate:  "reassign MOVE:0:3,1",
		kafka:   kafkaMove,
		wantErr: "being reassigned",
	})
	c.checkRejected(invalidChange{
		topic:       "kstate-slow",
		kstate:      "reassign MOVE:0:3,1 $BOOTSTRAP",
		kafka:       kafkaMove,
		wantWarning: "being reassigned",
	})
	for _, via := range routes {
		c.checkRejected(invalidChange{
			topic:       "fixed",
			kstate:      "reassign MOVE:0:3,1" + via.flag,
			kafka:       kafkaMove,
			wantWarning: "being reassigned",
		})
	}
}

func (c *toolComparison) checkReassignmentCancellation() {
	// No znode can cancel a reassignment.
	c.checkRejected(invalidChange{
		topic:   "kstate-slow",
		kstate:  "reassign --cancel --topic $TOPIC --partition 0",
		wantErr: "--bootstrap-server",
	})

	cancel := validChange{
		name:            "slow",
		kstate:          "reassign --cancel MOVE:0:2 $BOOTSTRAP",
		kafka:           "reassign --cancel --preserve-throttles MOVE:0:2",
		allowedWarnings: []string{"is throttled"},
	}
	if c.hasOldTools() {
		// The tool of 2.4 can't cancel yet, so send Kafka's half as a request.
		c.startReassignment("kafka-slow", nil)
		c.checkKstateMatchesKafka(cancel)
	} else {
		c.checkSameResult(cancel)
	}

	c.checkRejected(invalidChange{topic: "kstate-slow", kstate: cancel.kstate, wantErr: "not being reassigned"})
}
