package statetree

// These tests cover the tree's structure and navigation. For the cluster of fixture_test.go, part of the
// tree looks like this. A row's ID is its path.
//
//	Controller
//	  allTopics
//	    clicks, orders                  topics
//	      0, 1                          partitions
//	        1, 2                        replicas, by broker
//	  partitionStates
//	    OnlinePartition                 a group
//	      clicks-0, ..., orders-1       aliases, which repeat rows from allTopics
//	  replicaStates, partitionLeadershipInfo: more groups of aliases
//	  event queue
//	    0, 1                            entries (after makeBusy)

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/util/text"
	"kstate/model"
)

// The tree repeats each partition under its state and its leader, and each replica under its state.
// On random clusters, these groups must hold exactly one such alias for each.
func TestTreeGroupsEachPartitionAndReplicaOnce(t *testing.T) {
	for seed := range uint64(rounds.Of(20, 500)) {
		r := rand.New(rand.NewPCG(seed, 1))

		// The tree compares the states before and after the last step, so randomize both.
		f := newFixture(makeBusy)
		f.changeAtRandom(r)
		beginStep(f)
		f.changeAtRandom(r)
		tree := f.tree()

		checkTreeIsConsistent(t, tree, Controller)
		got := aliasesInGroups(tree)
		if want := wantAliases(f); !slices.Equal(got, want) {
			t.Fatalf("seed %d: got aliases %v, want %v", seed, got, want)
		}
	}
}

// aliasesInGroups returns the sorted IDs of all rows below the groups, at any depth.
func aliasesInGroups(tree *Tree) []ID {
	var aliases []ID
	for field := range tree.Children(Controller) {
		for row := range tree.Children(field) {
			if row.IsGroup() {
				aliases = append(aliases, descendantsOf(tree, row)...)
			}
		}
	}
	slices.Sort(aliases)
	return aliases
}

func descendantsOf(tree *Tree, parent ID) []ID {
	var rows []ID
	for child := range tree.Children(parent) {
		rows = append(rows, child)
		rows = append(rows, descendantsOf(tree, child)...)
	}
	return rows
}

// wantAliases returns the sorted IDs of the rows that the groups should have, such as
//
//	Controller/partitionStates/OnlinePartition/orders-0
//	Controller/partitionLeadershipInfo/1/orders-0
//	Controller/replicaStates/OnlineReplica/orders-0@2
func wantAliases(f *fixture) []ID {
	want := map[ID]bool{}
	for topic := range f.Topics() {
		for n, p := range topic.Partitions() {
			name := model.TP(topic.Name, n).String()
			stateGroup := partitionStates.child(p.State.String())
			leaderGroup := leadershipInfo.child(model.LeaderName(p.Leader()))
			want[stateGroup.child(name)] = true
			want[leaderGroup.child(name)] = true

			for _, replica := range p.Replicas {
				replicaGroup := replicaStates.child(replica.State.String())
				want[replicaGroup.child(name+"@"+text.Itoa(replica.Broker))] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(want))
}

// changeAtRandom makes random changes to the controller's state. Its values are chosen to be hard to
// sort: the topic a-1 looks like a partition of a, and numbers from 10 on sort differently as text.
func (f *fixture) changeAtRandom(r *rand.Rand) {
	const changes, partitionsOfNewTopic = 12, 12
	for range changes {
		topic := pickOne(r, "a", "a-1", "clicks", "orders")
		if !f.KnowsTopic(topic) {
			f.addTopic(topic, partitionsOfNewTopic)
		}
		partitions := int32(f.Topic(topic).PartitionCount())
		tp := model.TP(topic, r.Int32N(partitions))

		switch r.IntN(6) {
		case 0:
			f.PutPartitionState(tp, pickOne(r, model.PartitionStates...))
		case 1:
			broker := pickOne[int32](r, 0, 1, 10)
			f.setReplicaState(tp, broker, pickOne(r, model.ReplicaStates...))
		case 2:
			leader := pickOne[int32](r, model.NoLeader, 0, 2, 10)
			f.setLeaderAndISR(tp, leader, []int32{1})
		case 3:
			reassigning := pickOne(r, false, true, true)
			f.SetReassigning(tp, reassigning)
		case 4:
			f.QueueTopicDeletion(topic)
		case 5:
			f.RemoveTopic(topic)
		}
	}
}

func pickOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// checkTreeIsConsistent checks that the tree's methods agree about parent and each of its descendants.
func checkTreeIsConsistent(t *testing.T, tree *Tree, parent ID) {
	children := slices.Collect(tree.Children(parent))
	checkWalkingUp(t, tree, parent, children)
	checkLen(t, tree, parent, children)
	checkHasChangesBelow(t, tree, parent, children)

	for _, child := range children {
		checkTreeIsConsistent(t, tree, child)
	}
}

// checkWalkingUp checks that walking up from the last child visits the children in reverse.
func checkWalkingUp(t *testing.T, tree *Tree, parent ID, children []ID) {
	var walked []ID
	for id := tree.First(parent, Up); id != noRow; id = tree.Sibling(id, Up) {
		walked = append(walked, id)
	}
	slices.Reverse(walked)
	if !slices.Equal(walked, children) {
		t.Fatalf("walking up through the children of %s: got %v (reversed), want %v", parent, walked, children)
	}
}

// checkLen checks that Len counts the children that exist. Removed rows are listed, but not counted.
func checkLen(t *testing.T, tree *Tree, parent ID, children []ID) {
	want := 0
	for _, id := range children {
		if tree.Has(id) {
			want++
		}
	}
	if got := tree.Len(parent); got != want {
		t.Fatalf("Len(%s) = %d, want %d; its children are %v", parent, got, want, children)
	}
}

func checkHasChangesBelow(t *testing.T, tree *Tree, parent ID, children []ID) {
	if !parent.hasOwnChildren() {
		return // its children are aliases or list entries, which the tree doesn't compare with earlier ones
	}
	want := slices.ContainsFunc(children, func(id ID) bool {
		return tree.Change(id) != Unchanged || tree.HasChangesBelow(id)
	})
	if got := tree.HasChangesBelow(parent); got != want {
		t.Fatalf("HasChangesBelow(%s) = %t, want %t", parent, got, want)
	}
}

// The pinned row is listed even if it doesn't exist, so that the cursor can stay on it.
func TestTreeListsPinnedRowInOrder(t *testing.T) {
	tree := newTree(failBroker1, makeBusy) // orders-0 is offline, and the other partitions are online

	tests := []struct {
		name      string
		pinned    ID
		wantAbove ID
	}{
		{"topics sort by name", topicRow("gone"), topicRow("clicks")},
		{"partitions sort by number", partitionRow("orders", 10), partitionRow("orders", 1)},
		{"queue entries sort by number", entryOf(eventQueue, 10), entryOf(eventQueue, 1)},
		{"offline state comes before new", partitionStates + "/NewPartition", offlinePartitions},
		{"partition that is in another group", onlinePartitions + "/orders-0", onlinePartitions + "/clicks-1"},
		{"partition of an unknown topic", onlinePartitions + "/gone-0", onlinePartitions + "/clicks-1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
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
		})
	}
}
