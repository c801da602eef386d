package state

import (
	"testing"

	"kstate/model"
)

// Before an unclean election, LongestLog compares the candidate's log with those of the other
// replicas. These tests use a testTree (see fixture_test.go), in which t-0 is on brokers 1 to 3.
//
// In the result, Broker and End describe the longest live log. Lost is the most offsets that any one
// replica would have to truncate if the candidate were elected. Diverged is set if another log has newer
// records than the longest one. Best is the broker that should be elected.
//
// The cases write Lost as a subtraction: the end of the log that is truncated, minus the offset to which it
// is truncated.

func TestLongestLog(t *testing.T) {
	// From Offset on, the two logs differ, and broker Newer has the more recent records.
	observed := Observed{Topic: "t"}
	twoNewerThanOneFrom40 := Divergence{Observed: observed, Newer: 2, Older: 1, Offset: 40}
	threeNewerThanOneFrom30 := Divergence{Observed: observed, Newer: 3, Older: 1, Offset: 30}
	threeNewerThanTwoFrom30 := Divergence{Observed: observed, Newer: 3, Older: 2, Offset: 30}

	tests := []struct {
		name        string
		logEnds     map[int32]int64 // by broker, as the query found them
		divergences Divergences
		afterQuery  treeChange // optional; makes the brokers' responses outdated
		candidate   int32      // the broker to be elected
		want        LongestLog
		wantBest    int32
	}{
		{
			name:      "candidate is furthest ahead",
			logEnds:   map[int32]int64{1: 100, 2: 90, 3: 80},
			candidate: 1,
			want:      LongestLog{Broker: 1, End: 100},
			wantBest:  1,
		},
		{
			name:      "all logs are equally long",
			logEnds:   map[int32]int64{1: 100, 2: 100, 3: 100},
			candidate: 2,
			want:      LongestLog{Broker: 2, End: 100},
			wantBest:  2,
		},
		{
			name:      "other logs are longer",
			logEnds:   map[int32]int64{1: 80, 2: 100, 3: 90},
			candidate: 1,
			want:      LongestLog{Broker: 2, End: 100, Lost: 100 - 80},
			wantBest:  2,
		},
		{
			name:       "broker with the longest log has died",
			logEnds:    map[int32]int64{1: 80, 2: 100, 3: 90},
			afterQuery: func(tree *testTree) { tree.killBroker(2) },
			candidate:  1,
			want:       LongestLog{Broker: 3, End: 90, Lost: 90 - 80},
			wantBest:   3,
		},

		// A replica that has diverged from the candidate loses its offsets from the point of divergence on.
		{
			name:        "candidate has the longer but older log",
			logEnds:     map[int32]int64{1: 100, 2: 50, 3: 10},
			divergences: Divergences{twoNewerThanOneFrom40},
			candidate:   1,
			want:        LongestLog{Broker: 1, End: 100, Lost: 50 - 40, Diverged: &twoNewerThanOneFrom40},
			wantBest:    2,
		},
		{
			name:        "candidate has the shorter but newer log",
			logEnds:     map[int32]int64{1: 100, 2: 50, 3: 10},
			divergences: Divergences{twoNewerThanOneFrom40},
			candidate:   2,
			want:        LongestLog{Broker: 1, End: 100, Lost: 100 - 40, Diverged: &twoNewerThanOneFrom40},
			wantBest:    2,
		},
		{
			// No log has newer records than the longest, so Diverged stays nil.
			name:        "longest log is also the newest",
			logEnds:     map[int32]int64{1: 50, 2: 100, 3: 10},
			divergences: Divergences{twoNewerThanOneFrom40},
			candidate:   1,
			want:        LongestLog{Broker: 2, End: 100, Lost: 100 - 40},
			wantBest:    2,
		},
		{
			name:        "broker with the diverged log has died",
			logEnds:     map[int32]int64{1: 100, 2: 50, 3: 10},
			divergences: Divergences{twoNewerThanOneFrom40},
			afterQuery:  func(tree *testTree) { tree.killBroker(2) },
			candidate:   1,
			want:        LongestLog{Broker: 1, End: 100},
			wantBest:    1,
		},
		{
			name:        "newest log is preferred",
			logEnds:     map[int32]int64{1: 100, 2: 60, 3: 50},
			divergences: Divergences{twoNewerThanOneFrom40, threeNewerThanOneFrom30, threeNewerThanTwoFrom30},
			candidate:   1,
			want:        LongestLog{Broker: 1, End: 100, Lost: 50 - 30, Diverged: &threeNewerThanOneFrom30},
			wantBest:    3,
		},
		{
			name:        "broker with the newest log has died",
			logEnds:     map[int32]int64{1: 100, 2: 60, 3: 50},
			divergences: Divergences{twoNewerThanOneFrom40, threeNewerThanOneFrom30, threeNewerThanTwoFrom30},
			afterQuery:  func(tree *testTree) { tree.killBroker(3) },
			candidate:   1,
			want:        LongestLog{Broker: 1, End: 100, Lost: 60 - 40, Diverged: &twoNewerThanOneFrom40},
			wantBest:    2,
		},
		{
			name:        "longer of two newer logs is preferred",
			logEnds:     map[int32]int64{1: 100, 2: 60, 3: 50},
			divergences: Divergences{twoNewerThanOneFrom40, threeNewerThanOneFrom30},
			candidate:   1,
			want:        LongestLog{Broker: 1, End: 100, Lost: 60 - 40, Diverged: &twoNewerThanOneFrom40},
			wantBest:    2,
		},
		{
			// The followers have truncated their logs to match the leader's.
			name:        "leader has been elected since the query",
			logEnds:     map[int32]int64{1: 100, 2: 50, 3: 10},
			divergences: Divergences{twoNewerThanOneFrom40},
			afterQuery:  func(tree *testTree) { tree.setLeaderAndISR("t", 1, "1") },
			candidate:   1,
			want:        LongestLog{Broker: 1, End: 100},
			wantBest:    1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			queryOfflinePartition := func(tree *testTree) {
				// The ISR has only a broker that is gone, so electing any replica would be unclean.
				tree.setLeaderAndISR("t", model.NoLeader, "4")
				tree.queryBrokers()
				for id, end := range tt.logEnds {
					tree.answer(id).Logs = map[string][]Log{"t": {{End: end}}}
				}
				tree.Brokers.Symptoms.Divergences = tt.divergences
			}

			got, known := clusterAfter(queryOfflinePartition, tt.afterQuery).LongestLog(t0, tt.candidate)

			checkEqual(t, "known", known, true)
			checkEqual(t, "LongestLog", got, tt.want)
			checkEqual(t, "Best", got.Best(), tt.wantBest)
		})
	}
}

