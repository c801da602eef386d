package ui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/story"
)

// While the controller is paused before a step, the cluster may change so that the step becomes outdated.
// These tests cover what the screen says of such a step, and how the operator abandons (key Q) or drops it.
//
// The key "right" takes a step, and "space" pauses or continues. On the screen, "Next ═" introduces the
// next step.

// pauseBeforeUncleanElection returns a lab that is paused before it elects broker 1 for orders-0. Broker 3
// has the most records, but is down.
func pauseBeforeUncleanElection(t *testing.T) *operator {
	o, _ := startShippedScenario(t, "unclean-choice")
	o.waitForText("broker 3 is down")

	o.pressKeys("V", uncleanTab)
	o.waitForMatch("at least 300 offsets lost.*s step")
	o.pressKeys("s")
	o.waitForMatch("Next ═  Elect broker 1.*NO WAY BACK  At least 300 offsets lost.*Q abandon")
	return o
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

	// Change the step size (u) to take only the write, and then change it back to whole phases.
	o.pressKeys("u", "u", "right")
	o.waitForMatch("already written.*PAUSED")
	o.pressKeys("u", "u")
	o.waitForText("Next")

	if !o.narrator().NextPhase().IsRemainder {
		t.Errorf("want the next step to be the rest of the election, got:\n%s", o.text())
	}
	checkOmits(t, "after the write", o.text(), "NO WAY BACK")
}

func TestRemedyAbandonsPausedElectionFirst(t *testing.T) {
	t.Parallel()
	o := pauseBeforeUncleanElection(t)
	o.openPage("Home")
	o.waitForMatch(`abandon the unclean election of orders-0,\s+then start broker 3  tested on a copy: no data loss`)

	o.pressKeys("f", "y") // apply that fix
	o.waitForText("is abandoned")
	o.waitFor("broker 3 to register", func() bool { return o.frame.IsRegistered(3) && o.frame.Run == model.Paused })
	o.pressSpace()
	o.waitForOrdersInSync()

	checkLeaderOfOrders0(t, o, 3)
}

// The paused controller still thinks that broker 3 is down, but the screen must know better.
func TestReturnedBrokerIsNotShownAsDown(t *testing.T) {
	t.Parallel()
	o := pauseBeforeUncleanElection(t)

	o.pressKeys("S", "y") // start broker 3
	o.waitForMatch("broker 3  in the ISR; came back.*OUTDATED  broker 3 is back: the step would now lose records from orders-0")

	// The explanation blames the pause, not a stuck controller or broker.
	o.pressKeys("w")
	o.waitForText("Cause: the controller is paused at an outdated step")
	checkOmits(t, "the explanation", o.text(), "move the controller", "restart broker")

	saysDown := regexp.MustCompile(`3 +(is |\()?down|orders-0 .*✗ down`)
	for _, view := range viewNames() {
		if text := o.showView(view).text(); saysDown.MatchString(text) {
			t.Errorf("%s: want no match for %s in:\n%s", view, saysDown, text)
		}
	}

	// Abandoning the election makes broker 3 the leader.
	o.openPage("Step").pressKeys("Q")
	o.waitForMatch("abandon the unclean election of orders-0.*leader none → 3.*y abandon")
	o.pressKeys("y")
	o.waitForText("is abandoned")
	o.openPage("Events")
	o.waitForMatch(`unclean election \(dropped\)`)
}

func TestQSaysWhyItCannotAbandon(t *testing.T) {
	t.Parallel()
	o := pauseBeforeUncleanElection(t)

	o.pressKeys("right")
	o.waitForText("✓ written")
	o.pressKeys("Q")
	o.waitForText("too late to abandon the election")
	o.pressSpace()
	o.waitForText("RUNNING")
	o.pressKeys("Q")
	o.waitForText("the controller is not paused")
}

