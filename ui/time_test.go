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
//
// In a script for operator.play, "|" separates the steps, "~" starts a regular expression to wait for on
// the screen, "'" starts text to type, ":" a command from the palette, and other steps are keys (see
// docs/keys.md). "before PAST x" waits for the badge PAST, and for the next record to match x.

func TestDeletionCanBeSteppedForwardsAndBackwards(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "phases", deadBrokerScenario)
	o.play("idle|space|~PAUSED")
	o.play("D|'orders|enter|y|before PAUSED begin") // delete orders

	// Step forwards by phases, and then back to the first one.
	phases := []string{
		"-> OfflinePartition",
		"-> NonExistentPartition",
		"DeletionIneligible",
		"call set /brokers/topics/orders/partitions/0/state",
		"-> ReplicaDeletionStarted",
		"-> ReplicaDeletionSuccessful",
	}
	for _, phase := range phases {
		o.play(":next phase|before PAUSED " + phase)
	}
	for _, phase := range slices.Backward(phases[:len(phases)-1]) {
		o.play(":last phase|before PAST " + phase)
	}
	if got := o.frame.View.PartitionCounts[model.OnlinePartition]; got != 3 {
		t.Errorf("before the first phase: got %d online partitions, want 3", got)
	}

	// Steps of the other sizes work in the past too.
	o.play(":next transition|before PAST orders-1 Online")
	o.play(":last transition|before PAST orders-0 Online")
	o.play(":last batch|before PAST open batch")
	o.play(":last note|before PAST log ")
	o.play(":last event|before PAST begin TopicDeletion")
	o.play(":next call|before PAST call children")
	o.play(":last call|before PAST begin")
	o.play(":next note|before PAST brought the topics")
	o.play(":last note|~ PAST")

	// No broker can be killed in the past. "." returns to the present.
	o.play("K|~you are viewing the history")
	o.play(".|before PAUSED Successful")

	// [ and ] move between the earlier pauses, and enter shows the details of a step.
	o.play(":last phase|before PAST Started")
	o.play("[|before PAST call set")
	o.play("]|before PAST Started")
	o.play("enter|~Call stack.*TopicDeletionManager.*ZkReplicaStateMachine|esc")

	// L makes a copy of that moment. Finish the deletion there by starting broker 3, and compare.
	o.play("L|~COPY|before PAUSED orders-0@1 OfflineReplica -> ReplicaDeletionStarted")
	o.play("space|S|'3|y|~orders was deleted")
	o.play("=|~deleted since +0 replicas +9 replicas.*broker 3 +down +up" +
		".*orders +is being deleted: stuck +does not exist|esc")

	// Back in the original, space plays the history up to the present. + and - set the speed.
	o.play("L|~ PAST ")
	o.play("+|~20 transitions|space|before PAUSED Successful")
	o.play("-|~PAUSED 20/s|space|~RUNNING 20/s")
}

func TestSelectingLogEntryMovesAllViewsToPast(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "log", deadBrokerScenario)

	// Select the log entry in which broker 3 is killed. At that time, it still led the last partition.
	o.play("~1 broker down|v|/|'killed|enter|g|~ago.*0 offline.* PAST ")
	o.play(">Partitions|G|enter|~│ leader +3 +=")

	// A command is refused in the past, even from a dialog that was already open.
	o.onCommand(model.DeleteTopic{Topic: "orders"})
	o.play("~nothing was done because you are viewing the history")

	// The controller goes on meanwhile.
	l.Session().Do(model.StartBroker{Broker: 3})
	o.waitFor("broker 3 to be live in the present", func() bool { return o.frame.Past.Present.View.IsLive(3) })

	// In the present, broker 1 is the leader. "=" means that ZooKeeper agrees with the controller.
	o.play(".|~RUNNING|~│ leader +.1 [^≠\n]* =\n")
	if o.frame.View.IsQueued("orders") {
		t.Error("orders is queued for deletion, want the command from the past to be refused")
	}
}

