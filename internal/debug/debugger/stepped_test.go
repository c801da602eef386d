package debugger_test

import (
	"context"
	"testing"
	"time"

	"kstate/model/command"
	"kstate/model/frame"
)

// A stepped deletion is a topic deletion that the operator requests during a pause, to step through it. It
// erases the topic's offsets and then its logs, each only after a keypress. If the pause ends in any other
// way, the deletion is abandoned.
//
// Each case is a script: a list of actions and checks (see rig_test.go). The operator deletes the topic t0,
// which broker 0 leads, and clients work on a second topic, "extra". The main actions are:
//
//	startSteppedDeletion        the operator pauses the controller, and requests the deletion of t0
//	operatorStepsIntoDeletion   the same, and then steps until the logs are about to be erased
//	exceedReadingTime           the pause times out, at the long limit for the operator's own request
//	exceedPauseLimit            it times out at the short limit, which applies while a client is waiting
//	dropStep                    the operator drops the pending step
//	abandonRequest              the same, but the request that the step belongs to is abandoned too
//	stallZooKeeper              ZooKeeper calls don't return until releaseZooKeeper
//
// wantT0Intact checks that ZooKeeper still has t0, with its full ISR and no request to delete it.

var wantAbandonedNotice = wantNotice("the deletion of t0 is abandoned")

func TestSteppedDeletionFinishesAfterKeypress(t *testing.T) {
	runScripts(t, controlMode(), scripts{
		"resuming before the logs are erased": {
			operatorStepsIntoDeletion, resume, waitASecond,
			wantDeleted("t0"),
		},
		"resuming before the first step": {
			startSteppedDeletion, resume, waitASecond,
			wantDeleted("t0"),
		},
		"timeout after the step that erases the logs": {
			operatorStepsIntoDeletion, stepOverPhase, exceedReadingTime,
			wantDeleted("t0"), wantSameEpoch,
		},
		"losing the role after the confirmation": {
			operatorConfirmsDeletion, loseRole, waitASecond, regainRole, waitASecond,
			wantDeleted("t0"),
		},
		"a client has written the marker first": {
			operatorStepsIntoDeletion, clientDeletes("t0"), resume, waitASecond,
			wantDeleted("t0"),
		},
		"resuming while the deletion is blocked": {
			killAllBrokers, startSteppedDeletion, stepTo("end TopicDeletion"), stepToEventBoundary, resume,
			wantMarker("t0"),
		},
	})
}

