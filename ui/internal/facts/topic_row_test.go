package facts

import (
	"testing"

	"kstate/model"
)

func TestWorstNoteNamesAllBrokersThatADeletionWaitsFor(t *testing.T) {
	c := model.NewCluster()
	c.AddTopic("orders")
	c.QueueTopicDeletion("orders")
	deletions := map[string]model.Deletion{"orders": {Waits: &model.Blockers{Brokers: []int32{1, 2, 3}}}}
	f := &model.Frame{View: c.Freeze(), Attention: &model.Attention{Deletions: deletions}}
	if got := TopicRowOf(f, "orders").WorstNote(); got != "deletion waiting for brokers 1, 2 and 3" {
		t.Error(got)
	}
}
