//go:build real

package control_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// The times are left out: Java and Go name some zones differently.
var heldStat = regexp.MustCompile(`(?m)^(cZxid|mZxid|dataVersion|ephemeralOwner|dataLength|numChildren) = \S+$`)

// foundRows is the title of a finished search. Before it, the details can be those of the same znode in the tree.
var foundRows = regexp.MustCompile(`[1-9]\d* rows? matching /`)

// agreesWithZkCli holds the data and the stat of some znodes in Inspect against those that zkCli prints.
func (x *pausing) agreesWithZkCli(panes []*clitest.Pane, paths ...string) {
	x.t.Helper()
	compact := strings.NewReplacer(" ", "", "\n", "").Replace
	for _, path := range paths {
		out, err := realkafka.Require(x.t, "3.9.2").Tool(x.t, "", "org.apache.zookeeper.ZooKeeperMain", "-server", x.c.Connect(), "get", "-s", path)
		stat := heldStat.FindAllString(out, -1)
		if err != nil || len(stat) != 6 {
			x.t.Fatalf("zkCli: %v\n%s", err, out)
		}
		above, _, _ := strings.Cut(out, "\ncZxid")
		data := above[strings.LastIndex(above, "\n")+1:]
		for _, p := range panes {
			p.Keys("6", "/", path, "Enter")
			p.Await(clitest.Timeout, out, func(screen string) bool {
				details := presentDetails(screen)
				for _, field := range stat {
					if !strings.Contains(details, field+" ") {
						return false
					}
				}
				return foundRows.MatchString(screen) && strings.Contains(compact(details), compact(data)+"cZxid")
			})
			p.Follow([][]string{{"Enter", "▾"}})
		}
	}
}

// presentDetails returns the right pane of a framed Inspect, without what a step has replaced.
func presentDetails(screen string) (details string) {
	for row := range strings.Lines(screen) {
		if _, right, found := strings.Cut(row, "││ "); found && !strings.HasPrefix(right, "-") {
			details += strings.Trim(right, "+│\n") + "\n"
		}
	}
	return formerValue.ReplaceAllString(details, "= ")
}

var formerValue = regexp.MustCompile(`= .* → `)

// There are three ZooKeeper servers and three brokers, which ask for a login, and a producer writes throughout.
func TestRealInspectAgreesWithZkCli(t *testing.T) {
	c := startProductionCluster(t, 3)
	x := &pausing{t: t, c: c}
	x.writeTo("orders", 3, 1, 2)
	observer := clitest.OpenPane(t, 150, 50, "observe", "--zookeeper", c.Connect())
	observer.Await(clitest.Timeout, "the cluster", clitest.Holding("3 brokers"))
	x.takeOver()
	x.Tmux("resize-window", "-x", "150", "-y", "50")
	c.CreateTopic("doomed", [][]int32{{1, 2}}, nil)
	c.KillBroker(3)
	x.awaitISR("orders", 1, 2)
	x.Idle("RUNNING", "1 broker down")
	both := []*clitest.Pane{observer, x.Pane}
	const doomed = "/brokers/topics/doomed/partitions/0/state"
	x.agreesWithZkCli(both, "/controller", "/controller_epoch", "/brokers/ids", "/brokers/ids/1", "/brokers/topics/orders",
		"/config/topics/orders", "/brokers/topics/orders/partitions/0/state", doomed)

	nameForDeletion(x.Pane, "doomed")
	x.Follow([][]string{{"Enter", "s step"}, {"s", "[6 Inspect]", "no client impact yet"}})
	for _, step := range [][]string{
		{"s", "[6 Inspect]", "* changed", "committed offsets"},
		{"s", "[6 Inspect]", "go to Step (4)"},
		{"4", "[4 Step]", "committed offsets"},
		{"s", "erases data: press"},
		{"Right", "Take 2 replicas"},
		{"6", "[6 Inspect]"},
		{"s", "[6 Inspect]", `+  "leader": -1`, "NO WAY BACK"},
		{"s", "[6 Inspect]", "go to Step (4)", "NO WAY BACK"},
	} {
		time.Sleep(time.Second) // a hurried key would be ignored
		x.Follow([][]string{step})
	}
	x.agreesWithZkCli(both, doomed, "/admin/delete_topics")
	x.Follow([][]string{{"Space", "y will delete doomed"}})
	time.Sleep(time.Second) // a hurried key would be ignored
	x.Follow([][]string{{"C-y", "doomed was deleted", "RUNNING"}})
	x.agreesWithZkCli(both, "/brokers/topics", "/admin/delete_topics")
}
