package observe

// These tests change znodes under a running Observer and check the frames that it sends. They use
// liveObserver (live_observer_test.go), which starts with brokers 1 and 2, no controller, and a
// topic t with two partitions.

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

func TestFramesShowClusterAndItsChanges(t *testing.T) {
	startedAt := time.Now().UnixMilli()
	live := startObserver(t)

	// The first complete frame shows the cluster as it was found.
	first := live.frame
	checkEqual(t, "online partitions", first.View.PartitionCounts[model.OnlinePartition], 2)
	checkEqual(t, "online replicas", first.View.ReplicaCounts[model.OnlineReplica], 4)
	checkEqual(t, "brokers", len(first.Brokers), 2)
	checkEqual(t, "controller epoch", first.Controller.Epoch, 3)
	checkEqual(t, "Mode", first.Mode, frame.ObserveMode)
	checkEqual(t, "ReadOnly", first.ReadOnly, true)
	checkEqual(t, "Connected", first.Connection.Connected, true)
	checkEqual(t, "history records", first.History.N, 0)
	checkEqual(t, "notices", len(first.Notices), 1)
	live.checkNotice("there is no controller")
	if heard := first.Connection.Heard; heard < startedAt || heard > first.Now {
		t.Errorf("got Connection.Heard = %d, want it between %d and %d", heard, startedAt, first.Now)
	}

	// Later frames follow the changes.
	live.delete(broker2Path)
	live.waitForFrame("broker 2 is dead", func(f *frame.Frame) bool {
		return f.Brokers[1].State == history.BrokerDead &&
			f.View.PartitionCounts[model.OfflinePartition] == 1 &&
			f.View.ReplicaCounts[model.OfflineReplica] == 2
	})
	live.create(deleteRequestPath, "")
	live.waitForFrame("t is queued for deletion", func(f *frame.Frame) bool { return f.View.IsQueued("t") })

	// The history names both changed znodes.
	var logged string
	for i := range live.frame.History.N {
		logged += live.frame.History.At(i).Input.String() + "\n"
	}
	checkContains(t, "history", logged, broker2Path)
	checkContains(t, "history", logged, deleteRequestPath)
}

func TestIdleClusterIsNotPolled(t *testing.T) {
	t.Parallel()
	live := startObserver(t)
	before := live.requests.Load()

	for range 3 {
		live.waitForFrame("only the time has changed", func(*frame.Frame) bool { return true })
	}

	checkEqual(t, "requests while nothing changed", live.requests.Load()-before, 0)
}

func TestMalformedZnodeIsReportedUntilRepaired(t *testing.T) {
	t.Parallel()
	live := startObserver(t)

	live.set(state1Path, `{"leader":`)
	live.waitForNotice(state1Path)

	// Control characters in a znode's data are escaped in the notice.
	live.create("/brokers/topics/esc\x7e", "\x1b[31m")
	live.waitForNotice(`\x1b[31m`)
	last := live.frame.History.At(live.frame.History.N - 1)
	if log, ok := last.Step.(*model.Log); !ok || log.Level != model.Warn {
		t.Errorf("got last record %+v, want a warning", last)
	}

	live.set(state1Path, ledByBroker2Alone)
	live.waitForFrame("both partitions are online", func(f *frame.Frame) bool {
		return f.View.PartitionCounts[model.OnlinePartition] == 2
	})
	live.waitForNotice(state1Path + " can be read again")
}

// A chroot that has been emptied must not pass for a healthy cluster.
func TestVanishedTreeIsReported(t *testing.T) {
	live := startObserver(t)

	live.delete(broker1Path)
	live.delete(broker2Path)
	live.delete("/brokers/ids")

	live.waitForNotice("/brokers/ids does not exist")
}

func TestDifferentClusterIDIsReportedOnReconnect(t *testing.T) {
	live := startObserver(t)

	live.set(znode.ClusterIDPath, string(znode.EncodeClusterID("B")))
	if err := live.conn.EndSession(); err != nil {
		t.Fatal(err)
	}

	live.waitForNotice("another cluster is at this address", "has cluster B, not A")
}

func TestRunEndsWhenConnectionIsClosed(t *testing.T) {
	live := startObserver(t)

	live.conn.Close()

	select {
	case err := <-live.runResult:
		if err == nil || !strings.Contains(err.Error(), "closed") {
			t.Errorf("Run returned %v, want an error about the closed connection", err)
		}
	case <-time.After(testTimeout):
		t.Fatal("Run did not return after its connection was closed")
	}

	// Neither loop may block: the frame channel is closed, and Do drops the commands that no longer
	// fit into its buffer.
	for range live.observer.Frames() {
	}
	for range 100 {
		live.observer.Submit(command.WithoutReply(command.Pause{}))
	}
}

// Decode must return the cluster as of the snapshot, even if the Observer has moved on since, and
// must reuse the partitions that are the same in both.
func TestDecodeReusesUnchangedPartitions(t *testing.T) {
	live := startObserver(t)
	tree, _, _ := live.observer.Tree()
	snap := state.SnapshotOf(tree, nil)

	changed := model.TP("t", 0)
	unchanged := model.TP("t", 1)
	live.set(znode.TopicPartitionStatePath(changed), ledByBroker2Alone)
	live.waitForFrame("broker 2 leads t-0", func(f *frame.Frame) bool { return f.View.Partition(changed).Leader() == 2 })

	got := live.observer.Decode(snap)

	want := state.ClusterOf(snap)
	checkEqual(t, "leader of t-0", got.View().Partition(changed).Leader(), 1)
	checkEqual(t, "health", got.Health(), want.Health())
	if !got.Config().Equal(want.Config()) {
		t.Errorf("got config %+v, want %+v", got.Config(), want.Config())
	}
	if got.View().Leadership(unchanged) != live.frame.View.Leadership(unchanged) {
		t.Error("t-1 was decoded again, want it shared with the Observer's cluster")
	}
}
