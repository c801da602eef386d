package debugger_test

import (
	"sync/atomic"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestPauseEndsWithItsPurpose(t *testing.T) {
	var underWay [3]atomic.Bool // by the number of the plan
	followPlans := func(options *debugger.Options) {
		for i := range underWay {
			underWay[i].Store(false)
		}
		options.IsUnderWay = func(plan uint64) bool { return underWay[plan].Load() }
	}

	confirm := func(plan uint64) action {
		return inOrder(func(*rig) { underWay[plan].Store(true) }, command(model.Consent{Number: plan}))
	}
	end := func(plan uint64) action {
		return inOrder(func(r *rig) {
			underWay[plan].Store(false)
			r.session.Redraw()
		}, waitASecond)
	}

	pauseForPlan := command(model.Pause{ForPlan: true})
	stepThrough := inOrder(pauseForPlan, confirm(1))
	stillPaused := wantFrame("a pause", paused)
	resumed := inOrder(wantRunning, wantFrame("the cause", func(x *model.Frame) bool { return x.ContinuedBecause == model.RequestEnded }))
	lateStep := func(r *rig) {
		command(model.StepBy{Grain: model.EffectGrain, Position: look(r.t, r.session).Position})(r)
	}
	announceDeletion := announceWrite(t0Marker, 0)
	abandon := command(model.DropStep{Abandon: true})
	otherDeletion := write(server.Create(t0Marker, nil, 0))

	scripts{
		"its request ends":          {stepThrough, stillPaused, end(1), resumed},
		"its plan is refused":       {pauseForPlan, command(model.Consent{Number: 1}), resumed},
		"its plan has yet to come":  {pauseForPlan, waitASecond, stillPaused},
		"a second request":          {stepThrough, confirm(2), end(1), stillPaused, end(2), resumed},
		"a second s is on its way":  {stepThrough, pauseForPlan, end(1), stillPaused, confirm(2), end(2), resumed},
		"space paused":              {pause, stepThrough, end(1), stillPaused},
		"space paused it again":     {stepThrough, resume, pause, end(1), stillPaused},
		"slow motion was on":        {startSlowMotion, stepThrough, end(1), stillPaused},
		"a breakpoint is armed":     {stepThrough, breakAt("topic=late"), end(1), stillPaused},
		"a deletion is stepped":     {stepThrough, announceDeletion, end(1), stillPaused},
		"another's step is held":    {stepThrough, otherDeletion, end(1), wantPausedAtStep},
		"the request was abandoned": {stepThrough, operatorDeletesT0, stepToLogErasure, abandon, end(1), waitASecond, stillPaused},
		"a step comes too late":     {stepThrough, end(1), lateStep, wantError("the controller is running"), resumed},
		"a new pause can step":      {stepThrough, end(1), pause, createLateTopic, stepBy(model.EffectGrain), wantAtStep("NewPartition")},

		"a deletion that was planned for the pause": {
			stepThrough, end(1), announceWrite(t0Marker, readingTime), wantError("the pause ended after the plan was made"),
		},
	}.run(t, model.ControlMode, followPlans)
}
