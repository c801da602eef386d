package ui

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
	"kstate/ui/internal/story"
)

// In control mode, the operator can step through the deletion of a real topic. Before the step that
// erases its logs, the screen warns "NO WAY BACK" (see noWayBackFrame). These tests check that only a
// deliberate key takes that step, and that the screen says when the deletion will be abandoned instead.
//
// The key 4 opens the Step view, the right arrow takes a step, space ends the pause, and q quits.

// hasLetControllerRun reports whether s has sent a command that steps or resumes the controller.
func (s *screen) hasLetControllerRun() bool { return slices.ContainsFunc(s.commands, story.LetsRun) }

func TestOnlyRightArrowInStepViewPassesNoWayBack(t *testing.T) {
	f := noWayBackFrame()
	checkContains(t, "Step", newScreen(f, 80, 24).pressKeys("4").text(), "NO WAY BACK")

	keysByPlace := map[string]keystrokes{
		"Step":           {"4"},
		"step details":   {"4", "enter"},
		"deletion queue": {toPage("Queue")},
		"Home":           {"1"},
		"Topics":         {"2"},
		"Brokers":        {"3"},
		"Log":            {"5"},
		"Inspect":        {"6"},
	}
	for place, openingKeys := range keysByPlace {
		for _, key := range allKeyNames() {
			s := newScreen(f, 80, 24).perform(openingKeys...).skipReadingTime()
			wantRun := s.showsSteps() && key == "right"

			s.press(keyPress(key))

			label := key + " in " + place
			if got := s.hasLetControllerRun(); got != wantRun {
				t.Errorf("%s: got run %t, want %t; the commands are %#v", label, got, wantRun, s.commands)
			}
			// No key may hide the countdown.
			checkContains(t, label, s.text(), "abandoning your deletion in 120 s")
		}
	}
}

func TestNoWayBackIgnoresHeldKey(t *testing.T) {
	f := noWayBackFrame()
	synctest.Test(t, func(t *testing.T) {
		s := newScreen(f, 80, 24).pressKeys("4")
		s.draw()

		for range 5 {
			time.Sleep(minReadingTime - time.Millisecond)
			s.pressKeys("right")
		}
		checkContains(t, "held down", s.text(), "key ignored")
		if s.hasLetControllerRun() {
			t.Errorf("held down: got commands %#v, want no step", s.commands)
		}

		time.Sleep(minReadingTime)
		s.pressKeys("right")
		if !s.hasLetControllerRun() {
			t.Errorf("after time to read: got commands %#v, want a step", s.commands)
		}
	})
}

// The operator has had time to read the previous step's warning, but not the one that has just arrived.
func TestNoWayBackIgnoresKeyJustAfterNewFrame(t *testing.T) {
	f := noWayBackFrame()
	previous := *f
	previous.Position--

	for _, isDrawn := range []bool{false, true} {
		t.Run(fmt.Sprint("drawn=", isDrawn), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newScreen(&previous, 80, 24).pressKeys("4").skipReadingTime()
				s.setFrame(f)
				if isDrawn {
					s.draw()
				}

				time.Sleep(200 * time.Millisecond)
				s.press(keyPress("right"))

				checkContains(t, "after the arrow", s.text(), "key ignored")
				if s.hasLetControllerRun() {
					t.Errorf("got commands %#v, want no step", s.commands)
				}
			})
		})
	}
}

// Space pauses a playback of the history. If the playback has just reached the present, the same key
// would finish the deletion.
func TestSpaceMeantForEndedPlaybackDeletesNothing(t *testing.T) {
	present := noWayBackFrame()
	playback := *present
	playback.Run = model.Running
	playback.Past = &model.Past{Record: present.History.End() - 1, Present: present}

	synctest.Test(t, func(t *testing.T) {
		s := newScreen(&playback, 80, 24).pressKeys("6") // Inspect
		s.setFrame(present)

		time.Sleep(10 * time.Second)
		s.pressKeys("space")
		checkScreenHasNoDialog(t, "after the first space", s)

		time.Sleep(10 * time.Second)
		s.pressKeys("space")
		if s.dialogs.len() == 0 {
			t.Errorf("after the second space: got no dialog, want a question:\n%s", s.text())
		}

		if s.hasLetControllerRun() {
			t.Errorf("got commands %#v, want the controller to stay paused", s.commands)
		}
	})
}

