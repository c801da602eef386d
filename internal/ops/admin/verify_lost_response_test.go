package admin

import (
	"testing"

	"kstate/internal/zk/server"
)

// If the connection breaks during a write, kstate reads the znodes to find out whether the write was
// applied. These tests cut the connection just before or just after an embedded ZooKeeper
// (server_test.go) applies the write, and check what kstate reports.

func TestLostResponseIsResolvedFromZnodes(t *testing.T) {
	changes := map[string]PlanFunc{
		"create": planSmallTopic("new"),
		"set":    planAddPartitions("t", 3),
		"delete": planControllerMove,
	}
	for name, change := range changes {
		t.Run(name+" not applied", func(t *testing.T) {
			zk := startServer(t, testCluster())
			plan := zk.mustPlan(change)
			zk.cutNextWrite(server.CutBefore)

			checkError(t, zk.execute(plan), "the cluster shows that nothing was written")
		})

		t.Run(name+" applied", func(t *testing.T) {
			zk := startServer(t, testCluster())
			plan := zk.mustPlan(change)
			zk.cutNextWrite(server.CutAfter)

			if err := zk.execute(plan); err != nil {
				t.Errorf("got error %v, want success", err)
			}
		})
	}
}

// The controller may remove a request before kstate can look for it. So a missing request doesn't
// prove that nothing was written.
func TestLostResponseToRequestThatIsMissing(t *testing.T) {
	t.Run("never created", func(t *testing.T) {
		zk := startServer(t, testCluster())
		plan := zk.mustPlan(planDeletion("t"))
		zk.cutNextWrite(server.CutBefore)

		err := mustBeWriteError(t, zk.execute(plan))

		checkContains(t, "reason", err.Why, "the cluster shows that nothing was written")
		if err.Unknown {
			t.Error("the outcome is unknown, want a definite failure")
		}
	})

	t.Run("already removed", func(t *testing.T) {
		zk := startServer(t, testCluster())
		plan := zk.mustPlan(planDeletion("t"))
		zk.cutNextWrite(server.CutAfter)
		zk.beforeReconnect(deleteOp("/admin/delete_topics/t"))

		err := mustBeWriteError(t, zk.execute(plan))

		checkContains(t, "reason", err.Why, "the cluster does not show whether")
		if !err.Unknown {
			t.Error("the failure is definite, want an unknown outcome")
		}
	})
}
