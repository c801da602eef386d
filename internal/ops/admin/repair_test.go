package admin

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model/znode"
)

// A repair is a reassignment whose replicas kstate chooses, for example to replace a broker. In
// testCluster (see cluster_test.go), t-0 is on brokers 1,2, t-1 is on 2,3, and u-0 is on 3.

func TestRepairThatSkipsPartitionsIsOnlyPartlyDone(t *testing.T) {
	tests := []struct {
		name        string
		tree        *state.File
		dryRun      bool
		wantSkipped string
	}{
		{
			name:        "topic is being deleted",
			tree:        testCluster(markedForDeletion("t")),
			wantSkipped: "t-1",
		},
		{
			name:        "topic is malformed",
			tree:        testCluster(znodes{"/brokers/topics/v": "{"}),
			dryRun:      true,
			wantSkipped: "v",
		},
		{
			name:        "other partitions are already moving",
			tree:        testCluster(markedForDeletion("t"), u0MovingFrom3To1),
			wantSkipped: "t-1",
		},
		{
			name:        "other partitions are already moving, in a dry run",
			tree:        testCluster(markedForDeletion("t"), u0MovingFrom3To1),
			dryRun:      true,
			wantSkipped: "t-1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			op := prepareOperation(t, tt.tree, planRepair(placement.Goal{Replace: []int32{3}}))
			if tt.dryRun {
				op.options.DryRun = true
				op.options.Timeout = time.Minute
			}

			end, err := op.operation.Run(op.options)

			if err == nil {
				t.Error("got no error, want one")
			}
			if end == nil || end.Result != PartlyDone {
				t.Fatalf("got the end %+v, want Partly", end)
			}
			if want := "skipped: " + tt.wantSkipped + " can't be reassigned"; !strings.HasPrefix(end.Text, want) {
				t.Errorf("got %q, want the prefix %q", end.Text, want)
			}
		})
	}
}

func TestRepairAvoidsSilentBroker(t *testing.T) {
	tests := []struct{ silent, wantReplica int32 }{
		{silent: 1, wantReplica: 2},
		{silent: 2, wantReplica: 1},
	}
	for _, tt := range tests {
		admin := newOfflineAdmin(t, withBrokerAnswers(testCluster(), silentBrokers(tt.silent)))

		operation, err := admin.Repair(placement.Goal{Topic: "u", Replace: []int32{3}})
		if err != nil {
			t.Fatal(err)
		}

		checkContains(t, "writes", joinLines(writesOf(operation.plan)), fmt.Sprintf(`"replicas":[%d]`, tt.wantReplica))
	}
}

func TestRepairIsRefusedIfPartitionChangesDuringPlanning(t *testing.T) {
	repair := &Repair{Cluster: clusterOf(testCluster())}
	repair.Moves = []znode.PartitionReassignment{moveTo("u-0", 1)}
	later := testCluster(znodes{"/brokers/topics/u": `{"version":2,"partitions":{"0":[3,2]}}`})

	plan, err := newPlanner(later).newDraft("replace broker 3", "").planChosenMoves(repair, nil, byZnode)
	if err != nil {
		t.Fatal(err)
	}

	if got, want := plan.Refused(), "u-0 has changed: try again"; got != want {
		t.Errorf("got the refusal %q, want %q", got, want)
	}
}

func TestRepairNamesUnknownBroker(t *testing.T) {
	const want = "found no registration or replicas for broker 99. Either it has already been replaced, or the id is wrong"

	t.Run("alone", func(t *testing.T) {
		goal := placement.Goal{Topic: "t", Replace: []int32{99}}

		plan := mustPlanAccepted(t, newPlanner(testCluster()), planRepair(goal))

		checkContains(t, "reason for doing nothing", plan.Nothing, want)
	})

	t.Run("with a known broker", func(t *testing.T) {
		goal := placement.Goal{Topic: "t", Replace: []int32{1, 99}}

		plan := mustPlanAccepted(t, newPlanner(testCluster()), planRepair(goal))

		checkContains(t, "warnings", joinLines(plan.WarningTexts()), want)
		if len(plan.Writes) == 0 {
			t.Error("got no writes, want broker 1 to be replaced")
		}
	})
}

// Broker 1 has no replica of u, but it still has one of t.
func TestRepairOfOneTopicDoesNotCallBrokerEmpty(t *testing.T) {
	plan := mustPlan(t, newPlanner(testCluster()), planRepair(placement.Goal{Topic: "u", Replace: []int32{1}}))

	if want := "topic u has no replicas left to move off broker 1"; plan.Nothing != want {
		t.Errorf("got %q, want %q", plan.Nothing, want)
	}
}
