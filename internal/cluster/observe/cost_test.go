package observe

// These tests limit the allocations for the initial read of a large cluster.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

const partitionsPerTopic = 100

// initialChanges returns the changes that the initial read delivers for a cluster with the given
// number of topics. The last change has the status Synced.
func initialChanges(topics int) []zkwatch.Change {
	var changes []zkwatch.Change
	for i := range topics {
		changes = append(changes, topicChanges(fmt.Sprint("t", i))...)
	}
	return append(changes, synced)
}

// topicChanges returns the changes for a topic's znode and for its partitions' znodes.
func topicChanges(name string) []zkwatch.Change {
	const brokers = 30
	assignment := znode.TopicAssignment{Version: 2}
	var partitions []zkwatch.Change
	for n := range int32(partitionsPerTopic) {
		replicas := []int32{n % brokers, (n + 1) % brokers, (n + 2) % brokers}
		assignment.Partitions = append(assignment.Partitions, znode.PartitionAssignment{
			Partition:         n,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})

		tp := model.TP(name, n)
		leadership := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: replicas[0], ISR: replicas}}
		partitions = append(partitions,
			zkwatch.Change{Path: znode.TopicPartitionPath(tp)},
			zkwatch.Change{Path: znode.TopicPartitionStatePath(tp), Data: znode.EncodePartitionState(leadership)},
		)
	}

	topic := zkwatch.Change{Path: znode.TopicPath(name), Data: znode.EncodeTopic(assignment)}
	return append([]zkwatch.Change{topic}, partitions...)
}

// Loading may allocate for each partition. Sharing the loaded cluster with the diagnosis, as
// Observer.Decode does, may only allocate for each topic.
func TestInitialLoadAndSharingAllocateLittle(t *testing.T) {
	const (
		topics     = 50
		partitions = topics * partitionsPerTopic
	)
	changes := initialChanges(topics)
	o := New(Options{Config: state.DefaultConfig()})

	loading, _ := cost.Allocations(func() { o.apply(changes) })
	sharing, _ := cost.Allocations(func() { o.cluster.Fork().MoveTo(&o.tree, state.SnapshotOf(o.tree, nil)) })
	t.Logf("%d allocations to load %d partitions, %d to share them", loading, partitions, sharing)

	checkEqual(t, "partitions loaded", o.cluster.View().PartitionCount(), partitions)
	if limit := 9 * partitions; loading > limit {
		t.Errorf("got %d allocations for loading, want at most %d", loading, limit)
	}
	if limit := 10 * topics; sharing > limit {
		t.Errorf("got %d allocations for sharing, want at most %d", sharing, limit)
	}
}

// The views for frames that are sent during the initial read must not make the cluster copy its
// partitions.
func TestFramesDuringLoadAddFewAllocations(t *testing.T) {
	const topics = 50
	changes := initialChanges(topics)

	// Deliver the znodes level by level, so that partitions are added to topics that a frame has seen.
	znodes := changes[:len(changes)-1]
	slices.SortStableFunc(znodes, func(a, b zkwatch.Change) int {
		return strings.Count(a.Path, "/") - strings.Count(b.Path, "/")
	})

	allocationsToLoad := func(afterBatch func(*Observer)) int {
		o := New(Options{Config: state.DefaultConfig()})
		allocations, _ := cost.Allocations(func() {
			for batch := range slices.Chunk(changes, 1000) {
				o.apply(batch)
				afterBatch(o)
			}
		})
		return allocations
	}
	withFrames := allocationsToLoad(func(o *Observer) { o.view() })
	withoutFrames := allocationsToLoad(func(*Observer) {})

	if limit := withoutFrames + 10*topics; withFrames > limit {
		t.Errorf("got %d allocations with frames and %d without, want at most %d", withFrames, withoutFrames, limit)
	}
}

// BenchmarkFirstPicture measures the initial load of 100,000 partitions.
func BenchmarkFirstPicture(b *testing.B) {
	changes := initialChanges(1000)
	b.ReportAllocs()
	for b.Loop() {
		New(Options{Config: state.DefaultConfig()}).apply(changes)
	}
}
