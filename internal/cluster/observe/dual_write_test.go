package observe

// During a migration to KRaft, brokers that restart in KRaft mode no longer register in ZooKeeper.
// These tests check that the Observer doesn't mistake that for an outage.

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
	"kstate/zkwatch"
)

// While the KRaft controller keeps writing to ZooKeeper, the partition states show that the brokers
// are up. Before its first write is seen, and after it stops writing, their state is unknown.
func TestKRaftBrokersAreLiveOnlyDuringDualWrite(t *testing.T) {
	t.Parallel()
	const migrationFormat = `{"version":0,"kraft_metadata_offset":%d,` +
		`"kraft_controller_id":3000,"kraft_metadata_epoch":1,"kraft_controller_epoch":1}`

	// shows reports whether both brokers and both partitions are in the given states.
	shows := func(f *model.Frame, broker model.BrokerState, partition model.PartitionState) bool {
		if offline := f.View.PartitionCounts[model.OfflinePartition]; offline > 0 && f.View.KRaft {
			t.Fatalf("got %d offline partitions under a KRaft controller, want none", offline)
		}
		brokersMatch := len(f.Brokers) == 2 && f.Brokers[0].State == broker && f.Brokers[1].State == broker
		return brokersMatch && f.View.PartitionCounts[partition] == 2
	}

	// A KRaft controller takes over, and both brokers leave ZooKeeper.
	live := startObserver(t)
	offset := 7
	live.create("/migration", fmt.Sprintf(migrationFormat, offset))
	live.create("/controller", controllerIsKRaft)
	live.delete(broker1Path)
	live.delete(broker2Path)
	live.waitForFrame("the brokers' state is unknown", func(f *model.Frame) bool {
		return shows(f, model.BrokerUnknown, model.NoPartitionState)
	})

	// The controller advances its metadata offset, once for each frame.
	live.waitForFrame("the brokers are up", func(f *model.Frame) bool {
		offset++
		live.set("/migration", fmt.Sprintf(migrationFormat, offset))
		return shows(f, model.BrokerLive, model.OnlinePartition)
	})

	// The controller has stopped writing.
	live.waitForNotice("What ZooKeeper shows may be old")
	if !shows(&live.frame, model.BrokerUnknown, model.NoPartitionState) {
		t.Errorf("got brokers %+v and partition counts %v, want all states unknown",
			live.frame.Brokers, live.frame.View.PartitionCounts)
	}
}

// A new KRaft controller replaces /controller in one transaction, but kstate sees the deletion
// first. So the deletion takes effect only if no replacement follows in time.
func TestKRaftFailoverIsNotAnOutage(t *testing.T) {
	o := newLoadedObserver(startObserver(t).conn)
	offlinePartitions := func() int { return o.frame().View.PartitionCounts[model.OfflinePartition] }
	kraftTakesOver := created("/controller", controllerIsKRaft, 30)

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
	o.checkDualWrite(time.Now().Add(time.Minute))
	checkEqual(t, "offline partitions a minute after the failover", offlinePartitions(), 0)

	// This time no replacement follows.
	applyChanges(o, deleted("/controller"))
	o.checkDualWrite(time.Now().Add(time.Minute))
	if offlinePartitions() == 0 {
		t.Error("got no offline partitions a minute after /controller was deleted, want some")
	}
}
