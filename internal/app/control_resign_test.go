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
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/zkwatch"
)

func TestQuittingOnStandbyLeavesTheControllerInPlace(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	store := l.Cluster().Store()
	before, _ := store.Exists(model.ControllerPath)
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
	if err := c.Run(t.Context(), func(context.Context, app.Screen) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if after, _ := store.Exists(model.ControllerPath); before.Czxid == 0 || after != before {
		t.Errorf("%s was %+v, and is %+v", model.ControllerPath, before, after)
	}
}
