package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// A deletion that the operator steps through in control mode is abandoned by the key Q, by quitting, or when the
// pause times out. These tests check what the screen says about that. The code's names say "drop" for abandon.
//
// noWayBackFrame is paused in the deletion of orders, just before the step that erases its logs.

func TestQuitWarnsThatItAbandonsSteppedDeletion(t *testing.T) {
	s := newScreen(noWayBackFrame(), 80, 24).pressKeys(keyQuit)
	checkContains(t, "after q", s.text(), "First it will abandon the deletion of orders")
}

// Q abandons the operator's deletion. Here the controller is paused in another client's request, which
// is abandoned too only if the operator presses tab.
func TestAbandonIncludesClientRequestOnlyAfterTab(t *testing.T) {
	f := noWayBackFrame()
	f.Pause.ContinuesAt = 0 // the pause has no timeout
	f.Pause.Request = &frame.HeldRequest{What: "the reassignment of clicks-0"}

	s := newScreen(f, 80, 24).pressKeys(keyAbandon, "tab")

	// The dialog asks for a preview of each choice. The operator's deletion is abandoned in both.
	// The field Abandon is about the client's request, and Prevent keeps the controller from repeating that.
	onlyDeletion := command.PreviewDrop{Position: f.Position}
	alsoClientRequest := command.PreviewDrop{Position: f.Position, Abandon: true, Prevent: true}
	checkScreenSent(t, "after Q and tab", s, onlyDeletion, alsoClientRequest)
}

func TestNoticeOfAbandonedDeletionStaysUntilSeen(t *testing.T) {
	const message = "The deletion of orders is abandoned"

	// The pause has just timed out, which has abandoned the deletion.
	f := labFrame()
	f.Pause.ContinuedAt = f.Now
	f.Pause.Dropped = &frame.Notice{At: f.Now, Level: model.Warn, Text: message}

	// After dropReadingMillis, any key dismisses the notice. But all that time, the help has covered it.
	s := newStepViewScreen(f, 80, 24).pressKeys(keyHelp)
	later := *f
	later.Now += dropReadingMillis
	s.setFrame(&later)

	s.pressKeys("esc")
	checkContains(t, "after closing the help", s.text(), message)

	s.pressKeys("down")
	checkOmits(t, "after another key", s.text(), message)
}

// The operator has confirmed one deletion and is stepping through another. The screen must not name only the one
// that is kept.
func TestConfirmedDeletionIsNamedBesideSteppedOne(t *testing.T) {
	f := noWayBackFrame()
	f.Pause.Request = &frame.HeldRequest{What: "the deletion of clicks",
		Withdrawal: model.Withdrawal{Deletions: []string{"clicks"}}}
	checkContains(t, "the countdown", newStepViewScreen(f, 80, 24).text(), "deleting clicks and abandoning orders")

	f.Pause.Request = &frame.HeldRequest{What: "the deletion of clicks",
		TooLate: "the brokers have been told to delete the logs"}
	question := unwrapDialogText(dialogText(newScreen(f, 80, 24).pressKeys(keyQuit)))
	checkContains(t, "after q", question, "abandon the deletion of orders", "too late to abandon the deletion of clicks")
}