// The key * opens the breakpoints, and N the recent notices. The header counts active breakpoints as "*1".
func TestBreakpointsOnEdgeAndFindingStopController(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stops", deadBrokerScenario)

	// Select the edge to NewPartition in the Step view, and accept the suggested breakpoint.
	o.play("4|z|down|down|z")
	o.play(`*|~from=NonExistentPartition state=NewPartition|down|enter|~\*1`)

	// Creating a topic hits it.
	o.play("C|'late|tab|'4|~leaders per broker: 2; replicas: 2.*layout: 0→|enter|y")
	o.play("before PAUSED late-0|N|~stopped at breakpoint 1|esc")

	// Turn it off, and type a breakpoint on a finding.
	o.play("esc|*|G|~1 on .*1 hit|enter|~1 off")
	o.play(`g|e|'finding:deletion-blocked topic=orders|enter|~\*1`)

	// The dead broker blocks the deletion of orders, which hits the new breakpoint.
	o.play("space|~RUNNING")
	o.play("D|'orders|enter|y|~PAUSED|N|~stopped at breakpoint 2|esc")

	// d deletes the selected breakpoint.
	o.play("*|G|d")
	o.waitFor("one breakpoint", func() bool { return len(o.frame.Breakpoints) == 1 })
}

// An observer can't pause the controller, so a breakpoint stops only its screen, in the past.
func TestObserverScreenStopsAtBreakpoint(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", deadBrokerScenario)
	options := app.ObserveOptions{Time: app.TimeOptions{HistoryBytes: 1 << 20}}

	observeLabWithOptions(t, l, options, func(o *operator) {
		// In Brokers, accept the suggested breakpoint on the dead broker.
		o.play(`~1 broker down|3|*|down|enter|~\*1`)

		l.Session().Do(model.StartBroker{Broker: 3})

		o.play("before PAST /brokers/ids/3|~1 broker down")
		o.play(":next call|~3 +up")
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
	o.play("4|before PAUSED open batch|enter")
	o.play(`~initialize \(0\).*online replica in the ISR \(1\).*a-0.*only uncleanly \(1\).*b-0` +
		`.*PartitionStateMachine.*triggerOnline|esc`)

	// The details of an election say whether the setting for unclean elections played a part.
	o.play(":next note|before PAUSED elect b-0")
	openStepDetails()
	o.play("~elect b-0.*enable=true, set for the topic|esc")

	o.play(":next note|before PAUSED elect a-0")
	openStepDetails()
	o.play("~elect a-0.*config is not read|esc")

	// The log has Kafka's own messages, and the controller's details (8) count unclean elections.
	o.play("v|/|'controllerId|enter|~ReplicaStateMachine controllerId=1000.*PartitionStateMachine controllerId=1000|esc")
	o.play("8|~unclean elections +0")
}

func TestReplayShowsWhenPartitionLostItsLeader(t *testing.T) {
	o := startReplay(t, "2026-12-17T14:25:25Z")
	o.play("~14:25:25.000.*2 offline.*tested on a copy")
	small := o.text()
	o.resize(160, 50)
	checkGolden(t, "replay", small+"\n"+o.text())

	// Find the write in the log, and then go back one more second with @.
	o.play("v|/|'partition=unclean-0 none write|enter|g|before PAST broker 1: unclean-0: leader 2 -> none")
	o.play("@|'-1s|enter|~14:25:19.133.*1 broker down")

	// Set a breakpoint on a finding, and run backwards to it with [.
	o.play(`1|*|'finding=deletion-blocked|enter|~\*1`)
	o.play("[|~1 deletion blocked.*stopped at breakpoint 1")

	// A click on the timeline's first cell goes to its start. Only the header shows a time with its date.
	const beforeTimeline = "│14:24:13 "
	rows := strings.Split(o.text(), "\n")
	y := slices.IndexFunc(rows, func(row string) bool { return strings.HasPrefix(row, beforeTimeline) })
	if y < 0 {
		t.Fatalf("want a timeline that starts with %q in:\n%s", beforeTimeline, o.text())
	}
	o.click(canvas.Width(beforeTimeline), y)
	o.play("~2026-12-17 14:24:13")
}

func TestDamagedReplayIsMarkedAndCannotBeCopied(t *testing.T) {
	o := startReplay(t, "")
	o.play("~REPLAY")
	o.frame.Doubts = 1 // a section of the recording is damaged
	o.frame.Past.NoZnodes = true

	o.pressKeys("L") // asks for a lab copy

	checkContains(t, "the replay", o.text(), "INCOMPLETE", "no znodes to copy")
}
