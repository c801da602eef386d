package debugger

import (
	"context"
	"errors"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
)

// This file replaces the session's engine, the controller's state machine. Only a lab, a simulated cluster
// that kstate owns, can do that: a restart keeps the cluster, and a reset builds a new one.

// resetLab replaces the lab's controller and cluster with new ones. It reports whether the reset
// has started, in which case cmd will be completed asynchronously.
func (s *Session) resetLab(ctx context.Context, cmd pendingCommand) (async bool, refusal error) {
	lab := labOf(s.opt.Env)
	if lab == nil {
		return false, s.refuse(model.Warn, "only the lab can be reset")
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
	return true, nil
}

// restartController replaces the lab's controller but keeps the cluster and the history. A paused
// controller stays paused. It reports whether the restart has started, in which case cmd will be
// completed asynchronously.
func (s *Session) restartController(ctx context.Context, cmd pendingCommand) (async bool, refusal error) {
	lab := labOf(s.opt.Env)
	if lab == nil {
		return false, s.refuse(model.Warn, "only the lab's controller can be restarted")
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
	return true, nil
}

// describeRestart returns the message for a controller restart that was caused by c.
func describeRestart(c command.Command) string {
	if _, ok := c.(command.ChangeSetting); ok {
		return "the controller was restarted because Kafka reads this config only at startup: " + command.Text(c)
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
	s.failReassignments(errors.New("the controller was replaced before it responded"))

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
