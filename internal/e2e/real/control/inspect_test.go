//go:build real

package control_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// The Inspect view must show the same data and stat of a znode as ZooKeeper's own client, zkCli.
// That holds in observe and in control mode, and before, during and after a stepped deletion.
func TestRealInspectAgreesWithZkCli(t *testing.T) {
	const doomedState = "/brokers/topics/doomed/partitions/0/state"
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	op.createTopicWithProducer("orders", []int32{3, 1, 2})
	observer := openDashboard(t, 150, 50, "observe", "--zookeeper", cluster.Connect())
	observer.waitFor("3 brokers")
	op.takeOver()
	op.Tmux("resize-window", "-x", "150", "-y", "50")

	checkZnodes := func(paths ...string) {
		t.Helper()
		for _, path := range paths {
			want := readWithZkCli(t, cluster, path)
			inspectZnode(observer, want)
			inspectZnode(op.dashboard, want)
		}
	}

	// Let kstate write some znodes as the controller.
	cluster.CreateTopic("doomed", [][]int32{{1, 2}}, nil)
	cluster.KillBroker(3)
	op.waitForISR("orders", 1, 2)
	op.waitUntilIdle("RUNNING", "1 broker down")
	checkZnodes("/controller", "/controller_epoch", "/brokers/ids", "/brokers/ids/1", "/brokers/topics/orders",
		"/config/topics/orders", "/brokers/topics/orders/partitions/0/state", doomedState)

	// Step a deletion with s from within Inspect, which refers to the Step view for steps that erase data.
	pressSlowly := func(key string) dashboard {
		time.Sleep(time.Second) // a hurried key would be ignored
		return op.press(key)
	}
	op.requestSteppedDeletion("doomed").waitFor("[6 Inspect]", "no client impact yet")
	pressSlowly("s").waitFor("[6 Inspect]", "* changed", "committed offsets")
	pressSlowly("s").waitFor("[6 Inspect]", "go to Step (4)")
	pressSlowly("4").waitFor("[4 Step]", "committed offsets")
	pressSlowly("s").waitFor("erases data: press")
	pressSlowly("Right").waitFor("Take 2 replicas")
	pressSlowly("6").waitFor("[6 Inspect]")
	pressSlowly("s").waitFor("[6 Inspect]", `+  "leader": -1`, "NO WAY BACK")
	pressSlowly("s").waitFor("[6 Inspect]", "go to Step (4)", "NO WAY BACK")
	checkZnodes(doomedState, "/admin/delete_topics")

	// Finish the deletion.
	op.press("Space").waitFor("y will delete doomed")
	pressSlowly("C-y").waitFor("doomed was deleted", "RUNNING")
	checkZnodes("/brokers/topics", "/admin/delete_topics")
}

// A zkCliZnode is a znode as zkCli prints it.
type zkCliZnode struct {
	path string
	data string
	stat []string // lines such as "dataVersion = 3"
}

// statLine matches six fields of a stat. It omits the times, because Java and Go name some time
// zones differently.
var statLine = regexp.MustCompile(`(?m)^(cZxid|mZxid|dataVersion|ephemeralOwner|dataLength|numChildren) = \S+$`)

func readWithZkCli(t *testing.T, cluster *realkafka.Cluster, path string) zkCliZnode {
	t.Helper()
	jars := realkafka.Require(t, "3.9.2")
	output, err := jars.Tool(t, "", "org.apache.zookeeper.ZooKeeperMain", "-server", cluster.Connect(), "get", "-s", path)
	if err != nil {
		t.Fatalf("zkCli get %s: %v\n%s", path, err, output)
	}

	stat := statLine.FindAllString(output, -1)
	if len(stat) != 6 {
		t.Fatalf("zkCli get %s: got %d stat fields, want 6:\n%s", path, len(stat), output)
	}

	// The data is the last line before the stat.
	beforeStat, _, _ := strings.Cut(output, "\ncZxid")
	data := beforeStat[strings.LastIndex(beforeStat, "\n")+1:]
	return zkCliZnode{path: path, data: data, stat: stat}
}

// searchTitle matches the title of a finished search. Until then, the details may still be those of
// the same znode in the tree.
var searchTitle = regexp.MustCompile(`[1-9]\d* rows? matching /`)

// inspectZnode searches for a znode in the Inspect view, and waits until its details match want.
func inspectZnode(d dashboard, want zkCliZnode) {
	d.T.Helper()
	withoutSpace := strings.NewReplacer(" ", "", "\n", "").Replace

	d.Keys("6", "/", want.path, "Enter")
	d.Await(clitest.Timeout, fmt.Sprintf("%+v", want), func(screen string) bool {
		details := currentDetails(screen)
		for _, line := range want.stat {
			if !strings.Contains(details, line+" ") {
				return false
			}
		}
		// Inspect indents the data, and shows the stat right after it.
		hasData := strings.Contains(withoutSpace(details), withoutSpace(want.data)+"cZxid")
		return hasData && searchTitle.MatchString(screen)
	})
	d.press("Enter").waitFor("▾") // back in the tree
}

// oldStatValue matches the "= 3 → " of a changed field such as "dataVersion = 3 → 4".
var oldStatValue = regexp.MustCompile(`= .* → `)

// currentDetails returns the right pane of the Inspect view. That shows the last step's changes as
// a diff, of which only the new side is returned.
func currentDetails(screen string) string {
	var details strings.Builder
	for row := range strings.Lines(screen) {
		_, rightPane, found := strings.Cut(row, "││ ")
		if found && !strings.HasPrefix(rightPane, "-") {
			details.WriteString(strings.Trim(rightPane, "+│\n") + "\n")
		}
	}
	return oldStatValue.ReplaceAllString(details.String(), "= ")
}
