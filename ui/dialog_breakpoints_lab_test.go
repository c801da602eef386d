package ui

import (
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/model/command"
)

// These tests set breakpoints in a running lab, and make its controller hit them. The Step view then shows
// the call stack of Kafka's controller, in which ► marks the current method.

func TestBreakpointStopsInElectionMethod(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "methods", threeByThreeScenario)
	o.resize(120, 36)
	o.openPage("Step").pressKeys(keyRunUntil).typeText("leaderForOffline").pressKeys("enter")
	o.waitForText(oneBreakpointBadge)

	// A broker failure leads to an election, which hits the breakpoint.
	o.submitCommand(killBrokerAndExpireSession(3))
	o.waitForInOrder("► leaderForOffline", "PAUSED")

	// One step later, the stack is back in the caller, and says where it has been.
	o.pressKeys("right")
	o.waitForInOrder(
		"► onReplicasBecomeOffline",
		"triggerOnlinePartitionStateChange", "(OnlinePartition)",
		"after leaderForOffline")

	// The list of breakpoints suggests methods from the stack, and counts the hit.
	o.pressKeys(keyBreakpoints)
	o.waitForInOrder(
		"stop at method=KafkaController.onBrokerFailure",
		"stop at method=Election.leaderForOffline",
		"1 hit")
	o.pressKeys("esc")

	// Looking back returns to the hit.
	o.pressKeys(keyPreviousStop)
	o.waitForInOrder("► leaderForOffline", "PAST")
}

func TestCallStackMarksMethodOfBreakpoint(t *testing.T) {
	t.Parallel()
	o := pauseInElectLeaderForPartitions(t)

	o.waitForInOrder("► electLeaderForPartitions", "PAUSED")
}

func TestBrokersViewShowsControllersMemoryAtBreakpoint(t *testing.T) {
	t.Parallel()
	o := pauseInElectLeaderForPartitions(t)

	o.openPage("Brokers")

	o.waitForInOrder("down", "Broker 3 ─ controller's memory", "registered")
}

// pauseInElectLeaderForPartitions sets a breakpoint at that method, and hits it by killing broker 3, which
// leads orders-0. The Step view is open.
func pauseInElectLeaderForPartitions(t *testing.T) *operator {
	o, _ := startScenario(t, "stops", "brokers 3\ntopic orders assignment 3,1,2\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.openPage("Step").pressKeys(keyBreakpoints).typeText("electLeaderForPartitions").pressKeys("enter")
	o.waitForText(oneBreakpointBadge)

	o.submitCommand(killBrokerAndExpireSession(3))
	o.waitForText("PAUSED")
	return o
}

// A breakpoint from the command line doesn't pass through the form, so a bare method name remains text.
func TestBreakpointFlagWithBareMethodGetsHint(t *testing.T) {
	t.Parallel()
	breakpoints := &debugger.Breakpoints{}
	err := breakpoints.Set(command.SetBreakpoint{Breakpoint: command.Breakpoint{When: "onPartitionDeletion"}})
	if err != nil {
		t.Fatal(err)
	}

	options := app.LabOptions{Cluster: lab.Options{Brokers: 1}, Time: app.TimeOptions{Breakpoints: breakpoints}}
	l, err := app.StartLab(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	o := newOperator(t, l.Screen(t.Context()))
	o.waitForText("did you mean method=onPartitionDeletion")
}

func TestRunUntilSetsLastingBreakpoint(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "until", "brokers 1\ntopic orders 1x1\nstart:\n wait idle\n")
	o.pressKeys(keyRunUntil).typeText("ReplicaDeletionStarted").pressKeys("enter")
	o.waitForText(oneBreakpointBadge)

	// The breakpoint outlasts a pause.
	o.pressSpace()
	o.waitForText("PAUSED")
	o.pressSpace()
	o.waitForInOrder("RUNNING", oneBreakpointBadge)

	// It stops a later deletion.
	o.deleteTopicInLab("orders")
	o.waitForInOrder("PAUSED", "ReplicaDeletionStarted")

	if got, want := o.frame.Pause.Reason, "breakpoint 1: ReplicaDeletionStarted"; got != want {
		t.Errorf("got the stop reason %q, want %q", got, want)
	}
	checkContains(t, "the next step", o.frame.PendingStep.String(), "-> ReplicaDeletionStarted")
}
