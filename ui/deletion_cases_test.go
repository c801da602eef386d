package ui

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// These tests interrupt a topic's deletion in specific ways. They use a deletionChecker, which shows
// one cluster on the controller's dashboard (lab) and on an observer's; see deletion_rig_test.go.
// The topic orders has two partitions, each with replicas on brokers 1 to 3.

// A clusterChange is an argument for deletionChecker.apply.
type clusterChange func(*deletionChecker)

// apply makes the changes in order, and lets both dashboards settle after each.
func (c *deletionChecker) apply(changes ...clusterChange) {
	for _, change := range changes {
		c.withLock(func() { change(c) })
		c.advance(observerSettleTime)
	}
}

func deleteOrders(c *deletionChecker)          { c.cluster.deleteTopic("orders") }
func deleteClicks(c *deletionChecker)          { c.cluster.deleteTopic("clicks") }
func reassignOrders(c *deletionChecker)        { c.startStuckReassignment("orders") }
func rejectNextZnodeDelete(c *deletionChecker) { c.rejectNextWrite(model.OpDelete, "orders") }

func killBroker(id int32) clusterChange {
	return func(c *deletionChecker) { c.cluster.killBroker(id) }
}

func startBroker(id int32) clusterChange {
	return func(c *deletionChecker) { c.cluster.startBroker(id) }
}

func silenceBroker(id int32) clusterChange {
	return func(c *deletionChecker) { c.silent[id] = &backlog{} }
}

func removeZnode(path string) clusterChange {
	return func(c *deletionChecker) { c.cluster.write(server.Delete(path, server.AnyVersion)) }
}

var moveController = removeZnode(model.ControllerPath)

func TestBlockedDeletionNamesBlockerAndFix(t *testing.T) {
	removeStateZnode := removeZnode(model.TopicPartitionStatePath(model.TP("orders", 0)))
	tests := []struct {
		name          string
		changes       []clusterChange
		wantBlocker   string
		wantFixPrefix string
	}{
		{
			name:          "reassignment and silent broker",
			changes:       []clusterChange{reassignOrders, silenceBroker(2), deleteOrders},
			wantBlocker:   "broker 2",
			wantFixPrefix: "restart broker 2",
		},
		{
			name:          "reassignment and dead broker",
			changes:       []clusterChange{reassignOrders, killBroker(3), deleteOrders},
			wantBlocker:   "broker 3",
			wantFixPrefix: "start broker 3",
		},
		{
			name:          "second broker dies after it has responded",
			changes:       []clusterChange{killBroker(3), deleteOrders, killBroker(1)},
			wantBlocker:   "broker 3",
			wantFixPrefix: "start broker 3",
		},
		{
			name:          "new controller waits for both dead brokers",
			changes:       []clusterChange{killBroker(3), deleteOrders, killBroker(1), moveController},
			wantBlocker:   "brokers 1 and 3",
			wantFixPrefix: "start broker",
		},
		{
			name:          "rejected write",
			changes:       []clusterChange{rejectNextZnodeDelete, deleteOrders},
			wantBlocker:   "a new controller (after an error)",
			wantFixPrefix: "move the controller",
		},
		{
			name:          "missing state znode",
			changes:       []clusterChange{removeStateZnode, deleteOrders},
			wantBlocker:   "a missing state znode",
			wantFixPrefix: "move the controller",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newDeletionChecker(t, 0)

				c.apply(tt.changes...)

				c.checkAllViews()
				if c.violations != nil {
					t.Errorf("the views disagree: %q\n%s", c.violations, c.lab.pressKeys("4").text())
				}
				deletion, _ := c.lab.following.Deletion(c.lab.frame, "orders")
				if got := words.BlockersText(deletion.BlockedBy); got != tt.wantBlocker {
					t.Errorf("got blocker %q, want %q", got, tt.wantBlocker)
				}
				fix := facts.BestFix(c.lab.frame, "orders")
				if fix == nil {
					t.Fatalf("got no fix, want %q", tt.wantFixPrefix)
				}
				if got := words.FixTitle(&fix.Remedy); !strings.HasPrefix(got, tt.wantFixPrefix) {
					t.Errorf("got fix %q, want it to start with %q", got, tt.wantFixPrefix)
				}
			})
		})
	}
}

// Looking back, whether in the observer's history or in a replay of its journal, must give the states
// that the observer showed at the time.
func TestPastAndJournalShowWhatObserverShowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newDeletionChecker(t, 0)
		c.apply(killBroker(3))
		withdrawRequest := removeZnode(model.DeleteTopicPath("orders"))
		changes := []clusterChange{deleteOrders, moveController, withdrawRequest, moveController, deleteOrders}
		var shown []*model.Frame // after each change
		for _, change := range changes {
			c.apply(change)
			shown = append(shown, c.observer.frame)
		}
		c.apply(killBroker(4)) // now all of those frames are in the past

		journal, err := replay.Journal(c.journalPath)
		if err != nil {
			t.Fatal(err)
		}
		replayed, err := journal.Load(replay.Span{}, rigHistoryBytes, func(*replay.Entry) bool { return false })
		if err != nil {
			t.Fatal(err)
		}

		for i, f := range shown {
			want := deletionStateOfOrders(f.View)
			for _, latest := range []*model.Frame{c.observer.frame, &replayed.Frame} {
				past := timeline.FrameAt(latest, latest.History, latest.History.After(f.Now-1000))
				if got := deletionStateOfOrders(past.View); got != want {
					t.Errorf("%s, after change %d: got %s, want %s", latest.Mode, i, got, want)
				}
			}
		}

		afterFailover := newScreen(shown[1], 120, 36).pressKeys("4") // the Step view
		checkContains(t, "after the first failover", afterFailover.text(), "? of 6", "Logs may already be gone")
	})
}

