package ui

import (
	"testing"

	"kstate/internal/app"
	"kstate/model/command"
	"kstate/model/frame"
)

// The operator can copy the cluster on the screen into a lab, and the screen then says COPY. These tests cover
// starting, resetting and leaving such a copy. The scenarios are in the language of docs/scenarios.md.

// discardLabCopy undoes switchToNewCopy, and waits until the screen is back at the original.
func discardLabCopy(o *operator) {
	o.t.Helper()
	o.pressKeys(keyLabCopy)
	o.waitFor("the original", func() bool { return o.frame.Original == nil })
}

// Whoever resets a copy wants to try another fix, so the problem must be back.
func TestResetRestoresCopyWithItsProblem(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "deletion-silent-broker")              // broker 2 blocks the deletion of the only topic
	const offeredFix = "f get broker 2 responding to the controller again" // f is its key

	// Apply the offered fix in a copy, and set a breakpoint.
	o.switchToNewCopy()
	o.waitForInOrder("COPY", offeredFix)
	o.pressKeys(keyFix, keyYes)
	o.waitForText("0 topics")
	o.submitCommand(command.SetBreakpoint{Breakpoint: command.Breakpoint{When: "event=Reelect"}})
	o.waitForText(oneBreakpointBadge)

	// After a reset, the controller epoch is 1 as in the original, the breakpoint is still set, and the same
	// fix works again.
	o.pressKeys(keyResetLab)
	o.waitForText("The copy will be reset to the moment it was taken")
	o.pressKeys(keyYes)
	o.waitForInOrder("COPY", "epoch 1", offeredFix, oneBreakpointBadge)
	o.pressKeys(keyFix, keyYes)
	o.waitForText("0 topics")

	discardLabCopy(o)
	if !o.frame.View.IsQueued("orders") {
		t.Error("orders is no longer queued for deletion in the original, want it unchanged")
	}
}

func TestCopyOfSlowedLabStartsPaused(t *testing.T) {
	o, _ := startScenario(t, "slow", "brokers 3\ntopic orders 60x3\nstart:\n wait idle\n")

	// Slow down from full speed to 20, 5, 2, and finally 1 transition per second.
	o.pressRepeatedly(keySlower, 4)
	o.waitForText("RUNNING 1/s")

	// Copy the lab in the middle of a deletion, when its next step is to change a partition's state.
	o.deleteTopicInLab("orders")
	o.waitForNextRecord("RUNNING", "move partition")
	o.switchToNewCopy()

	o.waitForInOrder("COPY", "PAUSED")
}

// A malformed state znode stops a new controller, but not one that is already running.
func TestCopyReportsWhenNoControllerCanTakeOver(t *testing.T) {
	inLab, l := startScenario(t, "bad", `brokers 2
topic orders 1x2
start:
 wait idle
 write znode /brokers/topics/orders/partitions/0/state {}
`)

	// A copy of the lab keeps the lab's controller.
	inLab.switchToNewCopy()
	inLab.pressKeys(keyMessages)
	inLab.waitForText("this is a copy with simulated brokers; press = to compare")

	// An observer's copy needs a new one.
	observeLabWithOptions(t, l, app.ObserveOptions{}, func(observer *operator) {
		observer.waitForText("1 topic")
		observer.switchToNewCopy()
		observer.pressKeys(keyMessages)
		observer.waitForText("this is a copy, but its new controller cannot take over")
	})
}

func TestCopyWarnsThatRealControllerIsPaused(t *testing.T) {
	f := labFrame()
	f.Original = frameInMode(frame.ControlMode)
	f.Original.Run = frame.Paused

	s := newScreen(f, 80, 24).pressKeys("ctrl+c")

	checkContains(t, "about to quit", s.text(), "the real controller is paused", "it will resign")
}

func TestCopyExplainsWhyItClosedDialog(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys(keyCreateTopic)

	copied := labFrame()
	copied.Original = labFrame()
	s.setFrame(copied)

	checkContains(t, "the copy", s.text(), `"Create a topic" was closed because`)
}

func TestEscCancelsCopyInProgress(t *testing.T) {
	f := brokerDownFrame()
	f.Copying = "starting: 3 of 30 brokers"
	s := newScreen(f, 160, 50)
	checkContains(t, "while copying", s.text(), "copying into the lab, starting: 3 of 30 brokers", "esc cancels")

	s.pressKeys("esc")

	discardCopy := command.Rehearse{On: false}
	checkLastSent(t, s, discardCopy)
}
