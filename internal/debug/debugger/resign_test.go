package debugger_test

import (
	"context"
	"testing"

	"kstate/model"
	"kstate/model/frame"
)

// These tests cover Session.Resign, which shuts the controller down when kstate quits. It queues a Stopping
// input, whose event clears the controller's in-memory state. A frame is a snapshot of that state.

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

	session.waitFor("the in-memory state to be cleared", func(f *frame.Frame) bool {
		return isIdle(f) && len(f.View.Brokers()) == 0
	})
}

// Each case is a script: a list of actions and checks (see rig_test.go). startResigning calls Resign, and
// doesn't wait for it to return.
func TestControllerShutdown(t *testing.T) {
	// The controller begins to handle a new topic, and has to wait for ZooKeeper.
	getStuckInEvent := inOrder(stallZooKeeper, createExtraTopic)

	// A new ZooKeeper session queues an event that would make kstate the controller again.
	renewZKSession := input(&model.SessionRenewed{Session: 9})

	wantCleanShutdown := inOrder(
		wantDebuggerStopped,
		waitASecond, // frames are published at intervals, so the last one can lag behind
		wantLastFrameCleared,
	)

	runScripts(t, controlMode(), scripts{
		"breakpoint doesn't delay the shutdown": {
			breakAt("begin"), // matches the first step of every event
			startResigning,
			wantCleanShutdown,
		},
		"current event finishes first": {
			getStuckInEvent, startResigning, wantDebuggerRunning,
			releaseZooKeeper, wantCleanShutdown,
		},
		"ZooKeeper session expiry doesn't cancel the shutdown": {
			getStuckInEvent, startResigning,
			expireSession, // empties the event queue
			releaseZooKeeper, wantCleanShutdown,
		},
		"input after the shutdown is ignored": {
			startResigning, renewZKSession,
			wantCleanShutdown,
		},
		"Stopping input without Resign doesn't stop the debugger": {
			input(&model.Stopping{}),
			wantDebuggerRunning,
		},
		// Slow motion outlasts Resign, and has a time limit, at which a waiting step is normally taken. If that
		// limit still applied, the queued event would be due to make kstate the controller again.
		"event queued behind the shutdown never runs": {
			startSlowMotion, getStuckInEvent,
			startResigning, renewZKSession,
			releaseZooKeeper, waitASecond,
			wantPendingStepWithoutTimeLimit,
		},
	})
}

func wantDebuggerRunning(r *rig) {
	if _, err := r.session.Frame(r.t.Context()); err != nil {
		r.t.Fatalf("Frame failed with %v, want a controller that is still running", err)
	}
}

func wantDebuggerStopped(r *rig) {
	if _, err := r.session.Frame(r.t.Context()); err == nil {
		r.t.Fatal("Frame succeeded, want an error after the shutdown")
	}
}

// wantLastFrameCleared checks that the last published frame shows an idle controller that knows no brokers.
func wantLastFrameCleared(r *rig) {
	f := r.session.lastPublished()
	if !isIdle(&f) {
		r.t.Fatalf("got %s at %v after the shutdown, want an idle controller", f.Run, f.PendingStep)
	}
	if brokers := f.View.Brokers(); len(brokers) > 0 {
		r.t.Fatalf("got brokers %v in memory after the shutdown, want none", brokers)
	}
}

// wantPendingStepWithoutTimeLimit checks the last published frame, since a stopped debugger gives out no new one.
func wantPendingStepWithoutTimeLimit(r *rig) {
	const never = 0
	f := r.session.lastPublished()
	if f.PendingStep == nil {
		r.t.Fatal("got no pending step, want the queued event")
	}
	checkEqual(r.t, "time at which the controller resumes", f.Pause.ContinuesAt, never)
}
