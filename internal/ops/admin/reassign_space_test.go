package admin

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
)

// In testCluster (see cluster_test.go), t-0 is on brokers 1,2 and t-1 is on 2,3. These tests give t-0 a size of 500
// bytes and t-1 one of 300, and copy them to a new broker 4.

// withDisksOn4 returns a cluster in which broker 4 has a log directory for each amount of free space, and the given logs.
func withDisksOn4(free []int64, logs map[string][]state.Log, changes ...znodes) *state.Snapshot {
	broker4 := znodes{"/brokers/ids/4": defaultZnodes()["/brokers/ids/3"]}

	return withBrokerAnswers(testCluster(append(changes, broker4)...), func(answers *state.BrokerAnswers) {
		answers.Brokers[2].Logs["t"] = []state.Log{{Partition: 0, Bytes: 500}, {Partition: 1, Bytes: 300}}

		target := answers.Brokers[4]
		target.Logs = logs
		target.Dirs = nil
		for i, bytes := range free {
			dir := state.LogDir{Path: fmt.Sprint("/d", i), Total: 10_000, Usable: bytes}
			if bytes == state.Unknown {
				dir.Total = state.Unknown
			}
			target.Dirs = append(target.Dirs, dir)
		}
	})
}

func withFirstDirOf4Failed(snap *state.Snapshot) *state.Snapshot {
	snap.Brokers.Brokers[4].Dirs[0].Failed = true
	return snap
}

func withoutResponseFrom(id int32, snap *state.Snapshot) *state.Snapshot {
	silentBrokers(id)(&snap.Brokers)
	return snap
}

func TestReassignmentMustFitOnItsTargets(t *testing.T) {
	copyT0 := planReassignment(moveTo("t-0", 1, 2, 4))
	copyBoth := planReassignment(moveTo("t-0", 1, 2, 4), moveTo("t-1", 2, 3, 4))
	logInSecondDir := map[string][]state.Log{"other": {{Dir: 1}}}
	logInThirdDir := map[string][]state.Log{"other": {{Dir: 2}}}
	copyingT1 := znodes{
		"/brokers/topics/t": `{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[1,2],"1":[2,3,4]},` +
			`"adding_replicas":{"1":[4]},"removing_replicas":{}}`,
	}
	partOfT1 := map[string][]state.Log{"t": {{Partition: 1, Bytes: 100}}}

	tests := []struct {
		name        string
		snap        *state.Snapshot
		change      PlanFunc
		want        string
		wantRefused bool
	}{
		{
			name:   "enough room",
			snap:   withDisksOn4([]int64{900}, nil),
			change: copyBoth,
			want:   "broker 4 will receive 800 B, and has 900 B free",
		},
		{
			name:   "free space is unknown",
			snap:   withDisksOn4([]int64{state.Unknown}, nil),
			change: copyBoth,
			want:   "broker 4 will receive 800 B; its free space is unknown",
		},
		{
			name:        "too little room",
			snap:        withDisksOn4([]int64{700}, nil),
			change:      copyBoth,
			want:        "broker 4 would receive 800 B, but has only 700 B free",
			wantRefused: true,
		},
		{
			name:        "as a request",
			snap:        withDisksOn4([]int64{400}, nil),
			change:      planReassignmentRequest(moveTo("t-0", 1, 2, 4)),
			want:        "only 400 B free",
			wantRefused: true,
		},
		{
			name:        "higher replication factor",
			snap:        withDisksOn4([]int64{700}, nil),
			change:      planRepair(placement.Goal{Topic: "t", Factor: 4}),
			want:        "only 700 B free",
			wantRefused: true,
		},
		{
			name:        "a running reassignment takes the room",
			snap:        withDisksOn4([]int64{600}, partOfT1, copyingT1),
			change:      planReassignmentRequest(moveTo("t-0", 1, 2, 4)),
			want:        "broker 4 would receive 700 B",
			wantRefused: true,
		},
		{
			name:        "no single directory has room",
			snap:        withDisksOn4([]int64{400, 400}, nil),
			change:      copyT0,
			want:        "none of its log directories",
			wantRefused: true,
		},
		{
			name:        "Kafka will choose the full directory",
			snap:        withDisksOn4([]int64{400, 9000}, logInSecondDir),
			change:      copyT0,
			want:        "at least 500 B in /d0",
			wantRefused: true,
		},
		{
			name:   "Kafka may choose the full directory",
			snap:   withDisksOn4([]int64{400, 9000}, nil),
			change: copyT0,
			want:   "may put up to 500 B in /d0",
		},
		{
			name:   "it may get the larger log",
			snap:   withDisksOn4([]int64{400, 9000}, nil),
			change: copyBoth,
			want:   "may put up to 500 B in /d0",
		},
		{
			name:        "a log grows where it is",
			snap:        withDisksOn4([]int64{100, 9000}, partOfT1),
			change:      planReassignment(moveTo("t-1", 2, 3, 4)),
			want:        "at least 200 B in /d0",
			wantRefused: true,
		},
		{
			name:   "a replaced reassignment takes no room",
			snap:   withDisksOn4([]int64{600}, partOfT1, copyingT1),
			change: planReassignmentRequest(moveTo("t-0", 1, 2, 4), moveTo("t-1", 2, 3, 1)),
			want:   "broker 4 will receive 500 B, and has 600 B free",
		},
		{
			name:   "the size is unknown",
			snap:   withoutResponseFrom(3, withDisksOn4([]int64{900}, nil)),
			change: planReassignment(moveTo("u-0", 3, 4)),
			want:   "broker 4 will receive 1 replica of unknown size",
		},
		{
			name:        "a failed directory has no room",
			snap:        withFirstDirOf4Failed(withDisksOn4([]int64{9000, 400}, nil)),
			change:      copyT0,
			want:        "but has only 400 B free",
			wantRefused: true,
		},
		{
			name:        "nor can it take a large log",
			snap:        withFirstDirOf4Failed(withDisksOn4([]int64{9000, 400, 400}, nil)),
			change:      copyT0,
			want:        "none of its log directories",
			wantRefused: true,
		},
		{
			name:        "nor will Kafka choose it",
			snap:        withFirstDirOf4Failed(withDisksOn4([]int64{9000, 400, 9000}, logInThirdDir)),
			change:      copyT0,
			want:        "at least 500 B in /d1",
			wantRefused: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.snap, tt.change)

			checkContains(t, "plan", fmt.Sprint(fullText(plan)), tt.want)
			checkRefused(t, plan.Refused(), tt.wantRefused)
		})
	}
}

func TestPlanSaysIfDiskSpaceWasNotChecked(t *testing.T) {
	const note = "disk space was not checked"
	copyT0 := planReassignment(moveTo("t-0", 1, 2, 3))
	tests := []struct {
		name     string
		snap     *state.Snapshot
		change   PlanFunc
		wantNote bool
	}{
		{name: "brokers were not queried", snap: testCluster().Snapshot(), change: copyT0, wantNote: true},
		{name: "no broker responds", snap: withBrokerAnswers(testCluster(), silentBrokers(1, 2, 3)), change: copyT0, wantNote: true},
		{name: "brokers were queried", snap: withBrokerAnswers(testCluster()), change: copyT0},
		{name: "nothing is copied", snap: testCluster().Snapshot(), change: planReassignment(moveTo("t-0", 2))},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.snap, tt.change)

			checkMentions(t, "plan", fmt.Sprint(fullText(plan)), note, tt.wantNote)
		})
	}
}
