package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
)

// The operator may read only a plan's first warning, so the most serious one must come first. In
// testCluster (see cluster_test.go), t-0 is on brokers 1,2, t-1 is on 2,3, and u-0 is on 3.

func TestWarningsAreSortedBySeverity(t *testing.T) {
	tests := []struct {
		name   string
		change PlanFunc
		want   []string // parts of warnings, in order, starting with the first
	}{
		{
			name:   "deletion",
			change: planDeletion("t"),
			want: []string{
				"all records in the topic will be lost",
				"a migration",
				"delete.topic.enable",
				"auto.create.topics.enable",
			},
		},
		{
			name:   "reassignment",
			change: planReassignment(moveTo("t-0", 3)),
			want:   []string{"has 2 replicas and will have 1", "a migration", "full speed"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			migrating := testCluster(znodes{"/migration": "{}"})

			warnings := mustPrepare(t, migrating.Snapshot(), tt.change).WarningTexts()

			var positions []int
			for _, part := range tt.want {
				positions = append(positions, slices.IndexFunc(warnings, func(w string) bool { return strings.Contains(w, part) }))
			}
			if positions[0] != 0 || !slices.IsSorted(positions) {
				t.Errorf("got the warnings\n%s\nwant %q, in this order", joinLines(warnings), tt.want)
			}
		})
	}
}

func TestReassignmentPutsWorstWarningFirst(t *testing.T) {
	// Without t-1, the only replica on broker 3 is that of u-0, which is moving away.
	emptyingBroker3 := testCluster(u0MovingFrom3To1, znodes{
		"/brokers/topics/t": `{"partitions":{"0":[1,2]},"version":2}`,
		stateOfT1:           absent,
	})
	tests := []struct {
		name   string
		tree   *state.File
		change PlanFunc
		want   string
	}{
		{
			name:   "refills a broker that is being emptied",
			tree:   emptyingBroker3,
			change: planRepair(placement.Goal{Topic: "t", Replace: []int32{2}}),
			want:   "running reassignments are moving every replica off broker 3, but this will put new ones there. To avoid that, pass --replace-broker 2,3",
		},
		{
			name:   "replaces a running reassignment",
			tree:   emptyingBroker3,
			change: planReassignmentRequest(moveTo("u-0", 2)),
			want:   "this will replace the running reassignment of u-0 (to 1)",
		},
		{
			name:   "keeps an out-of-sync replica",
			tree:   testCluster(znodes{stateOfT0: partitionState(2, "2")}),
			change: planReassignment(moveTo("t-0", 1, 2, 3)),
			want:   "the reassignment of t-0 will wait for the out-of-sync replicas on broker 1",
		},
		{
			name:   "shrinks one partition more than another",
			tree:   testCluster(znodes{"/brokers/topics/t": `{"partitions":{"0":[1,2],"1":[2,3,1]},"version":2}`}),
			change: planReassignment(moveTo("t-0", 2), moveTo("t-1", 2)),
			want:   "t-1 has 3 replicas and will have 1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.tree.Snapshot(), tt.change)

			if len(plan.Warnings) == 0 || plan.WarningTexts()[0] != tt.want {
				t.Errorf("got the warnings %q, want %q first; refusal: %q",
					plan.WarningTexts(), tt.want, plan.Refused())
			}
		})
	}
}

func TestReassignmentWarnsOfFewerReplicasButNotOfMore(t *testing.T) {
	plan := mustPlan(t, newPlanner(testCluster()), planReassignment(moveTo("t-0", 1, 2, 3), moveTo("t-1", 2)))

	if want := []string{"t-1 has 2 replicas and will have 1"}; !slices.Equal(plan.WarningTexts(), want) {
		t.Errorf("got the warnings %q, want %q", plan.WarningTexts(), want)
	}
}

func TestLargestShareNamesBrokerWithOverTwiceTheMean(t *testing.T) {
	tests := []struct {
		brokers []int32 // the broker of each new replica
		want    string
	}{
		{[]int32{1, 1, 2, 3}, ""},
		{[]int32{1, 2, 2, 2, 3}, " (3 of them to broker 2)"},
	}
	for _, tt := range tests {
		var copied replicaTally
		copied.add(tt.brokers)

		if got := copied.largestShare(); got != tt.want {
			t.Errorf("largestShare of %v = %q, want %q", tt.brokers, got, tt.want)
		}
	}
}
