//go:build unix

package terminal_test

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// Makes changes with the keys of kstate admin, in a narrow terminal: plan, confirmation,
// outcome.
func TestChangesByKeys(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	log := filepath.Join(t.TempDir(), "audit.log")
	p := clitest.OpenPane(t, 80, 24, "admin", "--zookeeper", d.Cluster().Addr(), "--audit-log", log, "--journal", filepath.Join(t.TempDir(), "session.journal"))
	p.Home()
	p.Await(clitest.Timeout, "the dashboard", func(text string) bool {
		return strings.Contains(text, "ADMIN") && strings.Contains(text, "connected") && !strings.Contains(text, "READ-ONLY") && clitest.GraphCounts(text)["OnlinePartition"] == 6
	})
	recorded := func() string { data, _ := os.ReadFile(log); return string(data) }

	p.Keys("2")
	p.Await(clitest.Timeout, "the topics", clitest.Holding("clicks", "orders"))
	p.Asked("D", "Delete a topic", "Enter")
	p.Await(clitest.Timeout, "the risk", clitest.Holding("Confirm", "all records in the topic will be lost", "on cluster "+lab.ClusterID, "type clicks"))
	p.Keys("Tab")
	p.Await(clitest.Timeout, "the exact write", clitest.Holding("create /admin/delete_topics/clicks", "only if /brokers/topics/clicks has version 0"))
	p.Keys("orders", "Enter")
	p.Await(clitest.Timeout, "that this is another name", clitest.Holding("Type clicks to confirm."))
	p.Keys("Escape")
	p.Await(clitest.Timeout, "that it is withdrawn", clitest.Holding("cancelled: delete topic clicks; nothing was written"))
	if f := d.Frame(); f.View.IsQueued("clicks") || recorded() != "" {
		t.Fatalf("it was written without consent; recorded: %s", recorded())
	}

	p.Asked("D", "Delete a topic", "Enter")
	p.Await(clitest.Timeout, "the plan", clitest.Holding("Confirm", "type clicks"))
	p.Keys("clicks", "Enter")
	p.Await(clitest.Timeout, "its end", clitest.Holding("[4 Step]", "clicks was deleted", "Removed znodes for clicks"))
	d.Await("the topic is gone", func(f *model.Frame) bool { return !f.View.KnowsTopic("clicks") })
	p.LeaveDialogs()

	p.Asked("C", "Create a topic", "new", "Tab", "2", "Tab", "3", "Enter")
	p.Await(clitest.Timeout, "the plan", clitest.Holding("Confirm", "Tested on a copy: no data loss.", "y create", "To step through it"))
	p.Keys("y")
	p.Await(clitest.Timeout, "its end", clitest.Holding("done: 2 of 2 partitions with a leader"))
	d.Online(6, 17)
	p.LeaveDialogs()

	p.Asked("V", "Elect leaders", "2")
	p.Await(clitest.Timeout, "the what-if", clitest.Holding("what if broker 1 fails?", "now → after", "L try on a copy"))
	p.LeaveDialogs()
	p.Asked("V", "No leaders would change.", "y")
	p.Await(clitest.Timeout, "that there is nothing to do", clitest.Holding("There is nothing to do."))
	p.LeaveDialogs()

	epoch := d.Frame().Controller.Epoch
	p.Keys("M")
	p.Await(clitest.Timeout, "the plan", clitest.Holding("Confirm", "move the controller", "y apply"))
	p.Keys("y")
	p.Await(clitest.Timeout, "its end", clitest.Holding("is the controller again, epoch"))
	d.Await("another epoch", func(f *model.Frame) bool { return f.Controller.Epoch == epoch+1 })
	p.LeaveDialogs()
	p.Keys("q")
	p.Ended()
	if n := strings.Count(recorded(), "\n"); n != 9 || strings.Count(recorded(), `"stage":"intent"`) != 3 {
		t.Errorf("%d records:\n%s", n, recorded())
	}
}

// Which writes are folded into one event depends on the pauses between them, so the events are not counted here.
// TestAReorderIsOneEvent and TestRecordedEventsAreFoldedLikeLiveOnes count them, with fixed times.
func TestDrainFromTheListIsConfirmedInItsPlan(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	d := labtest.Start(t, lab.Options{Brokers: 3, ClusterID: "drained-on-the-screen1"})
	d.Up()
	beside := clitest.OpenPane(t, 100, 30, "observe", "--zookeeper", d.Cluster().Addr())
	beside.Await(clitest.Timeout, "Home", clitest.Holding("none since kstate started"))
	journal := filepath.Join(t.TempDir(), "session.journal")
	p := clitest.OpenPane(t, 80, 24, "admin", "--zookeeper", d.Cluster().Addr(), "--audit-log", filepath.Join(t.TempDir(), "audit.log"), "--journal", journal)
	p.Await(clitest.Timeout, "Home", clitest.Holding("ZooKeeper shows no problems"))
	p.Follow([][]string{{"3", "ENDPOINTS"}, {"V", "6 balance   7 drain"}, {"7", "y show the plan"}, {"y", "Confirm", "drain broker 1"}})
	p.ConfirmPlan("y", "changed as planned", "ENDPOINTS")
	p.Follow([][]string{{"1", "broker 1 has been drained since", "f restore"}, {"4", "Broker 1 drained: 2 leaders moved"}})
	beside.Await(clitest.Timeout, "the drain", clitest.Holding("reordered: "))
	p.Follow([][]string{{"1", "f restore"}, {"f", "y move"}, {"y", "changed as planned"}, {"5", "broker 1 restored: 2 leaders moved", "broker 1 drained: 2 leaders moved"}})
	p.Keys("q")
	p.Ended()
	replayed := clitest.OpenPane(t, 80, 24, "replay", journal)
	replayed.Home()
	replayed.Follow([][]string{{"5", "broker 1 restored: 2 leaders moved", "broker 1 drained: 2 leaders moved"}})
}

func TestQEndsTheWaitForZooKeeper(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	closed, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	closed.Close()
	p := clitest.OpenPane(t, 160, 24, "observe", "--zookeeper", closed.Addr().String())
	p.Await(clitest.Timeout, "the refusal", clitest.Holding("q cancels", "connection refused; trying again"))
	p.Keys("q")
	p.Await(clitest.Timeout, "its end", clitest.Holding("interrupted"))
}
