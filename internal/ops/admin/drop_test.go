package admin

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

func planOfDrop(t *testing.T, snap *state.Snapshot, held model.HeldRequest, c model.DropStep) *model.Plan {
	f := &model.Frame{Controller: model.ControllerStatus{ID: 1000, Self: true}, Request: &held}
	return PlanDrop(t.Context(), f, c, snap, decoded(t.Context(), snap).cluster)
}

func TestAnAbandonedDeletionIsTestedWithItsLogs(t *testing.T) {
	const begun = `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":5,"isr":[2]}`
	snap := withUnclean(world("/admin/delete_topics/t", "", stateOfT0, begun, "/brokers/topics/t/partitions/1/state", begun).Snapshot(), "false")
	held := model.HeldRequest{What: "the deletion of t", Withdrawal: model.Withdrawal{Deletions: []string{"t"}, Leaders: []model.FormerLeader{
		{TopicPartition: model.TP("t", 0), Leader: 2, ISR: []int32{1, 2}},
		{TopicPartition: model.TP("t", 1), Leader: 2, ISR: []int32{2, 3}},
	}}}
	if p := planOfDrop(t, snap, held, model.DropStep{Abandon: true}); p.Risk != model.NoDataLoss || p.Warnings != nil || p.Expect != nil {
		t.Errorf("abandoned: %+v", p)
	}
	if p := planOfDrop(t, snap, held, model.DropStep{}); p.Risk == model.NoDataLoss {
		t.Errorf("only dropped, so the deletion goes on: %+v", p)
	}
}

func TestADropWarnsOfTheBalancerUnlessItCanBeStopped(t *testing.T) {
	snap := world().Snapshot().With(new(config.Broker).With(config.OverrideSource, config.AutoRebalance, "true"))
	for _, stoppable := range []bool{false, true} {
		held := model.HeldRequest{What: "the election", Withdrawal: model.Withdrawal{StopBalancer: stoppable}}
		p := planOfDrop(t, snap, held, model.DropStep{Abandon: true})
		if slices.Contains(p.Warnings, balancerWarning(1)) == stoppable {
			t.Errorf("if it can be stopped (%t), the warnings are %q", stoppable, p.Warnings)
		}
	}
}
