package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestConditionAppliesOnlyIfNoLossIsDefinite(t *testing.T) {
	definite := Loss{TopicPartition: onlyPartition}
	conditional := Loss{TopicPartition: onlyPartition, If: state.IfRecreated}

	for name, c := range map[string]struct {
		losses []Loss
		want   string
	}{
		"no loss":            {},
		"a conditional loss": {losses: []Loss{conditional}, want: " if t was removed by hand and recreated"},
		"both kinds":         {losses: []Loss{conditional, definite}},
	} {
		if got := Condition(c.losses); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDismissKeepsDefiniteLosses(t *testing.T) {
	ruledOut := model.TP("ruled-out", 0)
	definite := model.TP("ruled-out", 1)
	d := Difference{Losses: []Loss{
		{TopicPartition: ruledOut, If: state.IfRequestRemoved},
		{TopicPartition: definite},
		{TopicPartition: onlyPartition, If: state.IfRequestRemoved},
		{TopicPartition: definite, All: true},
	}}

	d.Dismiss(func(topic string) bool { return topic == "ruled-out" })

	if want := []model.TopicPartition{definite, onlyPartition}; !slices.Equal(d.Lost, want) {
		t.Errorf("got %v, want %v", d.Lost, want)
	}
}

func TestLossesOfAFailover(t *testing.T) {
	for name, c := range map[string]struct {
		snap *state.Snapshot
		want []Loss // without their On fields
	}{
		"the brokers have reported their log ends": {
			snap: answered(withSetting(ledBy(model.NoLeader, "3"), model.UncleanSetting, "true"), unchanged),
			want: []Loss{{AtLeast: 10}},
		},
		"a half-deleted topic's leader may be empty": {
			snap: halfDeletedTopic(), want: []Loss{{If: state.IfRequestRemoved}},
		},
		"a half-deleted topic's leader is known to be empty": {
			snap: withoutLogs(halfDeletedTopic()), want: []Loss{{All: true}},
		},
	} {
		got := afterSteps(t, c.snap, controllerFailover).Losses

		isSame := func(a, b Loss) bool { return a.All == b.All && a.AtLeast == b.AtLeast && a.If == b.If }
		if !slices.EqualFunc(got, c.want, isSame) {
			t.Errorf("%s: got %#v, want %#v", name, got, c.want)
		}
	}
}

func TestLossesSpareANewPartition(t *testing.T) {
	create := model.Change{Do: "create", Path: model.TopicPath("new"), Data: new(`{"version":2,"partitions":{"0":[1,2]}}`)}

	d := afterSteps(t, ledBy(1, "1,2"), create)

	if got := filledFields(d); got != "" || d.Gone != nil {
		t.Errorf("got the harm %q and the deleted topics %q, want neither", got, d.Gone)
	}
}

// A half-deleted topic gets no leader while the real controller remembers its deletion.
func TestLossesSpareAHalfDeletedTopicUntilAFailover(t *testing.T) {
	if got := afterSteps(t, halfDeletedTopic(), brokerDown(4), brokerUp(4)).Losses; len(got) != 0 {
		t.Errorf("got %#v, want no loss", got)
	}
}

func TestErasedListsATopicOnceIfItsDeletionDestroysRecords(t *testing.T) {
	silent := func(b *state.BrokerAnswer) { b.Contact = state.Silent }
	onlyOnBroker2 := func() *state.Snapshot {
		return withZnode(ledBy(2, "2"), model.TopicPath("t"), `{"version":2,"partitions":{"0":[2]}}`)
	}
	deletion := model.Change{Do: "create", Path: model.DeleteTopicPath("t")}

	for name, c := range map[string]struct {
		snap *state.Snapshot
		step model.Change
		want []string
	}{
		"two brokers delete their logs":        {snap: ledBy(1, "1,2"), step: deletion, want: []string{"t"}},
		"the only broker hasn't responded yet": {snap: answered(onlyOnBroker2(), silent), step: deletion, want: []string{"t"}},
		"a reassignment removes a replica": {
			snap: ledBy(1, "1,2"), step: model.Change{Do: "reassign", Partitions: []byte(`{"t-0":[1]}`)},
		},
	} {
		if got := afterSteps(t, c.snap, c.step).Erased; !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCompareReportsOnlyHarmThatIsNew(t *testing.T) {
	for name, c := range map[string]struct {
		snap  *state.Snapshot
		steps []model.Change
		want  string
	}{
		"an outage ends":            {snap: ledBy(model.NoLeader, "3"), steps: []model.Change{brokerUp(3)}, want: "Online"},
		"the ISR grows":             {snap: ledBy(1, "1"), steps: []model.Change{brokerUp(3)}},
		"a dead leader is replaced": {snap: ledBy(3, "3,1"), steps: []model.Change{controllerFailover}, want: "Online"},
		"writes were rejected already": {
			snap: withSetting(ledBy(1, "1,2"), "min.insync.replicas", "3"), steps: []model.Change{brokerDown(2)},
		},
	} {
		if got := filledFields(afterSteps(t, c.snap, c.steps...)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// The next leader change raises the epoch by one. That is in time for a follower that is one epoch
// ahead, but doesn't help a leader that has rejected its election.
func TestRejectingReplicasAllowOnlyFollowersOneMoreEpoch(t *testing.T) {
	const leader, follower, leaderEpoch = 1, 2, 3
	for name, c := range map[string]struct {
		broker, epoch int32
		unresponsive  bool
		want          model.KafkaError
	}{
		"the leader is one epoch ahead":  {broker: leader, epoch: leaderEpoch + 1, want: model.ErrStaleControllerEpoch},
		"the leader doesn't respond":     {broker: leader, epoch: leaderEpoch, unresponsive: true, want: model.ErrRequestTimedOut},
		"a follower is one epoch ahead":  {broker: follower, epoch: leaderEpoch + 1},
		"a follower is two epochs ahead": {broker: follower, epoch: leaderEpoch + 2, want: model.ErrStaleControllerEpoch},
		"a follower doesn't respond":     {broker: follower, epoch: leaderEpoch, unresponsive: true},
	} {
		cluster := state.ClusterOf(ledBy(leader, "1,2"))
		b := newBrokers(cluster)
		b.unresponsive[c.broker] = c.unresponsive
		set := b.replicasOf(onlyPartition)
		r := set.findOrAdd(c.broker)
		r.leader = model.NoLeader
		r.leaderEpoch = c.epoch
		b.changed[onlyPartition] = set

		got := model.ErrNone
		for _, rejecting := range b.rejectingReplicas(cluster.View(), onlyPartition, cluster.View().Partition(onlyPartition)) {
			got = rejecting.Answer
		}

		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
