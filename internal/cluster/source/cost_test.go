package source_test

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// These tests limit what it costs to read a live cluster: reads, round trips, allocations and sessions.
// They read from a meteredZooKeeper, an in-memory server with 200 topics of 100 partitions each.

func TestSnapshotReadsOnlyWhatExtentNeeds(t *testing.T) {
	const (
		// A topic takes up to two reads per partition: its own znode and its state. Three more are
		// allowed for the topic's assignment and the lists of children.
		partitionReads = 2 * partitionsPerTopic
		topicReads     = partitionReads + 3

		// The overhead covers the fixed paths, the 20 topics that are sampled for their format, and
		// the lists of partitions without a leader.
		overhead = 150
	)
	oneTopic := func(topic string) bool { return topic == topicName(7) }

	tests := []struct {
		name           string
		extent         source.Extent
		maxReads       int
		wantPartitions int
	}{
		{
			name:           "all topics",
			extent:         source.ControllerZnodes,
			maxReads:       topicCount*topicReads + overhead,
			wantPartitions: partitionCount,
		},
		{
			name:           "one topic",
			extent:         source.Extent{Topics: oneTopic},
			maxReads:       topicReads + overhead,
			wantPartitions: partitionsPerTopic,
		},
		{
			name:           "one topic and the names of the others",
			extent:         source.Extent{Topics: oneTopic, Outlines: true},
			maxReads:       topicCount + partitionReads + overhead,
			wantPartitions: partitionsPerTopic,
		},
		{
			name:           "assignments without states",
			extent:         source.Extent{NoStates: true},
			maxReads:       topicCount + overhead,
			wantPartitions: partitionCount,
		},
	}
	zk := newMeteredZooKeeper(t)
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := state.ClusterOf(zk.mustSnapshot(t, tt.extent))

			if got := len(zk.readTimes); got > tt.maxReads {
				t.Errorf("got %d reads, want at most %d", got, tt.maxReads)
			}
			if got := cluster.View().PartitionCount(); got != tt.wantPartitions {
				t.Errorf("got %d partitions, want %d", got, tt.wantPartitions)
			}
		})
	}
}

func TestKafkaZnodesLeaveOutOtherPrograms(t *testing.T) {
	snap := newMeteredZooKeeper(t).mustSnapshot(t, source.KafkaZnodes)

	if snap.Znodes.Find(znode.ACLPath) == nil {
		t.Errorf("the snapshot lacks Kafka's %s", znode.ACLPath)
	}
	if snap.Znodes.Find(otherProgramPath) != nil {
		t.Errorf("the snapshot has %s, which belongs to another program", otherProgramPath)
	}
}

// The server's allocations count too, because it is in this process.
func TestAllocationsPerPartition(t *testing.T) {
	zk := newMeteredZooKeeper(t)

	var snap *state.Snapshot
	objects, _ := cost.Allocations(func() { snap = zk.mustSnapshot(t, source.ControllerZnodes) })
	if got := objects / partitionCount; got > 12 {
		t.Errorf("reading: got %d allocations per partition, want at most 12", got)
	}

	objects, _ = cost.Allocations(func() { state.ClusterOf(snap) })
	if got := objects / partitionCount; got > 6 {
		t.Errorf("decoding: got %d allocations per partition, want at most 6", got)
	}
}

// The clock is simulated, so all the elapsed time is latency.
func TestSnapshotTakesFewRoundTrips(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		zk := newMeteredZooKeeper(t)
		zk.latency = 400 * time.Millisecond

		start := time.Now()
		zk.mustSnapshot(t, source.ControllerZnodes)

		if got := int(time.Since(start) / zk.latency); got > 20 {
			t.Errorf("got %d round trips, want at most 20", got)
		}
		time.Sleep(time.Minute) // let the delayed responses drain
	})
}

func TestReadRateLimitsEverySecond(t *testing.T) {
	const (
		rate         = 50        // reads per second
		burst        = rate / 10 // the client sends a tenth of a second's reads at once
		unlimited    = 5         // allowance for the reads before the walk, to which the rate doesn't apply
		maxPerSecond = rate + burst + unlimited
	)
	synctest.Test(t, func(t *testing.T) {
		zk := newMeteredZooKeeper(t)
		zk.readRate = rate
		firstThreeTopics := func(topic string) bool { return topic < topicName(3) }

		zk.mustSnapshot(t, source.Extent{Topics: firstThreeTopics})

		times := zk.readTimes
		if len(times) < 10*maxPerSecond {
			t.Fatalf("got %d reads, want at least %d for a meaningful test", len(times), 10*maxPerSecond)
		}

		// Any maxPerSecond consecutive reads must be spread over at least a second.
		for i := range len(times) - maxPerSecond {
			if elapsed := times[i+maxPerSecond].Sub(times[i]); elapsed < time.Second {
				t.Fatalf("reads %d to %d took %v, want at least 1s", i, i+maxPerSecond, elapsed)
			}
		}
		time.Sleep(time.Minute) // let the ZooKeeper client's goroutines end
	})
}

func TestInOneSessionDialsOnce(t *testing.T) {
	zk := newMeteredZooKeeper(t)
	dials := 0
	countingDial := func(ctx context.Context, network, address string) (net.Conn, error) {
		dials++
		return zk.dial(ctx, network, address)
	}
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: placeholderAddress, Dialer: countingDial}}
	shared, endSession, err := source.InOneSession(t.Context(), live)
	if err != nil {
		t.Fatal(err)
	}
	defer endSession()

	for n := 1; n <= 2; n++ {
		if _, err := shared.Snapshot(t.Context(), source.Extent{NoStates: true}); err != nil {
			t.Fatalf("snapshot %d: %v", n, err)
		}
		if dials != 1 {
			t.Errorf("after snapshot %d: got %d dials, want 1", n, dials)
		}
	}
}
