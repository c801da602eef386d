package debugger_test

import (
	"context"
	"testing"
	"time"

	"kstate/model"
)

// A stepped deletion is a topic deletion that the operator requests during a pause, to step through it. It
// erases the topic's offsets and then its logs, each only after a keypress. If the pause ends in any other
// way, the deletion is abandoned.
//
// The cases are scripts: lists of actions and checks, as explained in rig_test.go. The operator deletes the
// topic t0, and clients work on the topic "extra".

var wantAbandonedNotice = wantNotice("the deletion of t0 is abandoned")

func TestSteppedDeletionFinishesAfterKeypress(t *testing.T) {
	scripts{
		"resuming before the logs are erased": {
			operatorStepsIntoDeletion, resume, waitASecond,
			wantDeleted("t0"),
		},
		"resuming before the first step": {
			startSteppedDeletion, resume, waitASecond,
			wantDeleted("t0"),
		},
		"timeout after the step that erases the logs": {
			operatorStepsIntoDeletion, stepBy(model.EffectGrain), exceedReadingTime,
			wantDeleted("t0"), wantEpoch(1),
		},
	}.run(t, model.ControlMode)
}

func TestSteppedDeletionIsAbandonedWithoutKeypress(t *testing.T) {
	wantT0NotQueued := wantFrame("t0 known, and not queued for deletion", func(f *model.Frame) bool {
		return f.View.KnowsTopic("t0") && !f.View.IsQueued("t0")
	})

	scripts{
		"timeout before the logs are erased": {
			operatorStepsIntoDeletion, exceedReadingTime,
			wantT0Intact, wantRunning, wantAbandonedNotice,
		},
		"timeout before the first step": {
			startSteppedDeletion, exceedReadingTime,
			wantT0Intact, wantRunning,
		},
		"timeout just before StopReplica is sent": {
			operatorStepsIntoDeletion, stepTo("send to broker 0 StopReplica"), exceedReadingTime,
			wantT0Intact,
		},
		"timeout while the deletion waits for dead brokers": {
			killAllBrokers, startSteppedDeletion, stepTo("end TopicDeletion"), stepBy(model.EventGrain),
			wantFrame("an idle controller", isIdle),
			exceedReadingTime, wantT0NotQueued,
		},
		"follower's death": {
			operatorStepsIntoDeletion, killBroker(2), waitASecond,
			wantT0NotQueued, wantLeader(0), wantAbandonedNotice,
		},
		"quitting": {
			operatorStepsIntoDeletion, startResigning, waitASecond,
			wantT0Intact,
		},
		"quitting while a timeout is already abandoning it": {
			operatorStepsIntoDeletion, stallZooKeeper, exceedReadingTime,
			startResigning, releaseZooKeeper, waitASecond,
			wantT0Intact,
		},
		"quitting during a write in slow motion": {
			startSteppedDeletion, stepTo(t0StateWrite), command(model.SetPace{Pace: 20}), waitASecond,
			stallZooKeeper, resume,
			startResigning, releaseZooKeeper, waitASecond,
			wantT0Intact,
		},
		"losing the role allows only a warning": {
			operatorStepsIntoDeletion, loseRole, waitASecond,
			wantNotice("so t0 may be deleted"),
		},
	}.run(t, model.ControlMode)

	scripts{
		"timeout with --dead-man": {operatorStepsIntoDeletion, exceedPauseLimit, wantT0Intact},
	}.run(t, model.ControlMode, withDeadManFlag)
}

func TestSteppedDeletionAlongsideClientRequest(t *testing.T) {
	queueBehindReassignment := inOrder(createExtraTopic, pause, clientReassignsExtra, operatorDeletesT0)
	wantLateReassigned := wantFrame("a single replica for extra-0", func(f *model.Frame) bool {
		return len(f.View.Assignment(extraPartition).Replicas) == 1
	})

	scripts{
		"timeout keeps a client's reassignment": {
			queueBehindReassignment, exceedPauseLimit,
			wantT0Intact, wantLateReassigned,
		},
		"timeout keeps a client's deletion": {
			createExtraTopic, pause, createLateMarker, operatorDeletesT0, stepToLogErasure, exceedPauseLimit,
			wantT0Intact, wantDeleted("extra"),
		},
		"dropping the step keeps a client's reassignment": {
			queueBehindReassignment, dropStep, waitASecond,
			wantT0Intact, wantNextStep("begin ApiPartitionReassignment"),
		},
		"abandoning the reassignment abandons the deletion too": {
			queueBehindReassignment, abandonRequest, exceedPauseLimit,
			wantT0Intact, wantNotice("extra-0 along with the deletion of t0"),
		},
	}.run(t, model.ControlMode)
}

