package observe

// During a migration to KRaft, brokers that restart in KRaft mode no longer register in ZooKeeper.
// These tests check that the Observer doesn't mistake that for an outage. They start from testCluster
// (fixture_test.go), which has two brokers and two partitions.

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/zkwatch"
)

// While the KRaft controller keeps writing to ZooKeeper, the partition states show that the brokers
// are up. Before its first write is seen, and after it stops writing, their state is unknown.
func TestKRaftBrokersAreLiveOnlyDuringDualWrite(t *testing.T) {
	t.Parallel()
	live := startObserver(t)

	// A KRaft controller takes over, and both brokers leave ZooKeeper.
	offset := 7 // in the controller's metadata log; only its changes matter
	live.create("/migration", migrationAt(offset))
	live.create("/controller", controllerIsKRaft)
	live.delete(broker1Path)
	live.delete(broker2Path)

	// Until it writes again, all states are unknown. No frame on the way may show an outage.
	deadline := time.Now().Add(testTimeout)
	for !allStatesUnknown(&live.frame) {
		live.waitForNextFrame(deadline)
		checkNoOutageUnderKRaft(t, &live.frame)
	}

	// Dual-write: the controller keeps advancing its metadata offset.
	for !allLiveAndOnline(&live.frame) {
		offset++
		live.set("/migration", migrationAt(offset))
		live.waitForNextFrame(deadline)
		checkNoOutageUnderKRaft(t, &live.frame)
	}

	// The controller has stopped writing.
	live.waitForNotice("What ZooKeeper shows may be old")
	checkNoOutageUnderKRaft(t, &live.frame)
	if !allStatesUnknown(&live.frame) {
		t.Errorf("got brokers %+v and partition counts %v, want all states unknown",
			live.frame.Brokers, live.frame.View.PartitionCounts)
	}
}

// migrationAt returns the data of /migration for a KRaft controller at the given metadata offset.
func migrationAt(offset int) string {
	const format = `{"version":0,"kraft_metadata_offset":%d,` +
		`"kraft_controller_id":3000,"kraft_metadata_epoch":1,"kraft_controller_epoch":1}`
	return fmt.Sprintf(format, offset)
}

func allStatesUnknown(f *frame.Frame) bool {
	return allStatesAre(f, history.BrokerUnknown, model.NoPartitionState)
}

func allLiveAndOnline(f *frame.Frame) bool {
	return allStatesAre(f, history.BrokerLive, model.OnlinePartition)
}

// allStatesAre reports whether both brokers and both partitions are in the given states.
func allStatesAre(f *frame.Frame, broker history.BrokerState, partition model.PartitionState) bool {
	brokersMatch := len(f.Brokers) == 2 && f.Brokers[0].State == broker && f.Brokers[1].State == broker
	return brokersMatch && f.View.PartitionCounts[partition] == 2
}

func checkNoOutageUnderKRaft(t *testing.T, f *frame.Frame) {
	t.Helper()
	if offline := f.View.PartitionCounts[model.OfflinePartition]; offline > 0 && f.View.KRaft {
		t.Fatalf("got %d offline partitions under a KRaft controller, want none", offline)
	}
}

// A new KRaft controller replaces /controller in one transaction, but kstate sees the deletion
// first. So the deletion takes effect only if no replacement follows in time.
func TestKRaftFailoverIsNotAnOutage(t *testing.T) {
	o := newLoadedObserver(t)
	offlinePartitions := func() int { return o.frame().View.PartitionCounts[model.OfflinePartition] }
	const takeoverZxid = broker2Epoch + 10 // later than all of testCluster
	kraftTakesOver := created("/controller", controllerIsKRaft, takeoverZxid)

	// The brokers leave ZooKeeper, and then one KRaft controller replaces another.
	changes := []zkwatch.Change{
		kraftTakesOver,
		deleted(broker1Path),
		deleted(broker2Path),
		deleted("/controller"),
		kraftTakesOver,
	}
	for _, change := range changes {
		applyChanges(o, change)
		if got := offlinePartitions(); got > 0 {
			t.Fatalf("got %d offline partitions after %+v, want none", got, change)
		}
	}
	elapseMinute(o)
	checkEqual(t, "offline partitions a minute after the failover", offlinePartitions(), 0)

	// This time no replacement follows.
	applyChanges(o, deleted("/controller"))
	elapseMinute(o)
	if offlinePartitions() == 0 {
		t.Error("got no offline partitions a minute after /controller was deleted, want some")
	}
}

// elapseMinute makes o handle its migration timeouts as if a minute had passed.
func elapseMinute(o *Observer) { o.checkDualWrite(time.Now().Add(time.Minute)) }
