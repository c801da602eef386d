package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// These tests move through the history of a running lab or a replay, with steps and breakpoints.

// blockedDeletionPhases matches the first record of each phase of a deletion while broker 3 is down.
var blockedDeletionPhases = []string{
	"-> OfflinePartition",
	"-> NonExistentPartition",
	"DeletionIneligible",
	"call set /brokers/topics/orders/partitions/0/state",
	"-> ReplicaDeletionStarted",
	"-> ReplicaDeletionSuccessful",
}

// stepThroughBlockedDeletion deletes orders while broker 3 is down, and pauses before each phase in turn.
func stepThroughBlockedDeletion(t *testing.T) *operator {
	t.Helper()
	o, _ := startScenario(t, "phases", deadBrokerScenario)
	o.waitUntilIdle()
	o.pressSpace()
	o.waitForText("PAUSED")
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y") // delete orders
	o.waitForNextRecord("PAUSED", "begin")

	for _, phase := range blockedDeletionPhases {
		o.runCommand("next phase")
		o.waitForNextRecord("PAUSED", phase)
	}
	return o
}

func TestDeletionCanBeSteppedForwardsAndBackwards(t *testing.T) {
	t.Parallel()
	o := stepThroughBlockedDeletion(t)

	// Step back to the first phase.
	earlierPhases := blockedDeletionPhases[:len(blockedDeletionPhases)-1]
	for _, phase := range slices.Backward(earlierPhases) {
		o.runCommand("last phase")
		o.waitForNextRecord("PAST", phase)
	}
	if got := o.frame.View.PartitionCounts[model.OnlinePartition]; got != 3 {
		t.Errorf("before the first phase: got %d online partitions, want 3", got)
	}

	// Steps of the other sizes work in the past too.
	steps := []struct{ command, wantNextRecord string }{
		{"next transition", "orders-1 Online"},
		{"last transition", "orders-0 Online"},
		{"last batch", "open batch"},
		{"last note", "log "},
		{"last event", "begin TopicDeletion"},
		{"next call", "call children"},
		{"last call", "begin"},
		{"next note", "brought the topics"},
	}
	for _, step := range steps {
		o.runCommand(step.command)
		o.waitForNextRecord("PAST", step.wantNextRecord)
	}
	o.runCommand("last note")
	o.waitForText(" PAST")

	// No broker can be killed in the past. "." returns to the present.
	o.pressKeys("K")
	o.waitForText("you are viewing the history")
	o.pressKeys(".")
	o.waitForNextRecord("PAUSED", "Successful")
}

func TestBracketKeysMoveBetweenEarlierPauses(t *testing.T) {
	t.Parallel()
	o := stepThroughBlockedDeletion(t)
	o.runCommand("last phase")
	o.waitForNextRecord("PAST", "Started")

	o.pressKeys("[")
	o.waitForNextRecord("PAST", "call set")

	o.pressKeys("]")
	o.waitForNextRecord("PAST", "Started")

	o.pressKeys("enter") // open the details of the step
	o.waitForMatch("Call stack.*TopicDeletionManager.*ZkReplicaStateMachine")
}

func TestCopyOfPastMomentLeavesHistoryPlayable(t *testing.T) {
	t.Parallel()
	o := stepThroughBlockedDeletion(t)
	o.runCommand("last phase")
	o.waitForNextRecord("PAST", "Started")

	// Make a copy of that moment.
	o.pressKeys("L")
	o.waitForText("COPY")
	o.waitForNextRecord("PAUSED", "orders-0@1 OfflineReplica -> ReplicaDeletionStarted")

	// Finish the deletion there by starting broker 3, and compare the copy with the original.
	o.pressSpace()
	o.pressKeys("S").typeText("3").pressKeys("y")
	o.waitForText("orders was deleted")
	o.pressKeys("=")
	o.waitForMatch("deleted since +0 replicas +9 replicas.*broker 3 +down +up" +
		".*orders +is being deleted: stuck +does not exist")
	o.pressKeys("esc")

	// Back in the original, space plays the history up to the present, at the speed that + sets.
	o.pressKeys("L")
	o.waitForText(" PAST ")
	o.pressKeys("+")
	o.waitForText("20 transitions")
	o.pressSpace()
	o.waitForNextRecord("PAUSED", "Successful")

	// In the present, - sets the speed of the controller.
	o.pressKeys("-")
	o.waitForText("PAUSED 20/s")
	o.pressSpace()
	o.waitForText("RUNNING 20/s")
}

