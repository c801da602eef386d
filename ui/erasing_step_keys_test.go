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
// screen changes only when a test lets it:
//
//	pressSlowly      gives the operator a second to read the up-to-date screen before each key
//	pressKeys        presses keys at once, on a screen that may be stale
//	glanceAtScreen   shows the up-to-date screen too briefly to read it
//	showNewestFrame  brings the screen up to date

// Each refusal must leave the controller before the same step, so they all share one deletion.
func TestErasingStepNeedsRightArrowInStepView(t *testing.T) {
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		r.pressSlowly(toPage("Inspect"), keyStepByLetter, keyStepByLetter) // the next step erases the offsets

		tryErasingStepInInspectAndHome(t, r)
		tryToReachStepViewByAnotherRequest(t, r)
		tryErasingStepWhileZoomed(t, r)
		tryErasingStepWithOtherKeys(t, r)
		r.mustHaveErased(nothingErased)

		r.pressSlowly("right")
		r.mustHaveErased(offsetsErased)
	})
}

func tryErasingStepInInspectAndHome(t *testing.T, r *controlRig) {
	r.pressSlowly(keyStepByLetter)
	checkContains(t, "s in Inspect", r.text(),
		"[6 Inspect]", "go to Step (4)", "transactions may wrongly commit or abort")

	r.pressSlowly(toPage("Home"), "right")
	checkContains(t, "→ in Home", r.text(), "[1 Home]", "go to Step (4)")
}

// Choosing to step through a request usually opens the Step view, but now it must not.
func tryToReachStepViewByAnotherRequest(t *testing.T, r *controlRig) {
	var noCommand model.Command // the choice of view doesn't depend on it, and the controller gets no more work
	r.stepThrough(noCommand)
	r.showNewestFrame()
	checkContains(t, "after another request", r.text(), "[1 Home]")
}

func tryErasingStepWhileZoomed(t *testing.T, r *controlRig) {
	r.pressSlowly(toPage("Step"), keyZoom, "right")
	checkContains(t, "→ while zoomed", r.text(), "zoom out (z) first")
	r.pressSlowly(keyZoom)
}

// The palette, s and l take any other step just as → does.
func tryErasingStepWithOtherKeys(t *testing.T, r *controlRig) {
	r.pressSlowly(keyNextProblem) // a stray key, which has no use here
	r.pressSlowly(fromPalette("next phase"))
	checkContains(t, "the palette", r.text(), "erases data: press →")

	const viRightKey = "l"
	for _, key := range []string{keyStepByLetter, viRightKey} {
		r.pressSlowly(key)
		checkContains(t, key+" in Step", r.text(), "erases data: press →")
	}
}

// A → that follows right after a return to the Step view may have been meant for the previous screen.
func TestErasingStepIgnoresKeyRightAfterReturn(t *testing.T) {
	detours := []struct{ name, leaveKey, returnKey string }{
		{"Inspect", keyInspectTab, "esc"},
		{"Topics", keyTopicsTab, keyStepTab},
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
		returnAndPressSpaceOnStaleScreen(r)
		checkContains(t, "back in the present", r.text(), "PAUSED")

		// A running controller keeps running.
		r.pressSlowly("space", "left")
		checkContains(t, "looking back while running", r.text(), "PAST")
		showPastAsPlaying(r)
		returnAndPressSpaceOnStaleScreen(r)
		checkContains(t, "back in the present", r.text(), "RUNNING")
	})
}

// returnAndPressSpaceOnStaleScreen presses space right after the key for the present, while the screen still
// shows the past. It then asks for the present again, and lets the screen catch up.
func returnAndPressSpaceOnStaleScreen(r *controlRig) {
	r.pressKeys(keyPresent, "space")
	r.pressSlowly(keyPresent)
}

// showPastAsPlaying edits the frame on the screen as if the past were being played back, so that space
// means "pause".
func showPastAsPlaying(r *controlRig) { r.frame.Run = model.Running }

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
