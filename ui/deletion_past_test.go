package ui

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// An observer watches ZooKeeper while the deletion of orders, which has six replicas, is interrupted (see
// deletion_cases_test.go). Looking back, whether in the observer's history or in a replay of its journal,
// must give the states that it showed at the time.
func TestPastAndJournalShowWhatObserverShowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScriptedDeletionChecker(t)
		frameAfter := func(change clusterChange) *frame.Frame {
			c.apply(change)
			return c.observer.frame
		}

		c.apply(killBroker(3)) // this blocks the deletion
		requested := frameAfter(deleteOrders)
		failedOver := frameAfter(moveController)
		withdrawn := frameAfter(removeZnode(znode.DeleteTopicPath("orders")))
		failedOverAgain := frameAfter(moveController)
		requestedAgain := frameAfter(deleteOrders)
		live := frameAfter(killBroker(4)) // now all of the other frames are in the past
		replayed := replayWholeJournal(t, c.journalPath)

		for i, shown := range []*frame.Frame{requested, failedOver, withdrawn, failedOverAgain, requestedAgain} {
			want := deletionStateOfOrders(shown.View)
			for _, latest := range []*frame.Frame{live, replayed} {
				if got := deletionStateOfOrders(lookBackTo(latest, shown)); got != want {
					t.Errorf("%s, after change %d: got %s, want %s", latest.Mode, i, got, want)
				}
			}
		}

		// After a failover, it is unknown how many replicas the old controller has deleted.
		stepView := newScreen(failedOver, 120, 36).openPage("Step")
		checkContains(t, "after the first failover", stepView.text(), "? of 6", "Logs may already be gone")
	})
}

// replayWholeJournal returns the frame at the end of a journal.
func replayWholeJournal(t *testing.T, path string) *frame.Frame {
	t.Helper()
	journal, err := replay.OpenJournalOrBundle(userfile.Path(path))
	if err != nil {
		t.Fatal(err)
	}
	noPreferredStart := func(*replay.Entry) bool { return false }
	loaded, err := journal.Load(replay.Span{}, rigHistoryBytes, noPreferredStart)
	if err != nil {
		t.Fatal(err)
	}
	return &loaded.Frame
}

// lookBackTo reconstructs the cluster's state from the history of latest, as of a second before an earlier
// frame. The cluster had long settled by then, and the next change had not begun.
func lookBackTo(latest, earlier *frame.Frame) *model.View {
	nextRecord := latest.History.After(earlier.Now - time.Second.Milliseconds())
	return timeline.FrameAt(latest, latest.History, nextRecord).View
}

func deletionStateOfOrders(view *model.View) string {
	orders := view.Topic("orders")
	return fmt.Sprintf("partitions by state %v, replicas by state %v, queued %t, started %t",
		orders.PartitionCounts, orders.ReplicaCounts,
		view.IsQueued("orders"), view.TopicsWithDeletionStarted.Has("orders"))
}
