package observe

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/zkwatch"
)

// firstPicture is what a mirror delivers of topics with 100 partitions.
func firstPicture(topics int) (changes []zkwatch.Change) {
	for i := range topics {
		name, a := fmt.Sprint("t", i), model.TopicAssignment{Version: 2}
		var states []zkwatch.Change
		for n := range int32(100) {
			tp, ids := model.TP(name, n), []int32{n % 30, (n + 1) % 30, (n + 2) % 30}
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: ids}})
			data := model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: ids[0], ISR: ids}})
			states = append(states, zkwatch.Change{Path: model.TopicPartitionPath(tp)}, zkwatch.Change{Path: model.TopicPartitionStatePath(tp), Data: data})
		}
		changes = append(append(changes, zkwatch.Change{Path: model.TopicPath(name), Data: model.EncodeTopic(a)}), states...)
	}
	return append(changes, zkwatch.Change{Mark: zkwatch.Synced})
}

// The findings get their cluster from the observer's, as in Observer.Decode.
func TestWhatTheFirstPictureCosts(t *testing.T) {
	const topics, partitions = 50, 5000
	changes, o := firstPicture(topics), New(Options{Config: state.DefaultConfig()})
	loading, _ := cost.Allocations(func() { o.apply(changes) })
	sharing, _ := cost.Allocations(func() { o.cluster.Fork().MoveTo(&o.tree, state.SnapshotOf(o.tree, nil)) })
	t.Logf("%d allocations to load %d partitions, %d to share them", loading, partitions, sharing)
	if loading > 9*partitions || sharing > 10*topics || o.cluster.View().PartitionCount() != partitions {
		t.Error("that is too many")
	}
}

// Frames while the tree is read don't make the survey copy its partitions.
func TestFramesDoNotMakeLoadingDearer(t *testing.T) {
	const topics = 50
	changes := firstPicture(topics)
	slices.SortStableFunc(changes[:len(changes)-1], func(a, b zkwatch.Change) int { return strings.Count(a.Path, "/") - strings.Count(b.Path, "/") })
	load := func(between func(*Observer)) int {
		o := New(Options{Config: state.DefaultConfig()})
		objects, _ := cost.Allocations(func() {
			for part := range slices.Chunk(changes, 1000) {
				o.apply(part)
				between(o)
			}
		})
		return objects
	}
	if with, without := load(func(o *Observer) { o.view() }), load(func(*Observer) {}); with > without+10*topics {
		t.Errorf("%d allocations with frames, %d without", with, without)
	}
}

func BenchmarkFirstPicture(b *testing.B) {
	changes := firstPicture(1000)
	b.ReportAllocs()
	for b.Loop() {
		New(Options{Config: state.DefaultConfig()}).apply(changes)
	}
}
