//go:build real

package control_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

// The Inspect view must show the same data and stat of a znode as ZooKeeper's own client, zkCli.
// That holds in observe and in control mode, and before, during and after a stepped deletion.
func TestRealInspectAgreesWithZkCli(t *testing.T) {
	const doomedState = "/brokers/topics/doomed/partitions/0/state"
	const width, height = 150, 50
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	op.createTopicWithProducer("orders", []int32{3, 1, 2})
	observer := openDashboard(t, width, height, "observe", "--zookeeper", cluster.Connect())
	observer.waitFor("3 brokers")
	op.takeOver()
	op.resize(width, height)

	compareZnodes := func(paths ...string) {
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
	compareZnodes("/controller", "/controller_epoch", "/brokers/ids", "/brokers/ids/1", "/brokers/topics/orders",
		"/config/topics/orders", "/brokers/topics/orders/partitions/0/state", doomedState)

	stepDeletionFromInspect(op, "doomed")
	compareZnodes(doomedState, "/admin/delete_topics")

	op.press(keyResume).waitFor("doomed was deleted", "RUNNING")
	compareZnodes("/brokers/topics", "/admin/delete_topics")
}

// stepDeletionFromInspect steps a deletion up to the erasure of the logs. Inspect must ask before the steps
// that erase data.
func stepDeletionFromInspect(op *operator, topic string) {
	const inspectView = "[6 Inspect]" // as the tab bar marks the current view
	op.requestSteppedDeletion(topic).waitFor(inspectView, "no client impact yet")

	// Step 1 takes the partition offline. Inspect marks what has changed, and warns of the next step.
	op.pressSlowly(keyStepInInspect).waitFor(inspectView, "* changed", "committed offsets")

	// Step 2 removes the partition, which erases its committed offsets.
	op.pressSlowly(keyStepInInspect).waitFor("ctrl+y continue and erase offsets")
	op.pressSlowly(keyFinishDeletion).waitFor(inspectView, "NO WAY BACK")

	// Step 3 takes the replicas offline. Inspect shows the new state znode as a diff.
	op.pressSlowly(keyStepInInspect).waitFor("ctrl+y delete topic")
	op.pressSlowly(keyFinishDeletion).waitFor(inspectView, `+  "leader": -1`)
}

// A zkCliZnode is a znode as zkCli prints it.
type zkCliZnode struct {
	path string
	data string
	stat []string // lines such as "dataVersion = 3"
}

// firstStatField follows the data, both in zkCli and in Inspect.
const firstStatField = "cZxid"

// statLine matches six fields of a stat. It omits the times, because Java and Go name some time
// zones differently.
var statLine = regexp.MustCompile(`(?m)^(cZxid|mZxid|dataVersion|ephemeralOwner|dataLength|numChildren) = \S+$`)

func readWithZkCli(t *testing.T, cluster *realkafka.Cluster, path string) zkCliZnode {
	t.Helper()
	jars := realkafka.Require(t, "3.9.2")
	const noInput, zkCli = "", "org.apache.zookeeper.ZooKeeperMain"
	output, err := jars.Tool(t, noInput, zkCli, "-server", cluster.Connect(), "get", "-s", path)
	if err != nil {
		t.Fatalf("zkCli get %s: %v\n%s", path, err, output)
	}

	stat := statLine.FindAllString(output, -1)
	if len(stat) != 6 {
		t.Fatalf("zkCli get %s: got %d stat fields, want 6:\n%s", path, len(stat), output)
	}

	// The data is the last line before the stat.
	beforeStat, _, _ := strings.Cut(output, "\n"+firstStatField)
	data := beforeStat[strings.LastIndex(beforeStat, "\n")+1:]
	return zkCliZnode{path: path, data: data, stat: stat}
}

// searchTitle matches the title of a finished search, such as "3 rows matching /controller". Until
// then, the details may still be those of the same znode in the tree.
var searchTitle = regexp.MustCompile(`[1-9]\d* rows? matching /`)

// inspectZnode searches for a znode in the Inspect view, and waits until its details match want.
func inspectZnode(d dashboard, want zkCliZnode) {
	d.T.Helper()
	d.Keys(keyInspectView, keySearch, want.path, "Enter")
	d.Await(clitest.Timeout, fmt.Sprintf("%+v", want), func(screen string) bool {
		return searchTitle.MatchString(screen) && want.isShownIn(currentDetails(screen))
	})

	const expandedNode = "▾"
	d.press("Enter").waitFor(expandedNode) // back in the tree
}

// isShownIn reports whether the details have the znode's stat, and its data right before that.
func (z zkCliZnode) isShownIn(details string) bool {
	for _, line := range z.stat {
		if !strings.Contains(details, line+" ") { // the space rules out a longer value
			return false
		}
	}
	withoutSpace := strings.NewReplacer(" ", "", "\n", "").Replace // Inspect indents JSON, and zkCli doesn't
	return strings.Contains(withoutSpace(details), withoutSpace(z.data)+firstStatField)
}

// oldStatValue matches the "= 3 → " of a changed field such as "dataVersion = 3 → 4".
var oldStatValue = regexp.MustCompile(`= .* → `)

// currentDetails returns the right pane of the Inspect view. That shows the last step's changes as
// a diff, of which only the new side is returned:
//
//	│ ▾ brokers    ││ -  "leader": 1,       │
//	│   ▸ ids      ││ +  "leader": -1,      │
//	│   ▾ topics   ││  }                    │
//	│     ▸ orders ││ cZxid = 0x1c          │
//	│              ││ mZxid = 0x1c → 0x27   │
func currentDetails(screen string) string {
	const betweenPanes, rightBorder = "││ ", "│\n"
	const removed, added = "-", "+"

	var details strings.Builder
	for row := range strings.Lines(screen) {
		_, line, found := strings.Cut(row, betweenPanes)
		if found && !strings.HasPrefix(line, removed) {
			details.WriteString(strings.Trim(line, added+rightBorder) + "\n")
		}
	}
	return oldStatValue.ReplaceAllString(details.String(), "= ")
}