func TestLongestLogIsUnknownWithoutCandidateLog(t *testing.T) {
	const candidate = 1
	tree := newTestTree()
	tree.queryBrokers()
	tree.reportLog("t", 2, 3)

	_, known := tree.cluster().LongestLog(t0, candidate)

	checkEqual(t, "known", known, false)
}

func TestLongestLogString(t *testing.T) {
	tests := []struct {
		longest LongestLog
		want    string
	}{
		{
			longest: LongestLog{Broker: 1, End: 100},
			want:    "any records that broker 1 is missing will be lost: " + NoLongerLog,
		},
		{
			longest: LongestLog{Broker: 1, End: 100, Lost: 20},
			want:    "at least 20 offsets lost: broker 1 is furthest ahead, at offset 100",
		},
		{
			longest: LongestLog{Broker: 1, End: 100, Lost: 10, Diverged: &Divergence{Newer: 2, Older: 1, Offset: 40}},
			want:    "at least 10 offsets lost: the logs have diverged; broker 1 has the longest, and broker 2 has newer records from offset 40 on",
		},
	}
	for _, tt := range tests {
		checkEqual(t, "String", tt.longest.String(), tt.want)
	}
}

func TestDivergencesBetweenMatchesPairInEitherOrder(t *testing.T) {
	divergences := Divergences{{Newer: 2, Older: 1, Offset: 40}}
	tests := []struct {
		a, b int32
		want bool
	}{
		{1, 2, true},
		{2, 1, true},
		{1, 3, false},
		{3, 1, false},
		{2, 3, false},
		{3, 2, false},
	}
	for _, tt := range tests {
		if _, got := divergences.Between(tt.a, tt.b); got != tt.want {
			t.Errorf("Between(%d, %d): got %t, want %t", tt.a, tt.b, got, tt.want)
		}
	}
}

// Broker 3 has the longest log, but must not lead. Broker 2 still loses less than broker 1.
func TestBetterLeaderIsAbleToLead(t *testing.T) {
	tree := newTestTree()
	tree.setLeaderAndISR("t", model.NoLeader, "4")
	tree.queryBrokers()
	for id, end := range map[int32]int64{1: 100, 2: 200, 3: 300} {
		tree.answer(id).Logs = map[string][]Log{"t": {{End: end}}}
	}
	tree.answer(3).Contact = Silent

	logs, found := tree.cluster().BetterLeader(t0, 1)

	checkEqual(t, "found", found, true)
	checkEqual(t, "Best", logs.Best(), 2)
}
