//go:build real

package control_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// With the key Q, the operator abandons the request at which the controller is paused. These tests
// check that the partition then works as before, and has lost no records.
//
// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

func TestRealControlAbandonsElectionDeletionAndReassignment(t *testing.T) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		BrokerConf: map[string]string{"offsets.topic.num.partitions": "1"},
	})
	op := newOperator(t, cluster)
	checkAbandonedElection(op, "ledger")

	// Abandon a deletion at each of its stops, up to the last one at which the logs still exist.
	op.takeOver(pauseTimeoutFlag, "2m")
	op.showStepView()
	for steps := 0; ; steps++ {
		wasLastStop := checkAbandonedDeletion(op, fmt.Sprint("doomed", steps), steps)
		if wasLastStop {
			break
		}
	}

	checkAbandonedReassignment(op, "moved")
}

// checkAbandonedElection follows the advice that the Home view gives before an unclean election:
// abandon it, and start the in-sync replica instead.
func checkAbandonedElection(op *operator, topic string) {
	writes := op.takeOverAndPauseBeforeUncleanElection(topic)

	op.press("1").waitFor("abandon the unclean election of "+topic, "start broker 2")
	op.press(keyAbandon).waitFor("no data loss", "y abandon")
	op.press(keyYes).waitFor("is abandoned", "PAUSED")
	op.resume()
	op.cluster.StartBroker(2)

	op.waitForISR(topic, 1, 2)
	writes.waitForNewAcks()
	writes.checkNothingLost()
	op.quit()
}

// checkAbandonedDeletion abandons a deletion after the given number of steps. The records must
// survive. So must a group's committed offset, unless a step has announced that it erases it.
func checkAbandonedDeletion(op *operator, topic string, steps int) (wasLastStop bool) {
	const group, committedOffset = "readers", 3
	writes := op.createTopicWithProducer(topic, []int32{1, 2, 3})
	admin := kadm.NewClient(op.cluster.Client())
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: topic, Partition: 0, At: committedOffset, LeaderEpoch: -1})
	wait.For(op.t, "a commit", func() bool { return admin.CommitAllOffsets(clitest.TimeoutContext(op.t), group, offsets) == nil })

	// Request the deletion while the controller is paused.
	op.waitUntilIdle("RUNNING")
	op.pause()
	op.press(keyDeleteTopic).waitFor("Delete a topic")
	op.press(clitest.ClearLine)
	op.press(topic)
	op.press("Enter").waitFor("To confirm, type " + topic)
	op.press(topic)
	op.press("Enter").waitFor("stays paused")
	op.press(keyYes).waitFor("Handle event", "Q abandon")

	offsetsErased := false
	for range steps {
		op.waitUntilIdle("PAUSED")
		if strings.Contains(op.screen(), "erases the consumers' committed offsets") {
			offsetsErased = true
		}
		op.takeStep()
	}
	op.waitUntilIdle("PAUSED")
	wasLastStop = strings.Contains(op.screen(), "NO WAY BACK")

	op.press(keyAbandon).waitFor("abandon the deletion of "+topic, "the logs stay")
	prompt := op.screen()
	if got := strings.Contains(prompt, "WARNING: The consumers' committed offsets"); got != offsetsErased {
		op.t.Errorf("after %d steps, the prompt warns of lost offsets: got %v, want %v\n%s", steps, got, offsetsErased, prompt)
	}
	op.confirmAbandon()
	op.resume()

	writes.waitForNewAcks()
	writes.checkNothingLost()
	op.waitForISR(topic, 1, 2, 3)

	fetched, err := admin.FetchOffsets(clitest.TimeoutContext(op.t), group)
	if err != nil {
		op.t.Errorf("FetchOffsets after %d steps: %v", steps, err)
	}
	offset, found := fetched.Lookup(topic, 0)
	offsetKept := found && offset.At == committedOffset
	if want := !offsetsErased; offsetKept != want {
		op.t.Errorf("after %d steps, the offset is kept: got %v, want %v; offsets: %+v", steps, offsetKept, want, fetched)
	}
	return wasLastStop
}

