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
		},
		{
			name:   "at a stalled high watermark",
			first:  followerLag{end: 1, leaderEnd: 6, highWatermark: 1},
			second: followerLag{end: 1, leaderEnd: 6, highWatermark: 1},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "keepsUp", keepsUp(tt.first, tt.second), tt.want)
		})
	}
}

func TestProgressComparesReplicatedWithWrittenRecords(t *testing.T) {
	first := followerLag{end: 10, leaderEnd: 100}

	tests := []struct {
		name              string
		second            followerLag
		wantInconclusive  bool
		wantFallingBehind bool
	}{
		{name: "nothing is written", second: followerLag{end: 10, leaderEnd: 100}},
		{name: "follower stands still", second: followerLag{end: 10, leaderEnd: 130}, wantInconclusive: true},
		{
			name:              "follower replicates a third",
			second:            followerLag{end: 20, leaderEnd: 130},
			wantInconclusive:  true,
			wantFallingBehind: true,
		},
		{name: "follower gains a little", second: followerLag{end: 45, leaderEnd: 130}, wantInconclusive: true},
		{name: "follower clearly gains", second: followerLag{end: 90, leaderEnd: 130}},
		{name: "follower's end is unknown", second: followerLag{end: state.Unknown, leaderEnd: 130}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var progress replicationProgress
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
	)
	tp := model.TP("t", 0)
	brokerWithLog := func(id int32, end int64) *broker {
		b := newTestBroker(id)
		b.Contact = state.Answered
		b.logEntry(tp).End = end
		return b
	}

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
			follower := brokerWithLog(2, tt.followerEnd)
			leader := brokerWithLog(1, secondLeaderEnd)
			leader.first.uncommittedEnds[tp] = firstLeaderEnd
			leader.current.uncommittedEnds[tp] = secondLeaderEnd
			leader.current.highWatermarks[tp] = tt.followerEnd
			leader.current.endsKnownAt = leader.first.endsKnownAt.Add(3900 * time.Millisecond)
			r := &round{byID: map[int32]*broker{1: leader, 2: follower}}

			r.confirmLeader(leader, tp, &state.ReportedPartition{ISR: []int32{1, 2}})

			checkEqual(t, "stalls", len(leader.Stalls), tt.wantStalls)
			for _, stall := range leader.Stalls {
				checkEqual(t, "whole seconds of the stall", stall.Seconds, 3)
			}
		})
	}
}

// Brokers 1 and 2 each append 30 records, and broker 0 replicates 40 from the first and none from the
// second. Overall it is falling behind, so both partitions are reported.
func TestFollowerSpeedIsSummedOverItsLeaders(t *testing.T) {
	r := newTestRound(&Prober{}, 3, 1)
	r.byID = map[int32]*broker{}
	for _, b := range r.brokers {
		r.byID[b.id] = b
	}

	follower := r.byID[0]
	replicatedByLeader := map[int32]int64{1: 40, 2: 0}
	unchanged := map[model.TopicPartition]bool{}
	for leader, replicated := range replicatedByLeader {
		tp := model.TP("t0", leader) // broker n leads partition n
		r.cluster.Apply(stateZnode(tp, model.LeaderAndIsr{Leader: leader, ISR: []int32{leader}}))
		follower.first.lags[tp] = followerLag{end: 10, leaderEnd: 100, highWatermark: 100}
		follower.current.lags[tp] = followerLag{end: 10 + replicated, leaderEnd: 130, highWatermark: 130}
		unchanged[tp] = true
	}
	r.view = r.cluster.View()

	if got := r.findStalledFollowers(t.Context(), unchanged); len(got) != 2 {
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
