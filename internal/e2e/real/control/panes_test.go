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

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// Before each step, the Step view announces the znodes that it will write (the pane "Writes") and
// the requests that it will send (the pane "Sends"). For an election and a deletion, these must
// match what ZooKeeper and the brokers then receive.
func TestRealControlStepsWriteAndSendAsAnnounced(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	controller := cluster.ControllerID()
	nextBroker := func(id int32) int32 { return id%3 + 1 }
	kept := op.createTopicWithProducer("kept", []int32{controller, nextBroker(controller), nextBroker(controller + 1)})

	// Restart the controller, so that "kept" loses its preferred leader. An observer reports that.
	observer := openDashboard(t, 200, 50, "observe", "--zookeeper", cluster.Connect())
	observer.waitFor("ZooKeeper shows no problems")
	cluster.KillBroker(controller)
	observer.waitUpTo(2*time.Minute, fmt.Sprintf("broker %d went down; ", controller), "controller elected")
	cluster.StartBroker(controller)
	op.waitForISR("kept", 1, 2, 3)

	op.createTopicWithProducer("doomed", []int32{1, 2, 3})
	op.takeOver()
	op.Tmux("resize-window", "-x", "200", "-y", "50")

	// Step a preferred election.
	op.press(keyElect).waitFor("1 leader will change", "p plan")
	op.press("s")
	screen := stepAsAnnounced(op, "kept", "Elect broker")
	checkContains(t, "the election's screen", screen,
		"PreferredReplicaPartitionLeaderElectionStrategy", "Writes ─ 1 znode", "LeaderAndIsr to 1,2,3")
	op.resume()

	// Step a deletion.
	op.requestSteppedDeletion("doomed")
	steps := []string{
		"Take doomed-0", "Remove doomed-0", "Take 3 replicas", "Ask",
		"Record", "Record", "Record", // one response from each broker
		"Remove 3 replicas", "Remove znodes",
	}
	var screens string
	for _, next := range steps {
		screens += stepAsAnnounced(op, "doomed", next)
	}
	checkContains(t, "the deletion's screens", screens, "delete=false to 1,2,3", "delete=true to 1,2,3", "Writes ─ 6 znodes")
	op.checkLogsOnDisk("doomed", 0)
	op.waitFor("doomed was deleted")

	kept.checkNothingLost()
}

// requestLogPatterns match what a broker logs when it receives a request about partition 0 of the
// topic %s. The keys are the requests' names in the pane "Sends".
var requestLogPatterns = map[string]string{
	"LeaderAndIsr":             `Received LeaderAndIsr request .*topicName='%s'`,
	"UpdateMetadata":           `(Cached leader info .* for|Deleted) partition %s-0 `,
	"StopReplica delete=false": `Received StopReplica request .*deletePartition=false.* %s-0`,
	"StopReplica delete=true":  `Received StopReplica request .*deletePartition=true.* %s-0`,
}

// stepAsAnnounced takes the step whose description begins with next. It checks the announced writes
// against ZooKeeper, and the announced requests against the brokers' logs. It returns the screen
// from before the step.
func stepAsAnnounced(op *operator, topic, next string) string {
	op.t.Helper()
	logOffsets := map[int32]int{}
	for _, id := range op.cluster.IDs() {
		logOffsets[id] = len(clitest.MustReadFile(op.t, op.cluster.LogPath(id)))
	}

	// This takes the step, and checks the writes.
	screen := op.StepAsAnnounced(next, func(path string) string {
		data, _, err := op.cluster.Conn.Get(op.cluster.Chroot + path)
		if err == nil && len(data) == 0 {
			return "empty" // "" means that the znode doesn't exist
		}
		return string(data)
	})

	recipients := map[string]string{} // such as "1,2,3", by request
	for _, match := range clitest.AnnouncedSend.FindAllStringSubmatch(screen, -1) {
		recipients[match[1]] = match[2]
	}
	for request, format := range requestLogPatterns {
		want := recipients[request]
		if request == "UpdateMetadata" && want == "" {
			continue // an ISR change can cause one at any time
		}
		pattern := regexp.MustCompile(fmt.Sprintf(format, topic))
		wait.For(op.t, request+" at the brokers "+want, func() bool {
			return model.JoinIDs(brokersThatLogged(op, pattern, logOffsets)) == want
		})
	}
	return screen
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
