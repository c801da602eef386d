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

// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

// Before each step, the Step view announces the znodes that it will write (the pane "Writes") and
// the requests that it will send (the pane "Sends"). For an election and a deletion, these must
// match what ZooKeeper and the brokers then receive.
func TestRealControlStepsWriteAndSendAsAnnounced(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	kept := createTopicWithUnpreferredLeader(op, "kept")
	op.createTopicWithProducer("doomed", []int32{1, 2, 3})
	op.takeOver()
	op.resize(200, 50) // large enough for both panes

	testElectionAsAnnounced(op)
	testDeletionAsAnnounced(op)

	kept.checkNothingLost()
}

// createTopicWithUnpreferredLeader creates a topic that prefers the controller's broker, and then
// kills and restarts that broker. It follows the failover in "kstate observe".
func createTopicWithUnpreferredLeader(op *operator, topic string) *producer {
	replicasLedBy := map[int32][]int32{1: {1, 2, 3}, 2: {2, 3, 1}, 3: {3, 1, 2}}
	controller := op.cluster.ControllerID()
	writes := op.createTopicWithProducer(topic, replicasLedBy[controller])
	observer := openDashboard(op.t, 200, 50, "observe", "--zookeeper", op.cluster.Connect())
	observer.waitFor("ZooKeeper shows no problems")

	op.cluster.KillBroker(controller)
	observer.waitUpTo(2*time.Minute, fmt.Sprintf("broker %d went down; ", controller), "controller elected")

	op.cluster.StartBroker(controller)
	op.waitForISR(topic, 1, 2, 3)
	return writes
}

// testElectionAsAnnounced steps the preferred election of "kept".
func testElectionAsAnnounced(op *operator) {
	op.press(keyElect).waitFor("1 leader will change", "p plan")
	op.press(keyStartStepping)

	screen := takeVerifiedStep(op, "kept", "Elect broker")

	checkContains(op.t, "the election's screen", screen,
		"PreferredReplicaPartitionLeaderElectionStrategy", "Writes ─ 1 znode", "LeaderAndIsr to 1,2,3")
	op.resume()
}

// testDeletionAsAnnounced steps the deletion of "doomed".
func testDeletionAsAnnounced(op *operator) {
	steps := []string{
		"Take doomed-0", // offline
		"Remove doomed-0",
		"Take 3 replicas",            // offline
		"Ask",                        // the brokers to delete their replicas
		"Record", "Record", "Record", // the response of each broker
		"Remove 3 replicas",
		"Remove znodes",
	}
	op.requestSteppedDeletion("doomed")

	var screens string
	for _, next := range steps {
		screens += takeVerifiedStep(op, "doomed", next)
	}

	checkContains(op.t, "the deletion's screens", screens,
		"delete=false to 1,2,3", "delete=true to 1,2,3", "Writes ─ 6 znodes")
	op.checkLogsOnDisk("doomed", 0)
	op.waitFor("doomed was deleted")
}

// takeVerifiedStep takes the step whose description begins with next, and checks that it writes and
// sends what it has announced. It returns the screen from before the step.
func takeVerifiedStep(op *operator, topic, next string) string {
	op.t.Helper()
	logSizes := brokerLogSizes(op)
	screen := takeStepAndVerifyWrites(op, next)
	waitForAnnouncedSends(op, topic, screen, logSizes)
	return screen
}

// takeStepAndVerifyWrites has clitest take the step, and compare the pane "Writes" with ZooKeeper.
func takeStepAndVerifyWrites(op *operator, next string) (screenBefore string) {
	op.t.Helper()
	readZnode := func(path string) string {
		data, _, err := op.cluster.Conn.Get(op.cluster.Chroot + path)
		if err == nil && len(data) == 0 {
			return "empty" // clitest would take "" for a znode that doesn't exist
		}
		return string(data)
	}
	return op.StepAsAnnounced(next, readZnode)
}

// requestLogPatterns match what a broker logs when it receives a request about partition 0 of the
// topic %s. The keys are the requests' names in the pane "Sends".
var requestLogPatterns = map[string]string{
	"LeaderAndIsr":             `Received LeaderAndIsr request .*topicName='%s'`,
	"UpdateMetadata":           `(Cached leader info .* for|Deleted) partition %s-0 `,
	"StopReplica delete=false": `Received StopReplica request .*deletePartition=false.* %s-0`,
	"StopReplica delete=true":  `Received StopReplica request .*deletePartition=true.* %s-0`,
}

// waitForAnnouncedSends waits until each kind of request has been logged by exactly the brokers that
// the screen has announced. It ignores what the logs had before they exceeded logSizes.
func waitForAnnouncedSends(op *operator, topic, screen string, logSizes map[int32]int) {
	op.t.Helper()
	recipients := announcedRecipients(screen)
	for request, format := range requestLogPatterns {
		want, announced := recipients[request]
		if request == "UpdateMetadata" && !announced {
			continue // an ISR change can cause one at any time
		}
		pattern := regexp.MustCompile(fmt.Sprintf(format, topic))
		wait.For(op.t, request+" at the brokers "+want, func() bool {
			return model.JoinIDs(brokersThatLogged(op, pattern, logSizes)) == want
		})
	}
}

// announcedRecipients reads the pane "Sends". For the row "LeaderAndIsr to 1,2,3", it maps
// "LeaderAndIsr" to "1,2,3".
func announcedRecipients(screen string) map[string]string {
	recipients := map[string]string{}
	for _, row := range clitest.AnnouncedSend.FindAllStringSubmatch(screen, -1) {
		request, brokers := row[1], row[2]
		recipients[request] = brokers
	}
	return recipients
}

// brokerLogSizes returns how many bytes each broker has logged so far.
func brokerLogSizes(op *operator) map[int32]int {
	sizes := map[int32]int{}
	for _, id := range op.cluster.IDs() {
		sizes[id] = len(clitest.MustReadFile(op.t, op.cluster.LogPath(id)))
	}
	return sizes
}

// brokersThatLogged returns the brokers whose logs match pattern after the given offsets.
func brokersThatLogged(op *operator, pattern *regexp.Regexp, offsets map[int32]int) []int32 {
	var ids []int32
	for _, id := range op.cluster.IDs() {
		log := clitest.MustReadFile(op.t, op.cluster.LogPath(id))
		if pattern.Match(log[offsets[id]:]) {
			ids = append(ids, id)
		}
	}
	return ids
}
