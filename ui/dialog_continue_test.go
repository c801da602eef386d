package ui

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
	"kstate/ui/internal/story"
)

// On a real cluster, a topic's deletion first erases the consumers' offsets, and then the logs. While the
// operator steps through one, no stray key may do either. Continuing (space) needs ctrl+y as a confirmation,
// and a step that erases data needs → in the Step view. These tests use a controlRig (control_rig_test.go).

// pressSlowly presses keys like an operator who reads an up-to-date screen for a second before each.
// It returns the text of the screen after the last one.
func (r *controlRig) pressSlowly(keys ...any) string {
	for _, key := range keys {
		r.showNewestFrame()
		r.draw()
		r.advance(time.Second)
		r.perform(key)
		r.advance(time.Second)
	}
	r.showNewestFrame()
	return r.text()
}

// mustHaveErased lets the controller act for a second, and then checks what the brokers have erased.
func (r *controlRig) mustHaveErased(want erasedData) {
	r.t.Helper()
	r.advance(time.Second)
	if got := r.erasedSoFar(); got != want {
		r.t.Fatalf("the brokers have erased %+v, want %+v:\n%s", got, want, r.text())
	}
}

// withRequestedDeletion runs test on a fake clock, with a controller that is paused before it deletes orders.
func withRequestedDeletion(t *testing.T, test func(*testing.T, *controlRig)) {
	synctest.Test(t, func(t *testing.T) {
		r := newControlRig(t, 80, 24)
		r.requestDeletion()
		test(t, r)
	})
}

func TestContinueAsksInEveryView(t *testing.T) {
	waysToContinue := map[string]keystrokes{
		"space in Home":             {toPage("Home"), "space"},
		"c in Topics":               {toPage("Topics"), "c"},
		"space in Step":             {toPage("Step"), "space"},
		"space in a step's details": {toPage("Step"), "enter", "space"},
		"palette in the log":        {toPage("Events"), fromPalette("continue")},
		"space in Inspect":          {toPage("Inspect"), "space"},
		"fix menu in Home":          {toPage("Home"), "f", "down", "y"},
	}
	for name, keys := range waysToContinue {
		t.Run(name, func(t *testing.T) {
			withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
				checkContains(t, "the question", r.pressSlowly(keys...),
					"─ Confirm ─", "ctrl+y will delete orders", "won't pause again",
					"Q abandons", "abandoning your deletion in")

				checkContains(t, "after y", r.pressSlowly("y"), "press ctrl+y")
				r.mustHaveErased(erasedData{})

				r.pressSlowly("ctrl+y")
				r.mustHaveErased(erasedData{offsets: true, logs: true})
			})
		})
	}
}

// At a slow pace or with a breakpoint, the controller pauses again before each phase that erases data.
func TestContinueAsksForEachPhaseOfWatchedRun(t *testing.T) {
	waysToContinue := map[string]keystrokes{
		"slower pace":        {toPage("Inspect"), "-", "space"},
		"until a breakpoint": {toPage("Inspect"), "U", typing("nowhere"), "enter"},
	}
	for name, keys := range waysToContinue {
		t.Run(name, func(t *testing.T) {
			withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
				checkContains(t, "the first question", r.pressSlowly(keys...), "but won't erase anything yet")

				checkContains(t, "the second question", r.pressSlowly("ctrl+y", "space"),
					"ctrl+y will erase the consumers' committed offsets", "wrongly commit or abort", "[6 Inspect]")
				r.mustHaveErased(erasedData{})

				checkContains(t, "the third question", r.pressSlowly("ctrl+y", "space"),
					"ctrl+y will delete the logs for orders")
				r.mustHaveErased(erasedData{offsets: true})

				r.pressSlowly("ctrl+y")
				r.mustHaveErased(erasedData{offsets: true, logs: true})
			})
		})
	}
}

func TestContinueIgnoresEarlyConfirmation(t *testing.T) {
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		// The operator presses ctrl+y just too soon, and holds it down.
		r.showNewestFrame()
		r.pressKeys("space").draw()
		r.advance(minReadingTime - time.Millisecond)
		for range 30 {
			r.pressKeys("ctrl+y")
			r.advance(keyRepeatGap / 2)
		}
		checkContains(t, "after the held key", r.text(), "key ignored: too soon")

		// A new question is open for long enough, but has not been drawn.
		r.pressKeys("esc", "space")
		r.advance(time.Second)
		r.press(keyPress("ctrl+y"))

		r.mustHaveErased(erasedData{})
	})
}

