package admin

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// unchecked plans a write without any of the planner's checks, so that only the preflight can refuse it.
func unchecked(op model.Op) planning {
	return func(*Planner) (*Plan, error) {
		return &Plan{Plan: model.Plan{Writes: []model.PlannedWrite{{Op: op}}}, effects: newEffects()}, nil
	}
}

func TestTheVerdictOfAPreflight(t *testing.T) {
	failover := (*Planner).MoveController
	// Broker 1 is in the ISR of t-0, but it is down.
	deadFollower := world("/brokers/ids/1", absent, "/controller", `{"version":1,"brokerid":2,"timestamp":"1"}`)
	for name, c := range map[string]struct {
		tree *state.File
		plan planning
		want string // in the summary, or in the error
	}{
		"no controller can start":      {world("/brokers/ids/one", "x"), failover, "Not possible"},
		"the next one damages a topic": {world("/brokers/topics/u", `{"version":1,"partitions":{"0":[3]}}`), failover, "This can cause data loss"},
		"a state is hidden":            {world(stateOfT0, "NOAUTH"), failover, "cannot test the plan"},
		"a move is waiting": {world(model.ReassignPartitionsPath, `{"version":1,"partitions":[]}`), drains(2, ""),
			"has not finished the last reassignment"},
		"a move removes the last leader": {deadFollower, unchecked(model.Op{Kind: model.OpCreate, Path: model.ReassignPartitionsPath,
			Data: model.EncodeReassignPartitions([]model.PartitionReassignment{to("t", 0, 1)})}), "the only in-sync replica would be removed"},
	} {
		p, err := prepared(t, c.tree.Snapshot(), c.plan)
		have := fmt.Sprint(err)
		if err == nil {
			have = fmt.Sprint(p.Summary())
		}
		if !strings.Contains(have, c.want) {
			t.Errorf("%s: want %q: %s", name, c.want, have)
		}
	}
}

func TestAPreflightEndsAtItsFirstRefusal(t *testing.T) {
	// No controller can resume the move of a partition whose state has a later controller epoch.
	laterEpoch := world(stateOfT0, `{"controller_epoch":9,"leader":2,"version":1,"leader_epoch":3,"isr":[1,2]}`)
	deadFollower := world("/brokers/ids/1", absent, "/controller", `{"version":1,"brokerid":2,"timestamp":"1"}`)
	writesMove := func(target ...int32) planning {
		data := model.EncodeReassignPartitions([]model.PartitionReassignment{to("t", 0, target...)})
		return unchecked(model.Op{Kind: model.OpCreate, Path: model.ReassignPartitionsPath, Data: data})
	}
	requestsMove := func(*Planner) (*Plan, error) {
		targets := []model.ReassignmentTarget{{TopicPartition: model.TP("t", 0), Target: []int32{2, 3}}}
		return &Plan{Ask: &model.AlterPartitionReassignments{Partitions: targets}, effects: newEffects()}, nil
	}
	for name, c := range map[string]struct {
		tree *state.File
		plan planning
		want string
	}{
		"a takeover before the write": {world("/brokers/ids/one", "x"), unchecked(model.Op{Kind: model.OpDelete, Path: model.ControllerPath, Version: -1}),
			"no other broker can become the controller"},
		"a takeover after the write":  {laterEpoch, writesMove(2, 3), "startup would fail on /admin/reassign_partitions"},
		"the change":                  {deadFollower, writesMove(1), "the only in-sync replica would be removed"},
		"a takeover after the change": {laterEpoch, requestsMove, "startup would fail on /brokers/topics/t"},
	} {
		p, err := prepared(t, c.tree.Snapshot(), c.plan)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if !strings.Contains(p.Refused(), c.want) || len(p.Checks) != 1 || p.Risk != model.Untested || p.Notes != nil {
			t.Errorf("%s: checks %+v, risk %q, notes %q", name, p.Checks, p.Risk, p.Notes)
		}
	}
}

func TestWhichHarmIsRefused(t *testing.T) {
	offline := whatif.Difference{Offline: []model.TopicPartition{model.TP("t", 0)}}
	creating := func(path string) *Plan {
		return &Plan{Plan: model.Plan{Writes: []model.PlannedWrite{{Op: model.Op{Kind: model.OpCreate, Path: path}}}}}
	}
	for name, c := range map[string]struct {
		plan    *Plan
		trial   whatif.Difference
		refused bool
	}{
		"no controller is left":                {&Plan{}, whatif.Difference{NoController: errors.New("it fails")}, true},
		"a written move takes a leader away":   {creating(model.ReassignPartitionsPath), offline, true},
		"a requested move takes a leader away": {&Plan{Ask: &model.AlterPartitionReassignments{}}, offline, true},
		"a deletion takes a leader away":       {creating(model.DeleteTopicPath("t")), offline, false},
	} {
		refuseHarm(c.plan, &c.trial)
		if why := c.plan.Refused(); (why != "") != c.refused {
			t.Errorf("%s: refused because %q", name, why)
		}
	}
}

func TestEveryLossOfATrialIsRatedAndNamed(t *testing.T) {
	t0 := model.TP("t", 0)
	s := decodeSnapshot(t.Context(), world().Snapshot())
	for _, c := range []struct {
		trial   whatif.Difference
		risk    model.Risk
		warning string
	}{
		{whatif.Difference{Lost: []model.TopicPartition{t0}}, model.MayLoseData, "records will be LOST: t-0"},
		{whatif.Difference{Guessed: []model.TopicPartition{t0}}, model.MayLoseData, "LOST if any of a partition's replicas was not in sync"},
		{whatif.Difference{Erased: []string{model.GroupMetadataTopic}}, model.MayLoseData, "the deletion of __consumer_offsets will continue"},
		{whatif.Difference{Gone: []string{"t"}}, model.MayLoseData, "a blocked deletion will resume"},
		{whatif.Difference{Gone: []string{"u"}}, model.MayLoseData, "it may finish before you cancel it"},
		{whatif.Difference{Rejecting: []whatif.RejectingReplica{{Replica: model.Replica{TopicPartition: t0}}}}, model.NoDataLoss, "will ignore the controller for t-0"},
	} {
		p := &Plan{}
		p.Writes = []model.PlannedWrite{{Op: model.Op{Kind: model.OpDelete, Path: model.DeleteTopicPath("u")}}}
		describeTrial(p, &c.trial, s, s)
		p.setRisk(&c.trial, nil)
		if p.Risk != c.risk || !strings.Contains(fmt.Sprint(p.Warnings), c.warning) {
			t.Errorf("want %q: risk %q, warnings %q", c.warning, p.Risk, p.Warnings)
		}
	}
}

func TestATrialNeverLowersTheRisk(t *testing.T) {
	p := &Plan{Plan: model.Plan{Risk: model.MayLoseData}}
	p.setRisk(&whatif.Difference{}, nil)
	if p.Risk != model.MayLoseData {
		t.Errorf("the risk is %q", p.Risk)
	}
}
