//go:build real

package control_test

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// receipts are what a broker writes to its state-change log for a request about the partition 0 of a topic.
var receipts = map[string]string{
	"LeaderAndIsr":             `Received LeaderAndIsr request .*topicName='%s'`,
	"UpdateMetadata":           `(Cached leader info .* for|Deleted) partition %s-0 `,
	"StopReplica delete=false": `Received StopReplica request .*deletePartition=false.* %s-0`,
	"StopReplica delete=true":  `Received StopReplica request .*deletePartition=true.* %s-0`,
}

// stepOnBrokers also holds the pane Sends against the logs of the brokers.
func (x *pausing) stepOnBrokers(topic, next string) (screen string) {
	x.t.Helper()
	seen := map[int32]int{}
	for _, id := range x.c.IDs() {
		seen[id] = len(clitest.Contents(x.t, x.c.LogPath(id)))
	}
	screen = x.StepAsAnnounced(next, func(path string) string {
		data, _, err := x.c.Conn.Get(x.c.Chroot + path)
		if err == nil && len(data) == 0 {
			return "empty"
		}
		return string(data)
	})
	announced := map[string]string{}
	for _, m := range clitest.AnnouncedSend.FindAllStringSubmatch(screen, -1) {
		announced[m[1]] = m[2]
	}
	for request, receipt := range receipts {
		if request == "UpdateMetadata" && announced[request] == "" { // an ISR report may be passed at any time
			continue
		}
		pattern := regexp.MustCompile(fmt.Sprintf(receipt, topic))
		wait.For(x.t, request+" at the brokers "+announced[request], func() bool {
			var ids []int32
			for _, id := range x.c.IDs() {
				if pattern.Match(clitest.Contents(x.t, x.c.LogPath(id))[seen[id]:]) {
					ids = append(ids, id)
				}
			}
			return model.JoinIDs(ids) == announced[request]
		})
	}
	return screen
}

// There are three ZooKeeper servers and three brokers, which ask for a login, and producers write throughout.
func TestRealControlPanesAreRight(t *testing.T) {
	c := startProductionCluster(t, 3)
	x := &pausing{t: t, c: c}
	first := c.ControllerID()
	kept := x.writeTo("kept", first, first%3+1, (first+1)%3+1)

	observer := clitest.OpenPane(t, 200, 50, "observe", "--zookeeper", c.Connect())
	observer.Await(clitest.Timeout, "Home", clitest.Holding("ZooKeeper shows no problems"))
	c.KillBroker(first)
	observer.Await(2*time.Minute, "the death", clitest.Holding(fmt.Sprintf("broker %d went down; ", first), "controller elected"))
	c.StartBroker(first)
	x.awaitISR("kept", 1, 2, 3)

	x.writeTo("doomed", 1, 2, 3)
	x.takeOver()
	x.Tmux("resize-window", "-x", "200", "-y", "50")
	x.Follow([][]string{{"V", "1 leader will change", "p plan"}, {"s"}})
	screen := x.stepOnBrokers("kept", "Elect broker")
	if !clitest.Holding("PreferredReplicaPartitionLeaderElectionStrategy", "Writes ─ 1 znode", "LeaderAndIsr to 1,2,3")(screen) {
		t.Errorf("the election:\n%s", screen)
	}
	x.Follow([][]string{{"Space", "RUNNING"}})

	nameForDeletion(x.Pane, "doomed")
	x.Follow([][]string{{"Enter", "s step  y delete"}, {"s"}})
	var all string
	for _, next := range []string{"Take doomed-0", "Remove doomed-0", "Take 3 replicas", "Ask", "Record", "Record", "Record", "Remove 3 replicas", "Remove znodes"} {
		all += x.stepOnBrokers("doomed", next)
	}
	if !clitest.Holding("delete=false to 1,2,3", "delete=true to 1,2,3", "Writes ─ 6 znodes")(all) || logsOnDisk(c, "doomed-0") > 0 {
		t.Errorf("the deletion:\n%s", all)
	}
	x.Await(clitest.Timeout, "the end", clitest.Holding("doomed was deleted"))
	kept.CheckLosses(&model.Remedy{})
}
