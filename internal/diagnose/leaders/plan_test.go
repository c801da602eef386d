package leaders

// These tests compare plans with the lines that the operator would see. The cluster (see
// helpers_test.go) has brokers 1 and 2 in rack a, 3 and 4 in rack b, and partitions t-0, t-1 and so on.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// allInSync is a healthy partition that is led by its preferred replica, broker 1.
const allInSync = "replicas=1,2,3 leader=1 isr=1,2,3"

// planLines returns the plan's refusal, or else its changes followed by the partitions that it skips.
func planLines(plan *command.LeaderPlan) []string {
	if plan.Refused != "" {
		return []string{"refused: " + plan.Refused}
	}

	var lines []string
	for i := range plan.Changes {
		lines = append(lines, plan.Changes[i].String())
	}
	for i := range plan.Skips {
		lines = append(lines, plan.Skips[i].String())
	}
	return lines
}

func checkPlan(t *testing.T, plan *command.LeaderPlan, want ...string) {
	t.Helper()
	if got := planLines(plan); !slices.Equal(got, want) {
		t.Errorf("got plan:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func checkPlanContains(t *testing.T, plan *command.LeaderPlan, want string) {
	t.Helper()
	if got := strings.Join(planLines(plan), "\n"); !strings.Contains(got, want) {
		t.Errorf("got plan:\n%s\nwant it to contain %q", got, want)
	}
}

type planTest struct {
	name       string
	command    command.MoveLeaders
	down       []int32
	partitions []string
	want       []string
}

func runPlanTests(t *testing.T, tests []planTest) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newClusterWithout(t, tt.down, tt.partitions...)
			checkPlan(t, Plan(cluster, tt.command), tt.want...)
		})
	}
}

func TestPlanBalance(t *testing.T) {
	runPlanTests(t, []planTest{
		{
			name:       "spreads the leaders",
			command:    balanceAll,
			partitions: []string{allInSync, allInSync, allInSync},
			want: []string{
				"t-1: leader 1 -> 2, replicas 1,2,3 -> 2,1,3",
				"t-2: leader 1 -> 3, replicas 1,2,3 -> 3,1,2",
			},
		},
		{
			name:       "elects the preferred replica where it can",
			command:    balanceAll,
			partitions: []string{"replicas=1,2 leader=1 isr=1,2", "replicas=2,1 leader=1 isr=1,2"},
			want:       []string{"t-1: leader 1 -> 2"},
		},
		{
			name:       "makes a leader that stays the preferred replica",
			command:    balanceAll,
			partitions: []string{"replicas=1,2 leader=1 isr=1", "replicas=1,2 leader=2 isr=1,2"},
			want:       []string{"t-1: leader 2 stays, replicas 1,2 -> 2,1"},
		},
		{
			name:    "skips unhealthy partitions",
			command: balanceAll,
			down:    []int32{4},
			partitions: []string{
				"replicas=4,1,2 leader=1 isr=1,2",
				"replicas=1,2,3 leader=1 isr=1,2 adding=3",
				"replicas=1,2",
				"replicas=1,4 leader=-1 isr=4",
			},
			want: []string{
				"1 partition skipped (the first replica is on broker 4, which is down): t-0",
				"1 partition skipped (being reassigned to other brokers): t-1",
				"1 partition skipped (never had a leader): t-2",
				"1 partition skipped (offline): t-3",
			},
		},
		{
			name:       "passes over a broker that does not respond",
			command:    command.MoveLeaders{Goal: command.BalanceLeaders, Unfit: map[int32]string{2: "silent"}},
			partitions: []string{allInSync, allInSync},
			want:       []string{"t-1: leader 1 -> 3, replicas 1,2,3 -> 3,1,2"},
		},
	})
}

