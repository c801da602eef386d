package leaders

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
)

func TestNoBatchIsTooLargeForZooKeeper(t *testing.T) {
	var changes []model.LeaderChange
	for n := range int32(12_000) {
		changes = append(changes, model.LeaderChange{TopicPartition: model.TP(strings.Repeat("t", 249), 1e9+n), From: []int32{1e9, 2e9}, To: []int32{2e9, 1e9}})
	}
	total := 0
	for _, batch := range Batches(changes, 1_000_000) {
		var list []model.PartitionReassignment
		for _, c := range batch {
			list = append(list, model.PartitionReassignment{TopicPartition: c.TopicPartition, Replicas: c.To})
		}
		if total += len(batch); len(model.EncodeReassignPartitions(list)) > 900_000 {
			t.Errorf("a batch of %d has %d bytes", len(batch), len(model.EncodeReassignPartitions(list)))
		}
	}
	if total != len(changes) || len(Batches(changes, 0)[0]) != ReorderBatch {
		t.Errorf("%d of %d are in batches", total, len(changes))
	}
}

func TestWhatHasChangedSinceThePlanIsNotWritten(t *testing.T) {
	const was = "1,2 1 1,2"
	r := NewRollout("drain", Batches(Plan(clusterOf(t, nil, was, was, was, was, was), drain1).Changes, 0))
	others := []string{"1,3 1 1,3", "1,2,3 1 1,2 +3", "1,2 1 1"}
	with := func(first string) Cluster { return clusterOf(t, nil, append([]string{first}, others...)...) }
	if list := fmt.Sprint(r.ToReorder(with(was))); !strings.Contains(list, "t-0") || strings.Count(list, "t-") != 1 {
		t.Errorf("it reorders %s", list)
	}
	if list := r.ToElect(with("2,1 1 1,2").View, model.PreferredStrategy); fmt.Sprint(list) != "[t-0]" {
		t.Errorf("it elects %s", list)
	}
	r.EndBatch(with("2,1 2 1,2").View)
	var reasons []string
	for _, m := range r.Misses() {
		reasons = append(reasons, m.Why)
	}
	const want = "its replicas have changed since the plan, to 1,3; being reassigned to other brokers; broker 2 is not in sync; deleted"
	if have := strings.Join(reasons, "; "); r.Done() != 1 || have != want || r.Batch() != nil {
		t.Errorf("%d are done, and not: %s", r.Done(), have)
	}
	if text := r.Text(); !strings.HasSuffix(text, "; not t-3: broker 2 is not in sync; and 1 more for other reasons") {
		t.Error(text)
	}
}

func TestAnUncleanElectionChoosesNobodyButThePlannedLeader(t *testing.T) {
	r := NewRollout("elect", Batches(Plan(clusterOf(t, []int32{1}, "1,3,2 -1 1"), leader2).Changes, 0))
	if list := r.ToElect(clusterOf(t, []int32{1, 2}, "2,1,3 -1 1").View, model.OfflineUncleanStrategy); list != nil || !strings.Contains(r.Dropped(model.TP("t", 0)), "choose broker 3") {
		t.Errorf("it elects %v", list)
	}
}

func TestWorse(t *testing.T) {
	before := clusterOf(t, []int32{4}, "1,2,3 1 1,2").View
	for want, now := range map[string]Cluster{
		"":                       clusterOf(t, nil, "2,1,3 2 1,2,3", "1,2 -1 1"),
		"broker 3 has gone down": clusterOf(t, []int32{3, 4}, "1,2,3 1 1,2"),
		"t-0 has gone offline":   clusterOf(t, nil, "1,2,3 -1 1"),
		"broker 2 has fallen out of sync for t-0": clusterOf(t, nil, "1,2,3 1 1,3"),
	} {
		if have := Worse(before, now.View); have != want {
			t.Errorf("%q, want %q", have, want)
		}
	}
}

func TestADrainedBrokerMayFallOutOfSync(t *testing.T) {
	before, now := clusterOf(t, nil, "1,2,3 1 1,2,3").View, clusterOf(t, nil, "1,2,3 1 1,3").View
	if worse := Worse(before, now, 2); worse != "" {
		t.Errorf("the drain of broker 2 stops because %s", worse)
	}
	if Worse(before, now, 3) == "" {
		t.Error("the drain of broker 3 continues although broker 2 has fallen out of sync")
	}
}
