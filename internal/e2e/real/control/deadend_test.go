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
)

// If a controller dies while it deletes a topic that is being reassigned, the deletion and the move
// can wait for each other forever: nobody leads a partition that is to be deleted, so the move does
// not end, and the deletion waits for the move. Kafka's own controller has this dead end too, and
// the advice of kstate leads out of it.
func TestRealDeadEndOfADeletionAndAMove(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	f := plantField(t, realkafka.StartZooKeeper(t, jars), 1, 1)
	const topic = "topic-00000"
	tp := model.TP(topic, 0)
	set := func(path string, data []byte) {
		t.Helper()
		if _, err := f.conn.Set(f.chroot+path, data, -1); err != nil {
			t.Fatal(path, err)
		}
	}
	assignment := func(a model.ReplicaAssignment) []byte {
		return model.EncodeTopic(model.TopicAssignment{Version: 3, ID: model.Uuid{1}, Partitions: []model.PartitionAssignment{{ReplicaAssignment: a}}})
	}
	set(model.TopicPath(topic), assignment(model.ReplicaAssignment{Replicas: []int32{103, 101, 102}, Adding: []int32{103}, Removing: []int32{101}}))
	set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 3, ISR: []int32{102}}, ControllerEpoch: 1}))
	if _, err := f.conn.Create(f.chroot+model.DeleteTopicPath(topic), nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 1, ZooKeeper: f.zk.Addr, Chroot: f.chroot, Hold: true})
	c.StartBroker(1)
	there := func() bool {
		t.Helper()
		f.elected(t)
		f.rest(t, c.PID(1))
		ok, _, err := f.conn.Exists(f.chroot + model.TopicPath(topic))
		if err != nil {
			t.Fatal(err)
		}
		return ok
	}
	if !there() {
		t.Fatal("Kafka's controller has deleted the topic: this is no dead end")
	}
	o := clitest.Kstate(t, "why", "topic", topic, "--zookeeper", f.zk.Addr+f.chroot)
	o.Check(t, clitest.ExitFound, "kstate controller move", "")
	for _, command := range regexp.MustCompile(`zookeeper-shell\.sh (.*)`).FindAllStringSubmatch(o.Out, -1) {
		args := strings.Fields("-server " + strings.ReplaceAll(command[1], "'", "")) // the quoted JSON has no spaces
		if out, err := jars.Tool(t, "", "org.apache.zookeeper.ZooKeeperMain", args...); err != nil {
			t.Fatalf("%s: %v\n%s", command[0], err, out)
		}
	}
	if err := f.conn.Delete(f.chroot+model.ControllerPath, -1); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the deletion of the topic, after kstate's advice", func() bool { return !there() })
}
