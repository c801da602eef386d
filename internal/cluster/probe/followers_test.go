package probe

// A round measures followers twice: in its first pass (broker.first) and in the recheck
// (broker.current). These tests check what it concludes from the two measurements. In a
// followerLag, end is the follower's log end offset.

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A follower keeps up if it has all committed records both times, unless it stands still while the
// leader has had more records all along.
func TestKeepsUpComparesBothMeasurements(t *testing.T) {
	tests := []struct {
		name          string
		first, second followerLag
		want          bool
	}{
		{
			name:   "at the end of an idle log",
			first:  followerLag{end: 9, leaderEnd: 9, highWatermark: 9},
			second: followerLag{end: 9, leaderEnd: 9, highWatermark: 9},
			want:   true,
		},
		{
			name:   "advancing with the high watermark",
			first:  followerLag{end: 8, leaderEnd: 9, highWatermark: 8},
			second: followerLag{end: 18, leaderEnd: 20, highWatermark: 18},
			want:   true,
		},
		{
			name:   "records have only just arrived",
			first:  followerLag{end: 9, leaderEnd: 9, highWatermark: 9},
			second: followerLag{end: 9, leaderEnd: 12, highWatermark: 9},
			want:   true,
		},
		{
			name:   "behind the high watermark",
			first:  followerLag{end: 2, leaderEnd: 9, highWatermark: 9},
			second: followerLag{end: 4, leaderEnd: 20, highWatermark: 20},
			want:   false,
		},
		{
			name:   "at a stalled high watermark",
			first:  followerLag{end: 1, leaderEnd: 6, highWatermark: 1},
			second: followerLag{end: 1, leaderEnd: 6, highWatermark: 1},
			want:   false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "keepsUp", keepsUp(tt.first, tt.second), tt.want)
		})
	}
}

// While records are written, a follower's progress is inconclusive unless it replicates at least twice
// as many. It is falling behind if it replicates some, but fewer. One that replicates none is not
// slow but stopped, which is diagnosed separately.
func TestProgressComparesReplicatedWithWrittenRecords(t *testing.T) {
	first := followerLag{end: 10, leaderEnd: 100}

	tests := []struct {
		name              string
		second            followerLag
		wantInconclusive  bool
		wantFallingBehind bool
	}{
		{
			name:   "nothing is written",
			second: followerLag{end: 10, leaderEnd: 100},
		},
		{
			name:             "follower stands still",
			second:           followerLag{end: 10, leaderEnd: 100 + 30},
			wantInconclusive: true,
		},
		{
			name:              "follower replicates a third",
			second:            followerLag{end: 10 + 10, leaderEnd: 100 + 30},
			wantInconclusive:  true,
			wantFallingBehind: true,
		},
		{
			name:             "follower gains a little",
			second:           followerLag{end: 10 + 35, leaderEnd: 100 + 30},
			wantInconclusive: true,
		},
		{
			name:   "follower clearly gains",
			second: followerLag{end: 10 + 80, leaderEnd: 100 + 30},
		},
		{
			name:   "follower's end is unknown",
			second: followerLag{end: state.Unknown, leaderEnd: 100 + 30},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var progress ReplicationProgress
			progress.add(first, tt.second)

			checkEqual(t, "isInconclusive", progress.isInconclusive(), tt.wantInconclusive)
			checkEqual(t, "isFallingBehind", progress.isFallingBehind(), tt.wantFallingBehind)
		})
	}
}

