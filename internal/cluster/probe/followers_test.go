package probe

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestWhenAFollowerKeepsUp(t *testing.T) {
	for name, test := range map[string]struct {
		first, second followerLag
		want          bool
	}{
		"at the end of an idle log":       {followerLag{9, 9, 9}, followerLag{9, 9, 9}, true},
		"it follows the high watermark":   {followerLag{8, 9, 8}, followerLag{18, 20, 18}, true},
		"records have only just come":     {followerLag{9, 9, 9}, followerLag{9, 12, 9}, true},
		"behind":                          {followerLag{2, 9, 9}, followerLag{4, 20, 20}, false},
		"at a high watermark that sticks": {followerLag{1, 6, 1}, followerLag{1, 6, 1}, false},
	} {
		if keepsUp(test.first, test.second) != test.want {
			t.Errorf("%s: want %t", name, test.want)
		}
	}
}

func TestWhoWinsARace(t *testing.T) {
	for name, test := range map[string]struct {
		second        followerLag
		close, isLost bool
	}{
		"nothing is written":   {followerLag{end: 10, leaderEnd: 100}, false, false},
		"it stands still":      {followerLag{end: 10, leaderEnd: 130}, true, false},
		"it copies a third":    {followerLag{end: 20, leaderEnd: 130}, true, true},
		"it gains a little":    {followerLag{end: 45, leaderEnd: 130}, true, false},
		"it clearly gains":     {followerLag{end: 90, leaderEnd: 130}, false, false},
		"its end is not known": {followerLag{end: state.Unknown, leaderEnd: 130}, false, false},
	} {
		var x replicationProgress
		x.add(followerLag{end: 10, leaderEnd: 100}, test.second)
		if x.isInconclusive() != test.close || x.isFallingBehind() != test.isLost {
			t.Errorf("%s: %+v", name, x)
		}
	}
}

func TestWhenAFollowerInSyncHoldsUpWrites(t *testing.T) {
	const waiting = 100 // the end of the leader's log at the first look
	tp := model.TP("t", 0)
	for name, test := range map[string]struct {
		watermark int64 // at the second look
		want      bool
	}{
		"it stands still": {40, true},
		"it is too slow":  {70, true},
		"it keeps up":     {180, false},
	} {
		withLog := func(id int32, end int64) *broker {
			b := &broker{id: id, first: newObservation(), current: newObservation()}
			b.Contact = state.Answered
			b.logEntry(tp).End = end
			return b
		}
		leader, follower := withLog(1, 200), withLog(2, test.watermark)
		leader.first.uncommittedEnds[tp] = waiting
		leader.current.uncommittedEnds[tp] = 200
		leader.current.highWatermarks[tp] = test.watermark
		leader.current.endsKnownAt = leader.first.endsKnownAt.Add(3900 * time.Millisecond)
		r := &round{byID: map[int32]*broker{1: leader, 2: follower}}
		r.confirmLeader(leader, tp, &state.ReportedPartition{ISR: []int32{1, 2}})
		if (len(leader.Stalls) == 1 && leader.Stalls[0].Seconds == 3) != test.want {
			t.Errorf("%s: %+v", name, leader.Stalls)
		}
	}
}

func TestSlowFollowerIsJudgedOverAllItsLeaders(t *testing.T) {
	r, snap := roundOf(&Prober{}, 3, 1)
	r.snap = snap
	r.byID = map[int32]*broker{}
	for _, b := range r.brokers {
		b.first = newObservation()
		b.current = newObservation()
		r.byID[b.id] = b
	}
	follower := r.byID[0]
	unchanged := map[model.TopicPartition]bool{}
	for leader, copied := range map[int32]int64{1: 40, 2: 0} { // it gains on the first, and loses more to the second
		tp := model.TP("t0", leader)
		l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: []int32{leader}}}
		r.cluster.Apply(model.Znode{Path: model.TopicPartitionStatePath(tp), Data: model.EncodePartitionState(l)})
		follower.first.lags[tp] = followerLag{10, 100, 100}
		follower.current.lags[tp] = followerLag{10 + copied, 130, 130}
		unchanged[tp] = true
	}
	r.view = r.cluster.View()
	if list := r.findStalledFollowers(t.Context(), unchanged); len(list) != 2 {
		t.Errorf("%+v", list)
	}
}
