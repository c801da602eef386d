package ui

import (
	"testing"

	"kstate/engine"
	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/model"
)

// These tests cover breakpoints, above all those at a method of Kafka's controller ("method=NAME").
// The key U opens the form for a breakpoint, and * opens the list of breakpoints.

// methodBreakpointFrame returns a lab frame that lists the methods at which the controller can stop.
func methodBreakpointFrame() *model.Frame {
	f := labFrame()
	f.Methods = engine.Methods()
	return f
}

// checkBreakpointSet checks that the last command sets a breakpoint with the wanted condition.
func checkBreakpointSet(t *testing.T, s *screen, want string) {
	t.Helper()
	if got := mustHaveSent[model.SetBreakpoint](t, s).When; got != want {
		t.Errorf("got a breakpoint at %q, want %q", got, want)
	}
}

func TestBreakpointFormAcceptsBareMethodName(t *testing.T) {
	f := methodBreakpointFrame()
	tests := []struct{ name, typed, want string }{
		{"method", "onPartitionDeletion", "method=onPartitionDeletion"},
		{"method with class", "KafkaController.elect", "method=KafkaController.elect"},
		{"lower case", "onpartitiondeletion", "method=onPartitionDeletion"},
		{"parentheses", "onPartitionDeletion()", "method=onPartitionDeletion"},
		{"plain word stays text", "elect", "elect"},
		{"request name stays text", "StopReplica", "StopReplica"},
		{"quoted name stays text", `"userEvents"`, `"userEvents"`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(f, 80, 24).pressKeys("U").typeText(tt.typed).pressKeys("enter")
			checkBreakpointSet(t, s, tt.want)
		})
	}
}

func TestBreakpointFormExplainsRejectedMethod(t *testing.T) {
	s := newScreen(methodBreakpointFrame(), 80, 24).pressKeys("U").typeText("leaderForOfline").pressKeys("enter")
	checkContains(t, "a typo", s.text(), "try leaderForOffline")

	s = newScreen(labFrame(), 80, 24).pressKeys("U").typeText("leaderForOffline").pressKeys("enter")
	checkContains(t, "a frame without methods", s.text(), "no call stacks")
}

// The rejection ends with the advice to use quotes, which a long name must not push off the screen.
func TestBreakpointFormShowsWholeRejection(t *testing.T) {
	f := methodBreakpointFrame()
	unknownMethods := []string{
		"KafkaController.unregisterPartitionReassignmentIsrChangeHandlers",
		"KafkaController.processTopicDeletionStopReplicaResponseRecieved",
	}
	for _, name := range unknownMethods {
		for _, size := range []terminalSize{{80, 24}, {minWidth, minHeight}} {
			s := newScreen(f, size.w, size.h).pressKeys("U").typeText(name).pressKeys("enter")
			checkContains(t, name, s.text(), " quotes ")
		}
	}
}

func TestBreakpointFormListsMethods(t *testing.T) {
	f := methodBreakpointFrame()
	tests := []struct{ typed, wantListed, wantSet string }{
		{"onpartitiondel", "method=onPartitionDeletion", "method=onPartitionDeletion"},
		{"topic=orders method=leaderForOf", "method=leaderForOffline", "topic=orders method=leaderForOffline"},
		{"Election.leaderForRe", "method=leaderForReassign", "method=leaderForReassign"},
	}
	for _, tt := range tests {
		t.Run(tt.typed, func(t *testing.T) {
			s := newScreen(f, 80, 24).pressKeys("U").typeText(tt.typed)
			checkContains(t, "the form", s.text(), "Kafka's methods", tt.wantListed)

			s.pressKeys("down", "enter")
			checkBreakpointSet(t, s, tt.wantSet)
		})
	}
}

func TestEditedTextBreakpointDoesNotBecomeMethod(t *testing.T) {
	f := methodBreakpointFrame()
	f.Breakpoints = []model.Breakpoint{{ID: 1, When: "onPartitionDeletion"}}

	s := newScreen(f, 80, 24).pressKeys("*", "G", "e", "enter") // edit the last row, and save it unchanged

	checkBreakpointSet(t, s, "onPartitionDeletion")
}

