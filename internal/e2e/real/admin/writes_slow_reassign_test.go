//go:build real

package admin_test

import (
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// These parts of TestRealWritesBesideKafkasTools compare kstate with Kafka's tools while a reassignment
// is running.
//
// checkSameResult runs Kafka's tool on the topic kafka-SUFFIX and kstate on kstate-SUFFIX, and compares
// their znodes. checkRejected checks that both reject a change, and checkWarned that kstate warns where
// Kafka rejects. The topic "fixed" has the replicas [1 2] and [2 1], and no change to it succeeds.
//
// In a command, $TOPIC is the topic, and $MOVES a flag for a JSON file with the change's moves. kstate
// writes znodes, unless $BOOTSTRAP gives it a broker to send a request to. A loop over routes tries
// both ways. See writes_rig_test.go.

func (c *toolComparison) compareDuringReassignment() {
	c.startSlowReassignments()
	c.checkChangesDuringReassignment()
	c.checkReassignmentCancellation()
}

// startSlowReassignments moves "kafka-slow" and "kstate-slow" from broker 1 to broker 2, throttled
// so that the moves don't finish.
func (c *toolComparison) startSlowReassignments() {
	const partition, megabytes = 0, 8
	const throttleBroker1 = "configs --alter --entity-type brokers --entity-name 1" +
		" --add-config leader.replication.throttled.rate=1"
	c.mustRunKafkaTool(throttleBroker1, noTopic)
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
	configs := []kadm.AlterConfig{{Name: "leader.replication.throttled.replicas", Value: new("*")}}
	responses, err := kadm.NewClient(c.cluster.Client()).AlterTopicConfigs(realtest.MinutesContext(c.t, 1), configs, topic)
	if err != nil || responses[0].Err != nil {
		c.t.Fatalf("throttle %s: %+v, %v", topic, responses, err)
	}

	wait.For(c.t, "broker 1 has read the throttle", func() bool {
		log, _ := os.ReadFile(c.cluster.LogPath(1))
		return strings.Contains(string(log), "entityPath: topics/"+topic+" ")
	})
}

// checkChangesDuringReassignment runs Kafka's tools only on 3.9.2.
func (c *toolComparison) checkChangesDuringReassignment() {
	c.checkRejected(invalidChange{
		topic:   "kstate-slow",
		kstate:  "topics alter --topic $TOPIC --partitions 2",
		kafka:   c.onlyOn("3.9.2", "topics --alter --topic $TOPIC --partitions 2"),
		wantErr: "being reassigned",
	})

	// Kafka's tool rejects any further move without --additional. kstate rejects a new target for the
	// moving partition if it can only write znodes, and otherwise only warns.
	kafkaMove := c.onlyOn("3.9.2", "reassign --execute $MOVES")
	furtherMove := []move{{partition: 0, to: "3,1"}}
	c.checkRejected(invalidChange{
		topic:   "kstate-slow",
		kstate:  "reassign $MOVES --zookeeper-only",
		kafka:   kafkaMove,
		moves:   furtherMove,
		wantErr: "replacing the running reassignment",
	})
	c.checkWarned(riskyChange{
		topic:       "kstate-slow",
		kstate:      "reassign $MOVES $BOOTSTRAP",
		kafka:       kafkaMove,
		moves:       furtherMove,
		wantWarning: "being reassigned",
	})
	for _, via := range routes {
		c.checkWarned(riskyChange{
			topic:       "fixed",
			kstate:      "reassign $MOVES" + via.flag,
			kafka:       kafkaMove,
			moves:       furtherMove,
			wantWarning: "being reassigned",
		})
	}
}

func (c *toolComparison) checkReassignmentCancellation() {
	// No znode can cancel a reassignment.
	c.checkRejected(invalidChange{
		topic:   "kstate-slow",
		kstate:  "reassign --cancel --topic $TOPIC --partition 0 --zookeeper-only",
		kafka:   notRun,
		wantErr: "--ask-brokers",
	})

	cancel := validChange{
		topicSuffix:     "slow",
		kstate:          "reassign --cancel $MOVES",
		kafka:           "reassign --cancel --preserve-throttles $MOVES",
		moves:           []move{{partition: 0, to: "2"}},
		allowedWarnings: []string{"is throttled"},
	}
	if c.hasOldTools() {
		// The tool of 2.4 can't cancel yet, so send Kafka's half as a request, in which nil means "cancel".
		c.startReassignment("kafka-slow", nil)
		c.checkKstateMatchesKafka(cancel)
	} else {
		c.checkSameResult(cancel)
	}

	// A second time, there is nothing left to cancel.
	c.checkRejected(invalidChange{
		topic:   "kstate-slow",
		kstate:  cancel.kstate,
		kafka:   notRun,
		moves:   cancel.moves,
		wantErr: "not being reassigned",
	})
}
