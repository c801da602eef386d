package admin

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

func planOfDrop(t *testing.T, snap *state.Snapshot, held model.HeldRequest, c model.DropStep) *model.Plan {
	f := &model.Frame{Controller: model.ControllerStatus{ID: 1000, Self: true}, Request: &held, View: &model.View{}}
	return PlanDrop(t.Context(), f, c, snap, decodeSnapshot(t.Context(), snap).cluster)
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

func TestDropAsksForYOnlyIfContinuingDeletesTheSame(t *testing.T) {
	const moving = `{"partitions":{"0":[3,1]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAw","adding_replicas":{"0":[1]},"removing_replicas":{},"version":3}`
	cluster := func(changes ...string) *state.Snapshot { return withUnclean(world(changes...).Snapshot(), "false") }
	memory := func(changes ...string) *model.View {
		return decodeSnapshot(t.Context(), cluster(changes...)).cluster.View()
	}
	marked := memory().Thaw()
	marked.QueueTopicDeletion("u")
	queued := marked.Freeze()
	marked.MarkIneligible("u", model.ReplicaDeletionFailed)
	ineligible := marked.Freeze()
	move := func(topic string) *model.QueuedEvent {
		targets := []model.ReassignmentTarget{{TopicPartition: model.TP(topic, 0), Target: []int32{1}}}
		return &model.QueuedEvent{Event: &model.ApiPartitionReassignment{Request: &model.AlterPartitionReassignments{Partitions: targets}}}
	}
	waiting := []model.QueuedEvent{{Seq: 2, Event: &model.TopicDeletion{}}}
	current := &model.QueuedEvent{Seq: 1, Event: &model.TopicDeletion{}}
	for name, c := range map[string]struct {
		frame  model.Frame
		znodes []string
		asks   string
	}{
		"it waits for the pause":      {frame: model.Frame{View: memory(), Event: current, Queue: waiting}, asks: "y"},
		"the held event has read it":  {frame: model.Frame{View: queued, Event: current}, asks: "y"},
		"behind another topic's move": {frame: model.Frame{View: memory(), Event: move("t"), Queue: waiting}, asks: "y"},

		"no event will read it": {frame: model.Frame{View: memory(), Event: current}, asks: "abandon"},
		"it is ineligible":      {frame: model.Frame{View: ineligible, Queue: waiting}, asks: "abandon"},
		"a replica is offline":  {frame: model.Frame{View: memory("/brokers/ids/3", absent), Queue: waiting}, asks: "abandon"},
		"it is being moved":     {frame: model.Frame{View: memory("/brokers/topics/u", moving), Queue: waiting}, asks: "abandon"},
		"behind its own move":   {frame: model.Frame{View: memory(), Event: move("u"), Queue: waiting}, asks: "abandon"},
		"behind a move by znode": {
			frame: model.Frame{View: memory(), Event: &model.QueuedEvent{Event: &model.ZkPartitionReassignment{}}, Queue: waiting}, asks: "abandon"},
		"the drop deletes another topic too": {
			frame: model.Frame{View: queued, Event: current}, znodes: []string{"/admin/delete_topics/t", ""}, asks: "abandon"},
	} {
		snap := cluster(append(c.znodes, "/admin/delete_topics/u", "")...)
		c.frame.Controller = model.ControllerStatus{ID: 1000, Self: true}
		c.frame.Request = &model.HeldRequest{What: "the election"}
		p := PlanDrop(t.Context(), &c.frame, model.DropStep{Abandon: true}, snap, decodeSnapshot(t.Context(), snap).cluster)
		want := "This can cause data loss."
		if c.asks == "y" {
			want = "A pending request will delete u whether you abandon or continue."
		}
		if p.Asks() != c.asks || p.RiskText() != want || p.Risk != model.MayLoseData {
			t.Errorf("%s: it asks for %q, and says %q: %+v", name, p.Asks(), p.RiskText(), p)
		}
	}
}
