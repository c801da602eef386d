package rules

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The plan's own price stands for all its losses, so it has to name those of the unclean elections too.
func TestThePriceOfARetirementNamesEveryLoss(t *testing.T) {
	alone, behind, empty := model.TP("alone", 0), model.TP("behind", 0), model.TP("empty", 0)
	partition := func(leadership *model.LeaderIsrAndControllerEpoch, replicas ...int32) *model.Partition {
		return &model.Partition{Assignment: &model.ReplicaAssignment{Replicas: replicas}, Leadership: leadership}
	}
	r := &retirement{gone: []int32{9}}
	r.add(empty, partition(nil, 9), false, 3)
	if plan := r.dataLossWarning(); plan.sideEffects != "" || plan.harm != model.Harmless {
		t.Errorf("a partition that never had a record costs %q", plan.sideEffects)
	}

	r.add(alone, partition(&model.LeaderIsrAndControllerEpoch{}, 9), false, 3)
	plan := r.dataLossWarning()
	if plan.sideEffects != "all records in alone-0 will be lost" || plan.harm != model.LosesAll || !slices.Contains(plan.loses, alone) {
		t.Errorf("an only replica costs %q, harm %d, and loses %v", plan.sideEffects, plan.harm, plan.loses)
	}

	r.add(behind, partition(&model.LeaderIsrAndControllerEpoch{}, 9, 1), true, 3)
	if plan = r.dataLossWarning(); plan.sideEffects != "all records in alone-0 will be lost; the newest records in behind-0 will be lost" {
		t.Errorf("with an unclean election, it costs %q", plan.sideEffects)
	}
}

// A retirement edits znodes, which a paste does not show and a KRaft controller ignores.
func TestNoBrokerIsRetiredInAPasteOrUnderKRaft(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*state.Cluster)
		want   []int32
	}{
		"ZooKeeper mode": {change: func(*state.Cluster) {}, want: []int32{2}},
		"a paste": {change: func(s *state.Cluster) {
			pasted := s.Config()
			pasted.Paste = state.Paste{Tool: "kcat -L", Brokers: true, Partitions: true}
			s.SetConfig(pasted)
		}},
		"dual write": {change: func(s *state.Cluster) {
			s.Apply(model.Znode{Path: model.ControllerPath, Data: model.EncodeController(2, 3000, 1, 5)})
			s.SetDualWrite(true)
		}},
	} {
		s := withOnlyReplicaOn2("")
		s.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)),
			Data: []byte(`{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[2]}`)})
		row.change(s)
		if have := OfCluster(s).brokersToRetire(); !slices.Equal(have, row.want) {
			t.Errorf("%s: %v can be retired, want %v", name, have, row.want)
		}
	}
}
