package integration_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// The dashboard runs batches in the background, so the operator can stop a drain, finish it later, and
// undo it. Broker 1 starts out as the leader of four partitions, and each batch moves one of them.
func TestBackgroundDrainCanBeStoppedResumedAndRestored(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	topic := command.CreateTopic{Topic: "t", Assignment: slices.Repeat([][]int32{{1, 2}}, 4)}
	cluster := labtest.Start(t, lab.Options{Brokers: 2, Topics: []command.CreateTopic{topic}})
	cluster.AwaitOnline(4, 8) // partitions, replicas

	administrator := connect(t, zkwatch.Options{Servers: cluster.Cluster().Addr()})
	audit, err := admin.OpenAudit(filepath.Join(t.TempDir(), "audit.log"))
	if err != nil {
		t.Fatal(err)
	}
	administrator.Audit = audit

	startBatches := func(cmd command.MoveLeaders, pause time.Duration) {
		t.Helper()
		administrator.Planner.Pace = leaders.Pace{BatchSize: 1, Pause: pause}
		if _, err := mustPlan(t, administrator, cmd).Write(); err != nil {
			t.Fatal(err)
		}
	}
	waitForResult := func(want string) {
		t.Helper()
		wait.For(t, "the end of the batches", func() bool { return administrator.Batches().Over })
		if got := administrator.Batches().Result; !strings.Contains(got, want) {
			t.Fatalf("got the result %q, want it to contain %q", got, want)
		}
	}
	waitUntilBroker1Leads := func(partitions int) {
		t.Helper()
		cluster.Await("broker 1 leads what it should", func(f *frame.Frame) bool { return f.View.Leads(1) == partitions })
	}

	// The long pause keeps the drain at its first batch. Meanwhile, no second run may begin.
	startBatches(drainBroker1, time.Hour)
	if second := mustPlan(t, administrator, drainBroker1); second.Plan().Refused() == "" {
		t.Error("a second drain is accepted during the first, want it refused")
	}
	administrator.StopBatches()
	waitForResult("interrupted; after 1 of 4 batches")
	waitUntilBroker1Leads(3)

	// Draining again moves the remaining leaders.
	startBatches(drainBroker1, 0)
	waitForResult("done: 3 of 3")
	waitUntilBroker1Leads(0)

	// The saved order covers both runs, even if it is read from its file as after a restart.
	administrator.WatchSavedOrders()
	startBatches(command.MoveLeaders{Goal: command.RestoreLeaders}, 0)
	waitForResult("done: 4 of 4")
	waitUntilBroker1Leads(4)
}
