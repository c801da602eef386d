package ui

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/model"
	"kstate/ui/internal/story"
)

// When kstate is the controller of a real cluster, a key that was meant for another screen must not take a
// step, above all one that erases data. The third step of a topic's deletion is such a step: it erases the
// consumers' offsets. Only → in the Step view may take it.
//
// Most tests run a controlRig (see control_rig_test.go), which records what the brokers have erased. Its
// pressSlowly leaves time to read the screen before each key, and its pressKeys leaves none.

func TestErasingStepNeedsRightArrowInStepView(t *testing.T) {
	const stepKey, viRightKey = "s", "l" // elsewhere, these take a step just as → does
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		// Inspect takes the first two steps, and refuses the third. So does Home.
		r.pressSlowly(toPage("Inspect"), stepKey, stepKey, stepKey)
		checkContains(t, "s in Inspect", r.text(),
			"[6 Inspect]", "go to Step (4)", "transactions may wrongly commit or abort")
		r.pressSlowly(toPage("Home"), "right")
		checkContains(t, "→ in Home", r.text(), "[1 Home]", "go to Step (4)")

		// Choosing to step through a request usually opens the Step view, but now it must not.
		var anyRequest model.Command
		r.stepThrough(anyRequest)
		r.showNewestFrame()
		checkContains(t, "after another request", r.text(), "[1 Home]")

		// The Step view refuses the step while it is zoomed.
		r.pressSlowly(toPage("Step"), keyZoom, "right")
		checkContains(t, "→ while zoomed", r.text(), "zoom out (z) first")
		r.pressSlowly(keyZoom)

		// It also refuses any key but →.
		r.pressSlowly(keyNextProblem) // a stray key, which has no use here
		r.pressSlowly(fromPalette("next phase"))
		checkContains(t, "the palette", r.text(), "erases data: press →")
		for _, key := range []string{stepKey, viRightKey} {
			r.pressSlowly(key)
			checkContains(t, key+" in Step", r.text(), "erases data: press →")
		}
		r.mustHaveErased(nothingErased)

		r.pressSlowly("right")
		r.mustHaveErased(offsetsErased)
	})
}

// A → that follows right after a return to the Step view may have been meant for the previous screen.
func TestErasingStepIgnoresKeyRightAfterReturn(t *testing.T) {
	const topicsTab, stepTab, inspectTab = "2", "4", "6"
	detours := []struct{ name, leaveKey, returnKey string }{
		{"Inspect", inspectTab, "esc"},
		{"Topics", topicsTab, stepTab},
		{"the history", "left", keyPresent},
		{"the help", keyHelp, "esc"},
	}
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		r.pressSlowly(toPage("Step"), "right", "right") // the next step erases the offsets

		for _, detour := range detours {
			r.pressSlowly(detour.leaveKey)
			r.pressKeys(detour.returnKey)
			r.glanceAtScreen()

			r.pressKeys("right")

			checkContains(t, "back from "+detour.name, r.text(), "key ignored")
			r.mustHaveErased(nothingErased)
		}
	})
}

// The key ← looks at the past. If the operator returns to the present, and presses space while the screen
// still shows the past, that must neither continue nor pause the real controller.
func TestSpaceInPastDoesNotReachController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newControlRig(t, 80, 24)

		// A paused controller stays paused.
		r.pressSlowly("left")
		checkContains(t, "looking back while paused", r.text(), "PAST")
		r.pressKeys(keyPresent, "space")
		r.pressSlowly(keyPresent)
		checkContains(t, "back in the present", r.text(), "PAUSED")

		// A running controller keeps running.
		r.pressSlowly("space", "left")
		checkContains(t, "looking back while running", r.text(), "PAST")
		r.frame.Run = model.Running // the screen seems to play back the past, so space would mean "pause"
		r.pressKeys(keyPresent, "space")
		r.pressSlowly(keyPresent)
		checkContains(t, "back in the present", r.text(), "RUNNING")
	})
}

func TestKeysForCopyDoNotReachOriginal(t *testing.T) {
	copied := pausedFrame()
	copied.Original = noWayBackFrame() // a real controller, paused before it erases the logs
	s := newScreen(copied, 80, 24).openPage("Step")

	// The operator discards the copy, but the screen still shows it when the next keys arrive.
	s.pressKeys(keyLabCopy)
	s.pressKeys("right", "space")

	if slices.ContainsFunc(s.commands, story.LetsRun) {
		t.Errorf("got the commands %#v, want none that steps or continues", s.commands)
	}
}
