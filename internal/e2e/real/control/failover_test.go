//go:build real

package control_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// These tests cover deletions that span more than one controller.
//
// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

// kstate must not offer to abandon a deletion once logs have been erased, whether by an earlier
// controller or by itself.
func TestRealControlOffersNoRescueOfErasedLogs(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	doomed := op.createTopicWithProducer("doomed", []int32{1, 2, 3})
	cluster.CreateTopic("second", [][]int32{{1, 2}}, nil)

	testLogsErasedByEarlierController(op)

	// Bring "doomed" back, so that kstate can delete it itself.
	op.takeOver("--accept-data-loss")
	cancelDeletionAndStartBroker3(op)
	doomed.waitForNewAcks()

	testLogsErasedByKstate(op)
}

// testLogsErasedByEarlierController leaves the deletion of "doomed" waiting for broker 3, which is down.
func testLogsErasedByEarlierController(op *operator) {
	// Kafka's controller erases the logs on brokers 1 and 2.
	const onlyOnBroker3 = 1
	op.cluster.TermBroker(3)
	op.cluster.WaitBrokers(1, 2)
	op.markForDeletion("doomed")
	op.waitForLogsOnDisk("doomed", onlyOnBroker3)

	// kstate takes over, and pauses at a breakpoint as it inherits that deletion. Meanwhile, someone
	// requests another one.
	op.startTakeover("--accept-data-loss", "--break", "method=TopicDeletionManager.init", pauseTimeoutFlag, "2m")
	op.waitFor("PAUSED")
	op.markForDeletion("second")
	op.waitWithoutPauseTimeout(2*time.Minute, "second is being deleted")

	// Neither can be abandoned.
	tryToAbandon(op, "no election, deletion or reassignment")

	op.resume()
	op.waitUntilUnmarked("second")
	op.quit()
}

// cancelDeletionAndStartBroker3 makes "doomed" a healthy topic again, with kstate as the controller.
func cancelDeletionAndStartBroker3(op *operator) {
	// Cancelling elects a new controller. Suspend the brokers, so that kstate wins.
	op.cluster.PauseBroker(1)
	op.cluster.PauseBroker(2)
	cancellation := op.runCommand("topics", "delete", "doomed", "--cancel", "--accept-data-loss")
	checkContains(op.t, "topics delete --cancel", cancellation.Out, "broker 1000 is the controller") // kstate's ID
	op.cluster.ResumeBroker(1)
	op.cluster.ResumeBroker(2)

	op.cluster.StartBroker(3)
	op.waitForISR("doomed", 1, 2, 3)
}

func testLogsErasedByKstate(op *operator) {
	// Step the deletion past the erasure of the logs.
	const none = 0
	op.waitUntilIdle("RUNNING")
	op.requestSteppedDeletion("doomed").waitFor("no client impact yet")
	op.stepUpToLogErasure()
	op.takeStep()
	op.waitForLogsOnDisk("doomed", none)
	op.waitUntilIdle("PAUSED")

	tryToAbandon(op, "too late to abandon")

	// Quitting doesn't offer to abandon it either.
	op.press(keyQuit).waitFor("y quit")
	checkContains(op.t, "the prompt to quit", op.screen(), "too late to abandon")
	checkLacks(op.t, "the prompt to quit", op.screen(), "To abandon it")
}

// tryToAbandon presses the key that abandons a request, and waits for its refusal in the list of
// status messages.
func tryToAbandon(op *operator, wantRefusal string) {
	op.t.Helper()
	op.press(keyAbandon)
	op.press(keyMessages).waitFor(wantRefusal)
	op.press(clitest.EscapeKey)
}

// When kstate regains the role, it must not remember topics as they were in its previous term.
func TestRealControlCreatesATopicThatAnotherControllerDeleted(t *testing.T) {
	cluster := startThreeBrokers(t)
	cluster.CreateTopic("gone", [][]int32{{1, 2}}, nil)
	cluster.CreateTopic("smaller", [][]int32{{1, 2}, {2, 3}}, nil)
	zooKeeperProxy := realkafka.StartSessionLink(t, cluster.ZKAddr)
	op := newOperator(t, cluster)
	op.takeOver("--zookeeper", zooKeeperProxy.Addr+cluster.Chroot)
	op.waitUntilIdle("RUNNING")

	// While kstate is cut off, a broker deletes both topics, and recreates one with fewer partitions.
	if err := zooKeeperProxy.Cut(); err != nil {
		t.Fatal(err)
	}
	for _, topic := range []string{"gone", "smaller"} {
		op.markForDeletion(topic)
		op.waitUntilUnmarked(topic)
	}
	cluster.CreateTopic("smaller", [][]int32{{1, 2}}, nil)

	// kstate reconnects, and takes over again.
	zooKeeperProxy.Repair()
	op.waitFor("STANDBY", "M take over")
	op.press(keyTakeOver).waitFor("y apply")
	op.press(keyYes).waitFor("kstate epoch")
	op.waitUntilIdle("RUNNING")

	const partitions, replicationFactor = 1, 2
	admin := kadm.NewClient(cluster.Client())
	if _, err := admin.CreateTopic(clitest.TimeoutContext(t), partitions, replicationFactor, nil, "gone"); err != nil {
		t.Errorf("create the deleted topic: %v", err)
	}
	if _, err := admin.DeleteTopic(clitest.TimeoutContext(t), "smaller"); err != nil {
		t.Errorf("delete the topic that came back: %v", err)
	}
}
