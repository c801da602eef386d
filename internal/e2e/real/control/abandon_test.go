//go:build real

package control_test

import (
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// The operator can abandon the request at which the controller is paused. These tests check that the
// partition then works as before, and has lost no records.
//
// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

func TestRealControlAbandonsElectionDeletionAndReassignment(t *testing.T) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		BrokerConf: map[string]string{"offsets.topic.num.partitions": "1"},
	})
	op := newOperator(t, cluster)

	ledger := op.takeOverAndPauseBeforeUncleanElection("ledger")
	testAbandonedElection(op, "ledger", ledger)
	op.quit()

	op.takeOver(pauseTimeoutFlag, "2m")
	op.showStepView()
	testAbandonedDeletions(op) // in abandon_deletion_test.go
	testAbandonedReassignment(op, "moved")
}

// testAbandonedElection follows the advice that the Home view gives before an unclean election of
// broker 1: abandon it, and start broker 2, the in-sync replica, instead.
func testAbandonedElection(op *operator, topic string, writes *producer) {
	op.press(keyHomeView).waitFor("abandon the unclean election of "+topic, "start broker 2")
	op.press(keyAbandon).waitFor("no data loss", "y abandon")
	op.confirmAbandon()
	op.resume()
	op.cluster.StartBroker(2)

	op.waitForISR(topic, 1, 2)
	writes.waitForNewAcks()
	writes.checkNothingLost()
}

// testAbandonedReassignment abandons a move from broker 1 to broker 3 late: when broker 3 is in sync
// and about to be elected.
func testAbandonedReassignment(op *operator, topic string) {
	writes := op.createTopicWithProducer(topic, []int32{1, 2})
	op.waitUntilIdle("RUNNING")
	op.pause()
	op.cluster.Put(znode.ReassignPartitionsPath, reassignmentJSON(model.TP(topic, 0), []int32{3, 2}))
	op.stepUntilNext("Elect broker 3 for " + topic)
	if isr := op.stateOf(topic).ISR; !slices.Contains(isr, 3) {
		op.t.Fatalf("got ISR %v before the election, want broker 3 in it", isr)
	}

	op.press(keyAbandon).waitFor("abandon the reassignment of "+topic, "reverts to replicas 1,2")
	op.confirmAbandon()
	op.resume()

	op.waitForISR(topic, 1, 2)
	op.waitForLogsOnDisk(topic, 2) // broker 3 has deleted its copy
	assignment, _, err := op.cluster.Conn.Get(op.cluster.Chroot + znode.TopicPath(topic))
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

	// Abandon the deletion just before the brokers are asked to erase their logs.
	op.stepUntilNext("Ask brokers")
	op.press(keyAbandon).waitFor("This rescue") // "... saves the logs but can't restore everything."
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
	wait.For(t, "a new leader", func() bool {
		leader := op.stateOf("ledger").Leader
		return leader == 2 || leader == 3
	})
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
	op.waitFor("STANDBY") // kstate has reconnected, and is no longer the controller
	screen := op.screen()
	op.terminate()

	auditLog := string(clitest.MustReadFile(t, op.auditLog))
	checkLacks(t, "the screen", screen, "is abandoned")
	checkLacks(t, "the audit log", auditLog, "is abandoned")
	checkContains(t, "the audit log", auditLog, "doomed may be deleted")
}
