package state

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/internal/util/cow"
	"kstate/model"
)

// A Cluster updates its conclusions incrementally, one znode at a time. They must depend only on the
// resulting znodes, and not on the history. The test applies random changes to one cluster, and only
// the final znodes, in random order, to another. See cluster_random_znodes_test.go for the changes.
func TestClusterDependsOnlyOnFinalZnodes(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		cluster := NewCluster(DefaultConfig())
		finalZnodes := map[string]model.Znode{}
		var frozenViews []frozenView
		for range rapid.IntRange(1, 80).Draw(t, "changes") {
			z := drawZnode(t)
			cluster.Apply(z)
			if z.Missing {
				delete(finalZnodes, z.Path)
			} else {
				finalZnodes[z.Path] = z
			}

			if drawOneIn(t, 10, "freeze") {
				view := cluster.Freeze()
				frozenViews = append(frozenViews, frozenView{view: view, asFrozen: *view})
			}
			checkStateCounts(t, cluster.View())
		}
		paths := slices.Sorted(maps.Keys(finalZnodes))

		fresh := NewCluster(DefaultConfig())
		for _, path := range rapid.Permutation(paths).Draw(t, "order") {
			fresh.Apply(finalZnodes[path])
		}
		if got, want := dumpCluster(cluster), dumpCluster(fresh); got != want {
			t.Fatalf("change by change, got:\n%s\nwant, as from the final znodes:\n%s", got, want)
		}

		// Later changes must not have affected the frozen views.
		for _, frozen := range frozenViews {
			frozen.checkUnchanged(t)
		}

		// Removing every znode must leave nothing behind.
		for _, path := range paths {
			cluster.Apply(model.Znode{Path: path, Missing: true})
		}
		checkClusterIsEmpty(t, cluster)
	})
}

// A frozenView is a result of Cluster.Freeze, with a shallow copy that keeps its original counts.
type frozenView struct {
	view     *model.View
	asFrozen model.View
}

func (f frozenView) checkUnchanged(t *rapid.T) {
	if got, want := f.view.PartitionCounts, f.asFrozen.PartitionCounts; got != want {
		t.Fatalf("partition counts of a frozen view: got %v, want %v", got, want)
	}
	if got, want := f.view.ReplicaCounts, f.asFrozen.ReplicaCounts; got != want {
		t.Fatalf("replica counts of a frozen view: got %v, want %v", got, want)
	}
	checkStateCounts(t, f.view)
}

// checkStateCounts compares a view's running totals for each state with a recount.
func checkStateCounts(t *rapid.T, view *model.View) {
	var recount model.View
	for topic := range view.Topics() {
		for _, p := range topic.Partitions() {
			recount.PartitionCounts[p.State]++
			for _, replica := range p.Replicas {
				recount.ReplicaCounts[replica.State]++
			}
		}
	}

	if view.PartitionCounts != recount.PartitionCounts {
		t.Fatalf("partition counts: got %v, want %v", view.PartitionCounts, recount.PartitionCounts)
	}
	if view.ReplicaCounts != recount.ReplicaCounts {
		t.Fatalf("replica counts: got %v, want %v", view.ReplicaCounts, recount.ReplicaCounts)
	}
}

func checkClusterIsEmpty(t *rapid.T, cluster *Cluster) {
	leftovers := map[string]int{
		"topics in the view": cluster.View().TopicCount,
		"topic entries":      cow.Len(&cluster.topics),
		"hosts or leaders":   len(cluster.View().HostsOrLeaders()),
		"serving brokers":    len(cluster.serving),
		"raw znodes":         cow.Len(&cluster.rawZnodes),
		"znode errors":       len(cluster.znodeErrors),
		"unreadable znodes":  cluster.unreadableCount,
	}
	for what, n := range leftovers {
		if n != 0 {
			t.Fatalf("after removing all znodes: got %d %s, want none", n, what)
		}
	}
}
