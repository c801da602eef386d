//go:build real

package control_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// These tests let brokers and ZooKeeper fail while the controller is paused.
//
// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// An operator who only reads the screen must not hold up a failover. If ZooKeeper goes away during a
// later pause, kstate must warn of that, and the cluster must recover without a further key.
func TestRealControlPausedDuringFailures(t *testing.T) {
	cluster := startThreeBrokers(t)
	cluster.CreateTopic("orders", [][]int32{{3, 1, 2}, {2, 3, 1}}, nil)
	cluster.CreateTopic("doomed", [][]int32{{1, 2, 3}}, nil)
	stopProducing := produceWithoutErrors(t, cluster, "orders")

	op := newOperator(t, cluster)
	op.startKstate(140, 40, "--take-over", "--paused")
	op.waitFor("kstate epoch", "PAUSED")
	op.press(keyStepView)
	op.requestSteppedDeletion("doomed").waitFor("no client impact yet", "abandoning your deletion in")
	op.stepUpToLogErasure()

	// The death of a leader ends the pause, and abandons the deletion.
	cluster.KillBroker(3)
	op.waitWithoutPauseTimeout(clitest.Timeout, "broker 3 died", "RUNNING")
	wait.For(t, "the failover", func() bool { return op.stateOf("orders").Leader == 1 })

	// ZooKeeper goes away during a second pause.
	op.pause()
	cluster.ZooKeeper.Stop()
	op.waitWithoutPauseTimeout(clitest.Timeout, "URGENT: ZooKeeper is unreachable")

	// With no further key, broker 3 must rejoin the ISR of the rescued topic.
	cluster.ZooKeeper.Start()
	cluster.StartBroker(3)
	op.waitForISR("doomed", 1, 2, 3)
	stopProducing()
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

	cluster.PauseBroker(2)
	op.waitWithoutPauseTimeout(2*time.Minute, "is abandoned", "RUNNING", "broker 2 died")
	op.waitForISR("ledger", 1)
	cluster.ResumeBroker(2)
	op.waitForISR("ledger", 1, 2)

	op.cutPowerOfBroker1("ledger")
	op.restartKilledBroker(1)

	ledger.waitForNewAcks()
	op.waitForISR("ledger", 1, 2)
	ledger.checkNothingLost()
}

// A leader loses power during a pause, and restarts without the end of its log. However the pause
// ends, kstate must not overlook the restart, or acknowledged records would be lost.
func TestRealControlHandlesLeaderRestartDuringPause(t *testing.T) {
	longPause := []string{pauseTimeoutFlag, "2m"}
	tests := []struct {
		name     string
		flags    []string
		restart  func(op *operator, topic string, flags []string)
		endPause func(*operator)
	}{
		{"a failover, then resume", longPause, restartDuringOwnFailover, (*operator).resumeAndQuit},
		{"a failover, then the default timer", nil, restartDuringOwnFailover, waitForTimerAndQuit},
		{"a failover, then abandon", longPause, restartDuringOwnFailover, abandonStepAndQuit},
		{"a failover, then SIGTERM", longPause, restartDuringOwnFailover, (*operator).terminate},
		{"another election, then abandon", longPause, restartDuringOtherElection, abandonStepAndQuit},
		{"another election, then quit", longPause, restartDuringOtherElection, (*operator).quit},
	}

	// The cases share a cluster, which is bound to t, so they are not subtests.
	cluster := startProductionCluster(t, 3)
	for i, tt := range tests {
		t.Log(tt.name)
		op := newOperator(t, cluster)
		topic := fmt.Sprint("ledger", i)
		ledger := op.createTopicWithProducer(topic, []int32{1, 2, 3})
		ledger.waitForTotalAcks(50)

		tt.restart(op, topic, tt.flags)
		tt.endPause(op)

		ledger.waitForNewAcks()
		op.waitForISR(topic, 1, 2, 3)
		ledger.checkNothingLost()
	}
}

// restartDuringOwnFailover restarts broker 1 while kstate is paused before electing its successor.
func restartDuringOwnFailover(op *operator, topic string, flags []string) {
	op.takeOver(append(flags, "--break", "event=BrokerChange")...)
	op.cutPowerOfBroker1(topic)
	op.waitFor("PAUSED")
	op.press(keyStepView)
	op.stepUntilNext("Elect ")

	op.restartKilledBroker(1)
}

// restartDuringOtherElection kills and restarts broker 1 while kstate is paused before an election
// in which that broker has no part.
func restartDuringOtherElection(op *operator, topic string, flags []string) {
	other := topic + "-other"
	op.cluster.CreateTopic(other, [][]int32{{2, 3}}, nil)
	op.reorderReplicas(other, "3,2")

	op.takeOver(flags...)
	op.showStepView()
	op.pause()
	request := model.EncodePreferredReplicaElection([]model.TopicPartition{model.TP(other, 0)})
	op.cluster.Put(model.PreferredReplicaElectionPath, string(request))
	op.stepUntilNext("Elect broker 3 for " + other)

	op.cutPowerOfBroker1(topic)
	op.restartKilledBroker(1)
	op.waitFor("broker 1 has restarted")
}

func waitForTimerAndQuit(op *operator) {
	op.waitFor("RUNNING")
	op.quit()
}

func abandonStepAndQuit(op *operator) {
	op.press(keyAbandon).waitFor("kstate will take broker 1 out of the ISRs")
	op.confirmAbandon()
	op.quit()
}