func TestHeldKeyDoesNotDropOutdatedStep(t *testing.T) {
	f := outdatedFrame(model.NoDataLoss)
	var drop model.Command = model.DropStep{Position: f.Position}

	synctest.Test(t, func(t *testing.T) {
		s := newScreen(f, 80, 24).pressKeys("4")

		for range 50 {
			time.Sleep(keyRepeatGap / 2)
			s.pressKeys("right")
		}
		if slices.Contains(s.commands, drop) {
			t.Errorf("held down: got commands %#v, want no DropStep", s.commands)
		}

		time.Sleep(minReadingTime)
		s.pressKeys("right")
		if !slices.Contains(s.commands, drop) {
			t.Errorf("after time to read: got commands %#v, want a DropStep", s.commands)
		}
	})
}

func TestDeletionPlanOffersSteppingDuringPause(t *testing.T) {
	f := pausedFrame()
	f.Mode = model.ControlMode
	s := newScreen(f, 80, 24).pressKeys("D").typeText("orders").pressKeys("enter")
	s.setFrame(withPlan(f, samplePlan(1), nil))

	// The choice comes after the operator has typed the topic's name again.
	s.typeText("orders").pressKeys("enter")
	checkContains(t, "the plan", s.text(), "s step  y delete", "the controller stays paused")

	s.pressKeys("s")
	checkScreenSent(t, "after s", s,
		model.DeleteTopic{Topic: "orders"},
		model.Pause{ForPlan: true},
		model.Consent{Number: 1, Typed: "orders"})
}

// outdatedSteppedDeletionFrame has both a stepped deletion of orders and an outdated next step.
func outdatedSteppedDeletionFrame() *model.Frame {
	f := outdatedFrame(model.NoDataLoss)
	f.Stepped = noWayBackFrame().Stepped
	return f
}

func TestFooterSaysWhatSpaceDoesToSteppedDeletion(t *testing.T) {
	s := newScreen(noWayBackFrame(), 80, 24).pressKeys("4")
	checkContains(t, "before a valid step", s.text(), "space delete topic", "Q abandon")

	s = newScreen(outdatedSteppedDeletionFrame(), 80, 24).pressKeys("4")
	checkContains(t, "before an outdated step", s.text(), "space drop")
}

func TestQuitWarnsThatItAbandonsSteppedDeletion(t *testing.T) {
	s := newScreen(noWayBackFrame(), 80, 24).pressKeys("q")
	checkContains(t, "after q", s.text(), "First it will abandon the deletion of orders")
}

func TestDroppingOutdatedStepWarnsThatItAbandonsDeletion(t *testing.T) {
	s := newScreen(outdatedSteppedDeletionFrame(), 120, 36).pressKeys("4")
	checkContains(t, "Step", s.text(), "This will abandon the deletion of orders")

	s.pressKeys("space")
	if got := s.dialogs.len(); got != 1 {
		t.Errorf("after space: got %d dialogs and commands %#v, want a question", got, s.commands)
	}
}

// Q abandons the operator's deletion. Here the controller is paused in another client's request, which
// is abandoned too only if the operator presses tab.
func TestAbandonIncludesClientRequestOnlyAfterTab(t *testing.T) {
	f := noWayBackFrame()
	f.ContinuesAt = 0
	f.Request = &model.HeldRequest{What: "the reassignment of clicks-0"}

	s := newScreen(f, 80, 24).pressKeys("Q", "tab")

	checkScreenSent(t, "after Q and tab", s,
		model.PreviewDrop{Position: f.Position},
		model.PreviewDrop{Position: f.Position, Abandon: true, Prevent: true})
}

func TestAbandoningIsNotPromisedWithoutZooKeeper(t *testing.T) {
	f := noWayBackFrame()
	f.Connection.Connected = false

	s := newScreen(f, 200, 50).pressKeys("4")
	checkContains(t, "Step", s.text(),
		"cannot abandon the deletion of orders", "/admin/delete_topics/orders", "will try to abandon")

	s.pressKeys("q")
	checkOmits(t, "after q", s.text(), "it will abandon")
}

func TestNoticeOfAbandonedDeletionStaysUntilSeen(t *testing.T) {
	const message = "The deletion of orders is abandoned"
	f := labFrame()
	f.ContinuedAt = f.Now
	f.Dropped = &model.Notice{At: f.Now, Level: model.Warn, Text: message}

	// The help is open for as long as the notice is protected from keys.
	s := newScreen(f, 80, 24).pressKeys("4", "?")
	later := *f
	later.Now += dropReadingMillis
	s.setFrame(&later)

	s.pressKeys("esc")
	checkContains(t, "after closing the help", s.text(), message)

	s.pressKeys("down")
	checkOmits(t, "after another key", s.text(), message)
}
