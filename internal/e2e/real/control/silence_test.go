//go:build real

package control_test

import (
	"testing"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

func (x *pausing) beginSteppedDeletion(topic string, flags ...string) {
	x.takeOver(flags...)
	x.Idle("RUNNING")
	nameForDeletion(x.Pane, topic)
	x.Follow([][]string{{"Enter", "s step  y delete"}, {"s", "no client impact yet", "abandoning your deletion in"}})
}

// A follower that leads nothing loses its session during a pause, and returns. Then its leader loses power.
func TestRealControlSurvivesAFollowersAndItsLeadersFailure(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{})
	x := &pausing{t: t, c: c}
	w := x.writeTo("ledger", 1, 2)
	x.writeTo("doomed", 3)
	wait.For(t, "some records", func() bool { return w.Count() >= 50 })
	x.beginSteppedDeletion("doomed")

	c.PauseBroker(2)
	x.hold("is abandoned", "RUNNING", "broker 2 died")
	x.awaitISR("ledger", 1)
	c.ResumeBroker(2)
	x.awaitISR("ledger", 1, 2)
	x.cutPower("ledger")
	x.startAgain(1)

	w.Succeeds()
	x.awaitISR("ledger", 1, 2)
	w.CheckLosses(&model.Remedy{})
}
