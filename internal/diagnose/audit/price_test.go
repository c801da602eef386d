package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

func TestEveryHarmHasAPrice(t *testing.T) {
	t0, offsets := model.TP("t", 0), model.TP(model.GroupMetadataTopic, 0)
	before := state.ClusterOf(healthy().Snapshot).View()
	of := func(d whatif.Difference) harm { return harmOf(&d, before) }
	losing := func(loss whatif.Loss) harm { return of(whatif.Difference{Losses: []whatif.Loss{loss}}) }
	unproven := state.Assumption{Setting: model.UncleanSetting, Value: "false", Missing: &state.MissingFacts{}}
	for _, row := range []struct {
		harm  harm
		level model.Harm
		price string
	}{
		{of(whatif.Difference{Erased: []string{offsets.Topic}}), model.LosesOffsets, "__consumer_offsets will be deleted"},
		{losing(whatif.Loss{TopicPartition: offsets}), model.LosesOffsets, rules.IfDamaged(offsets.Topic)},
		{losing(whatif.Loss{TopicPartition: t0, All: true}), model.LosesAll, "all records in t-0 will be lost"},
		{losing(whatif.Loss{TopicPartition: t0}), model.LosesRecords, "the newest records in t-0 will be lost"},
		{harm{lossesUnlessAssumed: []whatif.Loss{{TopicPartition: t0}}, assumption: unproven}, model.LosesRecords, "records from t-0 will be lost unless"},
		{of(whatif.Difference{Rejecting: []whatif.RejectingReplica{{Replica: model.Replica{TopicPartition: t0}}}}), model.HarmsWrites, "will reject the controller's requests for t-0"},
		{of(whatif.Difference{Refusing: []model.TopicPartition{t0}}), model.HarmsWrites, "acks=all writes to t-0 will then be rejected"},
		{of(whatif.Difference{Unsure: []whatif.Shrunk{{TopicPartition: t0, InSync: 1}}}), model.HarmsWrites, "t-0 will then have only one in-sync replica"},
	} {
		var r model.Remedy
		row.harm.describeIn(&r, nil)
		if r.Harm != row.level || !strings.Contains(r.Price, row.price) {
			t.Errorf("harm %d: %q, want %d: %q", r.Harm, r.Price, row.level, row.price)
		}
	}
}

func TestAnEmptyBrokerMayLoseOnlyItsOwnRecordsAndMustSaySo(t *testing.T) {
	start := firstPlan(t, rules.OfflinePartition, inOrder((*cluster).withoutBroker3, placedOn("3,1", model.NoLeader, "3")))
	if start.Else == nil {
		t.Fatalf("there is no case for a lost disk: %s", start.Words())
	}
	for name, row := range map[string]struct {
		topic    string
		on       []int32
		needless bool
	}{
		"the loss that the plan names":       {"t", []int32{3}, false},
		"another broker has the records":     {"t", []int32{2, 3}, true},
		"a loss that the plan does not name": {"u", []int32{3}, true},
	} {
		h := harm{losses: []whatif.Loss{{TopicPartition: model.TP(row.topic, 0), All: true, On: row.on}}}
		if err := h.checkAvoidableLoss(*start.Else); (err != nil) != row.needless {
			t.Errorf("%s: %v", name, err)
		}
	}
}
