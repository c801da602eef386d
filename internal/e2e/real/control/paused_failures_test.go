//go:build real

package control_test

import (
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// These tests let brokers and ZooKeeper fail while the controller is paused.
//
// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.
// A pause times out if no key is pressed for a while. waitWithoutPauseTimeout keeps pressing a harmless
// one, so that only a failure can end the pause.

// An operator who only reads the screen must not hold up a failover. If ZooKeeper goes away during a
// later pause, kstate must warn of that, and the cluster must recover without a further key.
func TestRealControlPausedDuringFailures(t *testing.T) {
	cluster := startThreeBrokers(t)
	cluster.CreateTopic("orders", [][]int32{{3, 1, 2}, {2, 3, 1}}, nil)
	cluster.CreateTopic("doomed", [][]int32{{1, 2, 3}}, nil)
	stopProducing := produceWithoutErrors(t, cluster, "orders")

	op := newOperator(t, cluster)
	const width, height = 140, 40
	op.startKstate(width, height, "--take-over", "--paused")
	op.waitFor("kstate epoch", "PAUSED")
	op.press(keyStepView)
	op.requestSteppedDeletion("doomed").waitFor("no client impact yet", "abandoning your deletion in")
	op.stepUpToNoWayBack()

	// The death of a leader ends the pause, and abandons the deletion.
	cluster.KillBroker(3)
	op.waitWithoutPauseTimeout(clitest.Timeout, "broker 3 died", "RUNNING")
	wait.For(t, "the failover of orders-0", func() bool { return op.stateOf("orders").Leader == 1 })

	// ZooKeeper goes away during a second pause.
	op.pause()
	cluster.ZooKeeper.Stop()
	op.waitWithoutPauseTimeout(clitest.Timeout, "URGENT: ZooKeeper is unreachable")

	// With no further key, broker 3 must rejoin the ISR of the topic whose deletion was abandoned.
	cluster.ZooKeeper.Start()
	cluster.StartBroker(3)
	op.waitForISR("doomed", 1, 2, 3)
	stopProducing()
}

// A longer time limit doesn't keep a pause through a leader's death. A breakpoint does, and the operator
// can then step through the failover.
func TestRealControlKeepsPauseThroughDeathOnlyAtBreakpoint(t *testing.T) {
	cluster := startThreeBrokers(t)
	op := newOperator(t, cluster)
	ledger := op.createTopicWithProducer("ledger", []int32{1, 2, 3})

	op.takeOver(pauseTimeoutFlag, "1h")
	op.pause()
	cluster.KillBroker(1)
	op.waitFor("broker 1 died", "RUNNING")
	op.waitForISR("ledger", 2, 3)
	op.quit()

	op.takeOver(pauseTimeoutFlag, "1h", "--break", "event=BrokerChange")
	op.showStepView()
	op.pause()
	cluster.KillBroker(2)
	op.waitFor("PAUSED", "URGENT: broker 2 is down")
	op.stepUntilNextChecking("Elect broker 3 for ledger-0", func() { op.checkLeader("ledger", 2) })

	op.resume()
	op.waitForISR("ledger", 3)
	ledger.waitForNewAcks()
	ledger.checkNothingLost()
}

// A follower that leads nothing loses its session during a pause. That must end the pause too, so
// that the follower is in sync again when its leader loses power.
func TestRealControlSurvivesFollowerThenLeaderFailure(t *testing.T) {
	cluster := startThreeBrokers(t)
	op := newOperator(t, cluster)
	ledger := op.createTopicWithProducer("ledger", []int32{1, 2})
	op.createTopicWithProducer("doomed", []int32{3})
	ledger.waitForTotalAcks(50)
	op.takeOverAndStepDeletion("doomed")

	// The follower is suspended for longer than its session lasts.
	cluster.PauseBroker(2)
	op.waitWithoutPauseTimeout(2*time.Minute, "is abandoned", "RUNNING", "broker 2 died")
	op.waitForISR("ledger", 1)
	cluster.ResumeBroker(2)
	op.waitForISR("ledger", 1, 2)

	// The leader loses the end of its log.
	op.cutPowerOfBroker1("ledger")
	op.restartKilledBroker(1)

	ledger.waitForNewAcks()
	op.waitForISR("ledger", 1, 2)
	ledger.checkNothingLost()
}
