package rules

import (
	"slices"
	"testing"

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
	if plan := r.priceOfEmptied(); plan.price != "" || plan.harm != model.Harmless {
		t.Errorf("a partition that never had a record costs %q", plan.price)
	}

	r.add(alone, partition(&model.LeaderIsrAndControllerEpoch{}, 9), false, 3)
	plan := r.priceOfEmptied()
	if plan.price != "all records of alone-0 are lost" || plan.harm != model.LosesAll || !slices.Contains(plan.loses, alone) {
		t.Errorf("an only replica costs %q, harm %d, and loses %v", plan.price, plan.harm, plan.loses)
	}

	r.add(behind, partition(&model.LeaderIsrAndControllerEpoch{}, 9, 1), true, 3)
	if plan = r.priceOfEmptied(); plan.price != "all records of alone-0 are lost; the newest records of behind-0 are lost" {
		t.Errorf("with an unclean election, it costs %q", plan.price)
	}
}
