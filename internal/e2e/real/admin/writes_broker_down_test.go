//go:build real

package admin_test

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/znode"
)

// These parts of TestRealWritesBesideKafkasTools compare kstate with Kafka's tools while broker 3 is down.
//
// checkSameResult runs Kafka's tool on the topic kafka-SUFFIX and kstate on kstate-SUFFIX, and compares
// their znodes. checkRejected checks that both reject a change, and checkWarned that kstate warns where
// Kafka rejects. The topic "fixed" has the replicas [1 2] and [2 1], and no change to it succeeds.
//
// In a command, $TOPIC is the topic, and $MOVES a flag for a JSON file with the change's moves. kstate
// writes znodes, unless $BOOTSTRAP gives it a broker to send a request to. A loop over routes tries
// both ways. See writes_rig_test.go.

// compareWithBroker3Down runs between stopBroker3 and restartBroker3.
func (c *toolComparison) compareWithBroker3Down() {
	for _, via := range routes {
		c.checkChangesWithBrokerDown(via)
	}
	c.checkUncleanElections()
	c.checkReorderWithDeadReplica()
}

// stopBroker3 leaves broker 3 down, and these topics behind:
//   - those with the suffixes "torn" and "torn-all" have no leader, because broker 3 is their only
//     in-sync replica;
//   - "spared" and "dead-replica" are led by broker 1, and have a follower on broker 3;
//   - "never-led" was created on broker 3 after that had stopped.
func (c *toolComparison) stopBroker3() {
	for _, topic := range []string{"kafka-torn", "kstate-torn", "kafka-torn-all", "kstate-torn-all"} {
		c.cluster.CreateTopic(topic, [][]int32{{3, 2}}, nil)
	}
	c.cluster.CreateTopic("spared", [][]int32{{1, 3}}, nil)
	c.cluster.CreateTopic("dead-replica", [][]int32{{1, 3, 2}}, nil)

	c.cluster.TermBroker(2)
	wait.For(c.t, "broker 2 is out of sync", func() bool {
		return len(c.snapshot().Partitions["kstate-torn-all-0"].ISR) == 1
	})
	c.cluster.TermBroker(3)
	c.cluster.StartBroker(2)
	c.cluster.WaitBrokers(1, 2)

	c.cluster.Put(znode.TopicConfigPath("never-led"), string(znode.EncodeConfig(nil)))
	c.cluster.Put(znode.TopicPath("never-led"), `{"version":1,"partitions":{"0":[3]}}`)
	wait.For(c.t, "broker 2 is in sync again", c.broker2HasCaughtUp)
}

// restartBroker3 starts broker 3 again, and waits until it has caught up.
func (c *toolComparison) restartBroker3() {
	c.cluster.StartBroker(3)
	c.cluster.WaitBrokers(1, 2, 3)
	for _, topic := range []string{"kept", "never-led", "spared"} {
		realtest.AwaitFullISRs(c.t, c.cluster, topic)
	}
}

// broker2HasCaughtUp reports whether broker 2 is in sync wherever it follows broker 1.
func (c *toolComparison) broker2HasCaughtUp() bool {
	snapshot := c.snapshot()
	for name, topic := range snapshot.Topics {
		for number, replicas := range topic.Partitions {
			state := snapshot.Partitions[name+"-"+number]
			follows := state.Leader == 1 && slices.Contains(replicas, 2)
			if follows && !slices.Contains(state.ISR, 2) {
				return false
			}
		}
	}
	return true
}

func (c *toolComparison) checkChangesWithBrokerDown(via route) {
	// An election of all partitions still elects where it can.
	c.checkSameResult(validChange{
		topicSuffix:     "all-" + via.name,
		prepare:         c.createTopicWithUnpreferredLeader,
		kstate:          "elect run --strategy preferred --all" + via.flag,
		kafka:           "elect --election-type preferred --all-topic-partitions",
		mayFailPartly:   true,
		allowedWarnings: []string{"no new leader can be elected"},
	})

	// The dead broker can neither get a new replica nor be elected.
	c.checkRejected(invalidChange{
		topic:   "fixed",
		kstate:  "reassign $MOVES" + via.flag,
		kafka:   "reassign --execute $MOVES",
		moves:   []move{{partition: 0, to: "1,3"}},
		wantErr: "broker 3",
	})
	c.checkRejected(invalidChange{
		topic:   "never-led",
		kstate:  "elect run --strategy preferred --topic $TOPIC --partition 0" + via.flag,
		kafka:   notRun,
		wantErr: "never-led",
	})
	c.checkWarned(riskyChange{
		topic:       "kstate-torn",
		kstate:      "elect run --strategy preferred --topic $TOPIC --partition 0" + via.flag,
		kafka:       "elect --election-type preferred --topic $TOPIC --partition 0",
		wantWarning: "no new leader can be elected",
	})
}

