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
)

const (
	detailedForecastRecords = 1000      // records after which a forecast counts the transitions that repeat
	forecastSteps           = 5_000_000 // ends the forecast of a controller in an endless loop
	forecastCalls           = 50_000    // the same for calls and requests, which take memory
)

// Forecast predicts what the paused controller in frame f would do if the operator stepped once
// with the given step size. It runs a simulation on copies of the controller and the znode tree.
// The tree may be nil if the znodes are unknown. The simulation stops where the session would,
// except that it ignores breakpoints and injected faults.
func Forecast(f *model.Frame, grain model.Grain, tree *znodes.Tree) *model.Forecast {
	out := &model.Forecast{Step: model.StepBy{Grain: grain, Position: f.Position}, Repeats: map[int]int{}}
	if err := fillForecast(out, f, tree); err != nil {
		out.Unknown = err.Error()
	}
	if out.Records == nil {
		held := model.Record{Step: f.At, Origin: f.Origin}
		if tree != nil {
			held.Before = &model.Moment{Znodes: tree}
		}
		out.Records = []model.Record{held}
	}
	return out
}

func fillForecast(out *model.Forecast, f *model.Frame, tree *znodes.Tree) error {
	if tree == nil {
		return errors.New("the znodes are out of date")
	}
	fork, err := ForkAt(f.History, f.History.End())
	if errors.Is(err, ErrNoCheckpoint) {
		return errors.New("the event is larger than --history-size")
	} else if err != nil {
		return err
	}
	e := fork.Engine
	defer e.Close()
	if fork.Record != f.History.End() {
		return errors.New("a request is waiting for ZooKeeper")
	}
	store, session := server.NewStoreOf(*tree, server.Options{})
	outside := world.New(world.Options{Store: store})
	outside.Session = session
	outside.Now = f.Now
	if hasLostSession(f) {
		outside.Fault = rejectAsExpired
	}
	e.UseSession(session)

	var stops stepper
	stops.stepBy(out.Step.Grain, e.At(), 0)
	beginsPhase := f.History.PhaseTracker()
	before := &model.Moment{Znodes: tree}
	hasRead := false
	kept := forecastRecorder{Forecast: out}
	for n := uint64(0); e.At() != nil; n++ {
		r := model.Record{Step: e.At(), EventSeq: e.EventSeq(), Origin: e.Origin(0), Inferred: hasRead, Before: before}
		r.BeginsPhase = beginsPhase(&r)
		if n > 0 {
			stops.markIfPassed(&r)
			_, ends := stops.stopsBefore(&r, n, model.Phase{})
			if ends || (f.Mode == model.ControlMode && beginsErasure(e, &r)) {
				return nil
			}
		}
		if n == forecastSteps || kept.externalSteps == forecastCalls {
			return errors.New("the step is too long")
		}
		result := outside.Perform(r.Step)
		if call, ok := r.Step.(*model.Call); ok && call.Writes() {
			r.Result = new(result)
		} else if ok {
			hasRead = true
		}
		kept.add(&r)
		e.Settle(result)
	}
	return nil
}

// hasLostSession reports whether the controller's session has expired during the running event. The controller
// notices that only afterwards, and until then ZooKeeper rejects all of its calls.
func hasLostSession(f *model.Frame) bool {
	return slices.ContainsFunc(f.Queue, func(queued model.QueuedEvent) bool {
		_, expires := queued.Event.(*model.Expire)
		return expires
	})
}

func rejectAsExpired(call *model.Call) *model.Result {
	failure := model.OpResult{Code: model.CodeSessionExpired}
	if call.Fenced {
		failure.Check = model.CodeSessionExpired
	}
	return &model.Result{Ops: slices.Repeat([]model.OpResult{failure}, len(call.Ops))}
}

// beginsErasure reports whether r starts a deletion phase that erases offsets or logs. Control mode
// stops before such a record regardless of the step size (see hold.Hold.NeedsKeypress).
func beginsErasure(e *engine.Engine, r *model.Record) bool {
	if !r.BeginsPhase {
		return false
	}
	topic := hold.ErasedTopic(r.Step)
	return topic != "" && e.View().IsQueued(topic)
}