func TestSelectingLogEntryMovesAllViewsToPast(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "log", deadBrokerScenario)

	// Select the log entry in which broker 3 is killed. At that time, it still led the last partition.
	o.waitForText("1 broker down")
	o.pressKeys("v", "/").typeText("killed").pressKeys("enter", "g")
	o.waitForMatch("ago.*0 offline.* PAST ")
	o.openPage("Partitions").pressKeys("G", "enter")
	o.waitForMatch("│ leader +3 +=")

	// A command is refused in the past, even from a dialog that was already open.
	o.onCommand(model.DeleteTopic{Topic: "orders"})
	o.waitForText("nothing was done because you are viewing the history")

	// The controller goes on meanwhile.
	l.Session().Do(model.StartBroker{Broker: 3})
	o.waitFor("broker 3 to be live in the present", func() bool { return o.frame.Past.Present.View.IsLive(3) })

	// In the present, broker 1 is the leader. "=" means that ZooKeeper agrees with the controller.
	o.pressKeys(".")
	o.waitForText("RUNNING")
	o.waitForMatch("│ leader +.1 [^≠\n]* =\n")
	if o.frame.View.IsQueued("orders") {
		t.Error("orders is queued for deletion, want the command from the past to be refused")
	}
}

// The key * opens the breakpoints, and N the recent notices. The header counts active breakpoints as "*1".
func TestBreakpointsOnEdgeAndFindingStopController(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stops", deadBrokerScenario)

	// Select the edge to NewPartition in the Step view, and accept the suggested breakpoint.
	o.pressKeys("4", "z", "down", "down", "z")
	o.pressKeys("*")
	o.waitForText("from=NonExistentPartition state=NewPartition")
	o.pressKeys("down", "enter")
	o.waitForText("*1")

	// Creating a topic hits it.
	o.pressKeys("C").typeText("late").pressKeys("tab").typeText("4")
	o.waitForMatch("leaders per broker: 2; replicas: 2.*layout: 0→")
	o.pressKeys("enter", "y")
	o.waitForNextRecord("PAUSED", "late-0")
	o.pressKeys("N")
	o.waitForText("stopped at breakpoint 1")
	o.pressKeys("esc")

	// Turn it off, and type a breakpoint on a finding.
	o.pressKeys("esc", "*", "G")
	o.waitForMatch("1 on .*1 hit")
	o.pressKeys("enter")
	o.waitForText("1 off")
	o.pressKeys("g", "e").typeText("finding:deletion-blocked topic=orders").pressKeys("enter")
	o.waitForText("*1")

	// The dead broker blocks the deletion of orders, which hits the new breakpoint.
	o.pressSpace()
	o.waitForText("RUNNING")
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
	o.waitForText("PAUSED")
	o.pressKeys("N")
	o.waitForText("stopped at breakpoint 2")
	o.pressKeys("esc")

	// d deletes the selected breakpoint.
	o.pressKeys("*", "G", "d")
	o.waitFor("one breakpoint", func() bool { return len(o.frame.Breakpoints) == 1 })
}

// An observer can't pause the controller, so a breakpoint stops only its screen, in the past.
func TestObserverScreenStopsAtBreakpoint(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", deadBrokerScenario)
	options := app.ObserveOptions{Time: app.TimeOptions{HistoryBytes: 1 << 20}}

	observeLabWithOptions(t, l, options, func(o *operator) {
		// In Brokers, accept the suggested breakpoint on the dead broker.
		o.waitForText("1 broker down")
		o.pressKeys("3", "*", "down", "enter")
		o.waitForText("*1")

		l.Session().Do(model.StartBroker{Broker: 3})

		o.waitForNextRecord("PAST", "/brokers/ids/3")
		o.waitForText("1 broker down")
		o.runCommand("next call")
		o.waitForMatch("3 +up")
	})
}