func TestPlanDrain(t *testing.T) {
	runPlanTests(t, []planTest{
		{
			name:    "moves leaders and preferred replicas",
			command: drainBroker1,
			partitions: []string{
				allInSync,
				"replicas=2,1 leader=2 isr=1,2",
				"replicas=1,2 leader=2 isr=1,2",
				"replicas=2,1 leader=1 isr=1,2",
			},
			want: []string{
				"t-0: leader 1 -> 2, replicas 1,2,3 -> 2,3,1",
				"t-2: leader 2 stays, replicas 1,2 -> 2,1",
				"t-3: leader 1 -> 2",
			},
		},
		{
			name:       "names the leaders that must stay",
			command:    drainBroker1,
			down:       []int32{3},
			partitions: []string{"replicas=1 leader=1 isr=1", "replicas=1,2,3 leader=1 isr=1"},
			want: []string{
				"1 partition can't get a new leader (no other broker has a replica): t-0",
				"1 partition can't get a new leader (broker 2 is not in sync, broker 3 is down): t-1",
			},
		},
		{
			name:       "whole rack",
			command:    command.MoveLeaders{Goal: command.DrainLeaders, Rack: "a"},
			partitions: []string{allInSync},
			want:       []string{"t-0: leader 1 -> 3, replicas 1,2,3 -> 3,1,2"},
		},
		{
			name:       "unknown rack",
			command:    command.MoveLeaders{Goal: command.DrainLeaders, Rack: "c"},
			partitions: []string{allInSync},
			want:       []string{"refused: no live broker is in rack c; the racks are a, b"},
		},
		{
			name:       "unknown broker",
			command:    command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{9}},
			partitions: []string{allInSync},
			want:       []string{"refused: there is no broker 9"},
		},
	})
}

// Each case asks for broker 2 as the leader. forceBroker2 allows an unclean election.
func TestPlanNamedLeader(t *testing.T) {
	const refused = "refused: 1 partition can't get a new leader "
	runPlanTests(t, []planTest{
		{
			name:       "another replica is down",
			command:    forceBroker2,
			down:       []int32{3},
			partitions: []string{"replicas=1,3,2 leader=1 isr=1,2"},
			want:       []string{"t-0: leader 1 -> 2, replicas 1,3,2 -> 2,1,3"},
		},
		{
			name:       "out of sync",
			command:    forceBroker2,
			down:       []int32{1},
			partitions: []string{"replicas=1,3,2 leader=-1 isr=1"},
			want: []string{
				"t-0: leader none -> 2, replicas 1,3,2 -> 2,1,3, UNCLEAN: any records it is missing will be lost",
			},
		},
		{
			name:       "out of sync, and unclean election not allowed",
			command:    command.MoveLeaders{Goal: command.NamedLeader, Leader: 2},
			down:       []int32{1},
			partitions: []string{"replicas=1,3,2 leader=-1 isr=1"},
			want:       []string{refused + "(broker 2 is not in sync, so it needs --strategy unclean, which can lose records): t-0"},
		},
		{
			name:       "out of sync while another broker leads",
			command:    forceBroker2,
			partitions: []string{"replicas=1,2 leader=1 isr=1"},
			want: []string{
				refused + "(broker 2 is not in sync, and Kafka won't elect it while broker 1 is up and in sync): t-0",
			},
		},
		{
			name:       "each obstacle is named",
			command:    forceBroker2,
			partitions: []string{"replicas=1,2,3 leader=1 isr=1,2 adding=3", "replicas=1,2"},
			want: []string{refused + "(being reassigned to other brokers): t-0; " +
				"1 partition can't get a new leader (never had a leader): t-1"},
		},
		{
			name:       "broker is down",
			command:    forceBroker2,
			down:       []int32{2},
			partitions: []string{"replicas=1,2 leader=1 isr=1"},
			want:       []string{refused + "(broker 2 is down): t-0"},
		},
		{
			name:       "broker has no replica",
			command:    forceBroker2,
			partitions: []string{"replicas=1,3 leader=1 isr=1,3"},
			want:       []string{"refused: broker 2 has no replica there; add one with kstate reassign, which copies data"},
		},
	})
}

