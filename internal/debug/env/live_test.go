package env

import (
	"testing"

	"kstate/internal/kafka/wire"
	"kstate/model"
)

// Live answers clients' metadata requests from a view, which omits the topics that are queued for deletion.
// A topic must vanish from it as soon as the brokers are told of its deletion, even in the middle of an event.
func TestMetadataHidesTopicOnceBrokersLearnOfDeletion(t *testing.T) {
	controllerState := model.NewCluster()
	controllerState.AddTopic("doomed")
	controllerState.AddTopic("offline")
	oldView := controllerState.Freeze()
	live := &Live{channels: wire.NewChannels(wire.Options{})}
	defer live.channels.Close()
	live.view.Store(oldView)

	live.Perform(&model.Send{Broker: 1, Request: &model.UpdateMetadataRequest{
		Round: 1,
		Entries: []model.UpdateMetadataEntry{
			{TopicPartition: model.TP("doomed", 0), Leadership: ledBy(model.LeaderDuringDelete)},
			{TopicPartition: model.TP("offline", 0), Leadership: ledBy(model.NoLeader)},
		},
	}})

	view := live.view.Load()
	if !view.IsQueued("doomed") {
		t.Error("the deleted topic is still shown, want it hidden")
	}
	if view.IsQueued("offline") {
		t.Error("the leaderless topic is hidden, want it shown")
	}
	if oldView.IsQueued("doomed") || controllerState.IsQueued("doomed") {
		t.Error("hiding the topic changed the controller's own state")
	}
}
