package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests cover plans for a topic whose deletion has stopped halfway. They use topic t of
// testCluster (see cluster_test.go), whose partitions have the replicas 1,2 and 2,3.

// halfDeletedT is topic t after a deletion that got stuck because broker 3 is down: the controller has
// taken both partitions offline, with broker 2 as the last member of their ISRs.
var halfDeletedT = znodes{
	"/brokers/ids/3": absent,
	stateOfT0:        partitionState(model.NoLeader, "2"),
	stateOfT1:        partitionState(model.NoLeader, "2"),
}

// If the deletion's marker is gone, only the live brokers' logs show whether records were deleted. If
// they were, a failover would elect an empty replica, and only broker 3 still has the records of t-1.
func TestBrokerLogsDecidePlansForHalfDeletedTopic(t *testing.T) {
	tree := testCluster(halfDeletedT)
	withLogs := func(logs ...state.Log) *state.Snapshot {
		return withBrokerAnswers(tree, func(answers *state.BrokerAnswers) {
			for _, broker := range answers.Brokers {
				broker.Logs["t"] = logs
			}
		})
	}
	tests := []struct {
		name             string
		snap             *state.Snapshot
		wantFailoverRisk model.Risk
		wantISRRepair    bool // the cancellation makes broker 3 the ISR of t-1; otherwise it is refused
	}{
		{
			name:             "brokers were not queried",
			snap:             tree.Snapshot(),
			wantFailoverRisk: model.MayLoseData,
		},
		{
			name:             "brokers still have the logs",
			snap:             withLogs(state.Log{Partition: 0}, state.Log{Partition: 1}),
			wantFailoverRisk: model.NoDataLoss,
		},
		{
			name:             "logs are gone",
			snap:             withLogs(),
			wantFailoverRisk: model.MayLoseData,
			wantISRRepair:    true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := withUncleanElection(tt.snap, "false")

			failover := mustPrepare(t, snap, planControllerMove)
			if failover.Risk != tt.wantFailoverRisk {
				t.Errorf("failover: got the risk %q, want %q", failover.Risk, tt.wantFailoverRisk)
			}

			cancellation := mustPrepare(t, snap, planCancelDeletion("t"))
			checkRefused(t, cancellation.Refused(), !tt.wantISRRepair)
			repairsISR := slices.ContainsFunc(cancellation.Writes, func(w model.PlannedWrite) bool {
				return w.Op.Path == stateOfT1 && strings.Contains(string(w.Op.Data), `"isr":[3]`)
			})
			if repairsISR != tt.wantISRRepair {
				t.Errorf("cancellation repairs the ISR = %t, want %t:\n%v", repairsISR, tt.wantISRRepair, cancellation.Text(0))
			}
		})
	}
}

func TestCancellationWarnsIfSeveralReplicasAreDown(t *testing.T) {
	tests := []struct {
		name      string
		tree      *state.File
		wantDoubt bool // about which broker still has its logs
	}{
		{"broker 3 is down", testCluster(halfDeletedT, markedForDeletion("t")), false},
		{"brokers 2 and 3 are down", testCluster(halfDeletedT, markedForDeletion("t"), brokerDown(2)), true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, withUncleanElection(tt.tree.Snapshot(), "false"), planCancelDeletion("t"))

			warnings := joinLines(plan.Warnings)
			checkContains(t, "warnings", warnings, "after the surviving broker went down are gone")
			checkMentions(t, "warnings", warnings, "any of brokers 2 and 3 may have deleted its logs for t", tt.wantDoubt)
		})
	}
}
