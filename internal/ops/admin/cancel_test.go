package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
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

// Once somebody has removed the deletion request of halfDeletedT, ZooKeeper can't show whether the live
// brokers have deleted their logs. These functions return the three things that kstate may then observe.
// In each, unclean elections are known to be disabled.

func halfDeletedNotQueried() *state.Snapshot {
	return withUncleanElection(testCluster(halfDeletedT).Snapshot(), "false")
}

func halfDeletedWithLogs() *state.Snapshot {
	return halfDeletedReporting([]state.Log{{Partition: 0}, {Partition: 1}})
}

func halfDeletedWithoutLogs() *state.Snapshot { return halfDeletedReporting(nil) }

// halfDeletedReporting returns a snapshot in which each live broker reports these logs of t.
func halfDeletedReporting(logs []state.Log) *state.Snapshot {
	snap := withBrokerAnswers(testCluster(halfDeletedT), func(answers *state.BrokerAnswers) {
		for _, broker := range answers.Brokers {
			broker.Logs["t"] = logs
		}
	})
	return withUncleanElection(snap, "false")
}

// A new controller would elect broker 2. That loses records if broker 2 has deleted its logs.
func TestBrokerLogsDecidePlansForHalfDeletedTopic(t *testing.T) {
	tests := []struct {
		name     string
		snap     *state.Snapshot
		wantRisk command.Risk
	}{
		{"brokers were not queried", halfDeletedNotQueried(), command.MayLoseData},
		{"brokers still have the logs", halfDeletedWithLogs(), command.NoDataLoss},
		{"logs are gone", halfDeletedWithoutLogs(), command.MayLoseData},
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
	tests := []struct {
		name string
		snap *state.Snapshot
	}{
		{"brokers were not queried", halfDeletedNotQueried()},
		{"brokers still have the logs", halfDeletedWithLogs()},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.snap, planCancelDeletion("t"))

			checkContains(t, "refusal", plan.Refused(), "there is no request to delete t")
			if setsISROfT1ToBroker3(plan) {
				t.Errorf("the plan rewrites the ISR of t-1, want it left alone:\n%v", fullText(plan))
			}
		})
	}
}

// Broker 3 was down, so it alone still has the records of t-1.
func TestCancellationRepairsISRIfLogsAreGone(t *testing.T) {
	plan := mustPrepare(t, halfDeletedWithoutLogs(), planCancelDeletion("t"))

	if why := plan.Refused(); why != "" {
		t.Errorf("the plan is refused: %s", why)
	}
	if !setsISROfT1ToBroker3(plan) {
		t.Errorf("the plan doesn't make broker 3 the ISR of t-1:\n%v", fullText(plan))
	}
}

func setsISROfT1ToBroker3(plan *command.Plan) bool {
	return slices.ContainsFunc(plan.Writes, func(w command.PlannedWrite) bool {
		return w.Op.Path == stateOfT1 && strings.Contains(string(w.Op.Data), `"isr":[3]`)
	})
}

