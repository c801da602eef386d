package probe

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestWhenAFollowerKeepsUp(t *testing.T) {
	for name, test := range map[string]struct {
		first, second distance
		want          bool
	}{
		"at the end of an idle log":       {distance{9, 9, 9}, distance{9, 9, 9}, true},
		"it follows the high watermark":   {distance{8, 9, 8}, distance{18, 20, 18}, true},
		"records have only just come":     {distance{9, 9, 9}, distance{9, 12, 9}, true},
		"behind":                          {distance{2, 9, 9}, distance{4, 20, 20}, false},
		"at a high watermark that sticks": {distance{1, 6, 1}, distance{1, 6, 1}, false},
	} {
		if keepsUp(test.first, test.second) != test.want {
			t.Errorf("%s: want %t", name, test.want)
		}
	}
}

func TestWhoWinsARace(t *testing.T) {
	for name, test := range map[string]struct {
		second        distance
		close, isLost bool
	}{
		"nothing is written":   {distance{end: 10, leaderEnd: 100}, false, false},
		"it stands still":      {distance{end: 10, leaderEnd: 130}, true, false},
		"it copies a third":    {distance{end: 20, leaderEnd: 130}, true, true},
		"it gains a little":    {distance{end: 45, leaderEnd: 130}, true, false},
		"it clearly gains":     {distance{end: 90, leaderEnd: 130}, false, false},
		"its end is not known": {distance{end: state.Unknown, leaderEnd: 130}, false, false},
	} {
		var x replicationProgress
		x.add(distance{end: 10, leaderEnd: 100}, test.second)
		if x.isClose() != test.close || x.isLost() != test.isLost {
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
			b := &broker{id: id, first: newObservation(), observation: newObservation()}
			b.Contact = state.Answered
			b.log(tp).End = end
			return b
		}
		leader, follower := withLog(1, 200), withLog(2, test.watermark)
		leader.first.uncommitted[tp] = waiting
		leader.observation.uncommitted[tp] = 200
		leader.observation.leading[tp] = test.watermark
		leader.observation.endsKnown = leader.first.endsKnown.Add(3900 * time.Millisecond)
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
		b.observation = newObservation()
		r.byID[b.id] = b
	}
	follower := r.byID[0]
	unchanged := map[model.TopicPartition]bool{}
	for leader, copied := range map[int32]int64{1: 40, 2: 0} { // it gains on the first, and loses more to the second
		tp := model.TP("t0", leader)
		l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: []int32{leader}}}
		r.cluster.Apply(model.Znode{Path: model.TopicPartitionStatePath(tp), Data: model.EncodePartitionState(l)})
		follower.first.distances[tp] = distance{10, 100, 100}
		follower.observation.distances[tp] = distance{10 + copied, 130, 130}
		unchanged[tp] = true
	}
	r.view = r.cluster.View()
	if list := r.findStalledFollowers(t.Context(), unchanged); len(list) != 2 {
		t.Errorf("%+v", list)
	}
}
