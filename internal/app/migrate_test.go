package app_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/source"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/zkwatch"
)

func TestWatchTellsOfAMigration(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: d.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	offset := func(n int) model.Command {
		return model.WriteZnode{Path: model.MigrationPath, Data: fmt.Appendf(nil, `{"version":0,"kraft_metadata_offset":%d,"kraft_controller_id":-1,"kraft_metadata_epoch":-1,"kraft_controller_epoch":-1}`, n)}
	}
	changes := []model.Command{offset(-1), offset(9), model.WriteZnode{Path: model.MigrationPath, Delete: true}}
	want := []model.Pattern{`"what":"synced"`, `"phases":["waiting"]*"unknown":[1,2,3]*--bootstrap-server`, `"kind":"migration-left-behind"`, `"what":"no migration is under way"}`}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err = app.Watch(ctx, conn, "", nil, nil, func(e observe.Event) error {
		if e.Type != observe.MigrationEvent && e.Type != observe.ConnectionEvent {
			return nil
		}
		if line, _ := json.Marshal(e); !want[0].In(string(line)) {
			return fmt.Errorf("%s", line)
		}
		if want = want[1:]; len(want) == 0 {
			return context.Canceled
		}
		d.Session().Do(changes[len(changes)-len(want)])
		return nil
	})
	if len(want) > 0 {
		t.Errorf("got %v, want %s", err, want[0])
	}
}
