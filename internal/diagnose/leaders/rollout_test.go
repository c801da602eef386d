package leaders

// A Rollout applies a plan in batches, and checks each step against the cluster as it is by then. The
// clusters (see helpers_test.go) have brokers 1 to 4, and partitions t-0, t-1 and so on.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// defaultSize makes Batches choose the size of a batch.
const defaultSize = 0

func TestBatchesFitIntoZooKeeperRequest(t *testing.T) {
	const maxBytes = 900_000 // ZooKeeper's limit is about 1 MB

	// Make every entry as long as possible, with the longest legal topic name and ten-digit numbers.
	topic := strings.Repeat("t", 249)
	var changes []command.LeaderChange
	for n := range int32(12_000) {
		changes = append(changes, command.LeaderChange{
			TopicPartition: model.TP(topic, 1e9+n),
			From:           []int32{1e9, 2e9},
			To:             []int32{2e9, 1e9},
		})
	}

	batched := 0
	for _, batch := range Batches(changes, 1_000_000) {
		batched += len(batch)
		var request []znode.PartitionReassignment
		for _, change := range batch {
			request = append(request, znode.PartitionReassignment{TopicPartition: change.TopicPartition, Replicas: change.To})
		}
		if size := len(znode.EncodeReassignPartitions(request)); size > maxBytes {
			t.Errorf("a batch of %d changes takes %d bytes, want at most %d", len(batch), size, maxBytes)
		}
	}
	if batched != len(changes) {
		t.Errorf("got %d changes in batches, want all %d", batched, len(changes))
	}

	if got := len(Batches(changes, defaultSize)[0]); got != ReorderBatch {
		t.Errorf("got a default batch of %d changes, want %d", got, ReorderBatch)
	}
}

func TestRolloutDropsPartitionsChangedSincePlan(t *testing.T) {
	const original = "replicas=1,2 leader=1 isr=1,2"
	t0 := model.TP("t", 0)
	plan := Plan(newCluster(t, original, original, original, original, original), drainBroker1)
	rollout := NewRollout("drain", Batches(plan.Changes, defaultSize))

	// After the plan, three partitions have changed and t-4 is gone. Only t-0 goes on as planned.
	clusterWith := func(partition0 string) Cluster {
		return newCluster(t,
			partition0,
			"replicas=1,3 leader=1 isr=1,3",
			"replicas=1,2,3 leader=1 isr=1,2 adding=3",
			"replicas=1,2 leader=1 isr=1",
		)
	}

	reorders := rollout.ToReorder(clusterWith(original))
	if len(reorders) != 1 || reorders[0].TopicPartition != t0 {
		t.Errorf("got reorders %v, want only t-0", reorders)
	}

	reordered := clusterWith("replicas=2,1 leader=1 isr=1,2")
	elections := rollout.ToElect(reordered.View, model.PreferredStrategy)
	if !slices.Equal(elections, []model.TopicPartition{t0}) {
		t.Errorf("got elections %v, want only t-0", elections)
	}

	elected := clusterWith("replicas=2,1 leader=2 isr=1,2")
	rollout.EndBatch(elected.View)
	if got := rollout.Done(); got != 1 {
		t.Errorf("got %d partitions done, want 1", got)
	}
	if got := rollout.Batch(); got != nil {
		t.Errorf("got another batch %v, want none", got)
	}

	// The result says why each of the others was dropped.
	var reasons []string
	for _, miss := range rollout.Misses() {
		reasons = append(reasons, miss.Why)
	}
	wantReasons := []string{
		"its replicas have changed since the plan, to 1,3",
		"being reassigned to other brokers",
		"broker 2 is not in sync",
		"deleted",
	}
	if !slices.Equal(reasons, wantReasons) {
		t.Errorf("got reasons %q, want %q", reasons, wantReasons)
	}
	const wantEnd = "; not t-3: broker 2 is not in sync; and 1 more for other reasons"
	if got := rollout.Text(); !strings.HasSuffix(got, wantEnd) {
		t.Errorf("got summary %q, want it to end with %q", got, wantEnd)
	}
}

func TestUncleanElectionIsDroppedIfAnotherBrokerWouldWin(t *testing.T) {
	planned := newClusterWithout(t, []int32{1}, "replicas=1,3,2 leader=-1 isr=1")
	rollout := NewRollout("elect", Batches(Plan(planned, forceBroker2).Changes, defaultSize))

	// Broker 2 dies after the reorder.
	now := newClusterWithout(t, []int32{1, 2}, "replicas=2,1,3 leader=-1 isr=1")
	elections := rollout.ToElect(now.View, model.OfflineUncleanStrategy)

	if elections != nil {
		t.Errorf("got elections %v, want none", elections)
	}
	if got, want := rollout.Dropped(model.TP("t", 0)), "choose broker 3"; !strings.Contains(got, want) {
		t.Errorf("got reason %q, want it to contain %q", got, want)
	}
}

func TestWorseDescribesDegradedHealth(t *testing.T) {
	before := newClusterWithout(t, []int32{4}, "replicas=1,2,3 leader=1 isr=1,2")

	tests := []struct {
		name string
		now  Cluster
		want string
	}{
		{
			name: "only a new partition is offline",
			now:  newCluster(t, "replicas=2,1,3 leader=2 isr=1,2,3", "replicas=1,2 leader=-1 isr=1"),
			want: "",
		},
		{
			name: "another broker is down",
			now:  newClusterWithout(t, []int32{3, 4}, "replicas=1,2,3 leader=1 isr=1,2"),
			want: "broker 3 has gone down",
		},
		{
			name: "partition is offline",
			now:  newCluster(t, "replicas=1,2,3 leader=-1 isr=1"),
			want: "t-0 has gone offline",
		},
		{
			name: "one follower replaced another in the ISR",
			now:  newCluster(t, "replicas=1,2,3 leader=1 isr=1,3"),
			want: "broker 2 has fallen out of sync for t-0",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := Worse(before.View, tt.now.View); got != tt.want {
				t.Errorf("Worse() = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestDrainedBrokerMayFallOutOfSync(t *testing.T) {
	before := newCluster(t, "replicas=1,2,3 leader=1 isr=1,2,3").View
	withoutBroker2 := newCluster(t, "replicas=1,2,3 leader=1 isr=1,3").View

	if got := Worse(before, withoutBroker2, 2); got != "" {
		t.Errorf("while draining broker 2: got %q, want no complaint", got)
	}
	if got := Worse(before, withoutBroker2, 3); got == "" {
		t.Error("while draining broker 3: got no complaint, want one about broker 2")
	}
}
