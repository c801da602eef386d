package statetree

// These tests cover the tree's structure and navigation. The cluster and the changes to it, such as
// makeBusy, are defined in fixture_test.go.

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// The tree repeats each partition under its state and its leader, and each replica under its state.
// On random clusters, these groups must hold exactly one such alias for each.
func TestTreeGroupsEachPartitionAndReplicaOnce(t *testing.T) {
	for seed := range uint64(rounds.Of(20, 500)) {
		r := rand.New(rand.NewPCG(seed, 1))
		f := newFixture(makeBusy)
		f.changeAtRandom(r)
		beginStep(f)
		f.changeAtRandom(r)

		var got []ID
		for _, id := range checkSubtree(t, f.tree(), Controller) {
			if id.inGroupedField() && id != id.Original() { // an alias, and not the group itself
				got = append(got, id)
			}
		}
		slices.Sort(got)

		if want := wantAliases(f); !slices.Equal(got, want) {
			t.Fatalf("seed %d: got aliases %v, want %v", seed, got, want)
		}
	}
}

// wantAliases returns the sorted IDs of the rows that the groups should have.
func wantAliases(f *fixture) []ID {
	want := map[ID]bool{}
	for topic := range f.Topics() {
		for n, p := range topic.Partitions() {
			name := model.TP(topic.Name, n).String()
			want[partitionStates.child(p.State.String()).child(name)] = true
			want[leadershipInfo.child(model.LeaderName(p.Leader())).child(name)] = true
			for _, replica := range p.Replicas {
				want[replicaStates.child(replica.State.String()).child(name+"@"+itoa(replica.Broker))] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(want))
}

// changeAtRandom makes a dozen random changes to the controller's state.
func (f *fixture) changeAtRandom(r *rand.Rand) {
	for range 12 {
		topic := pickOne(r, "a", "a-1", "clicks", "orders")
		if !f.KnowsTopic(topic) {
			f.addTopic(topic, 12)
		}
		tp := model.TP(topic, r.Int32N(int32(f.Topic(topic).PartitionCount())))

		switch r.IntN(6) {
		case 0:
			f.PutPartitionState(tp, pickOne(r, model.PartitionStates...))
		case 1:
			f.setReplicaState(tp, pickOne[int32](r, 0, 1, 10), pickOne(r, model.ReplicaStates...))
		case 2:
			f.setLeaderAndISR(tp, pickOne[int32](r, model.NoLeader, 0, 2, 10), []int32{1})
		case 3:
			f.SetReassigning(tp, r.IntN(3) > 0)
		case 4:
			f.QueueTopicDeletion(topic)
		case 5:
			f.RemoveTopic(topic)
		}
	}
}

func pickOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// checkSubtree checks that the tree's methods agree about parent and each of its descendants. It
// returns the descendants.
func checkSubtree(t *testing.T, tree *Tree, parent ID) (descendants []ID) {
	children := slices.Collect(tree.Children(parent))

	// Walking up from the last child visits the same rows.
	var walked []ID
	for id := tree.First(parent, Up); id != Root; id = tree.Sibling(id, Up) {
		walked = append(walked, id)
	}
	slices.Reverse(walked)
	if !slices.Equal(walked, children) {
		t.Fatalf("walking up through the children of %s: got %v (reversed), want %v", parent, walked, children)
	}

	// Len doesn't count removed rows, although they are still listed.
	wantLen := 0
	for _, id := range children {
		if tree.Has(id) {
			wantLen++
		}
		descendants = append(descendants, id)
		descendants = append(descendants, checkSubtree(t, tree, id)...)
	}
	if got := tree.Len(parent); got != wantLen {
		t.Fatalf("Len(%s) = %d, want %d; its children are %v", parent, got, wantLen, children)
	}

	wantChangesBelow := slices.ContainsFunc(children, func(id ID) bool {
		return tree.Change(id) != Unchanged || tree.HasChangesBelow(id)
	})
	if parent.hasOwnChildren() && tree.HasChangesBelow(parent) != wantChangesBelow {
		t.Fatalf("HasChangesBelow(%s) = %t, want %t", parent, !wantChangesBelow, wantChangesBelow)
	}
	return descendants
}

// The pinned row is listed even if it doesn't exist, so that the cursor can stay on it.
func TestTreeListsPinnedRowInOrder(t *testing.T) {
	const online = partitionStates + "/OnlinePartition"
	tests := []struct{ pinned, wantAbove ID }{
		{allTopics + "/gone", allTopics + "/clicks"},
		{ordersRow + "/10", ordersRow + "/1"},
		{eventQueue + "/10", eventQueue + "/1"},
		{partitionStates + "/NewPartition", partitionStates + "/OfflinePartition"},
		{online + "/orders-0", online + "/clicks-1"},
		{online + "/gone-0", online + "/clicks-1"},
	}
	tree := newTree(failBroker1, makeBusy)
	for _, tt := range tests {
		tree.Pinned = tt.pinned

		if tree.Has(tt.pinned) {
			t.Errorf("Has(%s) = true, want false", tt.pinned)
		}
		if got := tree.Sibling(tt.pinned, Up); got != tt.wantAbove {
			t.Errorf("row above %s: got %s, want %s", tt.pinned, got, tt.wantAbove)
		}
		if got := tree.Sibling(tt.wantAbove, Down); got != tt.pinned {
			t.Errorf("row below %s: got %s, want %s", tt.wantAbove, got, tt.pinned)
		}
	}
}
