package admin

import (
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests cover the risks and warnings of plans that start a new controller. They use testCluster
// (see cluster_test.go), in which only t-0 isn't led by its preferred replica.

func TestFailoverMayLoseDataIfPartitionHasNoState(t *testing.T) {
	tree := testCluster(znodes{stateOfT0: absent})

	plan := mustPrepare(t, tree.Snapshot(), planControllerMove)

	checkRisk(t, plan.Risk, command.MayLoseData)
}

// A topic without any state znodes may have been removed by hand and created again.
func TestFailoverMayLoseDataOfRecreatedTopic(t *testing.T) {
	tree := testCluster(znodes{stateOfT0: absent, stateOfT1: absent})

	plan := mustPrepare(t, withUncleanElection(tree.Snapshot(), "false"), planControllerMove)

	checkRisk(t, plan.Risk, command.MayLoseData)
	if len(plan.Warnings) == 0 {
		t.Fatal("got no warnings, want one about the recreated topic")
	}
	checkContains(t, "first warning", plan.WarningTexts()[0], "if t was removed by hand and recreated")
}

// Whether or not the deletion can finish, the next controller tells the brokers to delete their logs.
func TestFailoverWarnsOfPendingDeletion(t *testing.T) {
	snapshots := map[string]*state.Snapshot{
		"brokers were not queried": testCluster(markedForDeletion("t")).Snapshot(),
		"one broker is silent":     withBrokerAnswers(testCluster(markedForDeletion("t")), silentBrokers(3)),
		"all brokers are silent":   withBrokerAnswers(testCluster(markedForDeletion("t")), silentBrokers(1, 2, 3)),
	}
	for name, snap := range snapshots {
		t.Run(name, func(t *testing.T) {
			plan := mustPrepare(t, snap, planControllerMove)

			checkRisk(t, plan.Risk, command.MayLoseData)
			checkContains(t, "warnings", joinLines(plan.WarningTexts()), "deletion")
		})
	}
}

func TestFailoverWarnsOfLeaderBalancer(t *testing.T) {
	tests := []struct {
		name          string
		autoRebalance string // the value of auto.leader.rebalance.enable, if it is known
		want          string
	}{
		{"unknown", "", "the balancer will move up to 1 leader to the preferred replicas, unless auto.leader.rebalance.enable is false"},
		{"enabled", "true", "the balancer will move up to 1 leader to the preferred replicas\n"},
		{"disabled", "false", "The failover won't change any leaders"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := testCluster().Snapshot()
			if tt.autoRebalance != "" {
				snap = withOverride(snap, config.AutoRebalance, tt.autoRebalance)
			}

			plan := mustPrepare(t, snap, planControllerMove)

			checkContains(t, "outcome and warnings", plan.Outcome+joinLines(plan.WarningTexts())+"\n", tt.want)
		})
	}
}

func TestFailoverWarnsIfOnlyOneBrokerIsUp(t *testing.T) {
	tests := []struct {
		name        string
		cluster     znodes
		wantWarning bool
	}{
		{"one broker", znodes{"/brokers/ids/2": absent, "/brokers/ids/3": absent}, true},
		{"two brokers", znodes{"/brokers/ids/3": absent}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, testCluster(tt.cluster).Snapshot(), planControllerMove)

			got := strings.Contains(joinLines(plan.WarningTexts()), "the same controller may take over again")
			if got != tt.wantWarning {
				t.Errorf("warns that the same controller may return: got %v, want %v; warnings: %q",
					got, tt.wantWarning, plan.WarningTexts())
			}
		})
	}
}

// idleEngine is enough of an Engine to plan a takeover.
type idleEngine struct{ Engine }

func (idleEngine) ID() int32                                        { return 1000 }
func (idleEngine) Settings() *config.Broker                         { return nil }
func (idleEngine) Fixes() engine.Fixes                              { return engine.Fixes{} }
func (idleEngine) Terms() (notes, warnings []string, refusal error) { return nil, nil, nil }

// ACLs that admit only the brokers are normal. The simulated takeover must not report them as a problem.
func TestTakeoverDoesNotWarnOfBrokersOwnACLs(t *testing.T) {
	snap := testCluster().Snapshot()
	for _, path := range []string{znode.ControllerPath, znode.DeleteTopicsPath} {
		snap.SetACL(path, []state.ACL{
			{Scheme: "sasl", ID: "kafka", Perms: "cdrwa"},
			{Scheme: "world", ID: "anyone", Perms: "r"},
		})
	}
	admin := newOfflineAdmin(t, snap)
	admin.Engine = idleEngine{}

	operation, err := admin.TakeOver()
	if err != nil {
		t.Fatal(err)
	}

	plan := operation.Plan()
	checkRisk(t, plan.Risk, command.NoDataLoss)
	checkOmits(t, "warnings", joinLines(plan.WarningTexts()), "sasl:kafka")
}
