package realkafka

import (
	"slices"
	"strings"
	"testing"
)

// These tests load a recording of the tour (see tour.go) twice, change one copy, and check which
// differences Compare finds. A difference is written as "reference / other", and a partition's state
// as "leader [ISR] increase of the leader epoch".

func TestCompareFindsEachKindOfDifference(t *testing.T) {
	// In this step, broker 2 is dead, orders is marked for deletion, and orders-0 has no leader.
	const changedStep = 2
	changeOrders0 := func(change func(*Partition)) func(*Step) {
		return func(s *Step) { changePartition(s, "orders-0", change) }
	}
	tests := []struct {
		name   string
		change func(*Step)
		want   string
	}{
		{
			name:   "missing transition",
			change: func(s *Step) { s.Transitions = s.Transitions[1:] },
			want:   "only in the reference: partition orders-0: OnlinePartition -> OfflinePartition",
		},
		{
			name: "extra transition",
			change: func(s *Step) {
				extra := Transition{Kind: "replica", Subject: "x-0@1", From: "NewReplica", To: "OnlineReplica"}
				s.Transitions = append(s.Transitions, extra)
			},
			want: "only in the other: replica x-0@1: NewReplica -> OnlineReplica",
		},
		{
			name:   "different leader",
			change: changeOrders0(func(p *Partition) { p.Leader = 1 }),
			want:   "of orders-0: -1 [3] 2 / 1 [3] 2",
		},
		{
			name:   "different ISR",
			change: changeOrders0(func(p *Partition) { p.ISR = []int32{3, 1} }),
			want:   "of orders-0: -1 [3] 2 / -1 [1 3] 2",
		},
		{
			name:   "higher leader epoch",
			change: changeOrders0(func(p *Partition) { p.LeaderEpoch++ }),
			want:   "of orders-0: -1 [3] 2 / -1 [3] 3",
		},
		{
			name:   "unreadable state",
			change: changeOrders0(func(p *Partition) { p.Error = "NoNodeError" }),
			want:   "of orders-0: -1 [3] 2 / unreadable",
		},
		{
			name:   "missing partition",
			change: func(s *Step) { delete(s.Partitions, "orders-0") },
			want:   "of orders-0: -1 [3] 2 / none",
		},
		{
			name:   "missing broker",
			change: func(s *Step) { s.Brokers = []string{"1"} },
			want:   "brokers: [1 3] / [1]",
		},
		{
			name:   "missing deletion marker",
			change: func(s *Step) { s.DeleteTopics = []string{} },
			want:   "/admin/delete_topics: [orders] / []",
		},
		{
			name:   "pending reassignment",
			change: func(s *Step) { s.Reassign = map[string]any{"version": 1.0} },
			want:   "/admin/reassign_partitions: <nil> / map[version:1]",
		},
		{
			name:   "pending preferred election",
			change: func(s *Step) { s.Preferred = map[string]any{"version": 1.0} },
			want:   "/admin/preferred_replica_election: <nil> / map[version:1]",
		},
		{
			name:   "different assignment",
			change: func(s *Step) { s.Topics["clicks"].Partitions["0"][0] = 3 },
			want:   "assignment of clicks: map[0:[1 2] 1:[2 1]] / map[0:[3 2] 1:[2 1]]",
		},
		{
			name:   "missing topic",
			change: func(s *Step) { delete(s.Topics, "clicks") },
			want:   "assignment of clicks: map[0:[1 2] 1:[2 1]] / none",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			other := Golden(t, "3.9.2")
			tt.change(&other[changedStep])

			diffs := Compare(Golden(t, "3.9.2"), other)

			if len(diffs) == 0 || diffs[0].Step != changedStep {
				t.Fatalf("got differences %v, want the first in step %d", diffs, changedStep)
			}
			if !strings.Contains(diffs[0].String(), tt.want) {
				t.Errorf("got %v\nwant a line with %q", diffs[0], tt.want)
			}
		})
	}
}

func TestCompareIgnoresTimingAndInternalTopics(t *testing.T) {
	other := Golden(t, "3.9.2")
	for i := range other {
		step := &other[i]
		step.Seconds = 0
		step.Tree = nil

		step.Transitions = append(step.Transitions, step.Transitions...)
		slices.Reverse(step.Transitions)
		for tp := range step.Partitions {
			changePartition(step, tp, func(p *Partition) {
				slices.Reverse(p.ISR)
				p.ZKVersion++
			})
		}

		step.Topics["__consumer_offsets"] = Topic{}
		step.Partitions["__consumer_offsets-0"] = Partition{}
	}

	checkDifferingSteps(t, Golden(t, "3.9.2"), other, nil)
}

// An extra epoch bump leaves the epoch too high in all later steps, but those must not be reported.
func TestCompareReportsExtraEpochBumpOnce(t *testing.T) {
	const bumpStep = 4
	other := Golden(t, "3.9.2")
	for i := bumpStep; i < len(other); i++ {
		changePartition(&other[i], "clicks-0", func(p *Partition) { p.LeaderEpoch++ })
	}

	checkDifferingSteps(t, Golden(t, "3.9.2"), other, []int{bumpStep})
}

// If the leader adds a follower back to the ISR and the controller removes it again, the state znode
// gets one extra epoch bump and two extra writes. That race is not a difference.
func TestCompareToleratesISRRace(t *testing.T) {
	const lastStep = 10
	tests := []struct {
		name        string
		extraWrites int32
		wantSteps   []int
	}{
		{name: "leader and controller both wrote", extraWrites: 2, wantSteps: nil},
		{name: "only the controller wrote", extraWrites: 1, wantSteps: []int{lastStep}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			ref := Golden(t, "2.4.1")
			other := Golden(t, "2.4.1")
			changePartition(&other[lastStep], "clicks-0", func(p *Partition) {
				p.LeaderEpoch++
				p.ZKVersion += tt.extraWrites
			})
			checkDifferingSteps(t, ref, other, tt.wantSteps)
			checkDifferingSteps(t, other, ref, tt.wantSteps)

			// The race doesn't explain a different ISR.
			changePartition(&other[lastStep], "clicks-0", func(p *Partition) { p.ISR = []int32{2, 3} })
			checkDifferingSteps(t, ref, other, []int{lastStep})
		})
	}
}

func TestCompareReportsMissingAndExtraSteps(t *testing.T) {
	const lastStep = 10
	full := Golden(t, "3.9.2")
	truncated := full[:lastStep]

	checkDifferingSteps(t, full, truncated, []int{lastStep})
	checkDifferingSteps(t, truncated, full, []int{lastStep})
}

func changePartition(step *Step, tp string, change func(*Partition)) {
	partition := step.Partitions[tp]
	change(&partition)
	step.Partitions[tp] = partition
}

// checkDifferingSteps checks that Compare reports exactly the steps with the wanted indexes.
func checkDifferingSteps(t *testing.T, ref, other Recording, want []int) {
	t.Helper()
	diffs := Compare(ref, other)
	var got []int
	for _, diff := range diffs {
		got = append(got, diff.Step)
	}
	if !slices.Equal(got, want) {
		t.Errorf("steps %v differ, want %v:\n%v", got, want, diffs)
	}
}
