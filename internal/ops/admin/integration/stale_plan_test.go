package integration_test

import (
	"context"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/zkwatch"
)

func TestAPlanIsRefusedIfItsZnodeAppearsMeanwhile(t *testing.T) {
	d := labtest.Start(t, lab.Options{Brokers: 1, Topics: []model.CreateTopic{{Topic: "t", Assignment: [][]int32{{1}}}}})
	d.Online(1, 1)
	a := &admin.Administrator{Ctx: context.Background()}
	if err := a.Connect(zkwatch.Options{Servers: d.Cluster().Addr()}, admin.Settings{}, false); err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	create := model.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}}
	plan, err := a.Planner.CreateTopic(create)
	d.Do(create)
	d.Online(2, 2)
	change, err := a.Prepare(func(*admin.Planner) (*admin.Plan, error) { return plan, err })
	if err != nil {
		t.Fatal(err)
	}
	if why := change.Plan().Refused(); !strings.HasSuffix(why, "/topics/new changed during planning; try again") {
		t.Errorf("refused because %q", why)
	}
}

func TestTheDashboardChecksAPlanAgain(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	tp := model.TP("t", 0)
	for _, c := range []model.Command{
		model.Reassign{TopicPartition: tp, Target: []int32{1, 3}},
		model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}},
	} {
		d := labtest.Start(t, lab.Options{Brokers: 3, Topics: []model.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}}}}})
		d.Online(1, 2)
		a := &admin.Administrator{Ctx: context.Background()}
		if err := a.Connect(zkwatch.Options{Servers: d.Cluster().Addr()}, admin.Settings{}, false); err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		change, err := a.Plan(c)
		if err != nil {
			t.Fatal(err)
		}
		d.Do(model.Reassign{TopicPartition: tp, Target: []int32{1, 2, 3}})
		d.Await("it is moved", func(f *model.Frame) bool {
			return len(f.View.Partition(tp).ISR()) == 3 && !f.View.IsBeingReassigned(tp) && labtest.Idle(f)
		})
		if _, err := change.Write(); err == nil || !strings.Contains(err.Error(), "for t-0 you confirmed replicas 1,2 -> ") {
			t.Errorf("%T: %v", c, err)
		}
	}
}
