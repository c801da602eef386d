package app_test

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/debug/journal"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// runOnStandby runs control mode against a lab, whose own controller stays active. It calls operate
// in place of the dashboard, and quits when that returns.
func runOnStandby(t *testing.T, l *labtest.Lab, operate func(*app.Control)) {
	settings, err := new(config.Broker).Controller()
	must(t, err)
	dir := t.TempDir()
	control, err := app.NewControl(t.Context(), app.ControlOptions{
		ZooKeeper:  zkwatch.Options{Servers: l.Cluster().Addr(), SessionTimeout: time.Minute},
		Settings:   settings,
		ID:         -1, // the first free one
		Listeners:  []env.Listener{{Name: "PLAINTEXT", Address: "127.0.0.1:0"}},
		MinTimeout: time.Minute,
		Journal:    journal.Options{Path: filepath.Join(dir, "journal")},
		AuditLog:   filepath.Join(dir, "audit.log"),
		Say:        func(line string) { t.Log(line) },
	})
	must(t, err)

	err = control.Run(t.Context(), func(context.Context, app.Screen) error {
		operate(control)
		return nil
	})
	must(t, err)
}

func TestQuittingOnStandbyLeavesControllerInPlace(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()
	store := l.Cluster().Store()
	before, _ := store.Exists(znode.ControllerPath)
	if before.Czxid == 0 {
		t.Fatal("the lab has no controller")
	}

	runOnStandby(t, l, func(*app.Control) {})

	after, _ := store.Exists(znode.ControllerPath)
	checkEqual(t, "stat of /controller", after, before)
}

func TestSteppingDownInterruptsBatches(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	topic := command.CreateTopic{Topic: "t", Assignment: [][]int32{{1, 2}, {1, 2}}}
	l := labtest.Start(t, lab.Options{Brokers: 2, Topics: []command.CreateTopic{topic}})
	l.AwaitOnline(2, 4)

	runOnStandby(t, l, func(control *app.Control) {
		// Start to move two leaders off broker 1, with a long pause after the first.
		admin := control.Administrator()
		admin.Engine = nil // the lab's controller executes the batches, so only StepDown can end them
		admin.Planner.Pace = leaders.Pace{BatchSize: 1, Pause: time.Hour}
		drain, err := admin.Plan(command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}})
		must(t, err)
		_, err = drain.Write()
		must(t, err)

		control.StepDown()

		wait.For(t, "the end of the batches", func() bool { return admin.Batches().Over })
		checkContains(t, "result", admin.Batches().Result, "interrupted; after 1 of 2 batches")
	})
}
