package debugger_test

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
)

// Leaders report ISR changes all the time, so a step by effect passes over the controller's routine
// handling of them. A step that is requested while the controller is idle applies to the next event.
// The cases are scripts: lists of actions and checks, as explained in rig_test.go.

func TestSteppingSkipsISRChangeNotifications(t *testing.T) {
	reportISRChange := notifyISRChange(t0Partition)
	wantPausedAndIdle := wantFrame("a paused controller without work", func(f *frame.Frame) bool {
		return isPaused(f) && f.PendingStep == nil
	})

	runScripts(t, labMode(), scripts{
		"notification after the last step is skipped": {
			pause, stepBy(model.PhaseGrain), reportISRChange, waitASecond,
			wantPausedAndIdle,
		},
		"notification before other work is skipped": {
			pause, stepBy(model.PhaseGrain), reportISRChange, clientDeletes("t0"),
			wantNextStep("OnlinePartition -> OfflinePartition"),
		},
		"notification at which stepping begins is not skipped": {
			pause, reportISRChange, stepBy(model.PhaseGrain),
			wantNextStep("send to broker 0 UpdateMetadata"),
		},
		"step by I/O doesn't skip it": {
			pause, stepBy(model.IOGrain), reportISRChange,
			wantNextStep("begin IsrChangeNotification"),
		},
	})

	// The deletion waits for the dead brokers, which keeps the pause's timer running.
	pauseInBlockedDeletion := inOrder(
		killAllBrokers, startSteppedDeletion, stepTo("end TopicDeletion"), stepBy(model.PhaseGrain),
		wantPausedAndIdle,
	)
	runScripts(t, controlMode(), scripts{
		"skipped notification doesn't restart the timer": {
			pauseInBlockedDeletion, sleep(time.Minute), reportISRChange,
			wantPausedAndIdle, wantTimeLeft(readingTime - time.Minute),
		},
	})
}
