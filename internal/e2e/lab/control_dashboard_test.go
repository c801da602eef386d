package lab_test

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// This file lets a test operate "kstate control" as its dashboard would. kstate joins a lab, whose
// own controller plays the part of Kafka's:
//
//	err := runControl(t.Context(), t, newControlOptions(t, cluster), func(dash dashboard) {
//		plan := dash.plan(command.TakeOver{})
//		outcome := dash.confirm(plan)
//	})

// The IDs of the two controllers.
const (
	labControllerID = 1000
	kstateID        = 1001 // the first free ID
)

// currentController returns the ID in /controller, or model.NoBroker.
func currentController(store *server.Store) int32 {
	data, _, _ := store.Get(znode.ControllerPath)
	id, present, _ := znode.DecodeController(znode.ControllerPath, data)
	if !present {
		return model.NoBroker
	}
	return id
}

// newControlOptions returns options with which kstate joins a lab as a standby controller.
func newControlOptions(t *testing.T, cluster labCluster) app.ControlOptions {
	settings, err := new(config.Broker).With(config.OverrideSource, config.AutoRebalance, "false").Controller()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	return app.ControlOptions{
		ZooKeeper: zkwatch.Options{Servers: cluster.addr(), SessionTimeout: 30 * time.Second},
		Settings:  settings,
		ID:        -1, // choose a free one
		Listeners: []env.Listener{{Name: "PLAINTEXT", Address: "127.0.0.1:0"}},
		Time:      app.TimeOptions{HistoryBytes: 1 << 24},
		Journal:   journal.Options{Path: filepath.Join(dir, "journal")},
		AuditLog:  filepath.Join(dir, "audit.log"),
		Say:       func(string) {},
	}
}

// runControl runs control mode and calls operate in place of the dashboard. kstate quits when operate
// returns. Cancelling ctx has the effect of a signal.
func runControl(ctx context.Context, t *testing.T, options app.ControlOptions, operate func(dashboard)) error {
	control, err := app.NewControl(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	return control.Run(ctx, func(_ context.Context, screen app.Screen) error {
		operate(dashboard{screen, t})
		return nil
	})
}

// A dashboard sends commands with Submit, and receives frames: snapshots of the controller's state.
type dashboard struct {
	app.Screen
	t *testing.T
}

// waitFor returns the first new frame that meets a condition.
func (d dashboard) waitFor(goal string, condition func(*frame.Frame) bool) *frame.Frame {
	d.t.Helper()
	timeout := time.After(clitest.Timeout)
	var f frame.Frame
	for {
		select {
		case f = <-d.Frames:
			if condition(&f) {
				return &f
			}
		case <-timeout:
			d.t.Fatalf("timed out after %v waiting for %s; notices: %+v", clitest.Timeout, goal, f.Notices)
		}
	}
}

// requestFrame sends a harmless command, so that a new frame arrives even if the controller is idle.
func (d dashboard) requestFrame() { d.Submit(command.WithoutReply(command.KeepPaused{})) }

// plan sends a command that changes the cluster, and returns the plan that awaits confirmation.
func (d dashboard) plan(cmd command.Command) *command.Plan {
	d.t.Helper()
	d.requestFrame()
	previous := d.waitFor("the znodes", func(f *frame.Frame) bool { return f.Znodes != nil }).Plan
	d.Submit(command.WithoutReply(cmd))
	return d.waitFor("a plan", func(f *frame.Frame) bool { return f.Plan != previous }).Plan
}

func (d dashboard) confirmWithoutWaiting(plan *command.Plan) {
	d.Submit(command.WithoutReply(command.Consent{Number: plan.Number, Typed: plan.Confirm}))
}

// confirm confirms a plan, waits until the change has ended, and returns the last line of its outcome.
func (d dashboard) confirm(plan *command.Plan) string {
	d.t.Helper()
	d.confirmWithoutWaiting(plan)
	shown := d.waitFor(plan.What, func(f *frame.Frame) bool { return f.Outcome != nil && f.Outcome.Done })
	lines := shown.Outcome.Lines
	return lines[len(lines)-1].Text
}

// waitForPausedStep waits until the controller is paused at a step.
func (d dashboard) waitForPausedStep() *frame.Frame {
	d.t.Helper()
	d.requestFrame()
	return d.waitFor("a paused step", func(f *frame.Frame) bool {
		return f.Run == frame.Paused && f.PendingStep != nil
	})
}

// step advances the paused controller from the given frame, and waits until it has paused again.
func (d dashboard) step(from *frame.Frame, size model.Grain) *frame.Frame {
	d.t.Helper()
	d.Submit(command.WithoutReply(
		command.StepBy{Grain: size, Position: from.Position, Confirms: from.Pause.Unconfirmed != nil},
	))
	return d.waitFor("the next pause", func(f *frame.Frame) bool {
		return f.Run == frame.Paused && f.Position > from.Position
	})
}
