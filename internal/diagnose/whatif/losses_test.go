package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests check which losses of records a simulation reports.
// leaderAndISR, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.
// halfDeletedTopic is explained in half_deleted_test.go.

func TestConditionAppliesOnlyIfNoLossIsDefinite(t *testing.T) {
	definite := Loss{TopicPartition: t0}
	conditional := Loss{TopicPartition: t0, If: state.IfRecreated}

	tests := []struct {
		name   string
		losses []Loss
		want   string
	}{
		{name: "no loss"},
		{
			name:   "a conditional loss",
			losses: []Loss{conditional},
			want:   " if t was removed by hand and recreated",
		},
		{name: "both kinds", losses: []Loss{conditional, definite}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := Condition(tt.losses); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestDismissKeepsDefiniteLosses(t *testing.T) {
	ruledOut := model.TP("ruled-out", 0)
	definite := model.TP("ruled-out", 1)
	d := Difference{Losses: []Loss{
		{TopicPartition: ruledOut, If: state.IfRequestRemoved},
		{TopicPartition: definite},
		{TopicPartition: t0, If: state.IfRequestRemoved},
		{TopicPartition: definite, All: true},
	}}

	d.Dismiss(func(topic string) bool { return topic == "ruled-out" })

	if want := []model.TopicPartition{definite, t0}; !slices.Equal(d.Lost, want) {
		t.Errorf("got %v, want %v", d.Lost, want)
	}
}

func TestFailoverLossesReflectWhatIsKnown(t *testing.T) {
	tests := []struct {
		name string
		snap *state.Snapshot
		want []Loss // without their On fields
	}{
		{
			name: "the brokers have reported their log ends",
			snap: withResponses(withSetting(leaderAndISR(model.NoLeader, "3"), model.UncleanSetting, "true")),
			want: []Loss{{AtLeast: 10}},
		},
		{
			name: "a half-deleted topic's leader may be empty",
			snap: halfDeletedTopic(),
			want: []Loss{{If: state.IfRequestRemoved}},
		},
		{
			name: "a half-deleted topic's leader is known to be empty",
			snap: withoutLogs(halfDeletedTopic()),
			want: []Loss{{All: true}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := simulate(t, tt.snap, controllerFailover).Losses

			isSame := func(a, b Loss) bool { return a.All == b.All && a.AtLeast == b.AtLeast && a.If == b.If }
			if !slices.EqualFunc(got, tt.want, isSame) {
				t.Errorf("got %#v, want %#v", got, tt.want)
			}
		})
	}
}

func TestCreatingTopicDoesNoHarm(t *testing.T) {
	assignment := `{"version":2,"partitions":{"0":[1,2]}}`
	create := model.Change{Do: "create", Path: model.TopicPath("new"), Data: &assignment}

	d := simulate(t, leaderAndISR(1, "1,2"), create)

	if got := effectsOf(d); got != "" || d.Gone != nil {
		t.Errorf("got the harm %q and the deleted topics %q, want neither", got, d.Gone)
	}
}

// A half-deleted topic gets no leader while the real controller remembers its deletion.
func TestHalfDeletedTopicLosesNothingUntilFailover(t *testing.T) {
	if got := simulate(t, halfDeletedTopic(), brokerDown(4), brokerUp(4)).Losses; len(got) != 0 {
		t.Errorf("got %#v, want no loss", got)
	}
}

func TestErasedListsTopicOnceIfDeletionDestroysRecords(t *testing.T) {
	onlyOnBroker2 := func() *state.Snapshot {
		return withZnode(leaderAndISR(2, "2"), model.TopicPath("t"), `{"version":2,"partitions":{"0":[2]}}`)
	}
	deletion := model.Change{Do: "create", Path: model.DeleteTopicPath("t")}

	tests := []struct {
		name string
		snap *state.Snapshot
		step model.Change
		want []string
	}{
		{
			name: "two brokers delete their logs",
			snap: leaderAndISR(1, "1,2"),
			step: deletion,
			want: []string{"t"},
		},
		{
			name: "the only broker hasn't responded yet",
			snap: withResponses(onlyOnBroker2(), broker2IsSilent),
			step: deletion,
			want: []string{"t"},
		},
		{
			name: "a reassignment removes a replica",
			snap: leaderAndISR(1, "1,2"),
			step: model.Change{Do: "reassign", Partitions: []byte(`{"t-0":[1]}`)},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := simulate(t, tt.snap, tt.step).Erased; !slices.Equal(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestCompareReportsOnlyHarmThatIsNew(t *testing.T) {
	tests := []struct {
		name  string
		snap  *state.Snapshot
		steps []model.Change
		want  string // the fields of the Difference that are set
	}{
		{
			name:  "an outage ends",
			snap:  leaderAndISR(model.NoLeader, "3"),
			steps: []model.Change{brokerUp(3)},
			want:  "Online",
		},
		{name: "the ISR grows", snap: leaderAndISR(1, "1"), steps: []model.Change{brokerUp(3)}},
		{
			name:  "a dead leader is replaced",
			snap:  leaderAndISR(3, "3,1"),
			steps: []model.Change{controllerFailover},
			want:  "Online",
		},
		{
			name:  "writes were rejected already",
			snap:  withSetting(leaderAndISR(1, "1,2"), "min.insync.replicas", "3"),
			steps: []model.Change{brokerDown(2)},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := effectsOf(simulate(t, tt.snap, tt.steps...)); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// The next leader change raises the epoch by one. That is in time for a follower that is one epoch
// ahead, but doesn't help a leader that has rejected its election.
func TestRejectingReplicasAllowOnlyFollowersOneMoreEpoch(t *testing.T) {
	const leader, follower, leaderEpoch = 1, 2, 3
	tests := []struct {
		name          string
		broker, epoch int32
		unresponsive  bool
		want          model.KafkaError
	}{
		{
			name:   "the leader is one epoch ahead",
			broker: leader,
			epoch:  leaderEpoch + 1,
			want:   model.ErrStaleControllerEpoch,
		},
		{
			name:         "the leader doesn't respond",
			broker:       leader,
			epoch:        leaderEpoch,
			unresponsive: true,
			want:         model.ErrRequestTimedOut,
		},
		{name: "a follower is one epoch ahead", broker: follower, epoch: leaderEpoch + 1},
		{
			name:   "a follower is two epochs ahead",
			broker: follower,
			epoch:  leaderEpoch + 2,
			want:   model.ErrStaleControllerEpoch,
		},
		{name: "a follower doesn't respond", broker: follower, epoch: leaderEpoch, unresponsive: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// Give one replica the epoch, and make it forget its leader.
			cluster := state.ClusterOf(leaderAndISR(leader, "1,2"))
			b := newBrokers(cluster)
			b.unresponsive[tt.broker] = tt.unresponsive
			set := b.replicasOf(t0)
			r := set.findOrAdd(tt.broker)
			r.leader = model.NoLeader
			r.leaderEpoch = tt.epoch
			b.changed[t0] = set

			got := model.ErrNone
			for _, rejecting := range b.rejectingReplicas(cluster.View(), t0, cluster.View().Partition(t0)) {
				got = rejecting.Answer
			}

			if got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}