func TestStepDetailsExplainBatchesAndElections(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", `brokers 2
topic a assignment 1,2
topic b assignment 1 config unclean.leader.election.enable=true
start:
 wait idle
 pause
 kill broker 1
 until "open batch PartitionStateMachine -> Online"
`)
	o.resize(100, 40)
	openStepDetails := func() { open(newStepDetail)(o.dashboard) }

	// The details of a batch group its partitions by how they can get a leader.
	o.pressKeys("4")
	o.waitForNextRecord("PAUSED", "open batch")
	o.pressKeys("enter")
	o.waitForMatch(`initialize \(0\).*online replica in the ISR \(1\).*a-0.*only uncleanly \(1\).*b-0` +
		".*PartitionStateMachine.*triggerOnline")
	o.pressKeys("esc")

	// The details of an election say whether the setting for unclean elections played a part.
	o.runCommand("next note")
	o.waitForNextRecord("PAUSED", "elect b-0")
	openStepDetails()
	o.waitForMatch("elect b-0.*enable=true, set for the topic")
	o.pressKeys("esc")

	o.runCommand("next note")
	o.waitForNextRecord("PAUSED", "elect a-0")
	openStepDetails()
	o.waitForMatch("elect a-0.*config is not read")
	o.pressKeys("esc")

	// The log has Kafka's own messages, and the controller's details (8) count unclean elections.
	o.pressKeys("v", "/").typeText("controllerId").pressKeys("enter")
	o.waitForMatch("ReplicaStateMachine controllerId=1000.*PartitionStateMachine controllerId=1000")
	o.pressKeys("esc")
	o.pressKeys("8")
	o.waitForMatch("unclean elections +0")
}

func TestReplayShowsWhenPartitionLostItsLeader(t *testing.T) {
	o := startReplay(t, "2026-12-17T14:25:25Z")
	o.waitForMatch("14:25:25.000.*2 offline.*tested on a copy")
	small := o.text()
	o.resize(160, 50)
	checkGolden(t, "replay", small+"\n"+o.text())

	// Find the write in the log, and then go back one more second with @.
	o.pressKeys("v", "/").typeText("partition=unclean-0 none write").pressKeys("enter", "g")
	o.waitForNextRecord("PAST", "broker 1: unclean-0: leader 2 -> none")
	o.pressKeys("@").typeText("-1s").pressKeys("enter")
	o.waitForMatch("14:25:19.133.*1 broker down")

	// Set a breakpoint on a finding, and run backwards to it with [.
	o.pressKeys("1", "*").typeText("finding=deletion-blocked").pressKeys("enter")
	o.waitForText("*1")
	o.pressKeys("[")
	o.waitForMatch("1 deletion blocked.*stopped at breakpoint 1")

	// A click on the timeline's first cell goes to its start. Only the header shows a time with its date.
	const beforeTimeline = "│14:24:13 "
	rows := strings.Split(o.text(), "\n")
	y := slices.IndexFunc(rows, func(row string) bool { return strings.HasPrefix(row, beforeTimeline) })
	if y < 0 {
		t.Fatalf("want a timeline that starts with %q in:\n%s", beforeTimeline, o.text())
	}
	o.click(canvas.Width(beforeTimeline), y)
	o.waitForText("2026-12-17 14:24:13")
}

func TestDamagedReplayIsMarkedAndCannotBeCopied(t *testing.T) {
	o := startReplay(t, "")
	o.waitForText("REPLAY")
	o.frame.Doubts = 1 // a section of the recording is damaged
	o.frame.Past.NoZnodes = true

	o.pressKeys("L") // asks for a lab copy

	checkContains(t, "the replay", o.text(), "INCOMPLETE", "no znodes to copy")
}
