package facts

import (
	"testing"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// These tests check the cells of the topic table. See fixtures_test.go for the topics of newIncidentFrame.

func TestTopicNotesAreWorstFirst(t *testing.T) {
	f := newIncidentFrame()
	wantByTopic := map[string]string{
		"orders": "1 offline, 1 under-replicated",
		"ledger": "1 rejects acks=all, 2 under-replicated",
		"old":    "being deleted",
		"clicks": "1 not preferred",
	}
	for topic, want := range wantByTopic {
		if got := TopicRowOf(f, topic).Notes(); got != want {
			t.Errorf("%s: Notes() = %q, want %q", topic, got, want)
		}
	}
}

func TestReplicationFactorExcludesReplicasBeingRemoved(t *testing.T) {
	tests := []struct {
		name       string
		partition1 model.ReplicaAssignment // partition 0 has two replicas
		want       string
	}{
		{
			name:       "three replicas",
			partition1: model.ReplicaAssignment{Replicas: []int32{1, 2, 3}},
			want:       "2-3",
		},
		{
			name:       "three replicas during a reassignment",
			partition1: model.ReplicaAssignment{Replicas: []int32{3, 2, 1}, Adding: []int32{3}, Removing: []int32{1}},
			want:       "2",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := model.NewCluster()
			cluster.AddTopic("orders")
			fullISR.addTo(cluster, model.TP("orders", 0))
			cluster.UpdateAssignment(model.TP("orders", 1), tt.partition1)

			row := TopicRowOf(&frame.Frame{View: cluster.Freeze()}, "orders")

			if got := row.ReplicationFactorText(); got != tt.want {
				t.Errorf("ReplicationFactorText() = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestTopicMinISRFallsBackToLeaderConfig(t *testing.T) {
	f := newIncidentFrame()
	f.Attention.MinISR = &model.MinISR{Topics: map[string]int{"ledger": 2}, Brokers: map[int32]int{2: 1}}
	wantByTopic := map[string]string{
		"ledger": "2",       // the topic's own config
		"clicks": "1",       // the config of broker 2, which leads clicks-1
		"old":    "unknown", // led by broker 1, whose config is unknown
	}
	for topic, want := range wantByTopic {
		if got := TopicRowOf(f, topic).MinISRText(); got != want {
			t.Errorf("%s: MinISRText() = %q, want %q", topic, got, want)
		}
	}
}

func TestWorstNoteNamesAllBrokersBlockingDeletion(t *testing.T) {
	cluster := model.NewCluster()
	cluster.AddTopic("orders")
	cluster.QueueTopicDeletion("orders")
	deletions := map[string]finding.Deletion{"orders": {Waits: &finding.Blockers{Brokers: []int32{1, 2, 3}}}}
	f := &frame.Frame{View: cluster.Freeze(), Attention: &finding.Attention{Deletions: deletions}}

	const want = "deletion waiting for brokers 1, 2 and 3"
	if got := TopicRowOf(f, "orders").WorstNote(); got != want {
		t.Errorf("WorstNote() = %q, want %q", got, want)
	}
}