// Typing in the list of breakpoints starts a new one, without losing a letter.
func TestBreakpointListPassesTypingToForm(t *testing.T) {
	lists := map[string][]model.Breakpoint{
		"no breakpoints": nil,
		"one breakpoint": {{ID: 1, When: "elect"}},
	}
	for name, existing := range lists {
		t.Run(name, func(t *testing.T) {
			f := methodBreakpointFrame()
			f.Breakpoints = existing

			s := newScreen(f, 80, 24).pressKeys("*").typeText("onPartitionDel").pressKeys("enter")

			checkBreakpointSet(t, s, "method=onPartitionDeletion")
		})
	}
}

func TestBreakpointHitIsReportedOnceAndPointsToCallStack(t *testing.T) {
	f := methodBreakpointFrame()
	f.Breakpoints = []model.Breakpoint{{ID: 1, When: "method=elect"}}
	f.Run = model.Paused
	f.StopReason = f.Breakpoints[0].String()

	for _, width := range []int{80, 200} {
		s := newScreen(f, width, 24).openPage("Home")
		s.notify(model.Info, "stopped at "+f.StopReason)

		checkPhraseCount(t, s.text(), f.StopReason, 1)
		checkContains(t, "Home", s.text(), "4 call stack")
		checkOmits(t, "Step, which has the call stack", s.openPage("Step").text(), "4 call stack")
	}
}

func TestBreakpointStopsInElectionMethod(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "methods", threeByThreeScenario)
	o.resize(120, 36)
	o.openPage("Step").pressKeys("U").typeText("leaderForOffline").pressKeys("enter") // "*1" counts the breakpoints
	o.waitForText("*1")

	// In the call stack, ► marks the current method.
	o.onCommand(killBrokerAndExpireSession(3))
	o.waitForMatch("► leaderForOffline.*PAUSED")
	o.pressKeys("right")
	o.waitForMatch(`► onReplicasBecomeOffline.*triggerOnlinePartitionStateChange.*\(OnlinePartition\).*after leaderForOffline`)

	// The list suggests a calling method, and counts the hit.
	o.pressKeys("*")
	o.waitForMatch("stop at method=KafkaController.onBrokerFailure.*stop at method=Election.leaderForOffline.*1 hit")
	o.pressKeys("esc")

	// Looking back returns to the hit.
	o.pressKeys("[")
	o.waitForMatch("► leaderForOffline.*PAST")
}

func TestCallStackMarksMethodOfBreakpoint(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stops", "brokers 3\ntopic orders assignment 3,1,2\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.openPage("Step").pressKeys("*").typeText("electLeaderForPartitions").pressKeys("enter")
	o.waitForText("*1")

	o.onCommand(killBrokerAndExpireSession(3))

	o.waitForMatch("► electLeaderForPartitions.*PAUSED")
	o.openPage("Brokers")
	o.waitForMatch("down.*Broker 3 ─ controller's memory.*registered")
}

// A breakpoint from the command line doesn't pass through the form, so a bare method name remains text.
func TestBreakpointFlagWithBareMethodGetsHint(t *testing.T) {
	t.Parallel()
	breakpoints := &debugger.Breakpoints{}
	err := breakpoints.Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: "onPartitionDeletion"}})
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
	o.pressKeys("U").typeText("ReplicaDeletionStarted").pressKeys("enter")
	o.waitForText("*1")

	// The breakpoint outlasts a pause, and stops a later deletion.
	o.pressSpace()
	o.waitForText("PAUSED")
	o.pressSpace()
	o.waitForMatch(`RUNNING.*\*1`)
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
	o.waitForMatch("PAUSED.*ReplicaDeletionStarted")

	if got, want := o.frame.StopReason, "breakpoint 1: ReplicaDeletionStarted"; got != want {
		t.Errorf("got the stop reason %q, want %q", got, want)
	}
	if move, ok := o.frame.At.(*model.MoveReplica); ok && move.To != model.ReplicaDeletionStarted {
		t.Errorf("paused before a move to %v, want %v", move.To, model.ReplicaDeletionStarted)
	}
}