func deletionStateOfOrders(view *model.View) string {
	orders := view.Topic("orders")
	return fmt.Sprintf("partitions by state %v, replicas by state %v, queued %t, started %t",
		orders.PartitionCounts, orders.ReplicaCounts,
		view.IsQueued("orders"), view.TopicsWithDeletionStarted.Has("orders"))
}

// Each case falsifies a part of the observer's frame, which an oracle must notice.
func TestEachOracleOfDeletionsCanFail(t *testing.T) {
	tests := []struct {
		falsify       func(f *model.Frame)
		wantViolation string
	}{
		{
			falsify:       func(f *model.Frame) { f.View = f.Attention.View }, // without the inferred states
			wantViolation: "differ on orders",
		},
		{
			falsify:       func(f *model.Frame) { f.Explanation.State = "not-deleting" },
			wantViolation: "is in the queue: true, but Why says",
		},
		{
			falsify:       func(f *model.Frame) { f.Attention.Concerns = nil },
			wantViolation: "blocked on Home: false",
		},
		{
			falsify:       func(f *model.Frame) { f.Explanation.BlockedBy = []string{"broker:3", "reassignment:orders-0"} },
			wantViolation: "and Why for",
		},
	}
	synctest.Test(t, func(t *testing.T) {
		c := newDeletionChecker(t, 0)
		c.apply(killBroker(3), deleteOrders)
		c.askWhy(words.TopicSubject("orders"))
		correct := c.observer.frame

		for _, tt := range tests {
			f := *correct
			f.Explanation = new(*f.Explanation)
			f.Attention = new(*f.Attention)
			tt.falsify(&f)
			c.observer.setFrame(&f)

			c.violations = nil
			c.compareDashboards("orders", c.readDeletion(c.lab, "orders"), c.readDeletion(c.observer, "orders"))

			checkContains(t, "the violations", strings.Join(c.violations, "\n"), tt.wantViolation)
		}
	})
}

func TestObserverDoesNotBlameIgnoredReassignment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newDeletionChecker(t, 0)

		c.apply(reassignOrders, silenceBroker(2), deleteOrders, killBroker(2), startBroker(2))

		c.checkAllViews()
		if c.violations != nil {
			t.Errorf("the views disagree: %q\n%s", c.violations, c.observer.text())
		}
		deletion, _ := c.observer.following.Deletion(c.observer.frame, "orders")
		checkContains(t, "the observer's blockers", words.BlockersText(deletion.BlockedBy), "a broker's response")
	})
}

// The controller ignores an edit of the replica lists, so it keeps waiting, and logs no error.
func TestObserverKeepsDeletionBlockedAfterDeadBrokerIsEditedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newDeletionChecker(t, 0)
		editOutBroker3 := func(c *deletionChecker) {
			assignment := `{"version":1,"partitions":{"0":[1,2],"1":[2,1]}}`
			c.cluster.write(server.Set(model.TopicPath("orders"), []byte(assignment), server.AnyVersion))
		}

		c.apply(killBroker(3), deleteOrders, editOutBroker3)

		deletion, _ := c.observer.following.Deletion(c.observer.frame, "orders")
		if deletion.BlockedBy == nil || deletion.BlockedBy.Other != "a new controller" {
			t.Errorf("the deletion waits for %+v, want a new controller:\n%s", deletion.BlockedBy, c.observer.text())
		}
	})
}

// To an observer, the removal of a state znode just before the request looks like the end of a quick deletion.
func TestObserverCountsReplicasThatNewControllerDeletesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newDeletionChecker(t, 0)
		removeStateZnode := removeZnode(model.TopicPartitionStatePath(model.TP("clicks", 0)))

		c.withLock(func() { removeStateZnode(c) }) // unlike apply, this lets no time pass
		c.apply(deleteClicks, moveController)

		deletion, _ := c.observer.following.Deletion(c.observer.frame, "clicks")
		if deleted, total := deletion.Progress(); deleted != 2 || total != 2 {
			t.Errorf("got %d of %d replicas deleted, want 2 of 2", deleted, total)
		}
	})
}

func TestTruncatedDeletionQueueNamesKeyForFullList(t *testing.T) {
	cluster := sampleCluster()
	for _, topic := range []string{"a", "b", "c"} {
		addTopic(cluster, topic, []int32{1})
		cluster.QueueTopicDeletion(topic)
	}
	s := newScreen(frameWithCluster(cluster), 120, 36)

	checkContains(t, "Home", s.text(), "1 more; press 4")
	checkContains(t, "Step", s.pressKeys("4").text(), "2 of 3 topics; press 4 for all")
	checkContains(t, "the full queue", s.pressKeys("4").text(), "─ 3 topics")
}
