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
	"kstate/model/frame"
)

// These tests change a running cluster from the dashboard of kstate admin, which runs in a tmux pane. Each
// change has a plan, a confirmation and an outcome. The cluster has brokers 1 to 3, and its topics include
// clicks and orders. press(pane, keys...).waitFor(texts...) types keys, and waits for texts on the screen.

func TestAdminDashboardMakesChanges(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	cluster, addr := startCluster(t)
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	journal := filepath.Join(t.TempDir(), "session.journal")
	pane := clitest.OpenPane(t, 80, 24, "admin", "--zookeeper", addr, "--audit-log", auditLog, "--journal", journal)
	waitForWritableDashboard(pane)
	press(pane, topicsView).waitFor("clicks", "orders") // clicks is selected

	// A cancelled plan leaves no trace.
	planAndCancelDeletion(pane)
	if cluster.Frame().View.IsQueued("clicks") {
		t.Fatal("clicks is being deleted without confirmation")
	}
	if got := readAuditLog(auditLog); got != "" {
		t.Fatalf("got audit records before any confirmation, want none:\n%s", got)
	}

	deleteClicks(pane, cluster)
	createNewTopic(pane, cluster)
	tryNeedlessElection(pane)
	moveController(pane, cluster)
	pane.Keys("q")
	pane.AwaitExit()

	const changes = 3 // the deletion, the creation and the move
	checkAuditedChanges(t, readAuditLog(auditLog), changes)
}

// checkAuditedChanges checks that an audit log has the records of the given number of changes.
func checkAuditedChanges(t *testing.T, recorded string, changes int) {
	t.Helper()
	const recordsPerChange = 3 // its intent, its outcome and its end
	if got, want := strings.Count(recorded, "\n"), changes*recordsPerChange; got != want {
		t.Errorf("got %d audit records, want %d:\n%s", got, want, recorded)
	}
	if got := strings.Count(recorded, `"stage":"intent"`); got != changes {
		t.Errorf("got %d intents, want %d:\n%s", got, changes, recorded)
	}
}

func readAuditLog(path string) string {
	data, _ := os.ReadFile(path) // a missing log has no records
	return string(data)
}

func waitForWritableDashboard(pane *clitest.Pane) {
	pane.AwaitHome()
	waitForScreen(pane, "a dashboard that can write", func(screen string) bool {
		canWrite := clitest.ContainsAll("ADMIN", "connected")(screen) && !strings.Contains(screen, "READ-ONLY")
		return canWrite && clitest.GraphCounts(screen)["OnlinePartition"] == labPartitions
	})
}

func planAndCancelDeletion(pane *clitest.Pane) {
	press(pane, "D").waitFor("Delete a topic")
	press(pane, "Enter").waitFor(
		"Confirm", "all records in the topic will be lost", "on cluster "+lab.ClusterID, "type clicks")

	// Tab shows the exact writes.
	press(pane, "Tab").waitFor("create /admin/delete_topics/clicks", "only if /brokers/topics/clicks has version 0")

	// Another topic's name doesn't confirm the plan, and Escape cancels it.
	press(pane, "orders", "Enter").waitFor("Type clicks to confirm.")
	press(pane, "Escape").waitFor("cancelled: delete topic clicks; nothing was written")
}

func deleteClicks(pane *clitest.Pane, cluster *labtest.Lab) {
	press(pane, "D").waitFor("Delete a topic")
	press(pane, "Enter").waitFor("Confirm", "type clicks")
	press(pane, "clicks", "Enter").waitFor("[4 Step]", "clicks was deleted", "Removed znodes for clicks")

	cluster.Await("clicks is gone", func(f *frame.Frame) bool { return !f.View.KnowsTopic("clicks") })
	pane.LeaveDialogs()
}

func createNewTopic(pane *clitest.Pane, cluster *labtest.Lab) {
	const name, partitions, replicationFactor = "new", "2", "3"
	press(pane, "C").waitFor("Create a topic")
	pane.Keys(name, "Tab", partitions, "Tab", replicationFactor, "Enter")
	waitForText(pane, "Confirm", "Tested on a copy: no data loss.", "y create", "To step through it")
	press(pane, "y").waitFor("done; 2 of 2 partitions with a leader")

	const wantPartitions, wantReplicas = 6, 17 // without clicks, the cluster had 4 and 11
	cluster.AwaitOnline(wantPartitions, wantReplicas)
	pane.LeaveDialogs()
}

func tryNeedlessElection(pane *clitest.Pane) {
	// The dialog's tab for offline partitions only shows what would happen.
	const offlineTab = "2"
	press(pane, "V").waitFor("Elect leaders")
	press(pane, offlineTab).waitFor("What if broker 1 fails?", "now → after", "L try on a copy")
	pane.LeaveDialogs()

	// The dialog opens with a preferred election, which has nothing to do.
	press(pane, "V").waitFor("No leaders would change.")
	press(pane, "y").waitFor("There is nothing to do.")
	pane.LeaveDialogs()
}

func moveController(pane *clitest.Pane, cluster *labtest.Lab) {
	oldEpoch := cluster.Frame().Controller.Epoch

	pane.StopTyping()
	press(pane, "M").waitFor("Confirm", "move the controller", "y apply")
	press(pane, "y").waitFor("is the controller again, epoch")

	cluster.Await("the next epoch", func(f *frame.Frame) bool { return f.Controller.Epoch == oldEpoch+1 })
	pane.LeaveDialogs()
}

// A drain and a restore show in the dashboard, in an observer and in a replay. The log folds the many writes
// of each into events, depending on the pauses between them, so this test doesn't count the events. The
// tests of packages replay and journal do that, with fixed times.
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
	waitForText(pane, "No problems found")

	drainBroker1(pane)

	// Other views show the drain, and so does a kstate that only observes.
	press(pane, homeView).waitFor("broker 1 has been drained since", "f restore")
	press(pane, stepView).waitFor("Broker 1 drained: 2 leaders moved")
	waitForText(observer, "reordered: ")

	// After a restore, the log shows both changes.
	restoreDrainedBroker(pane)
	bothEvents := []string{"broker 1 restored: 2 leaders moved", "broker 1 drained: 2 leaders moved"}
	press(pane, logView).waitFor(bothEvents...)
	pane.Keys("q")
	pane.AwaitExit()

	// A replay of the session's journal shows the same events.
	replay := clitest.OpenPane(t, 80, 24, "replay", journal)
	replay.AwaitHome()
	press(replay, logView).waitFor(bothEvents...)
}

// drainBroker1 drains the broker from the list of brokers, to which the dashboard then returns.
func drainBroker1(pane *clitest.Pane) {
	const brokerListHeading = "ENDPOINTS"
	const drainTab = "7"
	press(pane, brokersView).waitFor(brokerListHeading)
	press(pane, "V").waitFor("6 balance   7 drain")
	press(pane, drainTab).waitFor("y show the plan")
	press(pane, "y").waitFor("Confirm", "drain broker 1")
	pane.ConfirmPlan("y") // after a pause, so that the second y doesn't count as a held key
	waitForText(pane, "changed as planned", brokerListHeading)
}

// restoreDrainedBroker accepts the home view's offer to give the broker its leaderships back.
func restoreDrainedBroker(pane *clitest.Pane) {
	press(pane, homeView).waitFor("f restore")
	press(pane, "f").waitFor("y move")
	press(pane, "y").waitFor("changed as planned")
}
