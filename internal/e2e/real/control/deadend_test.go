//go:build real && linux

package control_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// If a controller dies while it deletes a topic that is being reassigned, the two can wait for each
// other forever: a partition that is to be deleted gets no leader, so the reassignment can't finish,
// and the deletion waits for the reassignment. Kafka's own controller has this dead end, and the
// advice of "kstate why" must lead out of it.
func TestRealAdviceUnblocksDeletionDuringReassignment(t *testing.T) {
	const topics, partitions = 1, 1
	const topic = "topic-00000"
	jars := realkafka.Require(t, "3.9.2")
	sim := newSimulatedCluster(t, realkafka.StartZooKeeper(t, jars), topics, partitions)
	writeDeadEnd(t, sim, topic)

	// The only real broker has no replicas, and serves as the controller.
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		Brokers:     1,
		ZooKeeper:   sim.server.Addr,
		Chroot:      sim.chroot,
		NoAutoStart: true,
	})
	cluster.StartBroker(1)
	topicSurvivesNextController := func() bool {
		t.Helper()
		sim.waitForNewController(t)
		waitUntilProcessIdle(t, cluster.PID(1))
		exists, _, err := sim.conn.Exists(sim.chroot + znode.TopicPath(topic))
		if err != nil {
			t.Fatal(err)
		}
		return exists
	}
	if !topicSurvivesNextController() {
		t.Fatal("Kafka's controller has deleted the topic: this is no dead end")
	}

	// Follow the advice: run its zookeeper-shell commands, and move the controller.
	why := clitest.Kstate(t, "why", "topic", topic, "--zookeeper", sim.connect())
	why.Check(t, clitest.ExitFound, "kstate controller move", "")
	for _, match := range regexp.MustCompile(`zookeeper-shell\.sh (.*)`).FindAllStringSubmatch(why.Out, -1) {
		args := strings.Fields("-server " + strings.ReplaceAll(match[1], "'", "")) // the quoted JSON has no spaces
		if output, err := jars.Tool(t, "", "org.apache.zookeeper.ZooKeeperMain", args...); err != nil {
			t.Fatalf("%s: %v\n%s", match[0], err, output)
		}
	}
	sim.mustDeleteControllerZnode(t)

	wait.For(t, "the deletion of the topic, after kstate's advice", func() bool { return !topicSurvivesNextController() })
}

// writeDeadEnd writes what the dead controller left behind: the topic's only partition is moving
// from broker 101 to broker 103, has no leader, and is marked for deletion.
func writeDeadEnd(t *testing.T, sim *simulatedCluster, topic string) {
	moving := model.ReplicaAssignment{Replicas: []int32{103, 101, 102}, Adding: []int32{103}, Removing: []int32{101}}
	assignment := znode.EncodeTopic(znode.TopicAssignment{
		Version:    3,
		ID:         model.Uuid{1},
		Partitions: []znode.PartitionAssignment{{ReplicaAssignment: moving}},
	})
	if _, err := sim.conn.Set(sim.chroot+znode.TopicPath(topic), assignment, -1); err != nil {
		t.Fatal(err)
	}

	leaderless := znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 3, ISR: []int32{102}},
		ControllerEpoch: 1,
	})
	if _, err := sim.conn.Set(sim.chroot+znode.TopicPartitionStatePath(model.TP(topic, 0)), leaderless, -1); err != nil {
		t.Fatal(err)
	}

	if _, err := sim.conn.Create(sim.chroot+znode.DeleteTopicPath(topic), nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
}
