package ui

import (
	"kstate/internal/cluster/state"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// This file has the methods of simCluster (see sim_cluster_rig_test.go) that run its controller and make frames.
//
// A simCluster keeps two histories:
//
//   - s.history is the one that frames show. It has only the controller's steps.
//   - s.recorder.history also has the controller's inputs, and copies of its state. A forecast, which
//     predicts the next step, needs those to rerun the controller (see recording_engine_test.go).

// runUntil takes steps until stop accepts the next one, or the controller is idle. The step that stop
// gets is nil between events.
func (s *simCluster) runUntil(stop func(next model.Step) bool) {
	for !stop(s.engine.At()) {
		before := s.momentToSave()
		step, result := s.TakeStep(s.recorder)
		if step == nil {
			return
		}
		s.stepCount++
		s.history.Append(history.Record{
			Position:  s.stepCount,
			At:        s.Now,
			EventSeq:  s.engine.EventSeq(),
			Step:      step,
			Result:    &result,
			CallStack: s.recorder.lastStack,
			Before:    before,
		})
	}
}

// momentToSave returns the current state if the next step writes or begins a phase, and otherwise nil. The
// debugger saves the state at the same points, so that the screen can show what a step has changed.
func (s *simCluster) momentToSave() *history.Moment {
	next := s.engine.At()
	beginsPhase := next != nil && s.history.BeginsPhase(next)
	if !isWrite(next) && !beginsPhase {
		return nil
	}
	moment := debugger.MomentOf(s.engine)
	moment.Znodes = new(s.Store.Znodes())
	return moment
}

func (s *simCluster) runUntilIdle() {
	s.runUntil(func(model.Step) bool { return false })
}

// runUntilLeaderChosen takes steps until the controller has decided an election, but not yet acted on it.
func (s *simCluster) runUntilLeaderChosen() *simCluster {
	// The controller decides for each partition in a step of its own. Go to the first of these decisions.
	s.runUntil(isStepOfType[*model.Elect])

	// Take them all, and stop before the first step that acts on them.
	s.runUntil(changesSomething)
	return s
}

// forEachStep runs the controller until it is idle, and calls visit before each step. Between events, it
// calls visit with nil.
func (s *simCluster) forEachStep(visit func(next model.Step)) {
	s.runUntil(func(next model.Step) (stop bool) {
		visit(next)
		return false
	})
}

// forEachTransition is like forEachStep, but only for the state transitions of partitions and replicas.
func (s *simCluster) forEachTransition(visit func()) {
	s.forEachStep(func(next model.Step) {
		if _, isTransition := graph.TransitionOf(next); isTransition {
			visit()
		}
	})
}

func isStepOfType[T model.Step](step model.Step) bool {
	_, ok := step.(T)
	return ok
}

// changesSomething reports whether step changes a znode, a broker or a state, as opposed to reading or deciding.
func changesSomething(step model.Step) bool {
	record := history.Record{Step: step}
	return record.IsEffect()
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
func (s *simCluster) frameWhenIdle() *frame.Frame {
	s.runUntilIdle()
	return s.frame()
}

// frame returns a lab frame of the current state, with findings. If the controller has a next step,
// the frame is paused and has a forecast.
func (s *simCluster) frame() *frame.Frame {
	f := s.frameWithoutFindings()
	addChannelsToExtraBrokers(f)
	f.Attention = s.updateFindings(f)
	if f.PendingStep != nil {
		f.Forecast = s.forecast(*f)
	}
	return f
}

// addChannelsToExtraBrokers connects the controller to the live brokers that labFrame doesn't know. That has
// channels only to the sample brokers, which are numbered from 1.
func addChannelsToExtraBrokers(f *frame.Frame) {
	lastSampleBroker := int32(len(sampleBrokers()))
	for _, id := range f.Cluster().LiveOrShuttingDown() {
		if id > lastSampleBroker {
			f.Channels = append(f.Channels, model.Channel{Broker: id, Connected: true})
		}
	}
}

// updateFindings has the monitor look for problems in the znodes and in f, and returns its findings.
func (s *simCluster) updateFindings(f *frame.Frame) *finding.Attention {
	snapshot := state.SnapshotOf(s.Store.Znodes(), s.settings)
	findingsChanged := s.monitor.Check(snapshot, f) != nil
	if findingsChanged {
		// Try returns the new findings with their remedies, which it tries out on a copy of the cluster.
		s.findings = s.monitor.Try()
	}
	return s.findings
}

// frameWithoutFindings is a cheaper version of frame, with neither findings nor a forecast.
func (s *simCluster) frameWithoutFindings() *frame.Frame {
	f := labFrame()
	f.Now = s.Now
	f.View = s.engine.View()
	f.Brokers = history.BrokerStatuses(f.View)
	f.History = s.history.Snapshot()
	f.Position = s.stepCount + 1
	f.PendingStep = s.engine.At()
	if f.PendingStep != nil {
		f.Run = frame.Paused
		f.Event = s.engine.Current()
		f.CallStack = eventThreadCallStack(s.engine)
	}
	return f
}

// forecast predicts the phase before which a frame is paused. The frame's own history has only steps, so the
// forecast is made from a copy with the recorder's history, from which the controller can be rerun.
func (s *simCluster) forecast(shown frame.Frame) *frame.Forecast {
	rerunnable := shown
	rerunnable.History = s.recorder.history.Snapshot()
	return debugger.Forecast(&rerunnable, model.PhaseGrain, new(s.Store.Znodes()))
}
