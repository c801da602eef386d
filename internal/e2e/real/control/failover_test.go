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
// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// kstate must not offer to abandon a deletion once logs have been erased, whether by an earlier
// controller or by itself.
func TestRealControlOffersNoRescueOfErasedLogs(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	doomed := op.createTopicWithProducer("doomed", []int32{1, 2, 3})
	cluster.CreateTopic("second", [][]int32{{1, 2}}, nil)

	// Kafka's controller erases two logs, and then waits for broker 3.
	cluster.TermBroker(3)
	cluster.WaitBrokers(1, 2)
	op.markForDeletion("doomed")
	op.waitForLogsOnDisk("doomed", 1)

	// kstate inherits that deletion. While it is paused in its takeover, Q has nothing to abandon.
	op.startTakeover("--break", "method=TopicDeletionManager.init", pauseTimeoutFlag, "2m")
	op.waitFor("PAUSED")
	op.markForDeletion("second")
	op.waitWithoutPauseTimeout(2*time.Minute, "second is being deleted")
	op.press(keyAbandon)
	op.press(keyMessages).waitFor("no election, deletion or reassignment") // N lists the messages
	op.press(clitest.EscapeKey)
	op.resume()
	op.waitUntilUnmarked("second")
	op.quit()

	// Cancelling the blocked deletion elects a new controller. Suspend the brokers, so that kstate wins.
	op.takeOver()
	cluster.PauseBroker(1)
	cluster.PauseBroker(2)
	cancellation := op.runCommand("topics", "delete", "doomed", "--cancel")
	checkContains(t, "topics delete --cancel", cancellation.Out, "broker 1000 is the controller")
	cluster.ResumeBroker(1)
	cluster.ResumeBroker(2)
	cluster.StartBroker(3)
	op.waitForISR("doomed", 1, 2, 3)
	doomed.waitForNewAcks()

	// Delete the topic again, and step past the erasure of its logs.
	op.waitUntilIdle("RUNNING")
	op.requestSteppedDeletion("doomed").waitFor("no client impact yet")
	op.stepUpToLogErasure()
	op.takeStep()
	op.waitForLogsOnDisk("doomed", 0)
	op.waitUntilIdle("PAUSED")

	// Neither Q nor quitting offers a rescue now.
	op.press(keyAbandon)
	op.press(keyMessages).waitFor("too late to abandon")
	op.press(clitest.EscapeKey)
	op.press(keyQuit).waitFor("y quit")
	checkLacks(t, "the prompt to quit", op.screen(), "abandon")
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
