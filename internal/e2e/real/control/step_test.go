//go:build real

package control_test

import (
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// A running controller is stepped from the questions alone, without space. There are three ZooKeeper servers and three
// brokers, which ask for a login, and producers write throughout.
func TestRealControlStepsFromItsQuestions(t *testing.T) {
	c := startProductionCluster(t, 3)
	x := &pausing{t: t, c: c}
	orders, payments := x.writeTo("orders", 1, 2, 3), x.writeTo("payments", 1, 3, 2)
	c.CreateTopic("doomed", [][]int32{{2, 1, 3}}, nil)
	wait.For(t, "the logs", func() bool { return logsOnDisk(c, "doomed-0") == 3 })
	x.takeOver()

	x.stepDrain()
	x.stepDeletion()

	for _, w := range []*realtest.Writer{orders, payments} {
		w.Succeeds()
		w.CheckLosses(&model.Remedy{})
	}
	x.quit()
}

// stepDrain takes broker 1's two leaders away in two steps.
func (x *pausing) stepDrain() {
	x.Idle("RUNNING")
	x.Follow([][]string{{"V", "7 drain"}, {"7", "Drain broker 1", "s step"}, {"s", "Confirm", "drain broker 1"}})
	x.ConfirmPlan("s", "Next ═  Reorder replicas for 2 partitions", "PAUSED")
	x.Follow([][]string{{"Right", "Next ═  Elect leaders for 2 partitions", "PAUSED"}})
	if leader := x.state("orders").Leader; leader != 1 {
		x.t.Errorf("broker %d leads before the election was stepped", leader)
	}
	x.Keys("Right")
	wait.For(x.t, "the new leaders", func() bool { return x.state("orders").Leader != 1 && x.state("payments").Leader != 1 })
	x.holdRightUntil(requestEnded)
}

// stepDeletion mistypes the name, and loses a broker right before the logs are deleted.
func (x *pausing) stepDeletion() {
	x.Idle("RUNNING")
	nameForDeletion(x.Pane, "doomed")
	x.Follow([][]string{{"s"}, {"Enter", "Type doomed to confirm"}, {"BSpace"}, {"Enter", "s step  y delete", "times out (120 s at most"},
		{"s", "[4 Step]", "no client impact yet", "PAUSED"}})
	if state := x.state("doomed"); state.Leader != 2 || len(state.ISR) != 3 {
		x.t.Errorf("before the first step, doomed-0 is %+v", state)
	}
	stepUntilTheDataGoes(x.Pane)
	if n := logsOnDisk(x.c, "doomed-0"); n != 3 {
		x.t.Errorf("%d logs are left before the marked step", n)
	}

	time.Sleep(time.Second)
	x.c.KillBroker(3)
	x.Keys("Right") // before its session has ended
	x.Await(2*time.Minute, "the failover", clitest.Holding("RUNNING", "waiting for broker 3", "deleted automatically"))
	x.c.StartBroker(3)
	x.Await(2*time.Minute, "the end of the deletion", clitest.Holding("doomed was deleted"))
	x.awaitISR("orders", 1, 2, 3)
}
