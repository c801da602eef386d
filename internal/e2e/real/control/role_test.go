//go:build real

package control_test

import (
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/system"
	"kstate/model"
)

// logged waits until a text is in a log after an offset, and returns the size of the log.
func logged(t testing.TB, name string, from int64, what string) int64 {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		data, err := os.ReadFile(name)
		if err == nil && int64(len(data)) > from && strings.Contains(string(data[from:]), what) {
			return int64(len(data))
		}
	}
	t.Fatalf("%s does not hold %q", name, what)
	return 0
}

// size is the current size of a file.
func size(name string) int64 {
	st, err := os.Stat(name)
	if err != nil {
		return 0
	}
	return st.Size()
}

// wide creates a topic that takes a while to delete.
func wide(c *realkafka.Cluster, topic string) {
	var assignment [][]int32
	for i := range int32(30) {
		assignment = append(assignment, []int32{1 + i%3, 1 + (i+1)%3, 1 + (i+2)%3})
	}
	c.CreateTopic(topic, assignment, nil)
}

// goneFrom waits until ZooKeeper has nothing left of a topic.
func goneFrom(t testing.TB, c *realkafka.Cluster, topic string) {
	t.Helper()
	paths := []string{model.TopicPath(topic), model.TopicConfigPath(topic), model.DeleteTopicPath(topic)}
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		left := []string{}
		for _, p := range paths {
			if there, _, err := c.Conn.Exists(c.Chroot + p); there || err != nil {
				left = append(left, p)
			}
		}
		if len(left) == 0 {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("left of topic %s: %v", topic, left)
		}
	}
}

// The controller changes in the middle of deletions: from kstate to a broker and back, each
// time with kill -9. Then kstate is stopped for longer than its session timeout, and loses
// the role.
func TestRealControlRoleMoves(t *testing.T) {
	system.NeedUnix(t, "SIGSTOP")
	c := realkafka.StartCluster(t, realkafka.Require(t, realkafka.Versions[0]), realkafka.Options{Hold: true})
	first := realtest.TakeControl(t, c)
	first.Says(time.Minute, "is the controller, epoch 1")
	c.StartAll()
	wide(c, "one")
	wide(c, "two")
	wide(c, "three")
	wide(c, "kept")

	// Kill kstate in the middle of a deletion. A broker must finish it.
	from := size(first.Log)
	c.Put(model.DeleteTopicPath("one"), "")
	logged(t, first.Log, from, "to ReplicaDeletionStarted")
	first.Signal(syscall.SIGKILL)
	first.Ends()
	isBroker := func(id int32) bool { return id >= 1 && id <= 3 }
	realtest.AwaitController(t, c, isBroker)
	goneFrom(t, c, "one")

	// Now kill a broker. The deletion has to wait for its replicas until it is back.
	second := realtest.TakeControl(t, c)
	second.Says(time.Minute, "waiting: ")
	holder := c.ControllerID()
	from = size(c.LogPath(holder))
	c.Put(model.DeleteTopicPath("two"), "")
	logged(t, c.LogPath(holder), from, "to ReplicaDeletionStarted")
	c.KillBroker(holder)
	realtest.AwaitController(t, c, func(id int32) bool { return id == controllerID || isBroker(id) && id != holder })
	c.StartBroker(holder)
	c.WaitBrokers(c.IDs()...)
	goneFrom(t, c, "two")
	if c.ControllerID() != controllerID { // a broker was faster, so take the role from it
		second.Signal(syscall.SIGTERM)
		second.Ends()
		second = realtest.TakeControl(t, c, "--take-over")
	}
	second.Says(time.Minute, "is the controller")

	// Stop kstate in the middle of a deletion for longer than its session timeout.
	from = size(second.Log)
	c.Put(model.DeleteTopicPath("three"), "")
	logged(t, second.Log, from, "to ReplicaDeletionStarted")
	second.Signal(system.Suspend)
	realtest.AwaitController(t, c, isBroker)
	goneFrom(t, c, "three")
	second.Signal(system.Resume)
	second.Says(time.Minute, "no longer the controller")
	noWriteOfAnOldEpoch(t, c)
}

// noWriteOfAnOldEpoch checks that no controller of an earlier epoch has written a state
// znode after the last election.
func noWriteOfAnOldEpoch(t *testing.T, c *realkafka.Cluster) {
	t.Helper()
	data, epochStat, err := c.Conn.Get(c.Chroot + model.ControllerEpochPath)
	if err != nil {
		t.Fatal(err)
	}
	epoch, err := strconv.Atoi(string(data))
	if err != nil {
		t.Fatal(err)
	}
	s, err := realkafka.Snapshot(c.Conn, c.Chroot)
	if err != nil {
		t.Fatal(err)
	}
	for tp, p := range s.Partitions {
		i := strings.LastIndexByte(tp, '-')
		n, err := strconv.ParseInt(tp[i+1:], 10, 32)
		if err != nil {
			t.Fatal(err)
		}
		_, st, err := c.Conn.Get(c.Chroot + model.TopicPartitionStatePath(model.TP(tp[:i], int32(n))))
		if err == nil && st.Mzxid > epochStat.Mzxid && int(p.ControllerEpoch) < epoch {
			t.Errorf("%s was written by a controller of epoch %d after that of epoch %d was elected", tp, p.ControllerEpoch, epoch)
		}
	}
}