// checkAbandonedReassignment abandons a move from broker 1 to broker 3 late: when broker 3 is in sync
// and about to be elected.
func checkAbandonedReassignment(op *operator, topic string) {
	writes := op.createTopicWithProducer(topic, []int32{1, 2})
	op.waitUntilIdle("RUNNING")
	op.pause()
	op.cluster.Put(model.ReassignPartitionsPath, reassignmentJSON(model.TP(topic, 0), []int32{3, 2}))
	op.stepUntilNext("Elect broker 3 for " + topic)
	if isr := op.stateOf(topic).ISR; !slices.Contains(isr, 3) {
		op.t.Fatalf("got ISR %v before the election, want broker 3 in it", isr)
	}

	op.press(keyAbandon).waitFor("abandon the reassignment of "+topic, "reverts to replicas 1,2")
	op.confirmAbandon()
	op.resume()

	op.waitForISR(topic, 1, 2)
	op.waitForLogsOnDisk(topic, 2)
	assignment, _, err := op.cluster.Conn.Get(op.cluster.Chroot + model.TopicPath(topic))
	if err != nil {
		op.t.Errorf("read the assignment: %v", err)
	}
	checkContains(op.t, "the assignment", string(assignment), `"partitions":{"0":[1,2]}`, `"removing_replicas":{}`)
	writes.waitForNewAcks()
	writes.checkNothingLost()
}

// Before inter-broker protocol 2.7, a leader shrinks its ISR without the controller. Abandoning a
// deletion must keep that smaller ISR, or the lagging follower could be elected later.
func TestRealControlKeepsShrunkISRWhenAbandoning(t *testing.T) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "2.4.1"), realkafka.Options{
		BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "40000"}, // a suspended broker stays registered
	})
	op := newOperator(t, cluster)
	ledger := op.createTopicWithProducer("ledger", []int32{1, 2, 3})
	op.takeOver(pauseTimeoutFlag, "2m")
	op.showStepView()
	op.pause()
	op.markForDeletion("ledger")

	// Broker 2 falls behind while the controller is paused.
	cluster.PauseBroker(2)
	op.waitForISR("ledger", 1, 3)
	ledger.waitForNewAcks()

	op.stepUntilNext("Ask brokers")
	op.press(keyAbandon).waitFor("This rescue")
	op.confirmAbandon()
	if got := op.stateOf("ledger"); got.Leader != 1 || !slices.Equal(got.ISR, []int32{1, 3}) {
		t.Fatalf("got state %+v after abandoning, want leader 1 and ISR [1 3]", got)
	}
	if !op.isRegistered(2) {
		t.Fatal("broker 2 has lost its session, want it registered for a meaningful test")
	}

	// When the leader dies, its successor must have all records.
	op.resume()
	cluster.KillBroker(1)
	cluster.ResumeBroker(2)
	wait.For(t, "a new leader", func() bool { return op.stateOf("ledger").Leader > 1 })
	ledger.waitForNewAcks()
	ledger.checkNothingLost()
}

// If ZooKeeper becomes unreachable just before the operator confirms, the deletion can't be withdrawn,
// and a broker completes it. kstate must not claim that it was abandoned.
func TestRealControlReportsAFailedAbandonment(t *testing.T) {
	cluster := startThreeBrokers(t)
	op := newOperator(t, cluster)
	op.createTopicWithProducer("doomed", []int32{1, 2, 3})
	zooKeeperProxy := realkafka.StartSessionLink(t, cluster.ZKAddr)
	op.takeOverAndStepDeletion("doomed", "--zookeeper", zooKeeperProxy.Addr+cluster.Chroot)
	op.stepUpToLogErasure()
	op.press(keyAbandon).waitFor("the logs stay")

	if err := zooKeeperProxy.Cut(); err != nil {
		t.Fatal(err)
	}
	op.press(keyYes).waitFor("has not confirmed")
	op.waitUntilUnmarked("doomed")
	zooKeeperProxy.Repair()
	op.waitFor("STANDBY")
	screen := op.screen()
	op.terminate()

	auditLog := string(clitest.MustReadFile(t, op.auditLog))
	checkLacks(t, "the screen", screen, "is abandoned")
	checkLacks(t, "the audit log", auditLog, "is abandoned")
	checkContains(t, "the audit log", auditLog, "doomed may be deleted")
}
