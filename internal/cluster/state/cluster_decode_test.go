package state

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/znode"
)

// These tests limit the memory that it takes to decode a large cluster.

func TestDecodingSmallTopicsAllocatesLittle(t *testing.T) {
	const topics = 1000
	snap := NewSnapshot("")
	for i := range topics {
		addSmallTopic(snap, i)
	}

	var s *Cluster
	objects, _ := cost.Allocations(func() { s = ClusterOf(snap) })
	if limit := 40 * topics; objects > limit {
		t.Errorf("decoding %d topics: got %d allocations, want at most %d", topics, objects, limit)
	}

	objects, _ = cost.Allocations(func() {
		s.Fork()
		s.Health()
	})
	if limit := 50; objects > limit {
		t.Errorf("Fork and Health: got %d allocations, want at most %d", objects, limit)
	}
}

// addSmallTopic adds topic number i, with two partitions and an empty config.
func addSmallTopic(snap *Snapshot, i int) {
	name := fmt.Sprintf("orders-%04d", i)
	replicas := model.ReplicaAssignment{Replicas: []int32{1, 2, 3}}
	leadership := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: replicas.Replicas}}
	topic := znode.TopicAssignment{
		ID: model.Uuid{1, byte(i >> 8), byte(i)},
		Partitions: []znode.PartitionAssignment{
			{Partition: 0, ReplicaAssignment: replicas},
			{Partition: 1, ReplicaAssignment: replicas},
		},
	}

	snap.Apply(model.Znode{Path: znode.TopicPath(name), Data: znode.EncodeTopic(topic)})
	snap.Apply(model.Znode{Path: znode.TopicConfigPath(name), Data: znode.EncodeConfig(nil)})
	for _, p := range topic.Partitions {
		path := znode.TopicPartitionStatePath(model.TP(name, p.Partition))
		snap.Apply(model.Znode{Path: path, Data: znode.EncodePartitionState(leadership)})
	}
}

// 100,000 partitions should stay below 300 MB. The garbage collector may let the heap double, so the
// live heap must stay below 140 MB.
func TestLargeClusterRetainsLittleMemory(t *testing.T) {
	const partitionsPerTopic = 100
	topics := rounds.Of(100, 1000)
	partitions := topics * partitionsPerTopic
	text := LargeTree(t, topics, partitionsPerTopic)

	before := liveHeapMB()
	file := mustLoad(t, text)
	s := ClusterOf(file.Snapshot())
	retained := liveHeapMB() - before

	checkEqual(t, "online partitions", s.View().PartitionCounts[model.OnlinePartition], partitions)
	checkEqual(t, "online replicas", s.View().ReplicaCounts[model.OnlineReplica], 3*partitions)
	if limit := 140 * partitions / 100_000; retained > limit {
		t.Errorf("file and cluster of %d partitions: got %d MB, want at most %d MB", partitions, retained, limit)
	}
	runtime.KeepAlive(file)
}

// liveHeapMB returns the memory in use after a garbage collection.
func liveHeapMB() int {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc >> 20)
}

// LargeTree returns the text of a tree file with 12 brokers and the given numbers of topics and of
// partitions per topic. Each partition has three replicas. It is exported for report_test.go.
func LargeTree(t testing.TB, topics, partitions int) string {
	t.Helper()
	const brokers = 12
	file := &File{Config: DefaultConfig()}
	add := func(z Znode) {
		z.Czxid = int64(len(file.Znodes))
		file.Znodes = append(file.Znodes, z)
	}

	for id := int32(1); id <= brokers; id++ {
		add(Znode{Path: znode.BrokerIDPath(id), Data: encodeRegistration("h", id), Ephemeral: true})
	}
	for i := range int32(topics) {
		name := fmt.Sprintf("topic-%05d", i)
		var topic znode.TopicAssignment
		for n := range int32(partitions) {
			replicas := []int32{(i+n)%brokers + 1, (i+n+1)%brokers + 1, (i+n+2)%brokers + 1}
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})

			tp := model.TP(name, n)
			state := znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr: model.LeaderAndIsr{Leader: replicas[0], ISR: replicas, LeaderEpoch: n},
			})
			add(Znode{Path: znode.TopicPartitionPath(tp)})
			add(Znode{Path: znode.TopicPartitionStatePath(tp), Data: state})
		}
		add(Znode{Path: znode.TopicPath(name), Data: znode.EncodeTopic(topic)})
	}

	slices.SortFunc(file.Znodes, func(a, b Znode) int { return strings.Compare(a.Path, b.Path) })
	return mustWrite(t, file)
}
