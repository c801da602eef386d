package integration_test

import (
	"context"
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
	"kstate/model"
	"kstate/zkwatch"
)

func TestBatchesRunBesideTheScreen(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	d := labtest.Start(t, lab.Options{Brokers: 2, Topics: []model.CreateTopic{{Topic: "t", Assignment: slices.Repeat([][]int32{{1, 2}}, 4)}}})
	d.Online(4, 8)
	a := &admin.Administrator{Ctx: context.Background()}
	err := a.Connect(zkwatch.Options{Servers: d.Cluster().Addr()}, admin.Settings{}, false)
	if err == nil {
		a.Audit, err = admin.OpenAudit(filepath.Join(t.TempDir(), "audit.log"))
	}
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	start := func(c model.MoveLeaders, pause time.Duration) {
		t.Helper()
		a.Planner.Pace = leaders.Pace{BatchSize: 1, Pause: pause}
		ch, err := a.Plan(c)
		if err == nil {
			_, err = ch.Write()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	endsWith := func(want string, leads int) {
		t.Helper()
		wait.For(t, "the end of the batches", func() bool { return a.Batches().Over })
		if !strings.Contains(a.Batches().Result, want) {
			t.Fatalf("%+v", a.Batches())
		}
		d.Await("broker 1 leads what it should", func(f *model.Frame) bool { return f.View.Leads(1) == leads })
	}
	drain := model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}}
	start(drain, time.Hour)
	if second, err := a.Plan(drain); err != nil || second.Plan().Refused() == "" {
		t.Errorf("a second run may begin during the first: %v", err)
	}
	a.StopBatches()
	endsWith("interrupted; after 1 of 4 batches", 3)
	start(drain, 0)
	endsWith("done: 3 of 3", 0)
	a.FollowOrders() // as after a restart
	start(model.MoveLeaders{Goal: model.RestoreLeaders}, 0)
	endsWith("done: 4 of 4", 4)
}
