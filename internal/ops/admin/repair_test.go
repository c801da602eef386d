package admin

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

func TestARepairThatLeavesSomethingOutIsOnlyPartlyDone(t *testing.T) {
	const moving = `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`
	restMoves := world("/admin/delete_topics/t", "", "/brokers/topics/u", moving)
	for name, c := range map[string]struct {
		tree    *state.File
		dryRun  bool
		leftOut string
	}{
		"a topic is being deleted":   {world("/admin/delete_topics/t", ""), false, "t-1"},
		"a topic is unparsable":      {world("/brokers/topics/v", "{"), true, "v"},
		"the rest is moving already": {restMoves, false, "t-1"},
		"the same in a dry run":      {restMoves, true, "t-1"},
	} {
		r := newConfirmedRun(t, c.tree, repairs(placement.Goal{Replace: []int32{3}}))
		if c.dryRun {
			r.options.DryRun = true
			r.options.Timeout = time.Minute
		}
		end, err := r.operation.Run(r.options)
		if err == nil || end == nil || end.Result != Partly || !strings.HasPrefix(end.Text, "skipped: "+c.leftOut+" can't be reassigned") {
			t.Errorf("%s: %+v, %v", name, end, err)
		}
	}
}

func TestARepairAvoidsASilentBroker(t *testing.T) {
	for silent, want := range map[int32]string{1: `"replicas":[2]`, 2: `"replicas":[1]`} {
		snap := answering(world(), func(a *state.BrokerAnswers) { a.Brokers[silent].Contact = state.Silent })
		op, err := onSaved(t, snap).Repair(placement.Goal{Topic: "u", Replace: []int32{3}})
		if err != nil {
			t.Fatal(err)
		}
		if have := written(op.plan); !strings.Contains(have, want) {
			t.Errorf("broker %d is silent: %s%s", silent, have, op.plan.Refused())
		}
	}
}

func TestARepairIsRefusedIfAPartitionChangesWhileItIsPlanned(t *testing.T) {
	repair := &Repair{Cluster: state.ClusterOf(world().Snapshot())}
	repair.Moves = []model.PartitionReassignment{to("u", 0, 1)}
	later := world("/brokers/topics/u", `{"version":2,"partitions":{"0":[3,2]}}`)
	p, err := planner(later, Settings{}).newDraft("replace broker 3", "").planRepair(repair, nil, "")
	if err != nil || p.Refused() != "u-0 has changed: try again" {
		t.Errorf("%v: %+v", err, p)
	}
}
