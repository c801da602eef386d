//go:build real

package control_test

import (
	"testing"
	"time"

	"kstate/internal/testkit/wait"
)

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// The operator can start stepping from a plan's prompt, with s, without pausing the controller
// first. Producers write throughout, and must lose nothing.
func TestRealControlStepsFromPlanPrompts(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	orders := op.createTopicWithProducer("orders", []int32{1, 2, 3})
	payments := op.createTopicWithProducer("payments", []int32{1, 3, 2})
	cluster.CreateTopic("doomed", [][]int32{{2, 1, 3}}, nil)
	op.waitForLogsOnDisk("doomed", 3)
	op.takeOver()

	stepDrainOfBroker1(op)
	stepDeletionWithBrokerFailure(op)

	for _, writes := range []*producer{orders, payments} {
		writes.waitForNewAcks()
		writes.checkNothingLost()
	}
	op.quit()
}

// stepDrainOfBroker1 moves the leaders of "orders" and "payments" away from broker 1.
func stepDrainOfBroker1(op *operator) {
	op.waitUntilIdle("RUNNING")
	op.press(keyElect).waitFor("7 drain")
	op.press("7").waitFor("Drain broker 1", "s step")
	op.press("s").waitFor("Confirm", "drain broker 1")
	op.ConfirmPlan("s", "Next ═  Reorder replicas for 2 partitions", "PAUSED")

	// The first step only reorders the replicas.
	op.press(keyStep).waitFor("Next ═  Elect leaders for 2 partitions", "PAUSED")
	op.checkLeader("orders", 1)

	// The second one elects.
	op.press(keyStep)
	wait.For(op.t, "the new leaders", func() bool {
		return op.stateOf("orders").Leader != 1 && op.stateOf("payments").Leader != 1
	})
	op.holdStepKeyUntilRequestEnds()
}

func stepDeletionWithBrokerFailure(op *operator) {
	// An s that is pressed too early only mistypes the topic's name.
	op.waitUntilIdle("RUNNING")
	op.openDeletionPlan("doomed")
	op.press("s")
	op.press("Enter").waitFor("Type doomed to confirm")
	op.press("BSpace")
	op.press("Enter").waitFor("s step  y delete", "times out (120 s at most")

	// At the first stop, the partition is untouched. At the last one that can be rescued, its logs still exist.
	op.press("s").waitFor("[4 Step]", "no client impact yet", "PAUSED")
	op.checkLeader("doomed", 2)
	if isr := op.stateOf("doomed").ISR; len(isr) != 3 {
		op.t.Errorf("doomed-0 has ISR %v before the first step, want all 3 replicas", isr)
	}
	op.stepUpToLogErasure()
	op.checkLogsOnDisk("doomed", 3)

	// Kill a broker, and take the step before its session expires. The deletion must wait for it.
	op.cluster.KillBroker(3)
	op.press(keyStep).waitUpTo(2*time.Minute, "RUNNING", "waiting for broker 3", "deleted automatically")
	op.cluster.StartBroker(3)
	op.waitUpTo(2*time.Minute, "doomed was deleted")
	op.waitForISR("orders", 1, 2, 3)
}