func TestSteppedDeletionIsAbandonedWithoutKeypress(t *testing.T) {
	// A broker's death shrinks the ISR, so such cases check the controller's memory instead of wantT0Intact.
	wantT0NotQueued := wantFrame("t0 known, and not queued for deletion", func(f *frame.Frame) bool {
		return f.View.KnowsTopic("t0") && !f.View.IsQueued("t0")
	})
	stepPastDeletionEvent := inOrder(stepTo("end TopicDeletion"), stepToEventBoundary)

	runScripts(t, controlMode(), scripts{
		"timeout before the logs are erased": {
			operatorStepsIntoDeletion, exceedReadingTime,
			wantT0Intact, wantRunning, wantAbandonedNotice,
		},
		"timeout before the first step": {
			startSteppedDeletion, exceedReadingTime,
			wantT0Intact, wantRunning,
		},
		// With no broker to erase the logs, the event ends and leaves t0 queued. The pause must time out even so.
		"timeout while the deletion waits for dead brokers": {
			killAllBrokers, startSteppedDeletion, stepPastDeletionEvent,
			wantFrame("an idle controller", isIdle),
			exceedReadingTime,
			wantT0NotQueued,
		},
		"follower's death": {
			operatorStepsIntoDeletion, killBroker(2), waitASecond,
			wantT0NotQueued, wantLeaderUnchanged, wantAbandonedNotice,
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
		"losing the role": {
			operatorStepsIntoDeletion, loseRole, waitASecond,
			wantT0Intact, wantNotice("the deletion of t0 is abandoned because kstate has lost the controller role"),
			regainRole, waitASecond,
			wantT0Intact, wantT0NotQueued,
		},
		"a client's request for the same deletion is withdrawn too": {
			operatorStepsIntoDeletion, clientDeletes("t0"), exceedReadingTime,
			wantT0Intact, wantT0NotQueued,
		},
	})

	runScripts(t, controlMode(withDeadManFlag), scripts{
		"timeout with --dead-man": {
			operatorStepsIntoDeletion, exceedPauseLimit, // this flag leaves only the short limit
			wantT0Intact,
		},
	})
}

func TestSteppedDeletionAlongsideClientRequest(t *testing.T) {
	queueBehindReassignment := inOrder(createExtraTopic, pause, clientReassignsExtra, operatorDeletes("t0"))
	wantExtraReassigned := wantFrame("a single replica for extra-0", func(f *frame.Frame) bool {
		return len(f.View.Assignment(extraPartition).Replicas) == 1
	})

	runScripts(t, controlMode(), scripts{
		"timeout keeps a client's reassignment": {
			queueBehindReassignment, exceedPauseLimit,
			wantT0Intact, wantExtraReassigned,
		},
		"timeout keeps a client's deletion": {
			createExtraTopic, pause, clientDeletes("extra"), operatorDeletes("t0"), stepToLogErasure, exceedPauseLimit,
			wantT0Intact, wantDeleted("extra"),
		},
		"dropping the step keeps a client's reassignment": {
			queueBehindReassignment, dropStep, waitASecond,
			wantT0Intact, wantNextStep("begin ApiPartitionReassignment"),
		},
		"abandoning the reassignment abandons the deletion too": {
			queueBehindReassignment, abandonRequest,
			exceedPauseLimit, // a deletion that had survived would get its chance to run
			wantT0Intact, wantNotice("extra-0 along with the deletion of t0"),
		},
	})
}

func TestOtherDeletionsNeedNoKeypress(t *testing.T) {
	runScripts(t, controlMode(), scripts{
		"client's deletion": {
			pause, clientDeletes("t0"), stepToLogErasure, exceedPauseLimit,
			wantDeleted("t0"),
		},
		"operator's deletion outside a pause": {
			operatorDeletes("t0"), waitASecond,
			wantDeleted("t0"),
		},
	})
}

// Before the dashboard writes a deletion's znode, it announces that to the debugger, which may object.
func TestAnnounceWriteRejectsDeletionThatWouldRunUnattended(t *testing.T) {
	runScripts(t, controlMode(), scripts{
		"pause has ended since the plan was made": {
			pause, killBroker(2), waitASecond, // the death ends the pause
			announceDeletionPlannedAgo("t0", time.Minute),
			wantError("the pause ended"),
		},
		"pause has ended since the announcement": {
			pause, announceDeletion("t0"), resume, requestAnnouncedDeletion("t0"),
			wantError("the pause ended"), wantT0Intact,
		},
		"deletion is stepped already": {
			startSteppedDeletion, announceDeletion("t0"),
			wantError("already stepping"),
		},
		"failover is in progress": {
			operatorStepsIntoDeletion, stallZooKeeper, abandonRequest, // the new epoch is stuck
			announceDeletion("t0"),
			wantError("during a failover"),
		},
	})
}

// Resuming normally permits the whole deletion. With slow motion, a breakpoint or RunUntil, the operator
// evidently still wants to watch, so each erasure needs a keypress of its own.
func TestSteppedDeletionStopsBeforeEachErasure(t *testing.T) {
	resumeAndWait := inOrder(resume, sleep(10*time.Second))
	runUntilNoMatch := execute(command.RunUntil{Step: "no such step"})

	runScripts(t, controlMode(), scripts{
		"in slow motion": {
			startSteppedDeletion, startSlowMotion,
			resumeAndWait, wantPausedBeforeOffsetErasure,
			resumeAndWait, wantPausedBeforeLogErasure,
			exceedReadingTime, wantT0Intact,
		},
		"with an unrelated breakpoint": {
			breakAt("topic=unrelated"), startSteppedDeletion,
			resumeAndWait, wantPausedBeforeOffsetErasure,
			resumeAndWait, wantPausedBeforeLogErasure,
			resumeAndWait, wantDeleted("t0"),
		},
		"during RunUntil": {
			startSteppedDeletion,
			runUntilNoMatch, wantPausedBeforeOffsetErasure,
			runUntilNoMatch, wantPausedBeforeOffsetErasure, // it confirms nothing
			stepOverPhase, runUntilNoMatch, wantPausedBeforeLogErasure,
		},
		"client's deletion doesn't stop": {
			breakAt("topic=unrelated"), pause, clientDeletes("t0"),
			resumeAndWait, wantDeleted("t0"),
		},
	})

	runScripts(t, labMode(), scripts{
		"deletion in the lab doesn't stop": {
			pause, clientDeletes("t0"), stepToEventBoundary,
			wantNextStep("end TopicDeletion"),
		},
	})
}

// Until ZooKeeper confirms that the znode that requests the deletion is gone, the topic is still at risk.
func TestUnconfirmedAbandonmentWarnsOperator(t *testing.T) {
	const warning command.Pattern = "so t0 may be deleted"
	resignWithDeadline := func(r *rig) {
		ctx, cancel := context.WithTimeout(r.t.Context(), 5*time.Second)
		defer cancel()
		r.lastErr = r.session.Resign(ctx)
	}
	wantWarningInFrame := wantFrame("a warning in the report on the dropped step", func(f *frame.Frame) bool {
		return f.Pause.Dropped != nil && warning.In(f.Pause.Dropped.Text)
	})

	runScripts(t, controlMode(), scripts{
		"Resign gives up waiting": {
			operatorStepsIntoDeletion, clientDeletes("t0"), stallZooKeeper, resignWithDeadline,
			wantError("deadline"), wantNotice(warning),
		},
		"connection is lost": {
			operatorConfirmsDeletion, stallZooKeeper, abandonRequest, disconnect,
			wantWarningInFrame,
			releaseZooKeeper,
			wantAbandonedNotice,
		},
	})
}