// A partition is stalled if the records that were uncommitted in the first pass still are in the
// recheck, even if the high watermark has moved.
func TestSlowInSyncFollowerStallsPartition(t *testing.T) {
	const (
		firstLeaderEnd  = 100
		secondLeaderEnd = 200
		betweenPasses   = 3900 * time.Millisecond
		wantSeconds     = 3 // betweenPasses, rounded down
	)
	tp := model.TP("t", 0)

	tests := []struct {
		name        string
		followerEnd int64 // in the recheck; also the high watermark
		wantStalls  int
	}{
		{name: "follower stands still", followerEnd: 40, wantStalls: 1},
		{name: "follower is too slow", followerEnd: 70, wantStalls: 1},
		{name: "follower keeps up", followerEnd: 180, wantStalls: 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			follower := newBrokerWithLog(2, tp, tt.followerEnd)
			leader := newBrokerWithLog(1, tp, secondLeaderEnd)
			r := &round{brokers: []*broker{leader, follower}}
			r.indexBrokers()

			// In both passes, the leader's log ends in uncommitted records.
			leader.first.uncommittedEnds[tp] = firstLeaderEnd
			leader.current.uncommittedEnds[tp] = secondLeaderEnd
			leader.current.highWatermarks[tp] = tt.followerEnd
			leader.current.endsKnownAt = leader.first.endsKnownAt.Add(betweenPasses)

			r.confirmLeader(leader, tp, &state.ReportedPartition{ISR: []int32{1, 2}})

			checkEqual(t, "stalls", len(leader.Stalls), tt.wantStalls)
			for _, stall := range leader.Stalls {
				checkEqual(t, "seconds of the stall", stall.Seconds, wantSeconds)
			}
		})
	}
}

// newBrokerWithLog returns a broker that has responded, and whose log of tp has the given end offset.
func newBrokerWithLog(id int32, tp model.TopicPartition, end int64) *broker {
	b := newTestBroker(id)
	b.Contact = state.Answered
	b.logEntry(tp).End = end
	return b
}

// Brokers 1 and 2 each append 30 records, and broker 0 replicates 40 from the first and none from the
// second. Overall it is falling behind, so both partitions are reported.
func TestFollowerSpeedIsSummedOverItsLeaders(t *testing.T) {
	r := newTestRound(&Prober{}, clusterSize{brokers: 3, topics: 1})
	r.indexBrokers()
	ledBy1 := model.TP("t0", 1)
	ledBy2 := model.TP("t0", 2)
	r.setInitialState(ledBy1, model.LeaderAndIsr{Leader: 1, ISR: []int32{1}})
	r.setInitialState(ledBy2, model.LeaderAndIsr{Leader: 2, ISR: []int32{2}})

	follower := r.brokers[0]
	follower.first.lags[ledBy1] = followerLag{end: 10, leaderEnd: 100, highWatermark: 100}
	follower.first.lags[ledBy2] = followerLag{end: 10, leaderEnd: 100, highWatermark: 100}
	follower.current.lags[ledBy1] = followerLag{end: 10 + 40, leaderEnd: 130, highWatermark: 130}
	follower.current.lags[ledBy2] = followerLag{end: 10, leaderEnd: 130, highWatermark: 130}

	// A partition is reported only if its znodes have not changed during the round.
	unchanged := map[model.TopicPartition]bool{ledBy1: true, ledBy2: true}
	got := r.findStalledFollowers(t.Context(), unchanged)

	if len(got) != 2 {
		t.Errorf("got stalled followers %+v, want one for each of the 2 partitions", got)
	}
}

// If the leader withholds its high watermark, followers are compared with its log end offset.
func TestFollowersAreMeasuredWithoutHighWatermark(t *testing.T) {
	tp := model.TP("t", 0)
	leader := newTestBroker(0)
	leader.logEntry(tp).End = 4
	leader.recordHighWatermark(tp, &kmsg.ListOffsetsResponseTopicPartition{ErrorCode: int16(errOffsetNotAvailable)})

	position, known := leader.position(tp)
	if !known {
		t.Fatal("the leader's position is unknown, want its log end offset")
	}

	lag := followerLag{end: 3, leaderEnd: position.End, highWatermark: position.HighWatermark}
	checkEqual(t, "caught up at offset 3", lag.isCaughtUp(), false)
	lag.end = 4
	checkEqual(t, "caught up at offset 4", lag.isCaughtUp(), true)
}
