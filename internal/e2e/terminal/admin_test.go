//go:build unix

package terminal_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// These tests change a running cluster from the dashboard of kstate admin. Each change has a plan, a
// confirmation and an outcome. For AnswerDialog, PressAndAwait and the lab's topics, see helpers_test.go.

func TestAdminDashboardMakesChanges(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	cluster, addr := startCluster(t)
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	journal := filepath.Join(t.TempDir(), "session.journal")
	readAuditLog := func() string {
		data, _ := os.ReadFile(auditLog) // a missing log has no records
		return string(data)
	}

	pane := clitest.OpenPane(t, 80, 24, "admin", "--zookeeper", addr, "--audit-log", auditLog, "--journal", journal)
	pane.AwaitHome()
	waitForScreen(pane, "a dashboard that can write", func(screen string) bool {
		canWrite := clitest.ContainsAll("ADMIN", "connected")(screen) && !strings.Contains(screen, "READ-ONLY")
		return canWrite && clitest.GraphCounts(screen)["OnlinePartition"] == labPartitions
	})

	// Plan to delete clicks. Tab shows the exact writes.
	pane.Keys("2")
	waitForText(pane, "clicks", "orders")
	pane.AnswerDialog("D", "Delete a topic", "Enter")
	waitForText(pane, "Confirm", "all records in the topic will be lost", "on cluster "+lab.ClusterID, "type clicks")
	pane.Keys("Tab")
	waitForText(pane, "create /admin/delete_topics/clicks", "only if /brokers/topics/clicks has version 0")

	// Another topic's name doesn't confirm the plan, and Escape cancels it.
	pane.Keys("orders", "Enter")
	waitForText(pane, "Type clicks to confirm.")
	pane.Keys("Escape")
	waitForText(pane, "cancelled: delete topic clicks; nothing was written")
	if cluster.Frame().View.IsQueued("clicks") {
		t.Fatal("clicks is being deleted without confirmation")
	}
	if got := readAuditLog(); got != "" {
		t.Fatalf("got audit records before any confirmation, want none:\n%s", got)
	}

	// Delete clicks.
	pane.AnswerDialog("D", "Delete a topic", "Enter")
	waitForText(pane, "Confirm", "type clicks")
	pane.Keys("clicks", "Enter")
	waitForText(pane, "[4 Step]", "clicks was deleted", "Removed znodes for clicks")
	cluster.Await("clicks is gone", func(f *model.Frame) bool { return !f.View.KnowsTopic("clicks") })
	pane.LeaveDialogs()

	// Create a topic with 2 partitions of 3 replicas.
	pane.AnswerDialog("C", "Create a topic", "new", "Tab", "2", "Tab", "3", "Enter")
	waitForText(pane, "Confirm", "Tested on a copy: no data loss.", "y create", "To step through it")
	pane.Keys("y")
	waitForText(pane, "done: 2 of 2 partitions with a leader")
	cluster.AwaitOnline(6, 17) // partitions, replicas
	pane.LeaveDialogs()

	// The election dialog's second tab is a what-if. A preferred election has nothing to do.
	pane.AnswerDialog("V", "Elect leaders", "2")
	waitForText(pane, "what if broker 1 fails?", "now → after", "L try on a copy")
	pane.LeaveDialogs()
	pane.AnswerDialog("V", "No leaders would change.", "y")
	waitForText(pane, "There is nothing to do.")
	pane.LeaveDialogs()

	// Move the controller.
	oldEpoch := cluster.Frame().Controller.Epoch
	pane.Keys("M")
	waitForText(pane, "Confirm", "move the controller", "y apply")
	pane.Keys("y")
	waitForText(pane, "is the controller again, epoch")
	cluster.Await("the next epoch", func(f *model.Frame) bool { return f.Controller.Epoch == oldEpoch+1 })
	pane.LeaveDialogs()

	// Each of the three changes has left three records: its intent, its outcome and its end.
	pane.Keys("q")
	pane.AwaitExit()
	recorded := readAuditLog()
	if got := strings.Count(recorded, "\n"); got != 9 {
		t.Errorf("got %d audit records, want 9:\n%s", got, recorded)
	}
	if got := strings.Count(recorded, `"stage":"intent"`); got != 3 {
		t.Errorf("got %d intents, want 3:\n%s", got, recorded)
	}
}

// Which writes are folded into one event depends on the pauses between them, so this test doesn't count
// the events. The tests of packages replay and journal do that, with fixed times.
func TestAdminDashboardDrainsAndRestoresBroker(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	cluster := labtest.Start(t, lab.Options{Brokers: 3, ClusterID: "drained-on-the-screen1"})
	cluster.AwaitDefaultTopics()
	addr := cluster.Cluster().Addr()
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	journal := filepath.Join(t.TempDir(), "session.journal")

	observer := clitest.OpenPane(t, 100, 30, "observe", "--zookeeper", addr)
	waitForText(observer, "none since kstate started")
	pane := clitest.OpenPane(t, 80, 24, "admin", "--zookeeper", addr, "--audit-log", auditLog, "--journal", journal)
	waitForText(pane, "ZooKeeper shows no problems")

	// Drain broker 1 from the list of brokers, to which the dashboard then returns.
	pane.PressAndAwait([][]string{
		{"3", "ENDPOINTS"},
		{"V", "6 balance   7 drain"},
		{"7", "y show the plan"},
		{"y", "Confirm", "drain broker 1"},
	})
	pane.ConfirmPlan("y", "changed as planned", "ENDPOINTS")

	// Other views show the drain, and so does a kstate that only observes.
	pane.PressAndAwait([][]string{
		{"1", "broker 1 has been drained since", "f restore"},
		{"4", "Broker 1 drained: 2 leaders moved"},
	})
	waitForText(observer, "reordered: ")

	// Restore the broker's leaderships from the first screen.
	showsBothEvents := []string{"5", "broker 1 restored: 2 leaders moved", "broker 1 drained: 2 leaders moved"}
	pane.PressAndAwait([][]string{
		{"1", "f restore"},
		{"f", "y move"},
		{"y", "changed as planned"},
		showsBothEvents,
	})
	pane.Keys("q")
	pane.AwaitExit()

	// A replay of the session's journal shows the same events.
	replay := clitest.OpenPane(t, 80, 24, "replay", journal)
	replay.AwaitHome()
	replay.PressAndAwait([][]string{showsBothEvents})
}
