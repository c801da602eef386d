package story

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The topic is absent, as it would be after a deletion, but its deletion request is still in ZooKeeper.
func TestLeftBehindDeletionRequestIsNotReportedAsDeleted(t *testing.T) {
	var following Following
	following.deletions.byTopic = map[string]*deletionMilestones{"t": {}}
	frame := &model.Frame{
		Mode:      model.ObserveMode,
		View:      state.NewCluster(state.DefaultConfig()).View(),
		Attention: &model.Attention{Deletions: map[string]model.Deletion{"t": {LeftBehind: true}}},
	}

	deletion, ok := following.Deletion(frame, "t")

	if !ok {
		t.Fatal("got no deletion for the topic, want one")
	}
	if deletion.Stage != LeftBehind {
		t.Errorf("Stage = %v, want %v (LeftBehind)", deletion.Stage, LeftBehind)
	}
}
