package whatif

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests check that the preview of an election warns of records that could be lost.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.
// withResponses adds log end offsets: 10 on broker 1 and 20 on broker 2.

// Whatever the operator asks for, the controller's own unclean election is about to pick broker 1.
func TestPreviewReportsLossOfPendingElection(t *testing.T) {
	snap := withSetting(smallCluster(leaderless, withISR(3)), model.UncleanSetting, "true")
	cluster := state.ClusterOf(withResponses(snap))
	elections := []Election{{Partition: t0}}

	AddPendingElections(elections, cluster)
	AddBrokerDetails(elections, cluster, model.PreferredStrategy)

	pending := elections[0].Pending
	if pending == nil || pending.Lost == nil {
		t.Fatalf("got %+v, want a pending election with a known loss", pending)
	}
	if pending.Leader != 1 {
		t.Errorf("got leader %d, want 1", pending.Leader)
	}
	if !pending.LosesRecords {
		t.Error("LosesRecords is false, want true")
	}
	if *pending.Lost != 10 {
		t.Errorf("got %d lost records, want 10", *pending.Lost)
	}
}

// If the new leader hasn't reported its log, the loss is unknown. It must not be reported as zero.
func TestPreviewStatesNoLossWithoutLeadersLog(t *testing.T) {
	snap := withResponses(smallCluster(leaderless, withISR(3)), broker2IsSilent, func(b *state.BrokerAnswer) { b.Logs = nil })
	elections := []Election{{Partition: t0, Leader: new(int32(2)), Unclean: true}}

	AddBrokerDetails(elections, state.ClusterOf(snap), model.OfflineStrategy)

	if lost := elections[0].Lost; lost != nil {
		t.Errorf("got %d lost records, want an unknown number", *lost)
	}
}

// The snapshot doesn't show whether unclean elections are enabled by default.
func TestPreviewReportsLossThatDependsOnUnknownSetting(t *testing.T) {
	snap := smallCluster(leaderless, withISR(3))

	risks := RiskyAssumptions([]Election{{Partition: t0}}, snap, state.ClusterOf(snap))

	if len(risks) != 1 {
		t.Fatalf("got the assumptions %+v, want one", risks)
	}
	if got := risks[0].Assumption.Setting; got != model.UncleanSetting {
		t.Errorf("got an assumption about %s, want one about %s", got, model.UncleanSetting)
	}
	if got := risks[0].Lost; len(got) != 1 {
		t.Errorf("got losses in %v, want one in t-0", got)
	}
}

func TestPreviewElectsNoReplicaInFailedDirectory(t *testing.T) {
	snap := withResponses(smallCluster(leaderless, withISR(2)), broker2HasFailedDir)
	elections := []Election{{Partition: t0, Leader: new(int32(2))}}

	AddBrokerDetails(elections, state.ClusterOf(snap), model.OfflineStrategy)

	if leader := elections[0].Leader; leader != nil {
		t.Errorf("got leader %d, want none", *leader)
	}
}
