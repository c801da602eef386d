package debugger_test

import (
	"sync"
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/model/command"
	"kstate/model/frame"
)

// The operator changes a real cluster by confirming a plan, and can pause the controller just to step
// through it. Such a pause ends by itself when the plan has finished, unless there is more to watch.
// The cases are scripts: lists of actions and checks, as explained in rig_test.go.
//
// Some cases delete a topic. The dashboard first announces such a deletion to the debugger, with the time at
// which it was planned, and then creates its znode:
//
//	announceDeletion   only the announcement
//	operatorDeletes    the announcement and the znode
//	clientDeletes      only the znode
//	stepToLogErasure   the operator steps through the deletion, until the logs are about to be erased
//	abandonRequest     the operator abandons the request that the controller is paused in

func TestPauseForPlanEndsWithPlan(t *testing.T) {
	var plans planTracker
	pauseForPlan := execute(command.Pause{ForPlan: true})
	pauseAndConfirm := func(plan uint64) action { return inOrder(pauseForPlan, plans.confirm(plan)) }
	wantAutoResumed := wantFrame("an idle controller that has resumed by itself", func(f *frame.Frame) bool {
		return f.Run == frame.Running && isIdle(f) && f.Pause.ContinuedBecause == command.RequestEnded
	})

	runScripts(t, controlMode(plans.attach), scripts{
		"resumes when the plan finishes": {
			pauseAndConfirm(1), wantPaused,
			plans.finishAndWait(1), wantAutoResumed,
		},
		"resumes if the plan never gets under way": {
			pauseForPlan, plans.confirmWithoutStarting(1),
			wantAutoResumed,
		},
		"waits for the plan to be confirmed": {
			pauseForPlan, waitASecond,
			wantPaused,
		},
		"waits for a second plan": {
			pauseAndConfirm(1), plans.confirm(2),
			plans.finishAndWait(1), wantPaused,
			plans.finishAndWait(2), wantAutoResumed,
		},
		"waits for a second plan that is not yet confirmed": {
			pauseAndConfirm(1), pauseForPlan,
			plans.finishAndWait(1), wantPaused,
			plans.confirm(2), plans.finishAndWait(2), wantAutoResumed,
		},

		"stays paused if the operator paused first": {
			pause, pauseAndConfirm(1),
			plans.finishAndWait(1), wantPaused,
		},
		"stays paused if the operator resumed and paused again": {
			pauseAndConfirm(1), resume, pause,
			plans.finishAndWait(1), wantPaused,
		},
		"stays paused if slow motion was on": {
			startSlowMotion, pauseAndConfirm(1),
			plans.finishAndWait(1), wantPaused,
		},
		"stays paused if a breakpoint is set": {
			pauseAndConfirm(1), breakAt("topic=extra"),
			plans.finishAndWait(1), wantPaused,
		},
		"stays paused if the operator has requested a deletion": {
			pauseAndConfirm(1), operatorDeletes("t0"),
			plans.finishAndWait(1), wantPaused,
		},
		"stays paused if a client's request is pending": {
			pauseAndConfirm(1), clientDeletes("t0"),
			plans.finishAndWait(1), wantPausedWithPendingStep,
		},
		"stays paused if the operator abandoned the request": {
			pauseAndConfirm(1), operatorDeletes("t0"), stepToLogErasure, abandonRequest,
			plans.finishAndWait(1), wantPaused,
			waitASecond, wantPaused,
		},

		"step after the pause has ended is rejected": {
			pauseAndConfirm(1), plans.finishAndWait(1), stepOverPhase,
			wantError("the controller is running"), wantAutoResumed,
		},
		"step in a later pause works": {
			pauseAndConfirm(1), plans.finishAndWait(1),
			pause, createExtraTopic, stepOverPhase,
			wantNextStep("NewPartition"),
		},
		"deletion that was planned during the ended pause is rejected": {
			pauseAndConfirm(1), plans.finishAndWait(1),
			announceDeletionPlannedAgo("t0", 2*time.Minute), // well before the pause ended
			wantError("the pause ended after the plan was made"),
		},
	})
}

// A planTracker stands in for the part of kstate that carries out plans, which are identified by number.
type planTracker struct {
	underWay sync.Map // the keys are plan numbers
}

// attach resets p for a new session, and lets that session query it.
func (p *planTracker) attach(options *debugger.Options) {
	p.underWay.Clear()
	options.IsUnderWay = func(plan uint64) bool {
		_, ok := p.underWay.Load(plan)
		return ok
	}
}

// confirm starts a plan, and tells the debugger that the operator has confirmed it.
func (p *planTracker) confirm(plan uint64) action {
	return func(r *rig) {
		p.underWay.Store(plan, true)
		r.do(execute(command.Consent{Number: plan}))
	}
}

func (p *planTracker) confirmWithoutStarting(plan uint64) action {
	return execute(command.Consent{Number: plan})
}

// finishAndWait ends a plan, and gives the debugger a second to notice.
func (p *planTracker) finishAndWait(plan uint64) action {
	return func(r *rig) {
		p.underWay.Delete(plan)
		r.session.Redraw()
		r.do(waitASecond)
	}
}
