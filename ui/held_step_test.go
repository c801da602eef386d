package ui

import (
	"regexp"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/frame"
)

// While the lab's controller is paused before a step, the operator may think better of it, or the cluster may
// change so that the step becomes outdated. These tests cover what the screen says of such a step, and how the
// operator abandons the work to which it belongs. The key "right" takes a step, space pauses or continues,
// and Q (keyAbandon) abandons.

// nextStepLabel introduces the description of the next step on the screen.
const nextStepLabel = "Next ═  "

// nextStepBeginsEvent is the start of that description when the controller is about to handle a new event.
const nextStepBeginsEvent = nextStepLabel + "Handle"

// pauseBeforeUncleanElection returns a lab that is paused before it elects broker 1 for orders-0. Broker 3
// has the most records, but is down.
func pauseBeforeUncleanElection(t *testing.T) *operator {
	o, _ := startShippedScenario(t, "unclean-choice")
	o.waitForText("broker 3 is down")

	o.pressKeys(keyElect, uncleanTab)
	o.waitForText("b Kafka's choice")
	o.pressKeys("b")
	o.waitForInOrder("at least 300 offsets lost", "s step")
	o.pressKeys("s", "s") // step through the election, and confirm its loss
	o.waitForInOrder(nextStepLabel+"Elect broker 1", "NO WAY BACK  At least 300 offsets lost", "Q abandon")
	return o
}

// stepUntilNextIs takes steps until the screen describes the next one with the given text.
func stepUntilNextIs(o *operator, text string) {
	o.t.Helper()
	for !strings.Contains(o.text(), nextStepLabel+text) {
		position := o.frame.Position
		o.pressKeys("right")
		o.waitFor("the next step", func() bool {
			return o.frame.Position > position && o.frame.Run == frame.Paused && o.frame.PendingStep != nil
		})
	}
}

func checkLeaderOfOrders0(t *testing.T, o *operator, want int32) {
	t.Helper()
	if got := o.frame.View.Partition(model.TP("orders", 0)).Leader(); got != want {
		t.Errorf("got leader %d for orders-0, want %d:\n%s", got, want, o.text())
	}
}

func TestLossWarningEndsOnceLeaderIsWritten(t *testing.T) {
	t.Parallel()
	o := pauseBeforeUncleanElection(t)

	// Take only the write to ZooKeeper, and then go back to the usual step size.
	o.switchStepSizeTo(model.IOGrain)
	o.pressKeys("right")
	o.waitForInOrder("already written", "PAUSED")
	o.switchStepSizeTo(model.PhaseGrain)
	o.waitForText("Next") // the row that describes the next step

	// The narrator is the source of that description.
	isRestOfElection := o.narrator().NextPhase().IsRemainder
	if !isRestOfElection {
		t.Errorf("want the next step to be the rest of the election, got:\n%s", o.text())
	}
	checkOmits(t, "after the write", o.text(), "NO WAY BACK")
}

func TestRemedyAbandonsPausedElectionFirst(t *testing.T) {
	t.Parallel()
	o := pauseBeforeUncleanElection(t)
	o.openPage("Home")
	o.waitForMatch(`abandon the unclean election of orders-0,\s+then start broker 3  tested on a copy: no data loss`)

	o.pressKeys(keyFix, "y") // apply that fix
	o.waitForText("is abandoned")
	o.waitFor("broker 3 to register", func() bool { return o.frame.IsRegistered(3) && o.frame.Run == frame.Paused })

	// If broker 3 registered after the controller paused again, it is elected only when the controller continues.
	o.pressSpace()
	o.waitForOrdersInSync()

	checkLeaderOfOrders0(t, o, 3)
}

// The paused controller still thinks that broker 3 is down, but the screen must know better.
func TestReturnedBrokerIsNotShownAsDown(t *testing.T) {
	t.Parallel()
	o := pauseBeforeUncleanElection(t)

	o.pressKeys(keyStartBroker, "y") // the form proposes broker 3
	o.waitForInOrder(
		"broker 3  in the ISR; came back",
		"OUTDATED  broker 3 is back: the step would now lose records from orders-0")

	askWhyStepIsOutdated(t, o)
	lookForBroker3DownInEachView(t, o)
	abandonOutdatedElection(o)
}

// askWhyStepIsOutdated opens the explanation, which must blame the pause, not a stuck controller or broker.
func askWhyStepIsOutdated(t *testing.T, o *operator) {
	o.pressKeys(keyWhy)
	o.waitForText("Cause: the controller is paused at an outdated step")
	checkOmits(t, "the explanation", o.text(), "move the controller", "restart broker")
}

