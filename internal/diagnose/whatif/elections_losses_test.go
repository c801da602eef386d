package whatif

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestAPreviewNamesTheLossOfAPendingElection(t *testing.T) {
	snap := withSetting(ledBy(model.NoLeader, "3"), model.UncleanSetting, "true")
	now := state.ClusterOf(answered(snap, func(*state.BrokerAnswer) {}))
	elections := []Election{{Partition: onlyPartition}}
	AddPendingElections(elections, now)
	AddBrokerDetails(elections, now, model.PreferredStrategy)
	if p := elections[0].Pending; p == nil || p.Leader != 1 || !p.LosesRecords || p.Lost == nil || *p.Lost != 10 {
		t.Errorf("%+v", p)
	}
}

func TestAPreviewNamesTheLossThatAnUnknownSettingDecides(t *testing.T) {
	snap := ledBy(model.NoLeader, "3")
	list := RiskyAssumptions([]Election{{Partition: onlyPartition}}, snap, state.ClusterOf(snap))
	if len(list) != 1 || list[0].Assumption.Setting != model.UncleanSetting || len(list[0].Lost) != 1 {
		t.Errorf("%+v", list)
	}
}

func TestAPreviewElectsNoReplicaInAFailedDirectory(t *testing.T) {
	elections := []Election{{Partition: onlyPartition, Leader: new(int32(2))}}
	AddBrokerDetails(elections, state.ClusterOf(answered(ledBy(model.NoLeader, "2"), failDir)), model.OfflineStrategy)
	if leader := elections[0].Leader; leader != nil {
		t.Errorf("broker %d is elected", *leader)
	}
}
