package ui

import (
	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/ui/internal/graph"
)

// This file has the methods of simCluster (see sim_cluster_rig_test.go) that run its controller and make frames.

// runUntil takes steps until stop accepts the next one, or the controller is idle. The step that stop
// gets is nil between events.
func (s *simCluster) runUntil(stop func(next model.Step) bool) {
	for !stop(s.engine.At()) {
		// Like the debugger, save the state before each write and each phase.
		var before *model.Moment
		next := s.engine.At()
		if isWrite(next) || (next != nil && s.history.BeginsPhase(next)) {
			before = debugger.MomentOf(s.engine)
			before.Znodes = new(s.Store.Znodes())
		}

		step, result := s.TakeStep(s.recorder)
		if step == nil {
			return
		}
		s.stepCount++
		s.history.Append(model.Record{
			Position: s.stepCount,
			At:       s.Now,
			EventSeq: s.engine.EventSeq(),
			Step:     step,
			Result:   &result,
			Origin:   s.recorder.lastOrigin,
			Before:   before,
		})
	}
}

func (s *simCluster) runUntilIdle() {
	s.runUntil(func(model.Step) bool { return false })
}

// runUntilLeaderChosen takes steps until the controller has decided an election, but not yet acted on it.
func (s *simCluster) runUntilLeaderChosen() *simCluster {
	s.runUntil(func(next model.Step) bool {
		_, isElection := next.(*model.Elect)
		return isElection
	})
	s.runUntil(func(next model.Step) bool { return (&model.Record{Step: next}).IsEffect() })
	return s
}

// forEachTransition runs the controller until it is idle, and calls visit before each state transition
// of a partition or replica.
func (s *simCluster) forEachTransition(visit func()) {
	s.runUntil(func(next model.Step) bool {
		if _, isTransition := graph.TransitionOf(next); isTransition {
			visit()
		}
		return false
	})
}

// isWrite reports whether step writes to ZooKeeper.
func isWrite(step model.Step) bool {
	call, ok := step.(*model.Call)
	return ok && call.Writes()
}

// startsReplicaDeletion reports whether step moves a replica to ReplicaDeletionStarted, which leads
// to the deletion of its log.
func startsReplicaDeletion(step model.Step) bool {
	move, ok := step.(*model.MoveReplica)
	return ok && move.To == model.ReplicaDeletionStarted
}

// frameWhenIdle runs the controller until it is idle, and returns a frame.
func (s *simCluster) frameWhenIdle() *model.Frame {
	s.runUntilIdle()
	return s.frame()
}

// frame returns a lab frame of the current state, with findings. If the controller has a next step,
// the frame is paused and has a forecast.
func (s *simCluster) frame() *model.Frame {
	f := s.frameWithoutFindings()
	for _, id := range f.Cluster().LiveOrShuttingDown() {
		if int(id) > len(sampleBrokers()) { // labFrame has channels only to the sample brokers
			f.Channels = append(f.Channels, model.Channel{Broker: id, Connected: true})
		}
	}

	changed := s.monitor.Check(state.SnapshotOf(s.Store.Znodes(), s.settings), f)
	if changed != nil {
		s.findings = s.monitor.Try()
	}
	f.Attention = s.findings

	if f.At != nil {
		f.Forecast = s.forecast(*f)
	}
	return f
}

// frameWithoutFindings is a cheaper version of frame, with neither findings nor a forecast.
func (s *simCluster) frameWithoutFindings() *model.Frame {
	f := labFrame()
	f.Now = s.Now
	f.View = s.engine.View()
	f.Brokers = f.View.BrokerStatuses()
	f.History = s.history.Snapshot()
	f.Position = s.stepCount + 1
	f.At = s.engine.At()
	if f.At != nil {
		f.Run = model.Paused
		f.Event = s.engine.Current()
		f.Origin = s.engine.Origin(0)
	}
	return f
}

// forecast predicts the phase before which f is paused.
func (s *simCluster) forecast(f model.Frame) *model.Forecast {
	f.History = s.recorder.history.Snapshot()
	return debugger.Forecast(&f, model.EffectGrain, new(s.Store.Znodes()))
}

// ampleHistoryBytes is a limit at which a test's history never drops a record.
const ampleHistoryBytes = 1 << 30

// A recordingEngine records each input and step result that its engine gets. A forecast replays them.
type recordingEngine struct {
	*engine.Engine
	history    *model.History
	external   *debugger.ExternalState
	lastOrigin *model.Origin // the origin of the last step
	disabled   bool          // set by benchmarks, which must not measure the recording
}

func newRecordingEngine(e *engine.Engine) *recordingEngine {
	return &recordingEngine{Engine: e, history: model.NewHistory(ampleHistoryBytes), external: debugger.NewExternalState()}
}

func (e *recordingEngine) Accept(in model.TimedInput) {
	e.record(model.Record{At: in.At, Input: in.Of})
	e.Engine.Accept(in)
}

func (e *recordingEngine) Settle(result model.Result) {
	e.lastOrigin = e.Origin(0)
	e.record(model.Record{At: result.At, Step: e.At(), Result: &result})
	e.Engine.Settle(result)
}

func (e *recordingEngine) record(r model.Record) {
	if e.disabled {
		return
	}
	r.EventSeq = e.EventSeq()
	r.Digest = e.Digest()
	if _, beginsEvent := r.Step.(*model.Begin); beginsEvent || r.Input != nil {
		r.Before = debugger.MomentOf(e.Engine)
		e.external.Checkpoint(r.Before, e.Engine)
	}
	e.external.Update(&r, e.Engine)
	e.history.Append(r)
}
