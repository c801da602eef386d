package state

import (
	"slices"
	"testing"
	"time"

	"kstate/model"
)

func notQueried(s *Snapshot) { s.Brokers = BrokerAnswers{} }

func marked(s *Snapshot) { s.Apply(model.Znode{Path: model.DeleteTopicPath("t")}) }

func unmarked(s *Snapshot) { s.Znodes.Remove(model.DeleteTopicPath("t")) }

func killed(id int32) func(*Snapshot) {
	return func(s *Snapshot) { s.Znodes.Remove(model.BrokerIDPath(id)) }
}

// electedAt makes broker 1 the controller at a time, in ms since 1970.
func electedAt(at int64, epoch int32) func(*Snapshot) {
	return func(s *Snapshot) {
		s.Apply(model.Znode{Path: model.ControllerPath, Data: model.EncodeController(2, 1, at, -1), Stat: model.Stat{EphemeralOwner: 1, Ctime: at}})
		s.Apply(model.Znode{Path: model.ControllerEpochPath, Data: model.EncodeControllerEpoch(epoch)})
	}
}

// stateOfT0 writes the state of t-0 at the time 1000, as the controller of an epoch.
func stateOfT0(controllerEpoch, leaderEpoch, version, leader int32, isr ...int32) func(*Snapshot) {
	l := model.LeaderIsrAndControllerEpoch{ControllerEpoch: controllerEpoch}
	l.LeaderAndIsr = model.LeaderAndIsr{Leader: leader, LeaderEpoch: leaderEpoch, ISR: isr}
	return func(s *Snapshot) {
		s.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)), Data: model.EncodePartitionState(l),
			Stat: model.Stat{Version: version, Mtime: 1000}})
	}
}

func changed(s *Snapshot, changes ...func(*Snapshot)) *Snapshot {
	s = s.Fork()
	for _, change := range changes {
		change(s)
	}
	return s
}

func TestLossIfElected(t *testing.T) {
	type changes = []func(*Snapshot)
	recreated := func(s *Snapshot) {
		electedAt(1, 1)(s)
		s.Znodes.Remove(model.TopicPartitionsPath("t"))
		s.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[1]}}`)})
	}
	logOn2 := func(s *Snapshot) { s.Brokers.Brokers[2].Logs["t"] = []Log{{Bytes: 5}} }
	allUp := func(s *Snapshot) {
		z := s.Znodes.Znode(model.BrokerIDPath(1))
		s.Apply(model.Znode{Path: model.BrokerIDPath(3), Data: z.Data})
	}
	for name, c := range map[string]struct {
		changes changes
		leader  int32
		want    LossCondition
	}{
		"the request may be gone":          {changes{notQueried}, 2, IfRequestRemoved},
		"a hung broker may have the copy":  {changes{notQueried, allUp}, 2, IfRequestRemoved},
		"the leader has its log":           {changes{logOn2}, 2, NoLossCondition},
		"the only broker that was spared":  {changes{marked}, 3, NoLossCondition},
		"one of two brokers that are down": {changes{marked, killed(2)}, 2, IfLogDeleted},
		"an ordinary outage":               {changes{notQueried, killed(2)}, 2, NoLossCondition},
		"a topic without states":           {changes{recreated, notQueried}, 1, IfRecreated},
		"a log on a former replica":        {changes{recreated, logOn2}, 1, IfRecreated},
		"a topic that is really new":       {changes{recreated}, 1, NoLossCondition},
	} {
		risks := ClusterOf(changed(halfDeleted(), c.changes...)).ElectionRisks()
		if got := risks.LossIfElected(model.TP("t", 0), c.leader); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got.Text("t"), c.want.Text("t"))
		}
	}
}

func TestSilentBrokerMayHaveTheLastCopyOfAHalfDeletedTopic(t *testing.T) {
	s := halfDeleted()
	s.Apply(model.Znode{Path: model.BrokerIDPath(4), Data: s.Znodes.Znode(model.BrokerIDPath(1)).Data})
	s.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[1,2,3],"1":[3,4]}}`)})

	if got := ClusterOf(s).ElectionRisks().LossIfElected(model.TP("t", 1), 3); got != IfLogDeleted {
		t.Errorf("got %q, want %q", got.Text("t"), IfLogDeleted.Text("t"))
	}
}

