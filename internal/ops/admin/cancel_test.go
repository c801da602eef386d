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

// halfDeletedSnapshots returns three views of halfDeletedT after somebody has removed its deletion request.
// ZooKeeper then can't show whether the live brokers have deleted their logs. Only they can.
func halfDeletedSnapshots() (notQueried, logsIntact, logsGone *state.Snapshot) {
	tree := testCluster(halfDeletedT)
	withLogs := func(logs ...state.Log) *state.Snapshot {
		return withBrokerAnswers(tree, func(answers *state.BrokerAnswers) {
			for _, broker := range answers.Brokers {
				broker.Logs["t"] = logs
			}
		})
	}
	notQueried = withUncleanElection(tree.Snapshot(), "false")
	logsIntact = withUncleanElection(withLogs(state.Log{Partition: 0}, state.Log{Partition: 1}), "false")
	logsGone = withUncleanElection(withLogs(), "false")
	return notQueried, logsIntact, logsGone
}

// A new controller would elect broker 2. That loses records if broker 2 has deleted its logs.
func TestBrokerLogsDecidePlansForHalfDeletedTopic(t *testing.T) {
	notQueried, logsIntact, logsGone := halfDeletedSnapshots()
	tests := []struct {
		name     string
		snap     *state.Snapshot
		wantRisk model.Risk
	}{
		{"brokers were not queried", notQueried, model.MayLoseData},
		{"brokers still have the logs", logsIntact, model.NoDataLoss},
		{"logs are gone", logsGone, model.MayLoseData},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			failover := mustPrepare(t, tt.snap, planControllerMove)

			checkRisk(t, failover.Risk, tt.wantRisk)
		})
	}
}

// Cancelling a deletion rewrites the ISR, which could push out replicas that have all records. So without a
// deletion request, kstate needs proof that their logs are gone.
func TestCancellationIsRefusedWithoutSignOfDeletion(t *testing.T) {
	notQueried, logsIntact, _ := halfDeletedSnapshots()
	tests := []struct {
		name string
		snap *state.Snapshot
	}{
		{"brokers were not queried", notQueried},
		{"brokers still have the logs", logsIntact},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.snap, planCancelDeletion("t"))

			checkContains(t, "refusal", plan.Refused(), "there is no request to delete t")
			if makesBroker3ISROfT1(plan) {
				t.Errorf("the plan rewrites the ISR of t-1, want it left alone:\n%v", plan.Text(0))
			}
		})
	}
}

// Broker 3 was down, so it alone still has the records of t-1.
func TestCancellationRepairsISRIfLogsAreGone(t *testing.T) {
	_, _, logsGone := halfDeletedSnapshots()

	plan := mustPrepare(t, logsGone, planCancelDeletion("t"))

	if why := plan.Refused(); why != "" {
		t.Errorf("the plan is refused: %s", why)
	}
	if !makesBroker3ISROfT1(plan) {
		t.Errorf("the plan doesn't make broker 3 the ISR of t-1:\n%v", plan.Text(0))
	}
}

func makesBroker3ISROfT1(plan *model.Plan) bool {
	return slices.ContainsFunc(plan.Writes, func(w model.PlannedWrite) bool {
		return w.Op.Path == stateOfT1 && strings.Contains(string(w.Op.Data), `"isr":[3]`)
	})
}

func TestCancellationWarnsIfSeveralReplicasAreDown(t *testing.T) {
	const (
		recentRecordsAreGone = "records that were written to t after the surviving broker went down are gone"
		survivorIsUncertain  = "any of brokers 2 and 3 may have deleted its logs for t"
	)
	warningsFor := func(t *testing.T, tree *state.File) string {
		plan := mustPrepare(t, withUncleanElection(tree.Snapshot(), "false"), planCancelDeletion("t"))
		return joinLines(plan.Warnings)
	}

	t.Run("broker 3 is down", func(t *testing.T) {
		warnings := warningsFor(t, testCluster(halfDeletedT, markedForDeletion("t")))

		checkContains(t, "warnings", warnings, recentRecordsAreGone)
		checkOmits(t, "warnings", warnings, survivorIsUncertain)
	})

	t.Run("brokers 2 and 3 are down", func(t *testing.T) {
		warnings := warningsFor(t, testCluster(halfDeletedT, markedForDeletion("t"), brokerDown(2)))

		checkContains(t, "warnings", warnings, recentRecordsAreGone, survivorIsUncertain)
	})
}
