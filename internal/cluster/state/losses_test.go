package state

import (
	"testing"
	"time"

	"kstate/model/znode"
)

// A LossTracker reports a loss if a leader's log ends below a high watermark that was reported
// earlier. These tests make the leader of t-0 in a testTree (see fixture_test.go) report its offsets.

// A leaderReport is the position of t-0 in one response of its leader.
type leaderReport struct {
	highWatermark  int64
	logEnd         int64
	ofEarlierTopic bool       // the response is about a former topic named t
	precededBy     treeChange // may be nil
}

// reportPosition replaces the brokers' responses with new ones, received at the given time.
func reportPosition(tree *testTree, at int64, report leaderReport) {
	if report.precededBy != nil {
		report.precededBy(tree)
	}
	position := Position{TopicPartition: t0, HighWatermark: report.highWatermark, End: report.logEnd}
	if !report.ofEarlierTopic {
		position.TopicCzxid = tree.Znodes.Find(znode.TopicPath("t")).Czxid
	}

	tree.queryBrokers()
	tree.Brokers.At = at
	tree.answer(1).Positions = []Position{position}
}

func TestLossTrackerComparesLogEndWithEarlierHighWatermark(t *testing.T) {
	type lostOffsets struct{ from, to int64 } // the former high watermark, and the log end

	initial := leaderReport{highWatermark: 100, logEnd: 120}
	removeState := func(tree *testTree) { tree.Znodes.Remove(t0StatePath) }
	recreateTopic := func(tree *testTree) {
		tree.recreateTopic("t")
		tree.setLeaderAndISR("t", 1, "1,2,3")
	}

	tests := []struct {
		name    string
		reports []leaderReport
		want    []lostOffsets
	}{
		{
			name:    "log grows",
			reports: []leaderReport{initial, {highWatermark: 130, logEnd: 130}},
		},
		{
			name:    "uncommitted records are gone",
			reports: []leaderReport{initial, {highWatermark: 100, logEnd: 100}},
		},
		{
			name:    "committed records are gone",
			reports: []leaderReport{initial, {highWatermark: 80, logEnd: 80}},
			want:    []lostOffsets{{from: 100, to: 80}},
		},
		{
			name:    "only the high watermark falls",
			reports: []leaderReport{initial, {highWatermark: 50, logEnd: 120}},
		},
		{
			name:    "log shrinks after the high watermark has fallen",
			reports: []leaderReport{initial, {highWatermark: 50, logEnd: 120}, {highWatermark: 50, logEnd: 90}},
			want:    []lostOffsets{{from: 100, to: 90}},
		},
		{
			name:    "log grows after a loss",
			reports: []leaderReport{initial, {highWatermark: 80, logEnd: 80}, {highWatermark: 90, logEnd: 90}},
			want:    []lostOffsets{{from: 100, to: 80}},
		},
		{
			name:    "topic is recreated",
			reports: []leaderReport{initial, {precededBy: recreateTopic, highWatermark: 5, logEnd: 5}},
		},
		{
			name:    "state is gone",
			reports: []leaderReport{initial, {precededBy: removeState, logEnd: 5}},
		},
		{
			name: "report about an earlier topic does not hide a loss",
			reports: []leaderReport{
				initial,
				{ofEarlierTopic: true, highWatermark: 5, logEnd: 5},
				{highWatermark: 80, logEnd: 80},
			},
			want: []lostOffsets{{from: 100, to: 80}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			var tracker LossTracker
			var losses []Loss
			for i, report := range tt.reports {
				reportPosition(tree, testNow+int64(i), report)
				losses = tracker.Losses(tree.cluster(), testNow)
			}

			var got []lostOffsets
			for _, loss := range losses {
				got = append(got, lostOffsets{from: loss.From, to: loss.To})
			}
			checkEqual(t, "losses", got, tt.want)
		})
	}
}

func TestLossTrackerIgnoresOlderResponses(t *testing.T) {
	tree := newTestTree()
	var tracker LossTracker
	reportPosition(tree, testNow, leaderReport{highWatermark: 100, logEnd: 100})
	tracker.Losses(tree.cluster(), testNow) // records the position

	reportPosition(tree, ago(time.Minute), leaderReport{highWatermark: 80, logEnd: 80})

	checkEqual(t, "losses", tracker.Losses(tree.cluster(), testNow), nil)
}
