package ui

import (
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// These tests interrupt a topic's deletion in specific ways. They use a deletionChecker, which shows
// one cluster on the controller's dashboard (lab) and on an observer's; see deletion_rig_test.go.
// The topic orders has two partitions, each with replicas on brokers 1 to 3. The topic clicks has one
// partition with two replicas.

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

// silenceBroker keeps a broker registered, but stops its responses.
func silenceBroker(id int32) clusterChange {
	return func(c *deletionChecker) { c.silent[id] = &backlog{} }
}

func removeZnode(path string) clusterChange {
	return func(c *deletionChecker) { c.cluster.write(server.Delete(path, server.AnyVersion)) }
}

var moveController = removeZnode(znode.ControllerPath)

// deletionOf returns a topic's row in the dashboard's deletion queue.
func (s *manualScreen) deletionOf(topic string) *story.Deletion {
	deletion, _ := s.index.Deletion(s.frame, topic)
	return &deletion
}

func TestBlockedDeletionNamesBlockerAndFix(t *testing.T) {
	removeStateZnode := removeZnode(znode.TopicPartitionStatePath(model.TP("orders", 0)))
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
				c := newScriptedDeletionChecker(t)

				c.apply(tt.changes...)

				c.checkAllViews()
				if c.violations != nil {
					t.Errorf("the views disagree: %q\n%s", c.violations, c.lab.openPage("Step").text())
				}
				deletion := c.lab.deletionOf("orders")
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

// A reassignment of orders is stuck, but the controller has begun the deletion without waiting for it. All
// brokers are up in the end, so the observer must conclude that a response is missing.
func TestObserverDoesNotBlameIgnoredReassignment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScriptedDeletionChecker(t)

		c.apply(reassignOrders, silenceBroker(2), deleteOrders)
		c.apply(killBroker(2), startBroker(2)) // it is still silent after this restart

		c.checkAllViews()
		if c.violations != nil {
			t.Errorf("the views disagree: %q\n%s", c.violations, c.observer.text())
		}
		deletion := c.observer.deletionOf("orders")
		checkContains(t, "the observer's blockers", words.BlockersText(deletion.BlockedBy), "a broker's response")
	})
}

// The controller ignores an edit of the replica lists, so it keeps waiting for broker 3. Only a new controller
// would read the edit, so that is the blocker. Nothing has failed, so it must not say "(after an error)".
func TestObserverKeepsDeletionBlockedAfterDeadBrokerIsEditedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScriptedDeletionChecker(t)
		editOutBroker3 := func(c *deletionChecker) {
			assignment := `{"version":1,"partitions":{"0":[1,2],"1":[2,1]}}`
			c.cluster.write(server.Set(znode.TopicPath("orders"), []byte(assignment), server.AnyVersion))
		}

		c.apply(killBroker(3), deleteOrders, editOutBroker3)

		deletion := c.observer.deletionOf("orders")
		if deletion.BlockedBy == nil || deletion.BlockedBy.Other != "a new controller" {
			t.Errorf("the deletion waits for %+v, want a new controller:\n%s", deletion.BlockedBy, c.observer.text())
		}
	})
}

// To an observer, the removal of a state znode just before the request looks like the end of a quick deletion.
// In fact the deletion is stuck until a new controller deletes both replicas of clicks, which must be counted.
func TestObserverCountsReplicasThatNewControllerDeletesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScriptedDeletionChecker(t)
		removeStateZnode := removeZnode(znode.TopicPartitionStatePath(model.TP("clicks", 0)))

		c.withLock(func() { removeStateZnode(c) }) // unlike apply, this lets no time pass
		c.apply(deleteClicks, moveController)

		deletion := c.observer.deletionOf("clicks")
		if deleted, total := deletion.Progress(); deleted != 2 || total != 2 {
			t.Errorf("got %d of %d replicas deleted, want 2 of 2", deleted, total)
		}
	})
}
