package analysis

import (
	"cmp"

	"kstate/internal/debug/debugger"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// A forecastBasis holds the inputs to a forecast. Forecasting reruns the current event, so it is
// repeated only when these inputs change.
type forecastBasis struct {
	step       command.StepBy
	historyEnd int
	znodeRoot  *znodes.Node // nil if the znodes are unknown
}

func (b forecastBasis) equal(other forecastBasis) bool {
	return b.step == other.step && b.historyEnd == other.historyEnd && b.znodeRoot.Equal(other.znodeRoot)
}

// PreviewStep sets the step size that forecasts use.
func (w *Worker) PreviewStep(c command.PreviewStep) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.job.grain = c.Grain
	w.wakeNow()
}

// isPausedAtStep reports whether f is a live frame in which kstate's own controller is paused at a
// pending step.
func isPausedAtStep(f *frame.Frame) bool {
	return f.Past == nil && f.Run == frame.Paused && f.PendingStep != nil && !f.Mode.Observes()
}

// updateForecast predicts everything that the controller would do if the operator stepped once, and
// publishes the forecast.
func (w *Worker) updateForecast(j *job, s *Snapshot) {
	f := j.frame
	basis := forecastBasis{
		step:       command.StepBy{Grain: cmp.Or(j.grain, model.PhaseGrain), Position: f.Position},
		historyEnd: f.History.End(),
	}

	var tree *znodes.Tree // a private copy of the znodes, if they are known
	if s.Err == nil {
		basis.znodeRoot = s.Znodes.Find("/")
		tree = new(s.Znodes.Fork())
	}
	if basis.equal(j.forecastBasis) {
		return
	}

	// The forecast must see the controller's own writes, which may not have reached the mirror yet.
	if tree != nil && IsMirrored(f) {
		CatchUp(tree, f.History, f.History.End(), f.Now, f.Connection.Session)
	}
	forecast := debugger.Forecast(f, basis.step.Grain, tree)

	w.publish(j, func(newest *job) {
		newest.answers.Forecast = forecast
		newest.forecastBasis = basis
	})
}
