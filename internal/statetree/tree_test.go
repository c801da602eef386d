package statetree

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func (w *world) changeAtRandom(r *rand.Rand) {
	for range 12 {
		topic := pick(r, "a", "a-1", "clicks", "orders")
		if !w.KnowsTopic(topic) {
			w.addTopic(topic, 12)
		}
		tp := model.TP(topic, r.Int32N(int32(w.Topic(topic).PartitionCount())))
		pick(r,
			func() { w.PutPartitionState(tp, pick(r, model.PartitionStates...)) },
			func() { w.move(tp, pick[int32](r, 0, 1, 10), pick(r, model.ReplicaStates...)) },
			func() { w.lead(tp, pick[int32](r, model.NoLeader, 0, 2, 10), 1) },
			func() { w.SetReassigning(tp, r.IntN(3) > 0) },
			func() { w.QueueTopicDeletion(topic) },
			func() { w.RemoveTopic(topic) },
		)()
	}
}

// checkRows returns the rows below one, after it has held each list of children against its reverse, count and marks.
func checkRows(t *testing.T, tree *Tree, parent ID) (all []ID) {
	down := slices.Collect(tree.Children(parent))
	var up []ID
	for id := tree.First(parent, Up); id != Root; id = tree.Sibling(id, Up) {
		up = slices.Insert(up, 0, id)
	}
	existing := 0
	hasChanges := false
	for _, id := range down {
		if tree.Has(id) {
			existing++
		}
		hasChanges = hasChanges || tree.Change(id) != Unchanged || tree.HasChangesBelow(id)
		all = slices.Concat(all, []ID{id}, checkRows(t, tree, id))
	}
	if !slices.Equal(down, up) || existing != tree.Len(parent) {
		t.Fatalf("%s counts %d, and has\ndownwards %v\nupwards %v", parent, tree.Len(parent), down, up)
	}
	if parent.hasOwnChildren() && hasChanges != tree.HasChangesBelow(parent) {
		t.Fatalf("%s: changes below: %t, want %t", parent, !hasChanges, hasChanges)
	}
	return all
}

func TestTreeGroupsEachPartitionAndReplicaOnce(t *testing.T) {
	for seed := range uint64(rounds.Of(20, 500)) {
		r := rand.New(rand.NewPCG(seed, 1))
		w := newWorld().after(busy)
		w.changeAtRandom(r)
		step(w)
		w.changeAtRandom(r)
		want := map[ID]bool{}
		for topic := range w.Topics() {
			for n, p := range topic.Partitions() {
				name := model.TP(topic.Name, n).String()
				want[partitionStates.child(p.State.String()).child(name)] = true
				want[leadershipInfo.child(model.LeaderName(p.Leader())).child(name)] = true
				for _, replica := range p.Replicas {
					want[replicaStates.child(replica.State.String()).child(name+"@"+itoa(replica.Broker))] = true
				}
			}
		}
		got := slices.DeleteFunc(checkRows(t, w.tree(), Controller), func(id ID) bool { return !id.inGroupedField() || id == id.Original() })
		slices.Sort(got)
		if !slices.Equal(got, slices.Sorted(maps.Keys(want))) {
			t.Fatalf("seed %d: the groups have %v, want %v", seed, got, want)
		}
	}
}

func TestTreeListsAPinnedRowInItsPlace(t *testing.T) {
	tree := newWorld().after(outage, busy).tree()
	for pinned, above := range map[ID]ID{
		allTopics + "/gone":                           allTopics + "/clicks",
		orders + "/10":                                orders + "/1",
		eventQueue + "/10":                            eventQueue + "/1",
		partitionStates + "/NewPartition":             partitionStates + "/OfflinePartition",
		partitionStates + "/OnlinePartition/orders-0": partitionStates + "/OnlinePartition/clicks-1",
		partitionStates + "/OnlinePartition/gone-0":   partitionStates + "/OnlinePartition/clicks-1",
	} {
		tree.Pinned = pinned
		if tree.Has(pinned) || tree.Sibling(pinned, Up) != above || tree.Sibling(above, Down) != pinned {
			t.Errorf("%s is among %v", pinned, slices.Collect(tree.Children(pinned.Parent())))
		}
	}
}
