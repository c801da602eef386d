package probe

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Broker 0 leads t0-0 and has registered at 10 s, by transaction 50. Broker 1 is out of sync.
func TestARollingRestartIsToldFromALoss(t *testing.T) {
	tp := model.TP("t0", 0)
	for name, c := range map[string]struct {
		changed  int64 // when the state was written, in ms
		brokers  model.Stat
		contact  state.Contact // of broker 1; empty if it is down
		replicas []int32
		kstate   int64       // the transaction that registered kstate's own controller
		pzxid    int64       // of /brokers/ids in the snapshot
		logs     []state.Log // of broker 1
		want     bool
	}{
		"it stopped after the leader's restart":   {changed: 30_000, brokers: model.Stat{Pzxid: 60, NumChildren: 1}, want: true},
		"it was down at the leader's restart":     {changed: 30_000, brokers: model.Stat{Pzxid: 50, NumChildren: 1}},
		"it had left the ISR before that restart": {changed: 10_200, brokers: model.Stat{Pzxid: 60, NumChildren: 1}},
		"a broker has registered meanwhile":       {changed: 30_000, brokers: model.Stat{Pzxid: 60, NumChildren: 2}},
		"another replica is down too":             {changed: 30_000, brokers: model.Stat{Pzxid: 60, NumChildren: 1}, replicas: []int32{2}},
		"kstate is the controller":                {changed: 30_000, brokers: model.Stat{Pzxid: 60, NumChildren: 2}, kstate: 40, want: true},
		"kstate registered last":                  {changed: 30_000, brokers: model.Stat{Pzxid: 60, NumChildren: 2}, kstate: 60},
		"it stopped last, and has just returned":  {changed: 30_000, brokers: model.Stat{Pzxid: 70, NumChildren: 2}, pzxid: 60, want: true},
		"it has no records":                       {changed: 30_000, contact: state.Answered, logs: []state.Log{{}}, want: true},
		"it has records":                          {changed: 30_000, contact: state.Answered, logs: []state.Log{{Bytes: 100}}},
		"it is stopping":                          {changed: 30_000, contact: state.Unreachable, want: true},
		"it hangs":                                {changed: 30_000, contact: state.Silent},
	} {
		r, snap := roundOf(&Prober{}, 1, 0)
		a := model.PartitionAssignment{ReplicaAssignment: model.ReplicaAssignment{Replicas: append([]int32{0, 1}, c.replicas...)}}
		snap.Apply(model.Znode{Path: model.TopicPath(tp.Topic), Data: model.EncodeTopic(model.TopicAssignment{Version: 3, Partitions: []model.PartitionAssignment{a}})})
		l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{ISR: []int32{0}}}
		snap.Apply(model.Znode{Path: model.TopicPartitionStatePath(tp), Data: model.EncodePartitionState(l), Stat: model.Stat{Mtime: c.changed}})
		snap.Znodes.Edit(model.BrokerIDPath(0)).Mtime = 10_000
		r.snap = snap
		r.view = state.ClusterOf(snap).View()
		snap.Znodes.Edit(model.BrokerIDPath(0)).Czxid = 50
		snap.Znodes.Edit(model.BrokerIDsPath).Pzxid = c.pzxid
		if c.kstate != 0 {
			snap.Znodes.Make(model.BrokerIDPath(1000)).Czxid = c.kstate
		}
		r.byID = map[int32]*broker{0: r.brokers[0]}
		if c.contact != "" {
			r.byID[1] = &broker{BrokerAnswer: state.BrokerAnswer{Contact: c.contact, Logs: map[string][]state.Log{tp.Topic: c.logs}}}
		}
		leftLast := func() bool {
			return r.oneBrokerLeftLast(&suspects{underReplicated: []model.TopicPartition{tp}}, func() model.Stat { return c.brokers })
		}
		if have := r.isRollingRestart(tp, leftLast); have != c.want {
			t.Errorf("%s: %t", name, have)
		}
	}
}

// A leader's state of an empty partition was written at 10 s, by transaction 50. Its state of a partition with old
// records proves the directory intact only if it is no later event: by then the broker may have copied them.
func TestCopiedRecordsDoNotProveADirectoryIntact(t *testing.T) {
	empty := model.Stat{Mtime: 10_000, Mzxid: 50}
	for name, c := range map[string]struct {
		withRecords    model.Stat
		brokersChanged int64
		later          bool
	}{
		"one election wrote both":            {model.Stat{Mtime: 10_020, Mzxid: 52}, 49, false},
		"a broker left after that election":  {model.Stat{Mtime: 10_020, Mzxid: 52}, 53, false},
		"the list of the brokers is unknown": {model.Stat{Mtime: 10_020, Mzxid: 52}, 0, false},
		"it led with the records first":      {model.Stat{Mtime: 5_000, Mzxid: 40}, 45, false},
		"a broker left between the two":      {model.Stat{Mtime: 10_020, Mzxid: 52}, 51, true},
		"they are seconds apart":             {model.Stat{Mtime: 12_000, Mzxid: 52}, 49, true},
	} {
		if have := forEarlierEvent(empty, c.withRecords, c.brokersChanged); have != c.later {
			t.Errorf("%s: %t", name, have)
		}
	}
}

// A surviving log proves its directory intact, which hides the empty logs there. So a log must not
// count as one just because the search for its first timestamp failed.
func TestClassifyByTimeOmitsFailedSearches(t *testing.T) {
	wasEmpty, hadRecords, unknown := model.TP("t0", 0), model.TP("t0", 1), model.TP("t0", 2)
	r, snap := roundOf(&Prober{}, 1, 1)
	r.snap = snap

	// The previous round has classified two of the logs.
	czxid := r.cluster.TopicCzxid("t0")
	snap.Brokers.Brokers = map[int32]*state.BrokerAnswer{0: {StartedEmpty: map[state.LogStart]bool{
		{TopicPartition: wasEmpty, TopicCzxid: czxid}:   true,
		{TopicPartition: hadRecords, TopicCzxid: czxid}: false,
	}}}

	// After an unanswered request, the search for the third fails without being sent.
	b := &broker{hasFailedRequest: true, current: newObservation()}
	b.Contact = state.Answered
	b.Oldest = model.LatestIBP
	b.Newest = model.LatestIBP

	empty, survived := r.classifyByTime(t.Context(), b, []model.TopicPartition{wasEmpty, hadRecords, unknown}, nil)

	if want := []model.TopicPartition{wasEmpty}; !slices.Equal(empty, want) {
		t.Errorf("got empty logs %v, want %v", empty, want)
	}
	if want := []model.TopicPartition{hadRecords}; !slices.Equal(survived, want) {
		t.Errorf("got surviving logs %v, want %v", survived, want)
	}
	if !b.hasGap(state.AboutHistory) {
		t.Errorf("got gaps %v, want one about the logs' history", b.Gaps)
	}
}
