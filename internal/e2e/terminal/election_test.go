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

// An unclean election needs a request to the controller. The brokers that are being asked take it.
func TestAnUncleanElectionGoesThroughTheAskedBrokers(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	tp := model.TP("clicks", 0)
	d.Cut(2)
	d.Cut(1)
	d.Back(2)
	log := filepath.Join(t.TempDir(), "audit.log")
	p := clitest.OpenPane(t, 100, 30, "admin", "--zookeeper", d.Cluster().Addr(), "--audit-log", log)
	p.Home()
	p.Follow([][]string{{"2", "clicks"}, {"2", "clicks-0"}, {"Home"}, {"V", "Elect leaders"}, {"3", "No plan", "press a to query them"}, {"y", "Nothing was done: an unclean election needs"}})
	p.LeaveDialogs()
	p.Follow([][]string{{"a", "querying brokers"}, {"V", "Elect leaders"}, {"3", "clicks-0 will lose records", "p plan"}, {"p", "the brokers that kstate is querying", "To confirm, type clicks-0"}})
	if leader := d.State(tp).Leader; leader != model.NoLeader {
		t.Fatalf("broker %d leads before the confirmation", leader)
	}
	p.Keys("clicks-0", "Enter")
	d.Await("broker 2 leads", func(f *model.Frame) bool { return f.View.Partition(tp).Leader() == 2 })
	if recorded, _ := os.ReadFile(log); !strings.Contains(string(recorded), "ElectLeaders UNCLEAN") {
		t.Errorf("the audit log has: %s", recorded)
	}
}
