package debugger_test

import (
	"context"
	"testing"

	"kstate/model"
)

// These tests cover Session.Resign, which shuts the controller down when kstate quits. Most cases are
// scripts: lists of actions and checks, as explained in rig_test.go.

func TestResignWorksDuringPause(t *testing.T) {
	cluster, session, _ := startControlSession(t, noPauseLimit)
	session.pause()
	cluster.createTopics("extra")
	session.waitFor("a pause before the event", isPausedAtStep)

	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := session.Resign(ctx); err != nil {
		t.Fatalf("Resign: %v", err)
	}

	session.waitFor("the in-memory state to be cleared", func(f *model.Frame) bool {
		return isIdle(f) && len(f.View.Brokers()) == 0
	})
}

func TestControllerShutdown(t *testing.T) {
	renewSession := input(&model.SessionRenewed{Session: 9})

	scripts{
		"breakpoint doesn't delay it": {
			breakAt("begin"), startResigning,
			wantShutDown,
		},
		"current event finishes first": {
			stallZooKeeper, createExtraTopic, startResigning, wantNotShutDown,
			releaseZooKeeper, wantShutDown,
		},
		"session expiry doesn't cancel it": {
			stallZooKeeper, createExtraTopic, startResigning, expireSession, releaseZooKeeper,
			wantShutDown,
		},
		"later input is ignored": {
			startResigning, renewSession,
			wantShutDown,
		},
		"Stopping input without Resign doesn't end the session": {
			input(&model.Stopping{}),
			wantNotShutDown,
		},
		"event queued behind it never runs": {
			startSlowMotion, stallZooKeeper, createExtraTopic,
			startResigning, renewSession, releaseZooKeeper, waitASecond,
			wantEventLeftPending,
		},
	}.run(t, model.ControlMode)
}

// Session.Frame fails once the controller has shut down, so the checks below use the last published frame.

func wantNotShutDown(r *rig) {
	if _, err := r.session.Frame(r.t.Context()); err != nil {
		r.t.Fatalf("Frame failed with %v, want a controller that is still running", err)
	}
}

func wantShutDown(r *rig) {
	if _, err := r.session.Frame(r.t.Context()); err == nil {
		r.t.Fatal("Frame succeeded, want an error after the shutdown")
	}

	r.do(waitASecond)
	frame := r.session.lastPublished()
	if !isIdle(&frame) {
		r.t.Fatalf("got %s at %v after the shutdown, want an idle controller", frame.Run, frame.At)
	}
	if brokers := frame.View.Brokers(); len(brokers) > 0 {
		r.t.Fatalf("got brokers %v in memory after the shutdown, want none", brokers)
	}
}

func wantEventLeftPending(r *rig) {
	frame := r.session.lastPublished()
	if frame.At == nil {
		r.t.Fatal("got no pending step, want the queued event")
	}
	checkEqual(r.t, "time at which the controller resumes", frame.ContinuesAt, 0)
}
