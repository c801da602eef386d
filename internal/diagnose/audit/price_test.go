package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// These tests check how the harm that a simulation finds becomes a remedy's warning, which is stored
// in Remedy.Price, and when such harm disqualifies the plan.

func TestEveryHarmHasWarning(t *testing.T) {
	t0 := model.TP("t", 0)
	offsets := model.TP(model.GroupMetadataTopic, 0)
	before := state.ClusterOf(healthyCluster().Snapshot).View()
	harmFrom := func(diff whatif.Difference) harm { return harmOf(&diff, before) }
	uncleanIsOff := state.Assumption{Setting: model.UncleanSetting, Value: "false", Missing: &state.MissingFacts{}}
	rejecting := whatif.RejectingReplica{Replica: model.Replica{TopicPartition: t0}}

	tests := []struct {
		name      string
		harm      harm
		wantLevel model.Harm
		wantPrice string
	}{
		{
			name:      "offsets topic is deleted",
			harm:      harmFrom(whatif.Difference{Erased: []string{offsets.Topic}}),
			wantLevel: model.LosesOffsets,
			wantPrice: "__consumer_offsets will be deleted",
		},
		{
			name:      "offsets topic loses records",
			harm:      harmFrom(whatif.Difference{Losses: []whatif.Loss{{TopicPartition: offsets}}}),
			wantLevel: model.LosesOffsets,
			wantPrice: rules.IfDamaged(offsets.Topic),
		},
		{
			name:      "partition loses all records",
			harm:      harmFrom(whatif.Difference{Losses: []whatif.Loss{{TopicPartition: t0, All: true}}}),
			wantLevel: model.LosesAll,
			wantPrice: "all records in t-0 will be lost",
		},
		{
			name:      "partition loses its newest records",
			harm:      harmFrom(whatif.Difference{Losses: []whatif.Loss{{TopicPartition: t0}}}),
			wantLevel: model.LosesRecords,
			wantPrice: "the newest records in t-0 will be lost",
		},
		{
			name: "loss depends on an unknown config",
			harm: harm{
				lossesUnlessAssumed: []whatif.Loss{{TopicPartition: t0}},
				assumption:          uncleanIsOff,
			},
			wantLevel: model.LosesRecords,
			wantPrice: "records from t-0 will be lost unless",
		},
		{
			name:      "broker rejects the controller's requests",
			harm:      harmFrom(whatif.Difference{Rejecting: []whatif.RejectingReplica{rejecting}}),
			wantLevel: model.HarmsWrites,
			wantPrice: "will reject the controller's requests for t-0",
		},
		{
			name:      "partition falls below min ISR",
			harm:      harmFrom(whatif.Difference{Refusing: []model.TopicPartition{t0}}),
			wantLevel: model.HarmsWrites,
			wantPrice: "acks=all writes to t-0 will then be rejected",
		},
		{
			name:      "ISR shrinks to one with an unknown min ISR",
			harm:      harmFrom(whatif.Difference{Unsure: []whatif.Shrunk{{TopicPartition: t0, InSync: 1}}}),
			wantLevel: model.HarmsWrites,
			wantPrice: "t-0 will then have only one in-sync replica",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var remedy model.Remedy
			tt.harm.describeIn(&remedy, nil)

			wantEqual(t, "Harm", remedy.Harm, tt.wantLevel)
			wantContains(t, remedy.Price, tt.wantPrice)
		})
	}
}

func TestISRThatShrinksToTwoIsHarmless(t *testing.T) {
	before := state.ClusterOf(healthyCluster().Snapshot).View()
	diff := whatif.Difference{Unsure: []whatif.Shrunk{{TopicPartition: model.TP("t", 0), InSync: 2}}}

	if got := harmOf(&diff, before).singleInSync; got != nil {
		t.Errorf("got %v with a single in-sync replica, want none", got)
	}
}

// A plan that starts broker 3 with an empty disk may lose only records that were on that disk alone,
// and only for the partitions that the plan names.
func TestStartingEmptyBrokerMayLoseOnlyUnrecoverableRecords(t *testing.T) {
	broker3LastInSync := allOf(withBroker3Down, withTopic("t", replicas(3, 1), noLeader, isr(3)))
	plan := firstPlan(t, rules.OfflinePartition, broker3LastInSync)
	ifDiskIsLost := plan.Else
	if ifDiskIsLost == nil {
		t.Fatalf("got no branch for a lost disk in: %s", plan.Words())
	}

	tests := []struct {
		name         string
		topic        string
		storedOn     []int32
		wantRejected bool
	}{
		{name: "the plan names the loss", topic: "t", storedOn: []int32{3}},
		{name: "another broker has the records", topic: "t", storedOn: []int32{2, 3}, wantRejected: true},
		{name: "the plan doesn't name the loss", topic: "u", storedOn: []int32{3}, wantRejected: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := harm{losses: []whatif.Loss{{TopicPartition: model.TP(tt.topic, 0), All: true, On: tt.storedOn}}}

			if err := h.checkAvoidableLoss(*ifDiskIsLost); (err != nil) != tt.wantRejected {
				t.Errorf("got the error %v, want an error: %t", err, tt.wantRejected)
			}
		})
	}
}

func TestHarmIsAvoidableOnlyIfThePlanStartsAnEmptyBroker(t *testing.T) {
	ordinaryStart := planToStartBroker3(t, rules.StartBroker)
	h := harm{losses: []whatif.Loss{{TopicPartition: model.TP("t", 0), All: true, On: []int32{2}}}}

	if err := h.checkAvoidableLoss(ordinaryStart); err != nil {
		t.Errorf("got %v, want no error", err)
	}
}