func TestQAbandonsElectionOfEachStrategy(t *testing.T) {
	t.Parallel()
	tests := []struct {
		strategy   string
		trigger    keystrokes // kills or shuts down broker 1, or moves orders-0 away from it
		wantLeader int32
	}{
		{"offline", keystrokes{"K", typing("1"), "enter", "y"}, 2}, // the next controller also replaces a dead leader
		{"controlled-shutdown", keystrokes{"d", typing("1"), "enter", "y"}, 1},
		{"reassignment", keystrokes{toPage("Partitions"), "R", typing("2,3"), "enter", "y", toPage("Step")}, 1},
	}
	for _, tt := range tests {
		t.Run(tt.strategy, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "abandoned", "topic orders assignment 1,2,3\nstart:\n wait idle\n")
			o.openPage("Step")
			o.pressSpace()
			o.waitForText("PAUSED")
			o.perform(tt.trigger...)

			// Step up to the election.
			o.waitForText("Next ═  Handle")
			for !strings.Contains(o.text(), "Next ═  Elect broker 2") {
				position := o.frame.Position
				o.pressKeys("right")
				o.waitFor("the next step", func() bool {
					return o.frame.Position > position && o.frame.Run == model.Paused && o.frame.At != nil
				})
			}

			o.pressKeys("Q")
			o.waitForMatch("abandon the " + tt.strategy + ".*y abandon")
			o.pressKeys("y")
			o.waitForMatch("is abandoned.*PAUSED")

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
	o.openPage("Step")
	o.pressSpace()
	o.waitForText("PAUSED")
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
	o.waitForText("Next ═  Handle")
	o.pressKeys("right")
	o.waitForText("Next ═  Take 3 partitions")
	o.pressKeys("right")
	o.waitForText("erases the consumers' committed offsets")
	o.pressKeys("right")
	o.waitForText("Next ═  Take 9")
	o.pressKeys("right")
	o.waitForText("NO WAY BACK")
	o.waitFor("the findings to know that orders-0 has no leader", func() bool {
		return o.frame.Attention.View.Partition(model.TP("orders", 0)).Leader() == model.NoLeader
	})

	o.pressKeys("Q")
	o.waitForMatch("WARNING: The consumers' committed offsets.*y abandon")
	o.pressKeys("y")
	o.waitForMatch("is abandoned.*PAUSED")

	o.pressSpace()
	o.openPage("Home")
	o.waitForText("No problems found")
}

// On a real cluster, an outdated step must not run. Each key that would take it drops it instead.
func TestStepKeysDropOutdatedStepOnRealCluster(t *testing.T) {
	for _, key := range (keystrokes{"right", "space", "c", "s", fromPalette("next event")}) {
		t.Run(fmt.Sprint(key)+"/no data loss", func(t *testing.T) {
			f := outdatedFrame(model.NoDataLoss)
			s := newScreen(f, 80, 24).openPage("Step")
			checkContains(t, "the Step view", s.text(),
				"OUTDATED  broker 1 is down",
				"Then orders-0: leader 3 → 2",
				"broker 1  went down after the leader",
				"Next ═  Drop the outdated step",
				"dropping the step in 20 s")

			s.skipReadingTime().perform(key)

			checkSentExactly(t, commandsEndingPause(s), model.DropStep{Position: f.Position})
		})

		t.Run(fmt.Sprint(key)+"/data loss needs a typed word", func(t *testing.T) {
			f := outdatedFrame(model.MayLoseData)
			s := newScreen(f, 80, 24).openPage("Step").skipReadingTime()

			s.perform(key, "y", "backspace")
			checkNothingSent(t, commandsEndingPause(s))

			s.typeText("drop").pressKeys("enter")
			checkSentExactly(t, commandsEndingPause(s), model.DropStep{Position: f.Position})
		})
	}
}

// commandsEndingPause returns the commands that s has sent to take or drop a step.
func commandsEndingPause(s *screen) []model.Command {
	var commands []model.Command
	for _, c := range s.commands {
		if _, drops := c.(model.DropStep); drops || story.LetsRun(c) {
			commands = append(commands, c)
		}
	}
	return commands
}

// The question is about one step. If the pause has timed out in the meantime, it must not drop another.
func TestDropQuestionClosesWhenStepIsGone(t *testing.T) {
	f := outdatedFrame(model.MayLoseData)
	s := newScreen(f, 80, 24).pressKeys("space")
	checkDialogsOpen(t, s, 1)

	later := *f
	later.Position++
	s.setFrame(&later)

	checkDialogsOpen(t, s, 0)
}

// A broker repeats its request to shut down while the controller is paused. By then its replicas have left
// their ISRs, so the second request writes nothing.
func TestRepeatedShutdownAnnouncesNoWrite(t *testing.T) {
	const partitions = model.MembersKept + 1 // more than a step lists individually
	cluster := newOrdersCluster(slices.Repeat([][]int32{{1, 2, 3}}, partitions)...)
	defer cluster.engine.Close()
	cluster.requestShutdown(3)
	cluster.runUntilIdle()

	cluster.requestShutdown(3)
	cluster.runUntil(func(next model.Step) bool {
		_, movesReplica := next.(*model.MoveReplica)
		return movesReplica
	})

	s := newScreen(cluster.frame(), 80, 24).openPage("Step")
	checkContains(t, "the Step view", s.text(), "Next ═  Take")
	checkOmits(t, "the Step view", s.text(), "in ZooKeeper;")
}
