//go:build real

package control_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// An operator runs "kstate control" in a terminal as the controller of a real cluster, and checks
// the effects in ZooKeeper and on the brokers' disks. A typical test reads:
//
//	op := newOperator(t, cluster)
//	orders := op.createTopicWithProducer("orders", []int32{1, 2, 3})
//	op.takeOver()
//	op.pause()
//	...
//	orders.checkNothingLost()
//
// The methods for keys and the screen are in dashboard_test.go and dashboard_steps_test.go. Methods
// that take only a topic's name refer to its partition 0.
type operator struct {
	dashboard // of the kstate that was started last

	t        *testing.T
	cluster  *realkafka.Cluster
	auditLog string // set by startTakeover
}

// A pause normally times out: after 20 s without a key, or after 2 minutes if the operator is
// stepping their own request. pauseTimeoutFlag sets another limit.
const pauseTimeoutFlag = "--dead-man"

// breakBeforeElection returns the flags for a breakpoint at which the controller is about to write the
// state of a topic's partition. Unlike other pauses, that one outlasts a broker's death.
func breakBeforeElection(topic string) []string {
	return []string{"--break", "write znode=" + znode.TopicPartitionStatePath(model.TP(topic, 0))}
}

func newOperator(t *testing.T, cluster *realkafka.Cluster) *operator {
	return &operator{t: t, cluster: cluster}
}

// startKstate starts "kstate control" in a terminal of the given size, with a plaintext listener.
func (op *operator) startKstate(width, height int, flags ...string) {
	op.t.Helper()
	args := []string{"control", "--zookeeper", op.cluster.Connect(), "--listener", "127.0.0.1:" + clitest.FreePort(op.t)}
	op.dashboard = openDashboard(op.t, width, height, append(args, flags...)...)
}

// startTakeover starts "kstate control --take-over" with broker 1's properties, in a terminal of
// 80x24.
func (op *operator) startTakeover(flags ...string) {
	op.t.Helper()
	properties := op.cluster.PropertiesPath(1)
	protocol := "PLAINTEXT"
	if strings.Contains(string(clitest.MustReadFile(op.t, properties)), "SASL_PLAINTEXT") {
		protocol = "SASL_PLAINTEXT"
	}
	op.auditLog = filepath.Join(op.t.TempDir(), "audit.log")

	args := []string{"control", "--take-over", "--properties", properties,
		"--listener", protocol + "://127.0.0.1:0", "--audit-log", op.auditLog}
	op.dashboard = openDashboard(op.t, 80, 24, append(args, flags...)...)
}

// takeOver is like startTakeover, and waits until kstate runs as the controller.
func (op *operator) takeOver(flags ...string) {
	op.t.Helper()
	op.startTakeover(flags...)
	op.waitFor("kstate epoch", "RUNNING")
}

// takeOverAndStepDeletion takes over, requests a deletion, and pauses before it affects clients.
func (op *operator) takeOverAndStepDeletion(topic string, flags ...string) {
	op.t.Helper()
	op.takeOver(flags...)
	op.waitUntilIdle("RUNNING")
	op.requestSteppedDeletion(topic).waitFor("no client impact yet", "abandoning your deletion in")
}

// runCommand runs another kstate command on the cluster, and checks that it succeeds.
func (op *operator) runCommand(args ...string) clitest.Output {
	op.t.Helper()
	output := clitest.Kstate(op.t, append(args, "--zookeeper", op.cluster.Connect(), "--yes")...)
	output.Check(op.t, clitest.ExitOK, "", "")
	return output
}

// reorderReplicas changes the preferred leader, but not the current one. replicas is a list such
// as "3,1,2".
func (op *operator) reorderReplicas(topic, replicas string) {
	op.t.Helper()
	op.runCommand("reassign", "--topic", topic, "--partition", "0", "--replicas", replicas, "--zookeeper-only")
}

// requestPreferredElection requests an election by znode, as someone other than the operator would.
func (op *operator) requestPreferredElection(topic string) {
	op.t.Helper()
	request := znode.EncodePreferredReplicaElection([]model.TopicPartition{model.TP(topic, 0)})
	op.cluster.Put(znode.PreferredReplicaElectionPath, string(request))
}

// markForDeletion requests a deletion by znode, as someone other than the operator would.
func (op *operator) markForDeletion(topic string) {
	op.t.Helper()
	op.cluster.Put(znode.DeleteTopicPath(topic), "")
}

// isMarkedForDeletion reports whether a topic's deletion is pending. If ZooKeeper can't be read, it
// assumes so.
func (op *operator) isMarkedForDeletion(topic string) bool {
	exists, _, err := op.cluster.Conn.Exists(op.cluster.Chroot + znode.DeleteTopicPath(topic))
	return err != nil || exists
}

// topicExists reports whether a topic has its znode. If ZooKeeper can't be read, it assumes so.
func (op *operator) topicExists(topic string) bool {
	exists, _, err := op.cluster.Conn.Exists(op.cluster.Chroot + znode.TopicPath(topic))
	return err != nil || exists
}