// lookForBroker3DownInEachView opens each view. None may call broker 3 or its replica down.
func lookForBroker3DownInEachView(t *testing.T, o *operator) {
	brokerIsDown := regexp.MustCompile(`3 +(is |\()?down`)   // "3 is down", "3 (down)" or "3   down"
	replicaIsDown := regexp.MustCompile(`orders-0 .*✗ down`) // a cell in the row of orders-0
	for _, view := range viewNames() {
		text := o.showView(view).text()
		if brokerIsDown.MatchString(text) || replicaIsDown.MatchString(text) {
			t.Errorf("%s shows broker 3 as down, want it up:\n%s", view, text)
		}
	}
}

// abandonOutdatedElection confirms a dialog that must predict broker 3 as the leader. The Events view must
// then list the election as dropped.
func abandonOutdatedElection(o *operator) {
	o.openPage("Step").pressKeys(keyAbandon)
	o.waitForInOrder("abandon the unclean election of orders-0", "leader none → 3", "y abandon")
	o.pressKeys("y")
	o.waitForText("is abandoned")
	o.openPage("Events")
	o.waitForText("unclean election (dropped)")
}

func TestQSaysWhyItCannotAbandon(t *testing.T) {
	t.Parallel()
	o := pauseBeforeUncleanElection(t)

	o.pressKeys("right")
	o.waitForText("✓ written")
	o.pressKeys(keyAbandon)
	o.waitForText("too late to abandon the election")

	o.pressSpace()
	o.waitForText("RUNNING")
	o.pressKeys(keyAbandon)
	o.waitForText("the controller is not paused")
}

func TestQAbandonsElectionOfEachStrategy(t *testing.T) {
	t.Parallel()
	tests := []struct {
		strategy   string
		trigger    func(*operator) // takes the leadership of orders-0 away from broker 1
		wantLeader int32
	}{
		{
			strategy:   "offline",
			trigger:    func(o *operator) { o.pressKeys(keyKillBroker).typeText("1").pressKeys("enter", "y") },
			wantLeader: 2, // the next controller also replaces a dead leader
		},
		{
			strategy:   "controlled-shutdown",
			trigger:    func(o *operator) { o.pressKeys(keyShutDownBroker).typeText("1").pressKeys("enter", "y") },
			wantLeader: 1,
		},
		{
			strategy: "reassignment",
			trigger: func(o *operator) {
				o.openPage("Partitions").pressKeys(keyReassign).typeText("2,3").pressKeys("enter", "y")
				o.openPage("Step")
			},
			wantLeader: 1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.strategy, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "abandoned", "topic orders assignment 1,2,3\nstart:\n wait idle\n")
			o.pauseInStepView()
			tt.trigger(o)
			o.waitForText(nextStepBeginsEvent)
			stepUntilNextIs(o, "Elect broker 2")

			o.pressKeys(keyAbandon)
			o.waitForInOrder("abandon the "+tt.strategy, "y abandon")
			o.pressKeys("y")
			o.waitForInOrder("is abandoned", "PAUSED")

			checkLeaderOfOrders0(t, o, tt.wantLeader)
		})
	}
}

// After an abandoned deletion, the partitions get leaders that had left their ISRs. That resembles an
// unclean election, but must not be reported as a problem.
func TestAbandonedDeletionLeavesNoFinding(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "kept", "topic orders 3x3\nstart:\n wait idle\n")

	// Step through a deletion, up to the step that would erase the logs.
	o.pauseInStepView()
	o.deleteTopicInLab("orders")
	o.waitForText(nextStepBeginsEvent)
	textAfterEachStep := []string{
		nextStepLabel + "Take 3 partitions",
		"erases the consumers' committed offsets",
		nextStepLabel + "Take 9 replicas",
		"NO WAY BACK",
	}
	for _, text := range textAfterEachStep {
		o.pressKeys("right")
		o.waitForText(text)
	}
	o.waitFor("the findings to know that orders-0 has no leader", func() bool {
		return o.frame.Attention.View.Partition(model.TP("orders", 0)).Leader() == model.NoLeader
	})

	o.pressKeys(keyAbandon)
	o.waitForInOrder("WARNING: The consumers' committed offsets", "y abandon")
	o.pressKeys("y")
	o.waitForInOrder("is abandoned", "PAUSED")

	o.pressSpace()
	o.openPage("Home")
	o.waitForText("No problems found")
}
