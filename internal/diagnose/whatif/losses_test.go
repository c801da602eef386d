package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check which losses of records a simulation reports.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.
//
// A Loss is definite unless its field If names a condition that kstate can't check. AtLeast counts the
// offsets that are known to be lost, and All means that the new leader is empty.

// Condition returns the words that qualify a warning of data loss, or "" if it needs no qualification.
func TestConditionAppliesOnlyIfNoLossIsDefinite(t *testing.T) {
	definite := Loss{TopicPartition: t0}
	conditional := Loss{TopicPartition: t0, If: state.IfRecreated}

	tests := []struct {
		name   string
		losses []Loss
		want   string
	}{
		{name: "no loss", want: ""},
		{
			name:   "a conditional loss",
			losses: []Loss{conditional},
			want:   " if t was removed by hand and recreated",
		},
		{name: "both kinds", losses: []Loss{conditional, definite}, want: ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := Condition(tt.losses); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// Dismiss drops the conditional losses of some topics, and lists the partitions of the remaining Losses
// in Lost, once each.
func TestDismissKeepsDefiniteLosses(t *testing.T) {
	dismissed0, dismissed1, other0 := model.TP("dismissed", 0), model.TP("dismissed", 1), model.TP("other", 0)
	d := Difference{Losses: []Loss{
		{TopicPartition: dismissed0, If: state.IfRequestRemoved},
		{TopicPartition: dismissed1}, // definite
		{TopicPartition: other0, If: state.IfRequestRemoved},
		{TopicPartition: dismissed1, All: true}, // definite
	}}

	d.Dismiss(func(topic string) bool { return topic == "dismissed" })

	if want := []model.TopicPartition{dismissed1, other0}; !slices.Equal(d.Lost, want) {
		t.Errorf("Lost = %v, want %v", d.Lost, want)
	}
}

// A half-deleted topic is one whose deletion was withdrawn after the live brokers may have deleted their
// logs; see half_deleted_test.go.
func TestFailoverLossesReflectWhatIsKnown(t *testing.T) {
	tests := []struct {
		name string
		snap *state.Snapshot
		want []Loss // only All, AtLeast and If are compared
	}{
		{
			// Broker 1 is elected uncleanly. Its log ends at offset 10, and broker 2's at 20.
			name: "the brokers have reported their log ends",
			snap: withResponses(withSetting(smallCluster(leaderless, withISR(3)), model.UncleanSetting, "true")),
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

// Difference.Erased lists the topics whose logs the brokers have been told to delete.
func TestErasedListsTopicOnceIfDeletionDestroysRecords(t *testing.T) {
	onlyOnBroker2 := smallCluster(ledBy(2), withISR(2))
	onlyOnBroker2 = withZnode(onlyOnBroker2, znode.TopicPath("t"), `{"version":2,"partitions":{"0":[2]}}`)
	deletion := finding.Change{Do: "create", Path: znode.DeleteTopicPath("t")}

	tests := []struct {
		name string
		snap *state.Snapshot
		step finding.Change
		want []string
	}{
		{
			name: "two brokers delete their logs",
			snap: smallCluster(ledBy(1), withISR(1, 2)),
			step: deletion,
			want: []string{"t"},
		},
		{
			name: "the only broker hasn't responded yet",
			snap: withResponses(onlyOnBroker2, broker2IsSilent),
			step: deletion,
			want: []string{"t"},
		},
		{
			name: "a reassignment removes a replica",
			snap: smallCluster(ledBy(1), withISR(1, 2)),
			step: finding.Change{Do: "reassign", Partitions: []byte(`{"t-0":[1]}`)},
			want: nil,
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