func TestContinueIgnoresConfirmationAfterPauseTimesOut(t *testing.T) {
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		r.pressSlowly("space")
		r.advance(longestPause)
		r.showNewestFrame()
		r.advance(10 * time.Second)

		checkContains(t, "after ctrl+y", r.pressSlowly("ctrl+y"), "is abandoned", "the prompt has closed")
		r.mustHaveErased(erasedData{})
	})
}

func TestContinueQuestionOffersToAbandon(t *testing.T) {
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		checkContains(t, "after Q", r.pressSlowly("space", "Q", "y"), "is abandoned")

		// With the deletion gone, space needs no confirmation.
		checkContains(t, "after space", r.pressSlowly("space"), "RUNNING")
		r.mustHaveErased(erasedData{})
	})
}

func TestErasingStepNeedsRightArrowInStepView(t *testing.T) {
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		// Other views refuse the third step, which erases the offsets.
		checkContains(t, "s in Inspect", r.pressSlowly(toPage("Inspect"), "s", "s", "s"),
			"[6 Inspect]", "go to Step (4)", "transactions may wrongly commit or abort")
		checkContains(t, "→ in Home", r.pressSlowly(toPage("Home"), "right"), "[1 Home]", "go to Step (4)")

		// Stepping through another request doesn't switch to the Step view either.
		r.stepThrough(nil)
		checkContains(t, "after another request", r.pressSlowly(), "[1 Home]")

		// The Step view refuses it while zoomed, and from any key but →.
		checkContains(t, "→ while zoomed", r.pressSlowly(toPage("Step"), "z", "right"), "zoom out (z) first")
		checkContains(t, "the palette", r.pressSlowly("z", "n", fromPalette("next phase")), "erases data: press →")
		checkContains(t, "s in Step", r.pressSlowly("s"), "erases data: press →")
		checkContains(t, "l in Step", r.pressSlowly("l"), "erases data: press →")
		r.mustHaveErased(erasedData{})

		r.pressSlowly("right")
		r.mustHaveErased(erasedData{offsets: true})
	})
}

// A → that follows right after a return to the Step view may have been meant for the previous screen.
func TestErasingStepIgnoresKeyRightAfterReturn(t *testing.T) {
	detours := []struct{ name, leaveKey, returnKey string }{
		{"Inspect", "6", "esc"},
		{"Topics", "2", "4"},
		{"the history", "left", "."},
		{"the help", "?", "esc"},
	}
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		r.pressSlowly(toPage("Step"), "right", "right") // the next step erases the offsets

		for _, detour := range detours {
			r.pressSlowly(detour.leaveKey)
			r.pressKeys(detour.returnKey)
			r.advance(keyRepeatGap)
			r.showNewestFrame()
			r.draw()
			r.advance(minReadingTime / 2)

			r.pressKeys("right")

			checkContains(t, "back from "+detour.name, r.text(), "key ignored")
			r.mustHaveErased(erasedData{})
		}
	})
}

// The key ← looks at the past, and "." returns to the present. A space that is pressed while the screen
// still shows the past must neither continue nor pause the real controller.
func TestSpaceInPastDoesNotReachController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newControlRig(t, 80, 24)

		// A paused controller stays paused.
		checkContains(t, "looking back while paused", r.pressSlowly("left"), "PAST")
		r.pressKeys(".", "space")
		checkContains(t, "back in the present", r.pressSlowly("."), "PAUSED")

		// A running controller keeps running.
		checkContains(t, "looking back while running", r.pressSlowly("space", "left"), "PAST")
		r.frame.Run = model.Running // the screen shows a playback, which has ended in the meantime
		r.pressKeys(".", "space")
		checkContains(t, "back in the present", r.pressSlowly("."), "RUNNING")
	})
}

func TestKeysForCopyDoNotReachOriginal(t *testing.T) {
	copied := pausedFrame()
	copied.Original = noWayBackFrame()
	s := newScreen(copied, 80, 24).openPage("Step")

	// L discards the copy, but the screen still shows it when the next keys arrive.
	s.pressKeys("L", "right", "space")

	if slices.ContainsFunc(s.commands, story.LetsRun) {
		t.Errorf("got the commands %#v, want none that steps or continues", s.commands)
	}
}
