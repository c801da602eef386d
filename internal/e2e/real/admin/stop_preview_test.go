//go:build real

package admin_test

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
	"kstate/model/frame"
)

// The dashboard can preview which leaders would be elected if a broker stopped. Kafka's own
// controller must then elect those leaders: first when its own broker is killed, and then when
// another broker shuts down.
func TestRealBrokerStopsElectPreviewedLeaders(t *testing.T) {
	const sessionTimeout = 18 * time.Second
	cluster := startProductionCluster(t, realkafka.Versions[0])
	cluster.CreateTopic("orders", [][]int32{{1, 2, 3}, {1, 3, 2}, {2, 3, 1}, {2, 1, 3}, {3, 1, 2}, {3, 2, 1}}, nil)
	realtest.AwaitFullISRs(t, cluster, "orders")
	produceUntilTestEnds(t, cluster, "orders")

	watcher := realtest.Watch(t, cluster.Connect(), sessionTimeout)
	watcher.Await(clitest.Timeout, "the cluster", realtest.Synced)
	dashboard := clitest.OpenPane(t, 120, 36, "observe", "--zookeeper", cluster.Connect())
	dashboard.Await(clitest.Timeout, "the controller", clitest.ContainsAll("is following the controller"))
	dashboard.Keys(electionDialogKey)

	// Preview the failure of the controller's broker, and then kill it.
	controller := cluster.ControllerID()
	previewFailureOf(dashboard, controller)
	want := readPreview(t, dashboard, watcher.Frame().View, controller, "fails")
	cluster.KillBroker(controller)
	waitForLeadersAfterStop(watcher, controller, want)
	dashboard.Await(clitest.Timeout, "the failure", clitest.ContainsAll(fmt.Sprint("broker ", controller, "  down")))

	// Preview the controlled shutdown of the first live broker, and then shut it down.
	survivor := model.Without(cluster.IDs(), []int32{controller})[0]
	previewShutdownOfFirstSurvivor(dashboard)
	want = readPreview(t, dashboard, watcher.Frame().View, survivor, "shuts down")
	cluster.TermBroker(survivor)
	waitForLeadersAfterStop(watcher, survivor, want)
}

// The election dialog has a tab for each of Kafka's strategies. Two of them list the live brokers, and
// preview what would happen if the selected one stopped.
const (
	electionDialogKey        = "V"
	offlineTabKey            = "2"
	controlledShutdownTabKey = "5"
)

// previewFailureOf selects a broker while all are live. The selection starts at broker 1.
func previewFailureOf(dashboard *clitest.Pane, broker int32) {
	dashboard.Keys(offlineTabKey)
	for selected := int32(1); selected < broker; selected++ {
		dashboard.Keys("Down")
	}
}

// previewShutdownOfFirstSurvivor selects the upper of the two remaining brokers.
func previewShutdownOfFirstSurvivor(dashboard *clitest.Pane) {
	dashboard.Keys(controlledShutdownTabKey, "Up")
}

// previewRow matches a row such as "orders-0  1 → 2", and captures the partition and its new leader.
var previewRow = regexp.MustCompile(`(orders-\d) +\d → (\d|none)`)

// readPreview waits until the dashboard previews an event of a broker, with a row for each partition
// that the broker leads. It returns the predicted leaders of all partitions of "orders".
func readPreview(t *testing.T, dashboard *clitest.Pane, current *model.View, broker int32, event string) map[string]string {
	t.Helper()
	title := fmt.Sprint("What if broker ", broker, " ", event)
	preview := waitForScreen(dashboard, "the preview", func(screen string) bool {
		return strings.Contains(screen, title) && len(previewRow.FindAllString(screen, -1)) == current.Leads(broker)
	})
	t.Log(preview)

	leaders := leadersOfOrders(current)
	for _, row := range previewRow.FindAllStringSubmatch(preview, -1) {
		partition, newLeader := row[1], row[2]
		leaders[partition] = newLeader
	}
	return leaders
}

func waitForLeadersAfterStop(watcher *realtest.Watcher, stopped int32, want map[string]string) {
	watcher.Await(clitest.Timeout, fmt.Sprint("the leaders ", want), func(f *frame.Frame) bool {
		return f.View.Broker(stopped) == nil && maps.Equal(leadersOfOrders(f.View), want)
	})
}

// leadersOfOrders returns the leader of each partition, both named as on the screen.
func leadersOfOrders(view *model.View) map[string]string {
	leaders := map[string]string{}
	for n, partition := range view.Topic("orders").Partitions() {
		leaders[model.TP("orders", n).String()] = model.LeaderName(partition.Leader())
	}
	return leaders
}
