package ui

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/story"
)

// When kstate is the controller of a real cluster, a key that was meant for another screen must not take a
// step, above all one that erases data. The third step of a topic's deletion is such a step: it erases the
// consumers' offsets. Only ctrl+y in a dialog may take it.
//
// Most tests run a controlRig (see control_rig_test.go), which records what the brokers have erased. Its
// screen changes only when a test lets it:
//
//	pressSlowly      gives the operator a second to read the up-to-date screen before each key
//	pressKeys        presses keys at once, on a screen that may be stale
//	showNewestFrame  brings the screen up to date

// The operator holds a step key down on a link that stalls, so that each repeat looks like a deliberate press.
func TestEachErasureTakesTwoDifferentKeys(t *testing.T) {
	stepKeysByPage := map[string]string{"Step": "right", "Inspect": keyStepByLetter, "Home": "l"}
	for page, stepKey := range stepKeysByPage {
		t.Run(page, func(t *testing.T) {
			withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
				holdStepKey := func() {
					for range 12 {
						r.pressSlowly(stepKey)
					}
				}
				r.pressSlowly(toPage(page), "ctrl+y") // it does nothing outside the dialog

				holdStepKey()
				checkContains(t, "the first question", r.text(), "ctrl+y will erase the consumers' committed offsets for orders")
				r.mustHaveErased(nothingErased)

				r.pressSlowly("ctrl+y", "ctrl+y")
				holdStepKey()
				checkContains(t, "the second question", r.text(), "NO WAY BACK", "ctrl+y will delete the logs for orders")
				r.mustHaveErased(offsetsErased)

				r.pressSlowly("ctrl+y", stepKey)
				r.mustHaveErased(offsetsAndLogsErased)
			})
		})
	}
}

// Choosing to step through a request usually opens the Step view, but not at a step that erases.
func TestViewStaysAtErasingStep(t *testing.T) {
	withRequestedDeletion(t, func(t *testing.T, r *controlRig) {
		r.pressSlowly(toPage("Home"), "right", "right") // the next step erases the offsets

		var noCommand command.Command // the choice of view doesn't depend on it, and the controller gets no more work
		r.stepThrough(noCommand, nil)
		r.showNewestFrame()

		checkContains(t, "after another request", r.text(), "[1 Home]")
		r.mustHaveErased(nothingErased)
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
func showPastAsPlaying(r *controlRig) { r.frame.Run = frame.Running }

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
