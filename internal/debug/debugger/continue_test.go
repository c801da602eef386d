package debugger_test

import (
	"testing"
	"time"

	"kstate/model/command"
)

// The operator's screen may lag behind the controller, so the Continue command carries what the
// operator saw. It must not let a topic deletion erase data that this screen didn't show to be at stake.
//
// Each case is a script: a list of actions and checks (see rig_test.go). startSteppedDeletion pauses the
// controller and requests the deletion of t0. operatorStepsIntoDeletion also steps until its logs are about
// to be erased.

// drawScreen shows the operator the controller's current state.
func drawScreen(r *rig) { r.screen = *r.frame() }

// resumeFromScreen resumes the controller as an operator who is looking at the last drawn screen.
func resumeFromScreen(r *rig) { r.do(execute(command.Continue{Seen: r.screen.Screen()})) }

func TestContinueErasesOnlyWhatOperatorSaw(t *testing.T) {
	endSlowMotion := execute(command.SetPace{Pace: fullSpeedPace})
	wantRejected := wantError("the screen was out of date")

	runScripts(t, controlMode(), scripts{
		"screen is up to date": {
			operatorStepsIntoDeletion, drawScreen, resumeFromScreen, waitASecond,
			wantDeleted("t0"),
		},
		"screen predates the deletion": {
			pause, drawScreen, operatorDeletes("t0"), resumeFromScreen,
			wantRejected, wantPausedWithPendingStep,
		},
		"screen predates a second deletion": {
			createExtraTopic, startSteppedDeletion, drawScreen,
			operatorDeletes("extra"), resumeFromScreen,
			wantRejected, wantPausedWithPendingStep,
		},
		"screen predates a step": {
			startSteppedDeletion, drawScreen, stepToLogErasure, resumeFromScreen,
			wantRejected, wantPausedWithPendingStep,
		},
		"screen predates the timeout": {
			operatorStepsIntoDeletion, drawScreen, exceedReadingTime, resumeFromScreen,
			wantRejected,
		},
		// In slow motion, the screen promises a stop before each erasure.
		"screen still shows slow motion": {
			startSteppedDeletion, startSlowMotion, drawScreen,
			endSlowMotion, resumeFromScreen, waitASecond,
			wantPausedBeforeOffsetErasure,
		},
		"deletion is announced after resuming": {
			pause, drawScreen, resumeFromScreen, announceDeletionPlannedAgo("t0", time.Second),
			wantError("the pause ended"),
		},
		"old screen doesn't matter for a client's deletion": {
			pause, drawScreen, clientDeletes("t0"), stepToEventBoundary, resumeFromScreen, waitASecond,
			wantDeleted("t0"),
		},
	})
}
