//go:build real

package control_test

import (
	"fmt"
	"testing"
)

// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

// A leader loses power during a pause, and restarts without the end of its log. However the pause
// ends, kstate must not overlook the restart, or acknowledged records would be lost.
func TestRealControlHandlesLeaderRestartDuringPause(t *testing.T) {
	longPause := []string{pauseTimeoutFlag, "2m"} // doesn't time out before the case ends it
	tests := []struct {
		name string
		run  func(op *operator, topic string) // starts and ends kstate
	}{
		{"a failover, then resume", func(op *operator, topic string) {
			restartDuringFailover(op, topic, longPause...)
			op.resumeAndQuit()
		}},
		{"a failover, then the default timer", func(op *operator, topic string) {
			restartDuringFailover(op, topic)
			op.waitFor("RUNNING")
			op.quit()
		}},
		{"a failover, then abandon", func(op *operator, topic string) {
			restartDuringFailover(op, topic, longPause...)
			abandonStepAndQuit(op)
		}},
		{"a failover, then SIGTERM", func(op *operator, topic string) {
			restartDuringFailover(op, topic, longPause...)
			op.terminate()
		}},
		{"another election, then abandon", func(op *operator, topic string) {
			restartDuringOtherElection(op, topic, longPause...)
			abandonStepAndQuit(op)
		}},
		{"another election, then quit", func(op *operator, topic string) {
			restartDuringOtherElection(op, topic, longPause...)
			op.quit()
		}},
	}

	// The cases share a cluster, which is bound to t, so they are not subtests.
	cluster := startProductionCluster(t, 3)
	for i, tt := range tests {
		t.Log(tt.name)
		op := newOperator(t, cluster)
		topic := fmt.Sprint("ledger", i)
		ledger := op.createTopicWithProducer(topic, []int32{1, 2, 3})
		ledger.waitForTotalAcks(50)

		tt.run(op, topic)

		ledger.waitForNewAcks()
		op.waitForISR(topic, 1, 2, 3)
		ledger.checkNothingLost()
	}
}

// restartDuringFailover takes over with the given flags. It restarts broker 1, the topic's leader, while
// kstate is paused before electing its successor.
func restartDuringFailover(op *operator, topic string, flags ...string) {
	op.takeOver(append(flags, "--break", "event=BrokerChange")...) // pauses when broker 1 dies
	op.cutPowerOfBroker1(topic)
	op.waitFor("PAUSED")
	op.press(keyStepView)
	op.stepUntilNext("Elect ")

	op.restartKilledBroker(1)
}

// restartDuringOtherElection is like restartDuringFailover, but kstate is paused before an election in
// which broker 1 has no part.
func restartDuringOtherElection(op *operator, topic string, flags ...string) {
	other := topic + "-other"
	op.cluster.CreateTopic(other, [][]int32{{2, 3}}, nil)
	op.reorderReplicas(other, "3,2")

	op.takeOver(append(breakBeforeElection(other), flags...)...)
	op.showStepView()
	op.waitUntilIdle("RUNNING") // a failover deletes a request that arrives in its midst
	op.requestPreferredElection(other)
	op.waitFor("PAUSED", "Elect broker 3 for "+other)

	op.cutPowerOfBroker1(topic)
	op.restartKilledBroker(1)
	op.waitFor("broker 1 has restarted")
}

func abandonStepAndQuit(op *operator) {
	op.press(keyAbandon).waitFor("kstate will take broker 1 out of the ISRs")
	op.confirmAbandon()
	op.quit()
}
