package story

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestARequestThatWasLeftBehindIsNotCalledDeleted(t *testing.T) {
	var w Following
	w.deletions.byTopic = map[string]*deletionMilestones{"t": {}}
	f := &model.Frame{
		Mode:      model.ObserveMode,
		View:      state.NewCluster(state.DefaultConfig()).View(),
		Attention: &model.Attention{Deletions: map[string]model.Deletion{"t": {LeftBehind: true}}},
	}
	if x, ok := w.Deletion(f, "t"); !ok || x.Stage != LeftBehind {
		t.Errorf("the stage is %v", x.Stage)
	}
}
