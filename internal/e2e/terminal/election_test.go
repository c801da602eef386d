//go:build unix

package terminal_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/frame"
)

// An unclean election can't be requested through ZooKeeper. Without --bootstrap-server, the dashboard
// sends the request through the brokers that it is querying. Each row that is passed to PressAndAwait has a key
// to press, and texts that must then appear.
func TestUncleanElectionUsesQueriedBrokers(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	cluster, addr := startCluster(t)
	clicks0 := model.TP("clicks", 0)

	// Take clicks-0 offline: broker 1 dies as the last member of its ISR, and broker 2 returns out of sync.
	cluster.KillAndExpire(2)
	cluster.KillAndExpire(1)
	cluster.RestartBroker(2)
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	pane := clitest.OpenPane(t, 100, 30, "admin", "--zookeeper", addr, "--zookeeper-only", "--audit-log", auditLog)
	pane.AwaitHome()

	// Select clicks-0. As long as kstate isn't querying the brokers, there is no plan.
	pane.PressAndAwait([][]string{
		{"2", "clicks"},
		{"2", "clicks-0"},
		{"Home"},
		{"V", "Elect leaders"},
		{"3", "No plan", "press a to query them"},
		{"y", "Nothing was done: an unclean election needs"},
	})
	pane.LeaveDialogs()

	// Start querying, and plan the election again.
	press(pane, "a").waitFor("querying brokers")
	pane.StopTyping()
	pane.PressAndAwait([][]string{
		{"V", "Elect leaders"},
		{"3", "clicks-0 will lose records", "p plan"},
		{"p", "the brokers that kstate is querying", "To confirm, type clicks-0"},
	})
	if leader := cluster.State(clicks0).Leader; leader != model.NoLeader {
		t.Fatalf("broker %d leads before the confirmation, want no leader", leader)
	}

	pane.Keys("clicks-0", "Enter")
	cluster.Await("broker 2 leads", func(f *frame.Frame) bool { return f.View.Partition(clicks0).Leader() == 2 })

	recorded, err := os.ReadFile(auditLog)
	if err != nil {
		t.Fatal(err)
	}
	if want := "ElectLeaders UNCLEAN"; !strings.Contains(string(recorded), want) {
		t.Errorf("got the audit log\n%swant it to contain %q", recorded, want)
	}
}