func TestOtherDeletionsNeedNoKeypress(t *testing.T) {
	retractAnnouncement := func(r *rig) { r.session.RetractWrite([]string{t0Marker}) }

	scripts{
		"client's deletion": {
			pause, createT0Marker, stepToLogErasure, exceedPauseLimit,
			wantDeleted("t0"),
		},
		"operator's deletion outside a pause": {
			operatorDeletesT0, waitASecond,
			wantDeleted("t0"),
		},
		"operator's deletion that a client had requested first": {
			startSteppedDeletion, retractAnnouncement, exceedPauseLimit,
			wantDeleted("t0"),
		},
	}.run(t, model.ControlMode)
}

func TestAnnounceWriteRejectsDeletionThatWouldRunUnattended(t *testing.T) {
	scripts{
		"pause has ended since the plan was made": {
			pause, killBroker(2), waitASecond, announceWrite(t0Marker, time.Minute),
			wantError("the pause ended"),
		},
		"failover is in progress": {
			operatorStepsIntoDeletion, stallZooKeeper, abandonRequest, announceWrite(t0Marker, 0),
			wantError("during a failover"),
		},
	}.run(t, model.ControlMode)
}

// Resuming permits the whole deletion only if the operator has nothing else to watch.
func TestSteppedDeletionStopsBeforeEachErasure(t *testing.T) {
	resumeAndWait := inOrder(resume, sleep(10*time.Second))
	runUntilNoMatch := command(model.RunUntil{Step: "no such step"})

	scripts{
		"in slow motion": {
			startSteppedDeletion, startSlowMotion,
			resumeAndWait, wantPausedBeforeOffsetErasure,
			resumeAndWait, wantPausedBeforeLogErasure,
			exceedReadingTime, wantT0Intact,
		},
		"with an unrelated breakpoint": {
			breakAt("topic=other"), startSteppedDeletion,
			resumeAndWait, wantPausedBeforeOffsetErasure,
			resumeAndWait, wantPausedBeforeLogErasure,
			resumeAndWait, wantDeleted("t0"),
		},
		"during RunUntil": {
			startSteppedDeletion,
			runUntilNoMatch, wantPausedBeforeOffsetErasure,
			runUntilNoMatch, wantPausedBeforeLogErasure,
		},
		"client's deletion doesn't stop": {
			breakAt("topic=other"), pause, createT0Marker,
			resumeAndWait, wantDeleted("t0"),
		},
	}.run(t, model.ControlMode)

	scripts{
		"deletion in the lab doesn't stop": {
			pause, createT0Marker, stepBy(model.EventGrain),
			wantNextStep("end TopicDeletion"),
		},
	}.run(t, model.LabMode)
}

// The screen may lag behind the controller, so Continue carries the frame that the operator saw.
func TestContinueErasesOnlyWhatOperatorSaw(t *testing.T) {
	var screen model.Frame
	drawScreen := func(r *rig) { screen = *r.frame() }
	resumeFromScreen := command(model.Continue{Seen: &screen})
	wantRejected := wantError("the screen was out of date")

	scripts{
		"screen is up to date": {
			operatorStepsIntoDeletion, drawScreen, resumeFromScreen, waitASecond,
			wantDeleted("t0"),
		},
		"screen predates the deletion": {
			pause, drawScreen, operatorDeletesT0, resumeFromScreen,
			wantRejected, wantPausedWithPendingStep,
		},
		"screen predates a second deletion": {
			createExtraTopic, startSteppedDeletion, drawScreen,
			announceWrite(lateMarker, 0), createLateMarker, resumeFromScreen,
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
		"screen still shows slow motion": {
			startSteppedDeletion, startSlowMotion, drawScreen,
			command(model.SetPace{}), resumeFromScreen, waitASecond,
			wantPausedBeforeOffsetErasure,
		},
		"deletion is announced after resuming": {
			pause, drawScreen, resumeFromScreen, announceWrite(t0Marker, time.Second),
			wantError("the pause ended"),
		},
		"old screen doesn't matter for a client's deletion": {
			pause, drawScreen, createT0Marker, stepBy(model.EventGrain), resumeFromScreen, waitASecond,
			wantDeleted("t0"),
		},
	}.run(t, model.ControlMode)
}

// Until ZooKeeper confirms that the deletion's marker znode is gone, the topic is still at risk.
func TestUnconfirmedAbandonmentWarnsOperator(t *testing.T) {
	const warning model.Pattern = "so t0 may be deleted"
	resignWithDeadline := func(r *rig) {
		ctx, cancel := context.WithTimeout(r.t.Context(), 5*time.Second)
		defer cancel()
		r.lastErr = r.session.Resign(ctx)
	}
	wantWarningInFrame := wantFrame("a warning in Dropped", func(f *model.Frame) bool {
		return f.Dropped != nil && warning.In(f.Dropped.Text)
	})

	scripts{
		"Resign gives up waiting": {
			operatorStepsIntoDeletion, stallZooKeeper, resignWithDeadline,
			wantError("deadline"), wantNotice(warning),
		},
		"connection is lost": {
			operatorStepsIntoDeletion, stallZooKeeper, abandonRequest, disconnect, wantWarningInFrame,
			releaseZooKeeper, wantAbandonedNotice,
		},
	}.run(t, model.ControlMode)
}
