package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
)

func TestReassignmentConfirmationNamesLeader(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "move", "brokers 4\ntopic orders assignment 1,2\nstart:\n wait idle\n")

	// Open the form, and choose orders-0.
	o.waitUntilIdle()
	o.pressKeys(keyReassign, "enter")
	o.waitForMatch("orders-0 +on 1,2")
	o.pressKeys("enter")

	o.typeText("2,1").pressKeys("enter")
	o.waitForText("Broker 1 will remain the leader")
	o.pressKeys("esc")
	o.pressKeys("ctrl+u").typeText("3,2").pressKeys("enter")
	o.waitForText("The leader will change from broker 1 to broker 3")
	o.pressKeys("y")

	o.waitFor("broker 3 to lead", func() bool { return o.frame.View.Partition(model.TP("orders", 0)).Leader() == 3 })
}

func TestCancelledReassignmentIsNotCalledAccepted(t *testing.T) {
	t.Parallel()
	const scenario = `brokers 2
topic orders assignment 1
start:
 wait idle
 make broker 2 lagging
 reassign orders-0 to 2
`
	o, _ := startScenario(t, "cancel", scenario)
	o.waitFor("the reassignment", func() bool { return o.frame.View.ReassigningCount() == 1 })

	// In the form (key R), an empty list of replicas cancels the reassignment.
	o.pressKeys("R").typeText("orders-0").pressKeys("enter", "enter")
	o.waitForText("Broker 1 will remain the leader")
	o.pressKeys("y")
	o.waitForText("request to cancel the reassignment of orders-0 was accepted")
}

func TestEnterMovesToEmptyFieldOfForm(t *testing.T) {
	// The first enter moves from the partition to the replicas, and the second submits the form.
	s := newScreen(labFrame(), 80, 24).pressKeys("R").typeText("orders-0").pressKeys("enter").typeText("2,3").pressKeys("enter")
	checkContains(t, "the question", s.text(), "Confirm")
	checkPhraseCount(t, s.text(), "esc cancel", 1) // the form doesn't show behind the question

	s.pressKeys("y")

	want := command.Reassign{TopicPartition: model.TP("orders", 0), Target: []int32{2, 3}}
	checkSentExactly(t, s.commandsWithoutPreviews(), want)
	checkLastSent(t, s, want)
}
