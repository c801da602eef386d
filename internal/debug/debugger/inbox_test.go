package debugger

import (
	"context"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// The tests in this file play the part of the loop, to place an input between two of its actions.

func idleSession(t *testing.T) *Session {
	s := NewSession(Options{Engine: engine.New(engine.DefaultConfig(1000)), Env: &channels{}, Begun: true})
	t.Cleanup(func() { s.opt.Engine.Close() })
	return s
}

// restartOnly is a Lab that can do nothing but restart the controller.
type restartOnly struct{ Lab }

func (restartOnly) Restart(context.Context, model.Command) (*engine.Engine, Environment, error) {
	return engine.New(engine.DefaultConfig(1000)), &channels{}, nil
}

func TestALastInputOfTheOldEnvironmentIsDropped(t *testing.T) {
	s := idleSession(t)
	s.replaceEngine(t.Context(), restartOnly{}, pendingCommand{}, func(error) {})
	<-s.wake
	_, jobs, _ := s.inbox.take(false)
	s.Input(&model.SessionExpired{})
	jobs[0]() // installs the new engine
	s.drainInbox(t.Context())
	if step := s.opt.Engine.At(); step != nil {
		t.Errorf("the new engine is at %v", step)
	}
}

func TestAPostponedPauseWaitsForQueuedInputs(t *testing.T) {
	s := idleSession(t)
	s.role.postponePause(afterTakeover)
	s.Remark("queued")
	s.updatePostponedPause()
	if s.stepper.is(paused) {
		t.Error("paused while an input is queued")
	}
	s.drainInbox(t.Context())
	s.updatePostponedPause()
	if !s.stepper.is(paused) {
		t.Error("not paused after the input was handled")
	}
}
