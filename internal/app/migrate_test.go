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
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// writeMigration returns a command that writes the /migration znode of a KRaft migration.
func writeMigration(metadataOffset int) command.Command {
	const format = `{"version":0,"kraft_metadata_offset":%d,"kraft_controller_id":-1,` +
		`"kraft_metadata_epoch":-1,"kraft_controller_epoch":-1}`
	return command.WriteZnode{Path: znode.MigrationPath, Data: fmt.Appendf(nil, format, metadataOffset)}
}

func TestWatchReportsMigrationProgress(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.AwaitDefaultTopics()
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: l.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	must(t, err)
	defer conn.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	// Each step's command is sent when the previous step's event has arrived.
	steps := []struct {
		command   command.Command
		wantEvent command.Pattern // a part of its JSON; * matches anything
	}{
		{nil, `"what":"synced"`},
		{writeMigration(-1), `"phases":["waiting"]*"unknown":[1,2,3]*--bootstrap-server`},
		{writeMigration(9), `"kind":"migration-left-behind"`},
		{command.WriteZnode{Path: znode.MigrationPath, Delete: true}, `"what":"no migration is under way"}`},
	}
	current := 0
	err = app.Watch(ctx, conn, "", nil, nil, func(event observe.Event) error {
		if event.Type != observe.MigrationEvent && event.Type != observe.ConnectionEvent {
			return nil
		}
		got, _ := json.Marshal(event)
		if !steps[current].wantEvent.In(string(got)) {
			return fmt.Errorf("unexpected event %s", got)
		}

		current++
		if current == len(steps) {
			return context.Canceled // stop watching
		}
		l.Session().Submit(command.WithoutReply(steps[current].command))
		return nil
	})

	if current < len(steps) {
		t.Errorf("step %d: got %v, want an event with %s", current, err, steps[current].wantEvent)
	}
}
