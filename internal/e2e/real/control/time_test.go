//go:build real

package control_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// A deletion hangs on a dead broker. Its journal is replayed, stepped back to the cause, and forked into
// the future in which the broker returns.
func TestRealHangIsReplayedAndForked(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Hold: true})
	journal := filepath.Join(t.TempDir(), "journal")
	r := realtest.TakeControl(t, c, "--journal", journal)
	r.Says(time.Minute, "is the controller, epoch 1")
	c.StartAll()
	logged := func(text string, times int) {
		wait.For(t, text, func() bool { data, _ := os.ReadFile(r.Log); return strings.Count(string(data), text) >= times })
	}
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	logged("to OnlineReplica", 9)
	c.KillBroker(3)
	logged("to OfflineReplica", 3)
	c.Put("/admin/delete_topics/orders", "")
	logged("from ReplicaDeletionIneligible to OfflineReplica", 3)
	r.Signal(syscall.SIGTERM)
	if err := r.Ends(); err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "history", "partition", "orders-2", journal).Check(t, clitest.ExitOK, "the controller  leader 3 -> 1", "")

	p := clitest.OpenPane(t, 160, 50, "replay", journal, "--break", "state=ReplicaDeletionIneligible partition=orders-0", "--break", `"link down broker 3"`)
	p.Await(clitest.Timeout, "the hang", clitest.Holding("REPLAY", "the deletion of orders is waiting for broker 3"))
	p.Follow([][]string{
		{"[", "next: Mark 3 replicas on broker 3 ineligible"}, {"[", "next: Link down broker 3"}, {"]", "next: Mark 3 replicas on broker 3 ineligible"},
		{"L", "COPY", "paused before the same step"}, {"Space", "RUNNING", "f start broker 3"}, {"f", "Fix"}, {"y", "0 topics"}, {"=", "is being deleted", "does not exist"},
	})
}

// A deletion on real brokers stops at a breakpoint, is stepped in both directions, and ends in slow motion.
func TestRealDeletionIsSteppedOnTheScreen(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Hold: true})
	p := clitest.OpenPane(t, 160, 50, "control", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:"+clitest.FreePort(t), "--dead-man", "120", "--break", "state=NonExistentPartition partition=orders-0")
	p.Await(time.Minute, "that it is the controller", clitest.Holding("kstate epoch"))
	c.StartAll()
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	p.Await(time.Minute, "the topic", clitest.Holding("3 partitions", "ZooKeeper shows no problems"))
	c.Put("/admin/delete_topics/orders", "")
	p.Await(time.Minute, "the breakpoint", clitest.Holding("PAUSED", "stopped at breakpoint 1"))
	p.Follow([][]string{{"4", "0 of 9", "Remove 3 partitions"}})
	time.Sleep(time.Second) // to read the warning
	p.Follow([][]string{
		{"Right", "PAUSED", "Take 9 replicas on brokers 1, 2 and 3 offline"}, {"Left", "PAST", "Remove 3 partitions"},
		{"L", "COPY", "paused before the same step; press F", "the real controller is paused"}, {"Space", "COPY", "0 topics"}, {"L", "PAST"}, {".", "PAUSED"},
		{"-", "PAUSED 20/s"}, {"Space", "RUNNING 20/s", "orders was deleted"}, {"u"}, {"Left", "PAST", "Remove replica orders-"},
	})
}
