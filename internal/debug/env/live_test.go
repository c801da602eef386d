package env

import (
	"testing"

	"kstate/internal/kafka/wire"
	"kstate/model"
)

func TestMetadataHidesATopicOnceTheBrokersAreTold(t *testing.T) {
	memory := model.NewCluster()
	update := &model.UpdateMetadataRequest{Round: 1}
	for topic, leader := range map[string]int32{"doomed": model.LeaderDuringDelete, "offline": model.NoLeader} {
		memory.AddTopic(topic)
		leadership := &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader}}
		update.Entries = append(update.Entries, model.UpdateMetadataEntry{TopicPartition: model.TP(topic, 0), Leadership: leadership})
	}
	before := memory.Freeze()
	o := &Live{channels: wire.NewChannels(wire.Options{})}
	defer o.channels.Close()
	o.view.Store(before)

	o.Perform(&model.Send{Broker: 1, Request: update})
	if shown := o.view.Load(); !shown.IsQueued("doomed") || shown.IsQueued("offline") {
		t.Errorf("the hidden topics are %v", shown.TopicsToBeDeleted)
	}
	if before.IsQueued("doomed") || memory.IsQueued("doomed") {
		t.Error("the controller's memory has changed")
	}
}
