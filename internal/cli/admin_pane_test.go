package cli

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// Makes changes with the keys of kstate admin, in a narrow terminal: plan, confirmation,
// outcome.
func TestChangesByKeys(t *testing.T) {
	t.Parallel()
	needTmux(t)
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	log := filepath.Join(t.TempDir(), "audit.log")
	p := openPane(t, 80, 24, "admin", "--zookeeper", d.Cluster().Addr(), "--audit-log", log, "--journal", filepath.Join(t.TempDir(), "session.journal"))
	p.home()
	p.await(testTimeout, "the dashboard", func(text string) bool {
		return strings.Contains(text, "ADMIN") && strings.Contains(text, "connected") && !strings.Contains(text, "READ-ONLY") && graphCounts(text)["OnlinePartition"] == 6
	})
	recorded := func() string { data, _ := os.ReadFile(log); return string(data) }

	p.keys("2")
	p.await(testTimeout, "the topics", holding("clicks", "orders"))
	p.asked("D", "Delete a topic", "Enter")
	p.await(testTimeout, "the risk", holding("Confirm", "all records of the topic are lost", "on cluster "+lab.ClusterID, "type clicks"))
	p.keys("Tab")
	p.await(testTimeout, "the exact write", holding("create /admin/delete_topics/clicks", "only if /brokers/topics/clicks has version 0"))
	p.keys("orders", "Enter")
	p.await(testTimeout, "that this is another name", holding("Type clicks to confirm."))
	p.keys("Escape")
	p.await(testTimeout, "that it is withdrawn", holding("cancelled: delete topic clicks; nothing was written"))
	if f := d.Frame(); f.View.IsQueued("clicks") || recorded() != "" {
		t.Fatalf("it was written without consent; recorded: %s", recorded())
	}

	p.asked("D", "Delete a topic", "Enter")
	p.await(testTimeout, "the plan", holding("Confirm", "type clicks"))
	p.keys("clicks", "Enter")
	p.await(testTimeout, "its end", holding("[4 Step]", "clicks is deleted", "Removed the znodes of clicks"))
	d.Await("the topic is gone", func(f *model.Frame) bool { return !f.View.KnowsTopic("clicks") })
	p.leaveDialogs()

	p.asked("C", "Create a topic", "new", "Tab", "2", "Tab", "3", "Enter")
	p.await(testTimeout, "the plan", holding("Confirm", "Tested on a copy: no data loss.", "y create", "To step through it"))
	p.keys("y")
	p.await(testTimeout, "its end", holding("done: 2 of 2 partitions with a leader"))
	d.Online(6, 17)
	p.leaveDialogs()

	p.asked("V", "Elect leaders", "2")
	p.await(testTimeout, "why not", holding("No partition is offline", "L for a copy"))
	p.leaveDialogs()
	p.asked("V", "No leader would change.", "y")
	p.await(testTimeout, "that there is nothing to do", holding("There is nothing to do."))
	p.leaveDialogs()

	epoch := d.Frame().Controller.Epoch
	p.keys("M")
	p.await(testTimeout, "the plan", holding("Confirm", "move the controller", "y apply"))
	p.keys("y")
	p.await(testTimeout, "its end", holding("is the controller again, epoch"))
	d.Await("another epoch", func(f *model.Frame) bool { return f.Controller.Epoch == epoch+1 })
	p.leaveDialogs()
	p.keys("q")
	p.ended()
	if n := strings.Count(recorded(), "\n"); n != 9 || strings.Count(recorded(), `"stage":"intent"`) != 3 {
		t.Errorf("%d records:\n%s", n, recorded())
	}
}

func TestAdminNeedsATerminal(t *testing.T) {
	Kstate(t, "admin").Check(t, exitUsage, "", "which cluster?")
	_, c := plainCluster(t)
	Kstate(t, "admin", "--zookeeper", c.addr, "--audit-log", c.log).Check(t, exitUsage, "", "standard output is not a terminal")
	Kstate(t, "admin", "--zookeeper", "h:1", "--audit-log", "/dev/null/x").Check(t, exitError, "", "audit log /dev/null/x")
	Kstate(t, "admin", "--zookeeper", "h:1", "--bootstrap-server", "nowhere").Check(t, exitUsage, "", "must be HOST:PORT")
}

// Which writes are folded into one event depends on the pauses between them, so the events are not counted here.
// TestAReorderIsOneEvent and TestRecordedEventsAreFoldedLikeLiveOnes count them, with fixed times.
func TestADrainIsConfirmedOnItsPreview(t *testing.T) {
	t.Parallel()
	needTmux(t)
	d := labtest.Start(t, lab.Options{Brokers: 3, ClusterID: "drained-on-the-screen1"})
	d.Up()
	beside := openPane(t, 100, 30, "observe", "--zookeeper", d.Cluster().Addr())
	beside.await(testTimeout, "Home", holding("none since kstate started"))
	journal := filepath.Join(t.TempDir(), "session.journal")
	p := openPane(t, 80, 24, "admin", "--zookeeper", d.Cluster().Addr(), "--audit-log", filepath.Join(t.TempDir(), "audit.log"), "--journal", journal)
	p.await(testTimeout, "Home", holding("ZooKeeper shows nothing wrong"))
	p.follow([][]string{{"3", "ENDPOINTS"}, {"V", "6 balance   7 drain"}, {"7", "y move"}, {"y", "changed as planned", "ENDPOINTS"},
		{"1", "broker 1 is drained since", "f restore"}, {"4", "Broker 1 drained: 2 leaders moved"}})
	beside.await(testTimeout, "the drain", holding("reordered: "))
	p.follow([][]string{{"1", "f restore"}, {"f", "y move"}, {"y", "changed as planned"}, {"5", "broker 1 restored: 2 leaders moved", "broker 1 drained: 2 leaders moved"}})
	p.keys("q")
	p.ended()
	replayed := openPane(t, 80, 24, "replay", journal)
	replayed.home()
	replayed.follow([][]string{{"5", "broker 1 restored: 2 leaders moved", "broker 1 drained: 2 leaders moved"}})
}

func TestQEndsTheWaitForZooKeeper(t *testing.T) {
	t.Parallel()
	needTmux(t)
	closed, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	closed.Close()
	p := openPane(t, 160, 24, "observe", "--zookeeper", closed.Addr().String())
	p.await(testTimeout, "the refusal", holding("q cancels", "connection refused; trying again"))
	p.keys("q")
	p.await(testTimeout, "its end", holding("interrupted"))
}