// createTopicWithUnpreferredLeader creates a topic that is led by broker 1, but prefers broker 2.
func (c *toolComparison) createTopicWithUnpreferredLeader(topic string) {
	c.cluster.CreateTopic(topic, [][]int32{{1, 2}}, nil)
	c.startReassignment(topic, []int32{2, 1})
	wait.For(c.t, "the new order", func() bool { return c.snapshot().Topics[topic].Partitions["0"][0] == 2 })
}

func (c *toolComparison) checkUncleanElections() {
	// No znode can request an unclean election, so kstate needs a connection to the brokers.
	c.checkRejected(invalidChange{
		topic:   "kstate-torn",
		kstate:  "elect run --strategy unclean --topic $TOPIC --zookeeper-only",
		kafka:   notRun,
		wantErr: "--ask-brokers",
	})

	// Elect the leader of one topic, and then those of all remaining ones.
	const kafkaElection = "elect --election-type unclean --topic $TOPIC --partition 0"
	warnings := []string{"records", "no new leader can be elected"}
	c.checkSameResult(validChange{
		topicSuffix:     "torn",
		kstate:          "elect run --strategy unclean --topic $TOPIC $BOOTSTRAP",
		kafka:           kafkaElection,
		allowedWarnings: warnings,
	})
	c.checkSameResult(validChange{
		topicSuffix:     "torn-all",
		kstate:          "elect run --strategy unclean --all $BOOTSTRAP",
		kafka:           kafkaElection,
		mayFailPartly:   true,
		allowedWarnings: warnings,
	})
}

// checkReorderWithDeadReplica checks that the controller accepts a new order of the same replicas,
// although one is dead, and completes it at once. Kafka's tools refuse to send such a request.
func (c *toolComparison) checkReorderWithDeadReplica() {
	// The live brokers swap their roles for each route, so that each has something to change.
	leader, follower := int32(2), int32(1)
	for _, via := range routes {
		elect := fmt.Sprintf("elect run --leader %d --topic dead-replica", leader)
		c.mustWrite(elect+via.flag, clitest.ExitOK)
		reorder := fmt.Sprintf("reassign --topic dead-replica --partition 0 --replicas %d,3,%d", leader, follower)
		c.mustWrite(reorder+via.flag, clitest.ExitOK)

		snapshot := c.snapshot()
		wantReplicas := []int32{leader, 3, follower}
		if got := snapshot.Topics["dead-replica"].Partitions["0"]; !slices.Equal(got, wantReplicas) {
			c.t.Errorf("via %s: got replicas %v, want %v", via.name, got, wantReplicas)
		}
		if got := snapshot.Partitions["dead-replica-0"].Leader; got != leader {
			c.t.Errorf("via %s: got leader %d, want %d", via.name, got, leader)
		}

		admin := kadm.NewClient(c.cluster.Client())
		pending, err := admin.ListPartitionReassignments(realtest.MinutesContext(c.t, 1), kadm.TopicsSet{"dead-replica": {0: {}}})
		if err != nil || len(pending) > 0 {
			c.t.Errorf("via %s: got pending reassignments %v, %v; want none", via.name, pending, err)
		}

		leader, follower = follower, leader
	}
}

// checkDeletionCancellation deletes "spared", which has to wait for broker 3, and cancels that.
func (c *toolComparison) checkDeletionCancellation() {
	const stillWaiting = clitest.ExitFound
	c.mustWrite("topics delete --topic spared --timeout 3000", stillWaiting)
	c.checkCausesOneFailover("after-cancel", func() {
		c.mustWrite("topics delete --cancel --topic spared --accept-data-loss", clitest.ExitOK)
	})
}
