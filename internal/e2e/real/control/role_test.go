//go:build real

package control_test

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/system"
	"kstate/model"
	"kstate/model/znode"
)

// The controller fails three times in the middle of a deletion, and each time its successor must
// finish that. This relies on real brokers trying to become the controller as soon as /controller is
// gone, and not before.
func TestRealControlRoleMovesDuringDeletions(t *testing.T) {
	system.NeedUnix(t, "SIGSTOP")
	cluster := realkafka.StartCluster(t, realkafka.Require(t, realkafka.Versions[0]), realkafka.Options{
		NoAutoStart: true, // the brokers start after kstate
	})
	first := realtest.TakeControl(t, cluster)
	first.AwaitStderr(time.Minute, "is the controller, epoch 1")
	cluster.StartAll()
	for _, topic := range []string{"one", "two", "three", "kept"} {
		createSlowToDeleteTopic(cluster, topic)
	}
	isBroker := func(id int32) bool { return id >= 1 && id <= 3 }

	// kstate is killed. A broker must finish the deletion.
	startDeletion(t, cluster, "one", first.Log)
	first.Signal(syscall.SIGKILL)
	first.Wait()
	realtest.AwaitController(t, cluster, isBroker)
	waitForTopicRemoval(t, cluster, "one")

	// That broker is killed, while a second kstate stands by. The deletion waits until the broker is back.
	standby := realtest.StandBy(t, cluster)
	standby.AwaitStderr(time.Minute, "waiting: ")
	killed := cluster.ControllerID()
	startDeletion(t, cluster, "two", cluster.LogPath(killed))
	cluster.KillBroker(killed)
	realtest.AwaitController(t, cluster, func(id int32) bool { return isBroker(id) && id != killed })
	cluster.StartBroker(killed)
	cluster.WaitBrokers(cluster.IDs()...)
	waitForTopicRemoval(t, cluster, "two")

	// A third kstate takes the role.
	standby.Signal(syscall.SIGTERM)
	standby.Wait()
	third := realtest.TakeControl(t, cluster)
	third.AwaitStderr(time.Minute, "is the controller")

	// kstate is suspended until its session has expired. When it wakes up, it must write nothing more.
	startDeletion(t, cluster, "three", third.Log)
	third.Signal(system.Suspend)
	realtest.AwaitController(t, cluster, isBroker)
	waitForTopicRemoval(t, cluster, "three")
	third.Signal(system.Resume)
	third.AwaitStderr(time.Minute, "no longer the controller")
	checkNoWritesFromOldEpochs(t, cluster)
}

// createSlowToDeleteTopic creates a topic with 30 partitions, each on all three brokers.
func createSlowToDeleteTopic(cluster *realkafka.Cluster, topic string) {
	cluster.CreateTopic(topic, slices.Repeat([][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, 10), nil)
}

// startDeletion requests a deletion, and returns as soon as the controller logs that it has begun.
func startDeletion(t *testing.T, cluster *realkafka.Cluster, topic, controllerLog string) {
	t.Helper()
	const want = "to ReplicaDeletionStarted"
	var oldSize int64
	if info, err := os.Stat(controllerLog); err == nil {
		oldSize = info.Size()
	}

	cluster.Put(znode.DeleteTopicPath(topic), "")

	// Poll more often than wait.For does, so that the deletion is still under way on return.
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		log, err := os.ReadFile(controllerLog)
		if err == nil && int64(len(log)) > oldSize && strings.Contains(string(log[oldSize:]), want) {
			return
		}
	}
	t.Fatalf("deleting %s: want a new line with %q in %s, got none", topic, want, controllerLog)
}

// checkNoWritesFromOldEpochs checks that no state znode was written with an earlier controller epoch
// after the latest controller was elected.
func checkNoWritesFromOldEpochs(t *testing.T, cluster *realkafka.Cluster) {
	t.Helper()
	data, epochStat, err := cluster.Conn.Get(cluster.Chroot + znode.ControllerEpochPath)
	if err != nil {
		t.Fatal(err)
	}
	epoch, err := strconv.Atoi(string(data))
	if err != nil {
		t.Fatal(err)
	}

	for name, partition := range mustSnapshot(t, cluster).Partitions {
		path := znode.TopicPartitionStatePath(mustParsePartition(t, name))
		_, stat, err := cluster.Conn.Get(cluster.Chroot + path)
		writtenAfterElection := err == nil && stat.Mzxid > epochStat.Mzxid
		if writtenAfterElection && int(partition.ControllerEpoch) < epoch {
			t.Errorf("%s was written after the election with controller epoch %d, want %d",
				name, partition.ControllerEpoch, epoch)
		}
	}
}

// mustParsePartition parses a name such as "kept-7".
func mustParsePartition(t *testing.T, name string) model.TopicPartition {
	t.Helper()
	dash := strings.LastIndexByte(name, '-')
	number, err := strconv.ParseInt(name[dash+1:], 10, 32)
	if err != nil {
		t.Fatal(err)
	}
	return model.TP(name[:dash], int32(number))
}
