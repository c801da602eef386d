package admin

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests cover the plans for leader elections. In testCluster (see cluster_test.go), t-0 has the
// replicas 1,2 and is led by broker 2. The partitions t-1 and u-0 have a replica on broker 3.

// An election request that names a partition without a state keeps every controller from starting.
func TestElectionsSkipPartitionsWithoutState(t *testing.T) {
	badStates := map[string]string{"missing": absent, "empty": "", "not JSON": "{"}
	for name, badState := range badStates {
		t.Run(name, func(t *testing.T) {
			// Both u-0 and t-1 are offline, but only t-1 has a state.
			tree := testCluster(brokerDown(3), znodes{stateOfU0: badState, stateOfT1: partitionState(model.NoLeader, "3")})

			preferred := mustPlan(t, newPlanner(tree), planElection(""))
			writes := joinLines(writesOf(preferred))
			checkContains(t, "preferred election's writes", writes, `"topic":"t"`)
			checkOmits(t, "preferred election's writes", writes, `"topic":"u"`)
			checkContains(t, "preferred election's notes", joinLines(preferred.Notes), "u-0")

			unclean := mustPlan(t, newPlanner(tree), planElectionRequest(model.OfflineUncleanStrategy))
			got := partitionsOfChanges(unclean.Leaders.Changes)
			if want := []model.TopicPartition{model.TP("t", 1)}; !slices.Equal(got, want) {
				t.Errorf("got an unclean election of %v, want %v", got, want)
			}

			onlyU := mustPlan(t, newPlanner(tree), planElection("u"))
			checkContains(t, "refusal of an election in topic u", onlyU.Refused(), "u-0")
		})
	}
}

func TestElectionWarnsIfLeadershipGetsLessBalanced(t *testing.T) {
	// The three brokers lead four partitions of t each, but broker 1 is the preferred replica of all.
	topic := znodes{}
	var assignments []string
	for n := range int32(12) {
		assignments = append(assignments, fmt.Sprintf(`"%d":[1,2,3]`, n))
		topic[znode.TopicPartitionStatePath(model.TP("t", n))] = partitionState(n%3+1, "1,2,3")
	}
	topic[znode.TopicPath("t")] = `{"version":1,"partitions":{` + strings.Join(assignments, ",") + `}}`

	tests := []struct {
		name        string
		election    PlanFunc
		wantWarning bool
	}{
		{"all topics", planElection(""), true},
		{"one topic", planElection("t"), true},
		{"some partitions, so that the other leaders aren't read", planElection("t", 1, 2, 4, 5, 7, 8), false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPlan(t, newPlanner(testCluster(topic)), tt.election)

			warns := slices.ContainsFunc(plan.Warnings, func(w command.Warning) bool {
				return w.Kind == command.LessEvenWarning &&
					strings.HasPrefix(w.Text, "leadership will be less balanced")
			})
			if warns != tt.wantWarning {
				t.Errorf("warns of imbalance = %t, want %t: %q", warns, tt.wantWarning, plan.WarningTexts())
			}
		})
	}
}

func TestElectionWarnsIfPreferredReplicaIsDown(t *testing.T) {
	plan := mustPlan(t, newPlanner(testCluster(brokerDown(1))), planElection("t"))

	checkContains(t, "warnings", joinLines(plan.WarningTexts()),
		"no new leader can be elected right now for 1 partition: t-0")
}

// A countingSource counts the calls to a Source. Each would be a round trip to ZooKeeper.
type countingSource struct {
	Source
	calls int
}

func (s *countingSource) Do(call *model.Call) model.Result {
	s.calls++
	return s.Source.Do(call)
}

func TestElectionRoundTripsDoNotGrowWithTopics(t *testing.T) {
	roundTrips := func(changes ...znodes) int {
		planner := newPlanner(testCluster(changes...))
		source := &countingSource{Source: planner.Znodes}
		planner.Znodes = source
		mustPlanAccepted(t, planner, planElection(""))
		return source.calls
	}
	moreTopics := znodes{}
	for i := range 20 {
		moreTopics[znode.TopicPath(fmt.Sprint("more", i))] = `{"partitions":{"0":[1]},"version":1}`
	}

	if got, want := roundTrips(moreTopics), roundTrips(); got != want {
		t.Errorf("got %d round trips for 22 topics, want %d as for 2 topics", got, want)
	}
}
