package whatif

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests check the sentence that tells the operator what a reassignment will do to the leaders.

// clusterWithTopic returns a cluster whose only partition, t-0, has the given znodes.
// Brokers 1 to 3 are up, and broker 4 is down.
func clusterWithTopic(assignment, partitionState string) *state.Snapshot {
	snap := withZnode(newCluster(1, 2, 3), znode.TopicPath("t"), assignment)
	return withZnode(snap, znode.TopicPartitionStatePath(t0), partitionState)
}

func mustPreviewReassignment(t *testing.T, snap *state.Snapshot, request command.Reassign) ReassignmentPreview {
	t.Helper()
	preview, err := PreviewReassignment(snap, request)
	if err != nil {
		t.Fatalf("PreviewReassignment(%+v): %v", request, err)
	}
	return preview
}

func TestPreviewReassignmentNamesLeader(t *testing.T) {
	tests := []struct {
		target     []int32
		want       string
		wantLeader int32
		rejected   bool
	}{
		{[]int32{2, 1}, "Broker 1 will remain the leader until a preferred election picks broker 2.", 1, false},
		{[]int32{1, 3}, "Broker 1 will remain the leader.", 1, false},
		{[]int32{3, 2}, "The leader will change from broker 1 to broker 3.", 3, false},
		{[]int32{2}, "The leader will change from broker 1 to broker 2.", 2, false},
		{[]int32{4, 2}, "The controller will reject this request: brokers receiving a replica must be up.", 1, true},
	}
	for _, tt := range tests {
		snap := clusterWithTopic(
			`{"version":2,"partitions":{"0":[1,2]}}`,
			`{"version":1,"controller_epoch":1,"leader":1,"leader_epoch":0,"isr":[1,2]}`,
		)

		got := mustPreviewReassignment(t, snap, command.Reassign{TopicPartition: t0, Target: tt.target})

		if got.Text != tt.want {
			t.Errorf("moving to %v: got %q, want %q", tt.target, got.Text, tt.want)
		}
		if r := got.Result; r.OldLeader != 1 || r.Verdict.Leader != tt.wantLeader {
			t.Errorf("moving to %v: got leader %d -> %d, want 1 -> %d", tt.target, r.OldLeader, r.Verdict.Leader, tt.wantLeader)
		}
		if rejected := got.Result.Error != model.ErrNone; rejected != tt.rejected {
			t.Errorf("moving to %v: got rejected=%t, want %t", tt.target, rejected, tt.rejected)
		}
	}
}

func TestPreviewReassignmentDoesNotGuessForOfflinePartition(t *testing.T) {
	snap := clusterWithTopic(
		`{"version":2,"partitions":{"0":[4]}}`,
		`{"version":1,"controller_epoch":1,"leader":-1,"leader_epoch":1,"isr":[4]}`,
	)

	got := mustPreviewReassignment(t, snap, command.Reassign{TopicPartition: t0, Target: []int32{3}}).Text

	if want := "The next leader of t-0 is unknown"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to start with %q", got, want)
	}
}

// The leader is the replica that is being added, and the only original replica is down.
func TestPreviewReassignmentWarnsIfCancellingRemovesLeader(t *testing.T) {
	snap := clusterWithTopic(
		`{"version":2,"partitions":{"0":[1,4]},"adding_replicas":{"0":[1]},"removing_replicas":{}}`,
		`{"version":1,"controller_epoch":1,"leader":1,"leader_epoch":1,"isr":[1]}`,
	)

	got := mustPreviewReassignment(t, snap, command.Reassign{TopicPartition: t0, Cancel: true}).Text

	if want := "WARNING: the partition will go offline"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to start with %q", got, want)
	}
}

func TestDescribeLeadersMentionsNextPreferredElection(t *testing.T) {
	t1 := model.TP("t", 1)
	// viewWith returns a view in which broker 1 leads both partitions, and t-0 is on brokers 1 and 2.
	viewWith := func(replicasOfT1 []int32) *model.View {
		c := model.NewCluster()
		c.AddTopic("t")
		for tp, replicas := range map[model.TopicPartition][]int32{t0: {1, 2}, t1: replicasOfT1} {
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: replicas})
			c.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: replicas}})
		}
		return c.Freeze()
	}
	before := viewWith([]int32{1, 2})

	tests := []struct {
		target []int32
		want   string
	}{
		{[]int32{1, 3}, "No leaders will change."},
		{[]int32{2, 1}, "No leaders will change yet. The next preferred election, which Kafka's balancer may run, will pick another leader for t-1."},
	}
	for _, tt := range tests {
		if got := DescribeLeaders(before, viewWith(tt.target), []model.TopicPartition{t0, t1}); got != tt.want {
			t.Errorf("moving t-1 to %v: got %q, want %q", tt.target, got, tt.want)
		}
	}
}

func TestDescribeLeadersNamesEachChange(t *testing.T) {
	onlyT0 := []model.TopicPartition{t0}
	both := []model.TopicPartition{t0, model.TP("t", 1)}
	// viewWith returns a view in which both partitions have the given leader and assignment.
	viewWith := func(leader int32, assignment model.ReplicaAssignment) *model.View {
		c := model.NewCluster()
		c.AddTopic("t")
		for _, tp := range both {
			c.UpdateAssignment(tp, assignment)
			c.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader}})
		}
		return c.Freeze()
	}
	finished := model.ReplicaAssignment{Replicas: []int32{2, 1}}
	running := model.ReplicaAssignment{Replicas: []int32{2, 1}, Adding: []int32{1}}

	tests := []struct {
		oldLeader, newLeader int32
		newAssignment        model.ReplicaAssignment
		moved                []model.TopicPartition
		want                 string
	}{
		{
			oldLeader: 1, newLeader: 2, newAssignment: finished, moved: both,
			want: "2 leaders will change: t-0 (1 -> 2), t-1 (1 -> 2).",
		},
		{
			oldLeader: 2, newLeader: 2, newAssignment: running, moved: onlyT0,
			want: "Broker 2 will remain the leader.",
		},
		{
			oldLeader: 3, newLeader: 1, newAssignment: finished, moved: onlyT0,
			want: "The leader will change from broker 3 to broker 1.",
		},
		{
			oldLeader: model.NoLeader, newLeader: 2, newAssignment: finished, moved: onlyT0,
			want: "Broker 2 will become the leader.",
		},
		{
			oldLeader: model.NoLeader, newLeader: model.NoLeader, newAssignment: finished, moved: onlyT0,
			want: "The partition will still have no leader.",
		},
	}
	for _, tt := range tests {
		before := viewWith(tt.oldLeader, finished)
		after := viewWith(tt.newLeader, tt.newAssignment)

		if got := DescribeLeaders(before, after, tt.moved); got != tt.want {
			t.Errorf("leader %d -> %d: got %q, want %q", tt.oldLeader, tt.newLeader, got, tt.want)
		}
	}
}
