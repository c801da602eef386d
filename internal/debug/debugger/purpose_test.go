package debugger_test

import (
	"sync"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/model"
)

// The operator changes a real cluster by confirming a plan, and can pause the controller just to step
// through it. Such a pause ends by itself when the plan has finished, unless there is more to watch.
// The cases are scripts: lists of actions and checks, as explained in rig_test.go.

func TestPauseForPlanEndsWithPlan(t *testing.T) {
	var plans planTracker
	pauseForPlan := command(model.Pause{ForPlan: true})
	pauseForPlan1 := inOrder(pauseForPlan, plans.confirm(1))
	wantAutoResumed := wantFrame("an idle controller that has resumed by itself", func(f *model.Frame) bool {
		return f.Run == model.Running && isIdle(f) && f.ContinuedBecause == model.RequestEnded
	})

	runScripts(t, controlMode(plans.attach), scripts{
		"resumes when the plan finishes": {
			pauseForPlan1, wantPaused,
			plans.finish(1), wantAutoResumed,
		},
		"resumes if the plan never gets under way": {
			pauseForPlan, command(model.Consent{Number: 1}),
			wantAutoResumed,
		},
		"waits for the plan to be confirmed": {
			pauseForPlan, waitASecond,
			wantPaused,
		},
		"waits for a second plan": {
			pauseForPlan1, plans.confirm(2),
			plans.finish(1), wantPaused,
			plans.finish(2), wantAutoResumed,
		},
		"waits for a second plan that is not yet confirmed": {
			pauseForPlan1, pauseForPlan,
			plans.finish(1), wantPaused,
			plans.confirm(2), plans.finish(2), wantAutoResumed,
		},

		"stays paused if the operator paused first": {
			pause, pauseForPlan1,
			plans.finish(1), wantPaused,
		},
		"stays paused if the operator resumed and paused again": {
			pauseForPlan1, resume, pause,
			plans.finish(1), wantPaused,
		},
		"stays paused if slow motion was on": {
			startSlowMotion, pauseForPlan1,
			plans.finish(1), wantPaused,
		},
		"stays paused if a breakpoint is set": {
			pauseForPlan1, breakAt("topic=extra"),
			plans.finish(1), wantPaused,
		},
		"stays paused if the operator has announced a deletion": {
			pauseForPlan1, announceDeletion("t0"),
			plans.finish(1), wantPaused,
		},
		"stays paused if a client's request is pending": {
			pauseForPlan1, clientDeletes("t0"),
			plans.finish(1), wantPausedWithPendingStep,
		},
		"stays paused if the operator abandoned the request": {
			pauseForPlan1, operatorDeletes("t0"), stepToLogErasure, abandonRequest,
			plans.finish(1), waitASecond, wantPaused,
		},

		"step after the pause has ended is rejected": {
			pauseForPlan1, plans.finish(1), stepBy(model.EffectGrain),
			wantError("the controller is running"), wantAutoResumed,
		},
		"step in a later pause works": {
			pauseForPlan1, plans.finish(1),
			pause, createExtraTopic, stepBy(model.EffectGrain),
			wantNextStep("NewPartition"),
		},
		"deletion that was planned during the ended pause is rejected": {
			pauseForPlan1, plans.finish(1), announceDeletionPlannedAgo("t0", readingTime),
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

func (p *planTracker) confirm(plan uint64) action {
	return func(r *rig) {
		p.underWay.Store(plan, true)
		r.do(command(model.Consent{Number: plan}))
	}
}

func (p *planTracker) finish(plan uint64) action {
	return func(r *rig) {
		p.underWay.Delete(plan)
		r.session.Redraw()
		r.do(waitASecond)
	}
}