// An interrupted deletion looks like a takeover that has yet to elect leaders, so only the advice may wait.
func TestHalfDeletedIsSuspectedEvenDuringATakeover(t *testing.T) {
	const elected = 1_000_000
	s := changed(halfDeleted(), notQueried, electedAt(elected, 2), stateOfT0(2, 1, 1, model.NoLeader, 2))
	s.Timing = Timing{Timeouts: DefaultTimeouts, Now: elected + time.Second.Milliseconds(), Watched: true}

	cluster := ClusterOf(s)
	if !cluster.Backlog().AwaitsElection("t") {
		t.Error("the controller gets no time to elect a leader")
	}
	if got := cluster.ElectionRisks().LossIfElected(model.TP("t", 0), 2); got != IfRequestRemoved {
		t.Errorf("the condition of a loss is %q, want %q", got.Text("t"), IfRequestRemoved.Text("t"))
	}
}

func TestLossTrackerRemembersDeletions(t *testing.T) {
	type step = []func(*Snapshot)
	begun := step{marked}
	failover := step{unmarked, electedAt(2, 2), stateOfT0(2, 2, 2, 2, 2)}
	now := func(s *Snapshot) { s.Timing = Timing{Timeouts: DefaultTimeouts, Now: 3} }
	for name, c := range map[string]struct {
		steps   []step
		fate    DeletionFate
		holders []int32
	}{
		"it is blocked":                  {steps: []step{begun}},
		"the request is removed":         {[]step{begun, {unmarked}}, StillQueued, []int32{3}},
		"a failover follows":             {[]step{begun, failover}, Forgotten, []int32{3}},
		"the request was never seen":     {[]step{{}, {electedAt(2, 2)}, failover}, Forgotten, []int32{3}},
		"an emptied replica goes down":   {[]step{begun, {killed(2)}, {unmarked, electedAt(2, 2)}}, Forgotten, []int32{3}},
		"the last copy has caught up":    {steps: []step{begun, failover, {stateOfT0(2, 2, 3, 2, 2, 3)}}},
		"it is cancelled":                {steps: []step{begun, {unmarked, electedAt(2, 2), stateOfT0(1, 1, 2, model.NoLeader, 3)}}},
		"it is abandoned in time":        {steps: []step{begun, {unmarked, electedAt(2, 2), stateOfT0(2, 2, 2, 1, 1, 2)}}},
		"it finishes":                    {steps: []step{begun, {func(s *Snapshot) { s.Znodes.Remove(model.TopicPath("t")) }}}},
		"a failover only passes by":      {steps: []step{{now}, failover}},
		"an empty follower has rejoined": {[]step{begun, {unmarked, electedAt(2, 2), stateOfT0(2, 2, 3, 2, 2, 1)}}, Forgotten, []int32{3}},
	} {
		var tracker LossTracker
		var got Loss
		s := changed(halfDeleted(), notQueried, electedAt(1, 1), stateOfT0(1, 1, 1, model.NoLeader, 2))
		for _, changes := range c.steps {
			s = changed(s, changes...)
			cluster := ClusterOf(s)
			tracker.NoteDeletions(cluster, nil, 0)
			got = Loss{}
			if list := tracker.Losses(cluster, 0); len(list) > 0 {
				got = list[0]
			}
		}
		if got.Deletion != c.fate || !slices.Equal(got.Holders, c.holders) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestLossTrackerBelievesKstatesOwnController(t *testing.T) {
	s := changed(halfDeleted(), notQueried, electedAt(1, 1), stateOfT0(1, 1, 1, model.NoLeader, 2), marked)
	var tracker LossTracker
	tracker.NoteDeletions(ClusterOf(s), ClusterOf(s).View(), 0) // no replica has been deleted in that memory
	if list := tracker.Losses(ClusterOf(changed(s, unmarked)), 0); list != nil {
		t.Errorf("%+v", list)
	}
}

func TestElectionLosesNothingIfEveryBrokerHasDeletedItsLog(t *testing.T) {
	s := staged(func(b *backlogTree) {
		b.lead("t", model.NoLeader, "2")
		b.ask()
	})

	equal(t, "half deleted", s.HalfDeleted()["t"], Yes)
	equal(t, "the condition of a loss", s.ElectionRisks().LossIfElected(t0, 2), NoLossCondition)
}
