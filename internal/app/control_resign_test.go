package app_test

import (
	"context"
	"path/filepath"
	"strings"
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
	"kstate/model"
	"kstate/zkwatch"
)

// onStandby runs control mode beside the controller of a lab until operate returns.
func onStandby(t *testing.T, l *labtest.Lab, operate func(*app.Control)) {
	settings, err := new(config.Broker).Controller()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	c, err := app.NewControl(t.Context(), app.ControlOptions{
		ZooKeeper: zkwatch.Options{Servers: l.Cluster().Addr(), SessionTimeout: time.Minute}, Settings: settings, ID: -1,
		Listeners: []env.Listener{{Name: "PLAINTEXT", Address: "127.0.0.1:0"}}, MinTimeout: time.Minute,
		Journal: journal.Options{Path: filepath.Join(dir, "journal")}, AuditLog: filepath.Join(dir, "audit.log"),
		Say: func(line string) { t.Log(line) }})
	if err != nil {
		t.Fatal(err)
	}
	err = c.Run(t.Context(), func(context.Context, app.Screen) error {
		operate(c)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestQuittingOnStandbyLeavesTheControllerInPlace(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	store := l.Cluster().Store()
	before, _ := store.Exists(model.ControllerPath)
	onStandby(t, l, func(*app.Control) {})
	if after, _ := store.Exists(model.ControllerPath); before.Czxid == 0 || after != before {
		t.Errorf("%s was %+v, and is %+v", model.ControllerPath, before, after)
	}
}

func TestSteppingDownStopsARunOfBatches(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	l := labtest.Start(t, lab.Options{Brokers: 2, Topics: []model.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}, {1, 2}}}}})
	l.Online(2, 4)
	onStandby(t, l, func(c *app.Control) {
		a := c.Administrator()
		a.Engine = nil // the lab's controller carries out the batches, so only stepDown can end them
		a.Planner.Pace = leaders.Pace{BatchSize: 1, Pause: time.Hour}
		drain, err := a.Plan(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})
		if err == nil {
			_, err = drain.Write()
		}
		if err != nil {
			t.Fatal(err)
		}
		c.StepDown()
		wait.For(t, "the end of the batches", func() bool { return a.Batches().Over })
		if !strings.Contains(a.Batches().Result, "interrupted; after 1 of 2 batches") {
			t.Errorf("%+v", a.Batches())
		}
	})
}
