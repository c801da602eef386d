package whatif

import (
	"reflect"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestWhatANewLeaderLoses(t *testing.T) {
	log := func(has recordShare, end int64) replica { return replica{holds: has, logEnd: end} }
	stalled := replica{holds: allRecords, logEnd: 5, stalled: true}
	wipedTwice := log(allRecords, 9)
	wipedTwice.wipe()
	wipedTwice.wipe()
	onOther := &Loss{On: []int32{2}}
	for name, c := range map[string]struct {
		leader, other replica // on the brokers 1 and 2
		diverged      state.Divergences
		want          *Loss
	}{
		"it is in sync":              {leader: log(allRecords, 5), other: log(allRecords, 9)},
		"it has the longer log":      {leader: log(someRecords, 9), other: log(someRecords, 5)},
		"it has the shorter log":     {leader: log(someRecords, 5), other: log(someRecords, 9), want: &Loss{On: []int32{2}, AtLeast: 4}},
		"its end is not known":       {leader: log(someRecords, state.Unknown), other: log(someRecords, 9), want: onOther},
		"the other end is not known": {leader: log(someRecords, 5), other: log(someRecords, state.Unknown), want: onOther},
		"the other log is empty":     {leader: log(someRecords, state.Unknown), other: log(noRecords, 0)},
		"both logs are empty":        {leader: log(noRecords, 0), other: log(noRecords, 0), want: &Loss{All: true}},
		"the other disk is lost":     {leader: log(someRecords, 5), other: wipedTwice, want: onOther},
		"it is in sync, but stalled": {leader: stalled, other: log(allRecords, 5), want: &Loss{}},
		"a diverged log has been emptied": {leader: log(someRecords, 9), other: log(noRecords, 0),
			diverged: state.Divergences{{Newer: 2, Older: 1, Offset: 3}}},
		"it is longer, but has diverged": {leader: log(someRecords, 9), other: log(someRecords, 5),
			diverged: state.Divergences{{Newer: 2, Older: 1, Offset: 3}}, want: &Loss{On: []int32{2}, AtLeast: 2}},
	} {
		c.leader.broker = 1
		c.other.broker = 2
		p := replicaSet{replicas: []replica{c.leader, c.other}, hasRecords: true, diverged: c.diverged}
		if loss, lost := p.lossIfLedBy(p.findOrAdd(1)); lost != (c.want != nil) || lost && !reflect.DeepEqual(&loss, c.want) {
			t.Errorf("%s: lost: %t, %+v, want %+v", name, lost, loss, c.want)
		}
	}
}

func TestWhatTheReplicasHaveAtFirst(t *testing.T) {
	for name, c := range map[string]struct {
		snap *state.Snapshot
		want []recordShare // on the brokers 3, 1 and 2
	}{
		"two are out of sync":  {ledBy(model.NoLeader, "3"), []recordShare{allRecords, someRecords, someRecords}},
		"one reports no log":   {answered(ledBy(model.NoLeader, "3"), func(b *state.BrokerAnswer) { b.Logs = nil }), []recordShare{allRecords, someRecords, noRecords}},
		"a deletion has begun": {withZnode(ledBy(model.NoLeader, "3"), model.DeleteTopicPath("t"), ""), []recordShare{allRecords, noRecords, noRecords}},
		"the partition is new": {answered(withZnode(oneTopic(""), model.TopicPath("t"), `{"version":2,"partitions":{"0":[3]}}`), unchanged), nil},
		"the state is lost":    {lostState(), []recordShare{allRecords, allRecords, allRecords}},
	} {
		var have []recordShare
		for _, r := range initialReplicas(state.ClusterOf(c.snap), onlyPartition).replicas {
			have = append(have, r.holds)
		}
		if !slices.Equal(have, c.want) {
			t.Errorf("%s: %v, want %v", name, have, c.want)
		}
	}
}

func TestWhenAFollowerCatchesUp(t *testing.T) {
	follower := model.Replica{TopicPartition: onlyPartition, Broker: 2}
	for name, c := range map[string]struct {
		change func(*brokers, *replicaSet)
		want   bool
	}{
		"nothing is in the way":             {func(*brokers, *replicaSet) {}, true},
		"the leader does not lead":          {func(_ *brokers, p *replicaSet) { p.findOrAdd(1).restart() }, false},
		"it does not know the leader":       {func(_ *brokers, p *replicaSet) { p.findOrAdd(2).restart() }, false},
		"its log has a later epoch":         {func(_ *brokers, p *replicaSet) { p.findOrAdd(2).logEpoch = highEpoch }, false},
		"it is behind for an unknown cause": {func(b *brokers, _ *replicaSet) { b.stuckOutOfSync[follower] = true }, false},
	} {
		b := newBrokers(state.ClusterOf(ledBy(1, "1")))
		p := b.replicasOf(onlyPartition)
		c.change(b, &p)
		b.changed[onlyPartition] = p
		if got := b.fetch(follower, 1); got != c.want {
			t.Errorf("%s: it catches up: %t", name, got)
		}
	}
}

func TestInitialReplicasKnowAnEpochOnlyOnRunningBrokers(t *testing.T) {
	reportsEpoch := func(epoch int32) func(*state.BrokerAnswer) {
		return func(b *state.BrokerAnswer) { b.Logs["t"][0].Epoch = epoch }
	}
	const running, down = 2, 3
	for name, c := range map[string]struct {
		snap *state.Snapshot
		want int32 // on the running broker
	}{
		"ZooKeeper shows the epoch":      {snap: ledBy(1, "1,2"), want: 3},
		"the broker has reported it":     {snap: answered(lostState(), reportsEpoch(7)), want: 7},
		"the broker has not reported it": {snap: answered(lostState(), reportsEpoch(state.Unknown)), want: highEpoch},
	} {
		set := initialReplicas(state.ClusterOf(c.snap), onlyPartition)

		if got := set.findOrAdd(running).leaderEpoch; got != c.want {
			t.Errorf("%s: got the epoch %d on the running broker, want %d", name, got, c.want)
		}
		if got, want := set.findOrAdd(down).leaderEpoch, emptyReplica(down).leaderEpoch; got != want {
			t.Errorf("%s: got the epoch %d on the broker that is down, want %d", name, got, want)
		}
	}
}

func TestSetLeaderLeavesAnEmptyReplicaEmpty(t *testing.T) {
	set := replicaSet{replicas: []replica{{broker: 1, holds: someRecords}, {broker: 2, holds: allRecords}, emptyReplica(3)}}

	set.setLeader(set.findOrAdd(1), nil)

	for broker, want := range map[int32]recordShare{1: allRecords, 2: someRecords, 3: noRecords} {
		if got := set.findOrAdd(broker).holds; got != want {
			t.Errorf("broker %d: got %v, want %v", broker, got, want)
		}
	}
}
