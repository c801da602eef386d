package debugger

import (
	"errors"
	"slices"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// These limits end the forecast of a controller that is in an endless loop. ZooKeeper calls and broker
// requests have a lower limit because they take memory.
const (
	maxForecastSteps         = 5_000_000
	maxForecastExternalSteps = 50_000
)

// Forecast predicts what the paused controller in frame f would do if the operator stepped once
// with the given step size (grain). It runs a simulation on copies of the controller and the znode tree.
// The tree may be nil if the znodes are unknown. The simulation stops where the session would,
// except that it ignores breakpoints and injected faults.
func Forecast(f *frame.Frame, grain model.Grain, tree *znodes.Tree) *frame.Forecast {
	forecast := &frame.Forecast{
		Step:    command.StepBy{Grain: grain, Position: f.Position},
		Repeats: map[int]int{},
	}
	if err := fillForecast(forecast, f, tree); err != nil {
		forecast.Unknown = err.Error()
	}

	// Even without a simulation, the pending step is known.
	if forecast.Records == nil {
		pending := history.Record{Step: f.PendingStep, CallStack: f.CallStack}
		if tree != nil {
			pending.Before = &history.Moment{Znodes: tree}
		}
		forecast.Records = []history.Record{pending}
	}
	return forecast
}

// fillForecast runs the simulation and adds its steps to forecast. An error explains why the forecast
// is incomplete.
func fillForecast(forecast *frame.Forecast, f *frame.Frame, tree *znodes.Tree) error {
	if tree == nil {
		return errors.New("the znodes are out of date")
	}
	e, err := copyPausedEngine(f)
	if err != nil {
		return err
	}
	defer e.Close()
	cluster := simulatedCluster(f, tree)
	e.UseSession(cluster.Session)

	// Count positions from 0, and use a stepper to stop where the session's own would.
	var stops stepper
	stops.stepBy(forecast.Step.Grain, e.At(), 0)
	beginsPhase := f.History.PhaseTracker()
	recorder := forecastRecorder{Forecast: forecast}
	before := &history.Moment{Znodes: tree}
	hasRead := false // steps after a simulated read are uncertain, since the real read may differ

	for position := uint64(0); e.At() != nil; position++ {
		r := history.Record{
			Step:      e.At(),
			EventSeq:  e.EventSeq(),
			CallStack: e.CallStack(0),
			Inferred:  hasRead,
			Before:    before,
		}
		r.BeginsPhase = beginsPhase(&r)

		// The keypress itself takes the first step, so only later ones can be stopping points.
		if position > 0 {
			stops.markIfSteppedOver(&r)
			_, stop := stops.stopsBefore(&r, position, history.TransitionRun{})
			if stop || (f.Mode == frame.ControlMode && beginsErasure(f, e, &r)) {
				return nil
			}
		}
		if position == maxForecastSteps || recorder.externalSteps == maxForecastExternalSteps {
			return errors.New("the step is too long")
		}

		result := cluster.Perform(r.Step)
		if call, ok := r.Step.(*model.Call); ok {
			if call.Writes() {
				r.Result = new(result)
			} else {
				hasRead = true
			}
		}
		recorder.add(&r)
		e.Settle(result)
	}
	return nil
}

// copyPausedEngine returns a copy of the controller in f, at the same pending step. The caller must close it.
func copyPausedEngine(f *frame.Frame) (*engine.Engine, error) {
	fork, err := ForkAt(f.History, f.History.End())
	if errors.Is(err, ErrNoCheckpoint) {
		return nil, errors.New("the event is larger than --history-size")
	}
	if err != nil {
		return nil, err
	}

	// ForkAt stops early if a call is still in flight.
	if fork.Record != f.History.End() {
		fork.Engine.Close()
		return nil, errors.New("a request is waiting for ZooKeeper")
	}
	return fork.Engine, nil
}

// simulatedCluster returns an in-memory cluster whose ZooKeeper starts with a copy of tree.
func simulatedCluster(f *frame.Frame, tree *znodes.Tree) *world.World {
	store, session := server.NewStoreOf(*tree, server.Options{})
	cluster := world.New(world.Options{Store: store})
	cluster.Session = session
	cluster.Now = f.Now
	if hasLostSession(f) {
		cluster.Fault = rejectAsExpired
	}
	return cluster
}

// hasLostSession reports whether the controller's session has expired during the running event. The
// controller notices that only afterwards, and until then ZooKeeper rejects all of its calls.
func hasLostSession(f *frame.Frame) bool {
	return slices.ContainsFunc(f.Queue, func(queued model.QueuedEvent) bool {
		_, isExpire := queued.Event.(*model.Expire)
		return isExpire
	})
}

// rejectAsExpired returns ZooKeeper's result for a call that is made in an expired session.
func rejectAsExpired(call *model.Call) *model.Result {
	failure := model.OpResult{Code: model.CodeSessionExpired}
	if call.Fenced { // the check of the controller epoch fails too
		failure.Check = model.CodeSessionExpired
	}
	return &model.Result{Ops: slices.Repeat([]model.OpResult{failure}, len(call.Ops))}
}

// beginsErasure reports whether r starts a deletion phase that erases offsets or logs, other than the one
// that f is paused in. Control mode stops before such a record regardless of the step size (see
// hold.Hold.NeedsKeypress).
func beginsErasure(f *frame.Frame, e *engine.Engine, r *history.Record) bool {
	if topic := hold.ErasedTopic(r.Step); topic != "" {
		_, deletesLog := r.Step.(*model.MoveReplica)
		isConfirmedWithFirstStep := deletesLog && f.Pause.ErasesLogs
		return r.BeginsPhase && e.View().IsQueued(topic) && !isConfirmedWithFirstStep
	}

	needsMarker := func(topic string) bool {
		return slices.Contains(f.SteppedTopics(), topic) && e.View().IsQueued(topic)
	}
	return f.Pause.Stepped != nil && !f.Pause.ErasesLogs &&
		slices.ContainsFunc(hold.RewrittenTopics(r.Step), needsMarker)
}
