package debugger

import (
	"context"
	"errors"

	"kstate/engine"
	"kstate/model"
)

// resetState begins with a new engine and an empty history.
func (s *Session) resetState() {
	s.history, s.positions = model.NewHistory(s.opt.HistoryBytes), 0
	s.partitionMove, s.replicaMove = nil, nil
	s.pace = 0
	s.stepper.run()
	if s.opt.Paused {
		s.stepper.startPaused()
	}
	s.faults.clear(0)
	s.leaders = leaderMoves{}
	s.attachEngine()
}

// attachEngine begins with a new engine.
func (s *Session) attachEngine() {
	s.stepZnodes = nil
	s.dirty = true // taken is not reset: a late command must not match a step of the new engine
	s.faults.attach(labOf(s.opt.Env))
	if s.opt.HistoryBytes > 0 {
		s.opt.Engine.TraceOrigins()
		s.external = NewExternalState()
	}
	s.opt.Journal.Engine(s.opt.Clock(), Settings(s.opt.Engine.Config()))
	if s.opt.Begun {
		return
	}
	s.acceptNow(&model.Started{Session: s.opt.Env.Connection().Session})
}

// adoptFork goes on where a fork is.
func (s *Session) adoptFork(f *Fork) {
	s.opt.Begun, s.opt.Paused, s.opt.Fork = false, false, nil // for the engines after this one
	s.external = nil
	s.beforeElection = f.begun
	s.stepper.setPauseReason("copied here")
	for id := range f.Engine.Unanswered() {
		s.asked = max(s.asked, id&^operatorRequestBit)
	}
	s.faults.inherit(f.Faults, f.Held)
}

// resetLab replaces the engine and its environment by new ones.
func (s *Session) resetLab(ctx context.Context, cmd pendingCommand) bool {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notice(model.Warn, "only the lab can be reset")
		return false
	}
	s.replaceEngine(ctx, lab, cmd, func(err error) {
		if err != nil {
			s.notice(model.Error, "the lab could not be reset: "+err.Error())
			return
		}
		s.resets++
		s.resetState()
		s.notice(model.Info, "the lab was reset")
	})
	return true
}

// restartController replaces the engine by a new one on the same cluster. The history goes on, and a
// paused controller stays paused.
func (s *Session) restartController(ctx context.Context, cmd pendingCommand) bool {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notice(model.Warn, "only the lab's controller can be restarted")
		return false
	}
	s.stepper.controllerRestarted()
	s.replaceEngine(ctx, lab, cmd, func(err error) {
		if err != nil {
			s.notice(model.Error, "the controller could not be restarted: "+err.Error())
			return
		}
		text := "the controller was restarted"
		if c, ok := cmd.command.(model.ChangeSetting); ok {
			text = "the controller was restarted, because Kafka reads this config only at startup: " + model.CommandText(c)
		}
		s.attachEngine()
		s.acceptNow(&model.Remarked{Text: text})
		s.notice(model.Info, text)
	})
	return true
}

// replaceEngine closes the engine and continues with the one that the lab gives for a command.
func (s *Session) replaceEngine(ctx context.Context, lab Lab, cmd pendingCommand, then func(error)) {
	s.generation++
	s.replacing = true
	s.inFlight = inFlightSteps{}
	s.opt.Engine.Close()
	var fresh *engine.Engine
	var env Environment
	var err error
	s.inBackground(func() { fresh, env, err = lab.Restart(ctx, cmd.command) }, func() {
		s.replacing = false
		if s.stopped = err != nil; !s.stopped {
			s.opt.Engine, s.opt.Env = fresh, env
			s.inbox.dropInputs() // they are from the old environment
		}
		then(err)
		cmd.answer("", err)
	})
}

// Resign lets the controller resign, paused or not, and waits until it has. The error is
// that of ctx.
func (s *Session) Resign(ctx context.Context) error {
	s.inLoop(func() {
		s.resume()
		s.resigning = true
		s.acceptNow(&model.Stopping{})
	})
	select {
	case <-s.resigned:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// reportTakeoverFailure reports why the controller cannot start, once for each reason: it may be
// elected and fail hundreds of times a second.
func (s *Session) reportTakeoverFailure() {
	err := s.opt.Engine.TakeoverError()
	isNew := s.reported.updateTakeover(err)
	switch {
	case !isNew:
	case errors.Is(err, engine.ErrControllerMoved): // normal when several brokers try at once
		s.notice(model.Warn, "another broker became the controller first")
	default:
		s.notice(model.Error, "this process was elected as the controller, but could not start and resigned: "+err.Error())
	}
}
