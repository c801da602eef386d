package debugger

import (
	"context"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
)

// These tests don't run the session's loop. They call its steps themselves, so that an input can arrive
// between two of them.

// newIdleSession returns a session whose engine has nothing to do.
func newIdleSession(t *testing.T) *Session {
	s := NewSession(Options{Engine: engine.New(engine.DefaultConfig(1000)), Env: &stubEnv{}, Begun: true})
	t.Cleanup(func() { s.opt.Engine.Close() })
	return s
}

// restartOnlyLab is a Lab that can do nothing but restart the controller.
type restartOnlyLab struct{ Lab }

func (restartOnlyLab) Restart(context.Context, command.Command) (*engine.Engine, Environment, error) {
	return engine.New(engine.DefaultConfig(1000)), &stubEnv{}, nil
}

func TestRestartDiscardsLastInputOfOldEnvironment(t *testing.T) {
	s := newIdleSession(t)

	// The restart runs in the background, and then queues a job that installs the new engine.
	s.replaceEngine(t.Context(), restartOnlyLab{}, pendingCommand{complete: func(string, error) {}}, func(error) {})
	<-s.wake
	_, jobs, _ := s.inbox.take(false)
	installNewEngine := jobs[0]

	// The old environment sends an input after the loop has taken that job, but before the job runs.
	s.Input(&model.SessionExpired{})
	installNewEngine()
	s.drainInbox(t.Context())

	if step := s.opt.Engine.At(); step != nil {
		t.Errorf("the new engine is at %v, want it idle", step)
	}
}

func TestPostponedPauseWaitsForQueuedInputs(t *testing.T) {
	s := newIdleSession(t)
	s.role.postponePause(afterTakeover)
	s.Remark("queued")

	s.updatePostponedPause()
	if s.stepper.is(paused) {
		t.Error("paused while an input is queued, want the pause to wait")
	}

	s.drainInbox(t.Context())
	s.updatePostponedPause()
	if !s.stepper.is(paused) {
		t.Error("not paused after the input was handled, want a pause")
	}
}
