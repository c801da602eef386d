package znodes

import (
	"testing"

	"kstate/model"
)

func TestWatchesFireOnce(t *testing.T) {
	// The generations of the tree to which the watches belong, before and after it is forked.
	const genBeforeFork, genAfterFork = 0, 1

	var watches Watches
	checkFire := func(gen uint64, path string, event model.WatchKind, want bool) {
		t.Helper()
		if got := watches.Fire(gen, path, event); got != want {
			t.Errorf("Fire(%s, %v) = %v, want %v", path, event, got, want)
		}
	}
	watches.Add(genBeforeFork, "/a", model.OpExists)
	watches.Add(genBeforeFork, "/a", model.OpChildren)

	// A new child fires only the parent's child watch, and only once.
	checkFire(genBeforeFork, "/a/b", model.NodeCreated, false)
	checkFire(genBeforeFork, "/a", model.NodeChildrenChanged, true)
	checkFire(genBeforeFork, "/a", model.NodeChildrenChanged, false)
	if watches.Watching("/a", model.OpChildren) {
		t.Error("the child watch is still set, want it removed after it has fired")
	}
	if !watches.Watching("/a", model.OpGet) {
		t.Error("the data watch is gone, want it kept")
	}

	// A deletion fires both watches at once, but leaves those of a fork alone.
	watches.Add(genBeforeFork, "/a", model.OpChildren)
	fork := watches
	checkFire(genAfterFork, "/a", model.NodeDeleted, true)
	checkFire(genAfterFork, "/a", model.NodeDeleted, false)
	if !fork.Watching("/a", model.OpChildren) {
		t.Error("the fork's child watch is gone, want it kept")
	}
}
