package zkwatch

import (
	"fmt"
	"slices"
	"testing"
)

// A delivery queues a Mirror's changes for the receiver, and drops those that a newer change to the
// same path has superseded. These tests identify each change by its zxid.

func wantZxids(t *testing.T, what string, changes []Change, want ...int64) {
	t.Helper()
	var got []int64
	for _, change := range changes {
		got = append(got, change.Zxid)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("%s: got zxids %v, want %v", what, got, want)
	}
}

// A receiver that falls behind gets the latest change to each path, in order, and every sync status.
func TestSlowReceiverGetsLatestChanges(t *testing.T) {
	const paths, changes = 10, 10000
	stop := make(chan struct{})
	queue := newDelivery(stop)
	for i := range changes {
		queue.post(Change{Path: fmt.Sprintf("/%d", i%paths), Zxid: int64(i)})
		if i == changes/2 {
			queue.post(Change{SyncStatus: Lost})
			queue.post(Change{SyncStatus: Synced})
		}
	}

	go queue.run()
	received := <-queue.out

	var statuses []SyncStatus
	var previousZxid int64
	latestZxid := map[string]int64{}
	for _, change := range received {
		if change.SyncStatus != NoSyncStatus {
			statuses = append(statuses, change.SyncStatus)
			continue
		}
		if change.Zxid < previousZxid {
			t.Errorf("got zxid %d after %d, want ascending order", change.Zxid, previousZxid)
		}
		previousZxid = change.Zxid
		latestZxid[change.Path] = change.Zxid
	}
	for i := range paths {
		path := fmt.Sprintf("/%d", i)
		if got, want := latestZxid[path], int64(changes-paths+i); got != want {
			t.Errorf("%s: got zxid %d, want %d", path, got, want)
		}
	}
	if want := []SyncStatus{Lost, Synced}; !slices.Equal(statuses, want) {
		t.Errorf("got sync statuses %v, want %v", statuses, want)
	}

	// Now that the receiver has caught up, a further change arrives alone.
	queue.post(Change{Path: "/0", Zxid: 20000})
	wantZxids(t, "the next list", <-queue.out, 20000)

	// Stopping closes the channel.
	close(stop)
	for range queue.out {
	}
}

// Changes to new znodes take a fast path that skips the index. They must be superseded all the same.
func TestChangeToNewZnodeIsSuperseded(t *testing.T) {
	const isNew = true
	queue := newDelivery(nil)

	queue.add(Change{Path: "/a", Zxid: 1}, isNew)
	queue.add(Change{Path: "/b", Zxid: 2}, isNew)
	queue.post(Change{Path: "/a", Zxid: 3, Deleted: true})
	queue.add(Change{Path: "/a", Zxid: 4}, isNew)

	wantZxids(t, "pending changes", queue.take(), 2, 4)
}

// With recycling, a list's memory is reused, but not before the receiver has taken the next list.
func TestListsOfChangesAreRecycled(t *testing.T) {
	const rounds = 50
	stop := make(chan struct{})
	defer close(stop)
	queue := newDelivery(stop)
	queue.recycle = true
	go queue.run()

	arrays := map[*Change]bool{} // the distinct arrays behind the lists
	var held []Change
	for zxid := range int64(rounds) {
		queue.post(Change{Path: "/a", Zxid: zxid})
		if zxid > 0 {
			wantZxids(t, "the list that the receiver still holds", held, zxid-1)
		}

		held = <-queue.out
		wantZxids(t, "the new list", held, zxid)
		arrays[&held[0]] = true
	}

	if len(arrays) > rounds/2 {
		t.Errorf("got %d arrays for %d lists, want at most %d", len(arrays), rounds, rounds/2)
	}
}