func TestCancellationWarnsIfSeveralReplicasAreDown(t *testing.T) {
	const (
		recentRecordsAreGone = "records that were written to t after the surviving broker went down may be gone"
		survivorIsUncertain  = "any of brokers 2 and 3 may have deleted its logs for t"
	)
	warningsFor := func(t *testing.T, tree *state.File) string {
		plan := mustPrepare(t, withUncleanElection(tree.Snapshot(), "false"), planCancelDeletion("t"))
		return joinLines(plan.WarningTexts())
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

// Broker 2, the last in sync, may have deleted its log before it went down. It must not lead just by starting.
func TestCancellationEmptiesISRIfSeveralReplicasAreDown(t *testing.T) {
	tree := testCluster(halfDeletedT, markedForDeletion("t"), brokerDown(2))

	plan := mustPrepare(t, withUncleanElection(tree.Snapshot(), "false"), planCancelDeletion("t"))

	if !emptiesISR(plan, stateOfT1) {
		t.Errorf("the plan doesn't empty the ISR of t-1:\n%v", fullText(plan))
	}
}

// After a failover, only the order of the zxids suggests a deletion. Broker 3 is back, and may have the last copy of t-1.
func TestCancellationOfDoubtfulOutageEmptiesISR(t *testing.T) {
	outage := testCluster(brokerDown(2), znodes{
		stateOfT0: partitionState(model.NoLeader, "2"),
		stateOfT1: partitionState(model.NoLeader, "2"),
	})
	onlyBroker3HasRecords := func(answers *state.BrokerAnswers) {
		answers.Brokers[1].Logs = nil
		answers.Brokers[3].Logs["t"] = []state.Log{{Partition: 1, Bytes: 5}}
	}
	removeRequestByHand := func(snap *state.Snapshot) {
		snap.Znodes.Edit(znode.TopicsPath).Pzxid = testCzxid
		snap.Znodes.Edit(znode.DeleteTopicsPath).Pzxid = testCzxid + 1
		snap.Znodes.Edit(znode.ControllerPath).Czxid = testCzxid + 2
		snap.Znodes.Edit(znode.BrokerIDPath(3)).Czxid = testCzxid + 3
		snap.Brokers.Brokers[3].Epoch = testCzxid + 3
	}

	tests := []struct {
		name          string
		respond       func(*state.BrokerAnswers)
		wantT0Emptied bool
	}{
		{name: "only broker 3 shows records", respond: onlyBroker3HasRecords},
		{name: "no broker responds", respond: silentBrokers(1, 3), wantT0Emptied: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := withUncleanElection(withBrokerAnswers(outage, tt.respond), "false")
			checkContains(t, "refusal", mustPrepare(t, snap, planCancelDeletion("t")).Refused(), "there is no request to delete t")

			removeRequestByHand(snap)
			plan := mustPrepare(t, snap, planCancelDeletion("t"))

			checkRefused(t, plan.Refused(), false)
			if !emptiesISR(plan, stateOfT1) || emptiesISR(plan, stateOfT0) != tt.wantT0Emptied {
				t.Errorf("want an empty ISR for t-1, and for t-0 only if broker 1 may have records:\n%v", fullText(plan))
			}
		})
	}
}

func emptiesISR(plan *command.Plan, statePath string) bool {
	return slices.ContainsFunc(plan.Writes, func(w command.PlannedWrite) bool {
		return w.Op.Path == statePath && strings.Contains(string(w.Op.Data), `"isr":[]`)
	})
}

// Broker 3 is registered, but has not deleted its log of t-1, and would as soon as it recovers.
func TestCancellationIsRefusedWhileAHungBrokerHasTheLastCopy(t *testing.T) {
	offline := znodes{stateOfT0: partitionState(model.NoLeader, "2"), stateOfT1: partitionState(model.NoLeader, "2")}
	withoutLogs := func(answers *state.BrokerAnswers) {
		for _, broker := range answers.Brokers {
			broker.Logs = nil
		}
	}
	trees := map[string]*state.File{
		"the request stands":      testCluster(offline, markedForDeletion("t")),
		"the request was removed": testCluster(offline),
	}

	for name, tree := range trees {
		t.Run(name, func(t *testing.T) {
			snap := withUncleanElection(withBrokerAnswers(tree, withoutLogs, silentBrokers(3)), "false")

			plan := mustPrepare(t, snap, planCancelDeletion("t"))

			checkContains(t, "refusal", plan.Refused(), "may have the last copy")
			checkContains(t, "notes", strings.Join(plan.Notes, "\n"), "1. check that the logs for t-1 are on broker 3",
				"2. kill -9 broker 3", "4. cancel the deletion of t", "go on only if it succeeds", "5. start broker 3")
		})
	}

	t.Run("the brokers were not queried", func(t *testing.T) {
		snap := withUncleanElection(trees["the request stands"].Snapshot(), "false")

		plan := mustPrepare(t, snap, planCancelDeletion("t"))

		checkContains(t, "first warning", plan.WarningTexts()[0], "hung", "--ask-brokers")
	})
}
