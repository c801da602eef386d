package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
)

// These tests check how the harm that a simulation finds becomes a remedy's warning, which is stored
// in Remedy.SideEffects, and when such harm disqualifies the plan.

// harmInHealthyCluster returns the harm among the effects that a simulation found in healthyCluster.
func harmInHealthyCluster(effects whatif.Difference) harm {
	before := state.ClusterOf(healthyCluster().Snapshot).View()
	return harmOf(&effects, before)
}

func deletionOf(topic string) harm {
	return harmInHealthyCluster(whatif.Difference{Erased: []string{topic}})
}

func lossOfNewestRecords(tp model.TopicPartition) harm {
	return harmInHealthyCluster(whatif.Difference{Losses: []whatif.Loss{{TopicPartition: tp}}})
}

func lossOfAllRecords(tp model.TopicPartition) harm {
	return harmInHealthyCluster(whatif.Difference{Losses: []whatif.Loss{{TopicPartition: tp, All: true}}})
}

func controllerRequestsRejected(tp model.TopicPartition) harm {
	replica := whatif.RejectingReplica{Replica: model.Replica{TopicPartition: tp}}
	return harmInHealthyCluster(whatif.Difference{Rejecting: []whatif.RejectingReplica{replica}})
}

func belowMinISR(tp model.TopicPartition) harm {
	return harmInHealthyCluster(whatif.Difference{Refusing: []model.TopicPartition{tp}})
}

func shrinkWithUnknownMinISR(tp model.TopicPartition, newSize int) harm {
	return harmInHealthyCluster(whatif.Difference{Unsure: []whatif.Shrunk{{TopicPartition: tp, InSync: newSize}}})
}

func TestEveryHarmHasWarning(t *testing.T) {
	t0 := model.TP("t", 0)
	offsets := model.TP(model.GroupMetadataTopic, 0)
	uncleanIsOff := state.Assumption{Setting: model.UncleanSetting, Value: "false", Missing: &state.MissingFacts{}}

	tests := []struct {
		name        string
		harm        harm
		wantLevel   finding.Harm
		wantWarning string
	}{
		{
			name:        "offsets topic is deleted",
			harm:        deletionOf(offsets.Topic),
			wantLevel:   finding.LosesOffsets,
			wantWarning: "__consumer_offsets will be deleted",
		},
		{
			name:        "offsets topic loses records",
			harm:        lossOfNewestRecords(offsets),
			wantLevel:   finding.LosesOffsets,
			wantWarning: rules.EffectOfLostRecords(offsets.Topic),
		},
		{
			name:        "partition loses all records",
			harm:        lossOfAllRecords(t0),
			wantLevel:   finding.LosesAll,
			wantWarning: "all records in t-0 will be lost",
		},
		{
			name:        "partition loses its newest records",
			harm:        lossOfNewestRecords(t0),
			wantLevel:   finding.LosesRecords,
			wantWarning: "the newest records in t-0 will be lost",
		},
		{
			name: "loss depends on an unknown config",
			harm: harm{
				lossesUnlessAssumed: []whatif.Loss{{TopicPartition: t0}},
				assumption:          uncleanIsOff,
			},
			wantLevel:   finding.LosesRecords,
			wantWarning: "records from t-0 will be lost unless",
		},
		{
			name:        "broker rejects the controller's requests",
			harm:        controllerRequestsRejected(t0),
			wantLevel:   finding.HarmsWrites,
			wantWarning: "will reject the controller's requests for t-0",
		},
		{
			name:        "partition falls below min ISR",
			harm:        belowMinISR(t0),
			wantLevel:   finding.HarmsWrites,
			wantWarning: "acks=all writes to t-0 will then be rejected",
		},
		{
			name:        "ISR shrinks to one with an unknown min ISR",
			harm:        shrinkWithUnknownMinISR(t0, 1),
			wantLevel:   finding.HarmsWrites,
			wantWarning: "t-0 will then have only one in-sync replica",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var remedy finding.Remedy
			var intendedLosses []model.TopicPartition // none
			tt.harm.describeIn(&remedy, intendedLosses)

			wantEqual(t, "Harm", remedy.Harm, tt.wantLevel)
			wantContains(t, remedy.SideEffects.String(), tt.wantWarning)
		})
	}
}

func TestISRThatShrinksToTwoIsHarmless(t *testing.T) {
	h := shrinkWithUnknownMinISR(model.TP("t", 0), 2)

	if got := h.singleInSync; got != nil {
		t.Errorf("got %v with a single in-sync replica, want none", got)
	}
}

// A plan that starts broker 3 with an empty disk may lose only records that were on that disk alone,
// and only for the partitions that the plan names.
func TestStartingEmptyBrokerMayLoseOnlyUnrecoverableRecords(t *testing.T) {
	broker3LastInSync := allOf(withBroker3Down, withTopic("t", replicas(3, 1), noLeader, isr(3)))
	plan := firstPlan(t, rules.OfflinePartition, broker3LastInSync)
	ifDiskIsLost := plan.Else // the alternative, which starts broker 3 empty and names the loss of t-0
	if ifDiskIsLost == nil {
		t.Fatalf("got no branch for a lost disk in: %s", plan.Sentence())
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

// This loss would disqualify a plan that starts broker 3 empty, because broker 2 has the records. It
// doesn't disqualify one that starts broker 3 with its data.
func TestHarmIsAvoidableOnlyIfThePlanStartsAnEmptyBroker(t *testing.T) {
	ordinaryStart := planToStartBroker3(t, rules.StartBroker)
	h := harm{losses: []whatif.Loss{{TopicPartition: model.TP("t", 0), All: true, On: []int32{2}}}}

	if err := h.checkAvoidableLoss(ordinaryStart); err != nil {
		t.Errorf("got %v, want no error", err)
	}
}
