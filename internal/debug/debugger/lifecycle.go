package debugger

import (
	"context"
	"errors"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file starts, replaces and stops the session's engine, the controller's state machine. Only a lab,
// a simulated cluster that kstate owns, can replace the engine: a restart keeps the cluster, and a reset
// builds a new one.

// resetState clears the history and injected faults, resets the pause and slow motion settings, and
// attaches the engine.
func (s *Session) resetState() {
	s.history = model.NewHistory(s.opt.HistoryBytes)
	s.recordCount = 0
	s.latest.partitionMove = nil
	s.latest.replicaMove = nil

	s.pace = 0
	s.stepper.run()
	if s.opt.Paused {
		s.stepper.startPaused()
	}

	s.faults.clear(allFaults)
	s.leaderMoves = leaderMoves{}
	s.attachEngine()
}

// attachEngine prepares the session for the new engine in s.opt.Engine and starts the engine unless
// it is already running.
func (s *Session) attachEngine() {
	s.latest.origin = s.opt.Engine.Origin(0) // a forked engine may be in the middle of an event
	s.latest.adminOrigins = map[uint64]*model.Origin{}
	s.dirty = true

	s.hold = hold.New(hold.Options{
		Engine:          s.opt.Engine,
		HasRealBrokers:  s.opt.Mode == model.ControlMode,
		IsHeld:          s.isPausedOrSlowed,
		Znodes:          s.opt.Znodes,
		ElectsUncleanly: s.opt.ElectsUncleanly,
	})
	s.faults.attach(labOf(s.opt.Env))
	if s.opt.HistoryBytes > 0 {
		s.opt.Engine.TraceOrigins()
		s.external = NewExternalState()
	}

	s.opt.Journal.Engine(s.opt.Clock(), EncodeSettings(s.opt.Engine.Config()))
	if !s.opt.Begun {
		s.acceptNow(&model.Started{Session: s.opt.Env.Connection().Session})
	}
}

// adoptFork initializes the session from fork, a copy of another session's controller at some point in
// its history.
func (s *Session) adoptFork(fork *Fork) {
	// The fork's engine was already running and paused. An engine that replaces it later starts as usual.
	s.opt.Begun = false
	s.opt.Paused = false
	s.opt.Fork = nil

	// The engine may be in the middle of an event, where it can't be copied for a checkpoint.
	if s.external != nil {
		s.external.inherited = &inheritedCheckpoint{history: fork.history, record: fork.Record}
	}

	var connected []model.Broker
	for _, link := range fork.Links {
		if link.Up {
			connected = append(connected, link.Broker)
		}
	}
	s.hold.Adopt(fork.viewAtEventStart, connected)
	s.stepper.setPauseReason("copied here")

	// New requests must not reuse the IDs of unanswered ones, with or without the operator's bit.
	for id := range fork.Engine.Unanswered() {
		s.requests.lastNumber = max(s.requests.lastNumber, id&^hold.OperatorRequestBit)
	}
	s.faults.inherit(fork.Faults, fork.Held)

	// Checkpoints are attached to records, so the history needs a first one.
	s.acceptNow(&model.Remarked{Text: "the copy begins here"})
}

// resetLab replaces the lab's controller and cluster with new ones. It reports whether the reset
// has started, in which case cmd will be completed asynchronously.
func (s *Session) resetLab(ctx context.Context, cmd pendingCommand) (async bool) {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notify(model.Warn, "only the lab can be reset")
		return false
	}

	s.replaceEngine(ctx, lab, cmd, func(err error) {
		if err != nil {
			s.notify(model.Error, "the lab could not be reset: "+err.Error())
			return
		}
		s.resets++
		s.resetState()
		s.notify(model.Info, "the lab was reset")
	})
	return true
}

// restartController replaces the lab's controller but keeps the cluster and the history. A paused
// controller stays paused. It reports whether the restart has started, in which case cmd will be
// completed asynchronously.
func (s *Session) restartController(ctx context.Context, cmd pendingCommand) (async bool) {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notify(model.Warn, "only the lab's controller can be restarted")
		return false
	}

	s.stepper.controllerRestarted()
	s.replaceEngine(ctx, lab, cmd, func(err error) {
		if err != nil {
			s.notify(model.Error, "the controller could not be restarted: "+err.Error())
			return
		}
		text := describeRestart(cmd.command)
		s.attachEngine()
		s.acceptNow(&model.Remarked{Text: text})
		s.notify(model.Info, text)
	})
	return true
}

// describeRestart returns the message for a controller restart that was caused by c.
func describeRestart(c model.Command) string {
	if _, ok := c.(model.ChangeSetting); ok {
		return "the controller was restarted because Kafka reads this config only at startup: " + model.CommandText(c)
	}
	return "the controller was restarted"
}

// replaceEngine closes the engine and requests a new one from lab in the background. When the lab
// is done, the loop calls onDone with the lab's error and completes cmd.
func (s *Session) replaceEngine(ctx context.Context, lab Lab, cmd pendingCommand, onDone func(error)) {
	s.generation++
	s.engineState = engineReplacing
	s.inFlight = inFlightSteps{}
	s.opt.Engine.Close()

	var (
		newEngine *engine.Engine
		newEnv    Environment
		err       error
	)
	restart := func() { newEngine, newEnv, err = lab.Restart(ctx, cmd.command) }
	install := func() {
		if err != nil {
			s.engineState = engineStopped
		} else {
			s.engineState = engineReady
			s.opt.Engine = newEngine
			s.opt.Env = newEnv
			s.inbox.dropInputs() // they are from the old environment
		}
		onDone(err)
		cmd.complete("", err)
	}
	s.runInBackground(restart, install)
}

// Resign shuts the controller down and waits until it has given up its role. In control mode, a
// paused controller's pending step is discarded instead of taken. Resign returns ctx.Err() if ctx
// is done first.
func (s *Session) Resign(ctx context.Context) error {
	s.runInLoop(func() {
		s.releaseHold(hold.ByResigning)
		s.resume()
		s.resigning = true
		s.acceptNow(&model.Stopping{})
	})

	select {
	case <-s.resigned:
		return nil
	case <-ctx.Done():
		s.reportUnfinishedDrop()
		return ctx.Err()
	}
}

// reportUnfinishedDrop passes a provisional outcome to Options.Dropped if an attempt to discard the
// pending step is still waiting for ZooKeeper.
func (s *Session) reportUnfinishedDrop() {
	reported := make(chan struct{})
	s.runInLoop(func() {
		defer close(reported)
		outcome := s.hold.UnfinishedDrop(errors.New("ZooKeeper did not respond in time"))
		if outcome != nil {
			s.finishDrop(outcome)
		}
	})

	select {
	case <-reported:
	case <-s.ended:
	}
}

// reportTakeoverFailure notifies the operator if kstate was elected controller but failed to start. A
// repeated error is reported only once because kstate may be elected and fail hundreds of times per second.
func (s *Session) reportTakeoverFailure() {
	err := s.opt.Engine.TakeoverError()
	isNewFailure := s.reported.updateTakeover(err)
	if !isNewFailure {
		return
	}

	if errors.Is(err, engine.ErrControllerMoved) { // normal when several brokers try at once
		s.notify(model.Warn, "another broker became the controller first")
		return
	}
	s.notify(model.Error, "this process was elected as the controller, but could not start and resigned: "+err.Error())
}