// waitUntilUnmarked waits until a topic's deletion has been completed or withdrawn.
func (op *operator) waitUntilUnmarked(topic string) {
	op.t.Helper()
	wait.For(op.t, "the removal of the deletion marker of "+topic, func() bool { return !op.isMarkedForDeletion(topic) })
}

// leaderAndISR is the content of a partition's state znode.
type leaderAndISR struct {
	Leader      int32
	LeaderEpoch int32 `json:"leader_epoch"`
	ISR         []int32
}

// stateOfPartition reads a state znode. If that fails, the result has no leader.
func (op *operator) stateOfPartition(tp model.TopicPartition) leaderAndISR {
	data, _, err := op.cluster.Conn.Get(op.cluster.Chroot + znode.TopicPartitionStatePath(tp))
	if err != nil {
		return leaderAndISR{Leader: model.NoLeader}
	}
	return clitest.JSONValues[leaderAndISR](op.t, string(data))[0]
}

func (op *operator) stateOf(topic string) leaderAndISR {
	return op.stateOfPartition(model.TP(topic, 0))
}

func (op *operator) checkLeader(topic string, want int32) {
	op.t.Helper()
	if got := op.stateOf(topic).Leader; got != want {
		op.t.Errorf("%s-0 has leader %d, want %d", topic, got, want)
	}
}

// waitForISR waits until the ISR consists of the given brokers, which must be in ascending order.
func (op *operator) waitForISR(topic string, brokers ...int32) {
	op.t.Helper()
	wait.For(op.t, fmt.Sprint("the ISR ", brokers, " of ", topic), func() bool {
		isr := slices.Sorted(slices.Values(op.stateOf(topic).ISR))
		return slices.Equal(isr, brokers)
	})
}

// countLogsOnDisk returns how many brokers, live or dead, have a log directory for the partition.
func (op *operator) countLogsOnDisk(topic string) int {
	count := 0
	for _, id := range op.cluster.IDs() {
		if _, err := os.Stat(filepath.Join(op.cluster.DataDir(id), topic+"-0")); err == nil {
			count++
		}
	}
	return count
}

func (op *operator) checkLogsOnDisk(topic string, want int) {
	op.t.Helper()
	if got := op.countLogsOnDisk(topic); got != want {
		op.t.Errorf("%s-0 has %d logs on disk, want %d", topic, got, want)
	}
}

func (op *operator) waitForLogsOnDisk(topic string, want int) {
	op.t.Helper()
	wait.For(op.t, fmt.Sprintf("%d logs of %s-0 on disk", want, topic), func() bool {
		return op.countLogsOnDisk(topic) == want
	})
}

// cutPowerOfBroker1 kills broker 1, and discards the last two thirds of its log of a topic, as if
// they had not been flushed.
func (op *operator) cutPowerOfBroker1(topic string) {
	op.t.Helper()
	op.cluster.KillBroker(1)
	segment := filepath.Join(op.cluster.DataDir(1), topic+"-0", "00000000000000000000.log")
	size := len(clitest.MustReadFile(op.t, segment))
	if err := os.Truncate(segment, int64(size/3)); err != nil {
		op.t.Fatal(err)
	}
}

func (op *operator) isRegistered(broker int32) bool {
	exists, _, err := op.cluster.Conn.Exists(op.cluster.Chroot + znode.BrokerIDPath(broker))
	return err == nil && exists
}

// restartKilledBroker waits for a broker's old session to expire, and starts it again. It waits only
// for the new registration, so it also works while the controller is paused.
func (op *operator) restartKilledBroker(broker int32) {
	op.t.Helper()
	wait.For(op.t, "the end of the broker's session", func() bool { return !op.isRegistered(broker) })
	op.cluster.StartBroker(broker)
	wait.For(op.t, "the broker's registration", func() bool { return op.isRegistered(broker) })
}

// takeOverAndPauseBeforeUncleanElection creates a topic, takes over, and pauses just before an unclean
// election of broker 1. Broker 2 has more records, but is down. The pause times out after 8 s.
func (op *operator) takeOverAndPauseBeforeUncleanElection(topic string) *producer {
	op.t.Helper()
	writes := op.createTopicWithProducer(topic, []int32{2, 1})
	op.cluster.TermBroker(1)
	op.waitForISR(topic, 2)
	writes.waitForNewAcks()

	op.cluster.KillBroker(2)
	op.cluster.StartBroker(1)
	op.cluster.WaitBrokers(1, 3)
	wait.For(op.t, "an offline partition", func() bool { return op.stateOf(topic).Leader == model.NoLeader })

	op.takeOver(pauseTimeoutFlag, "8s")
	op.press(keyElect).waitFor("Elect leaders")
	op.press(keyUncleanTab).waitFor("will lose records", "p plan")
	op.press(keyStartStepping).waitFor("To confirm, type " + topic)
	op.press(topic + "-0")
	op.press("Enter").waitFor("Elect broker 1 for "+topic, "NO WAY BACK", "Q abandon", "dropping the step in")
	return writes
}