// Before Kafka 2.4, even a mere reorder waits until all replicas are in sync.
func TestOldControllerGetsNoReorderThatWouldWait(t *testing.T) {
	cluster := newCluster(t, "replicas=1,2,3 leader=1 isr=1,2", "replicas=1,2 leader=1 isr=1,2")
	cluster.Releases = model.ReleaseRange{}.Until(model.IBP_2_3_IV1)

	plan := Plan(cluster, drainBroker1)

	if got, want := planLines(plan)[0], "t-1: leader 1 -> 2"; !strings.HasPrefix(got, want) {
		t.Errorf("got first line %q, want it to start with %q", got, want)
	}
	checkPlanContains(t, plan, "would wait for it before Kafka 2.4; yours is 0.11.0 to 2.3): t-0")
}

func TestRestoreSkipsWhatHasChanged(t *testing.T) {
	const original = "replicas=1,2 leader=1 isr=1,2"
	before := newCluster(t, original, original, original, original, "replicas=1,2,3 leader=1 isr=1,2", original)
	saved := Remember(before.View, Plan(before, drainBroker1), nil)
	restore := command.MoveLeaders{Goal: command.RestoreLeaders, Order: saved}

	now := newCluster(t,
		"replicas=2,1 leader=2 isr=1,2", // as the drain left it
		original,
		"replicas=2,1 leader=2 isr=2",
		"replicas=2,3 leader=2 isr=2,3",
		"replicas=3,2,1 leader=3 isr=1,2,3",
		// t-5 is gone.
	)
	checkPlan(t, Plan(now, restore),
		"t-0: leader 2 -> 1, replicas 2,1 -> 1,2",
		"t-2: leader 2 stays, replicas 2,1 -> 1,2",
		"1 partition can't get a new leader (broker 1 is not in sync): t-2",
		"1 partition skipped (since reassigned to other brokers): t-3",
		"1 partition skipped (the order has since changed): t-4",
		"1 partition skipped (deleted): t-5",
	)

	// An order that was saved under another topic ID belongs to an earlier topic of the same name.
	saved.Partitions[0].TopicID = model.Uuid{15: 8}
	checkPlanContains(t, Plan(now, restore), "recreated): t-0")
}

// A drain is interrupted after reordering t-0 to 2,3,1. A second drain plans 3,2,1. Whether or not it
// gets that far, a restore must return to the order before the first.
func TestRepeatedDrainKeepsOriginalOrder(t *testing.T) {
	first := newCluster(t, "replicas=1,2,3 leader=1 isr=1,2")
	saved := Remember(first.View, Plan(first, drainBroker1), nil)
	second := newCluster(t, "replicas=2,3,1 leader=1 isr=1,3")
	saved = Remember(second.View, Plan(second, drainBroker1), saved)
	restore := command.MoveLeaders{Goal: command.RestoreLeaders, Order: saved}

	for _, order := range []string{"2,3,1", "3,2,1"} {
		now := newCluster(t, "replicas="+order+" leader=1 isr=1,2,3")
		checkPlan(t, Plan(now, restore), "t-0: leader 1 stays, replicas "+order+" -> 1,2,3")
	}
}

func TestSkewDistinguishesOrderFromPlacement(t *testing.T) {
	evenFour := []string{"replicas=1,2", "replicas=2,3", "replicas=3,4", "replicas=4,1"}
	tests := []struct {
		name           string
		partitions     []string
		wantReordering bool
		wantPlacement  bool
	}{
		{name: "broker 1 is always first", partitions: slices.Repeat([]string{"replicas=1,2,3,4"}, 12), wantReordering: true},
		{name: "too few partitions to matter", partitions: slices.Repeat([]string{"replicas=1,2,3,4"}, 2)},
		{name: "all replicas on broker 1", partitions: slices.Repeat([]string{"replicas=1"}, 12), wantPlacement: true},
		{name: "even", partitions: slices.Repeat(evenFour, 5)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := SkewOf(newCluster(t, tt.partitions...).View)

			if got.Reordering != tt.wantReordering || got.Placement != tt.wantPlacement {
				t.Errorf("got %+v, want Reordering:%t Placement:%t", got, tt.wantReordering, tt.wantPlacement)
			}
		})
	}
}
