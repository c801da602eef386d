package engine

import (
	"testing"

	"kstate/model"
)

func (b *bench) register(broker model.Broker) {
	b.create(model.BrokerIDPath(broker.ID), model.EncodeBroker(&broker, 5, -1, 1))
}

// Kafka: KafkaZkClient.getSortedBrokerList.
func TestBrokerChangeFailsOnANameThatIsNoID(t *testing.T) {
	b := smallCluster(t)
	b.create(model.BrokerIDsPath+"/typo", nil)
	wantEqual(t, "failed", b.run(b.e.controller.processBrokerChange) != nil, true)
	wantEqual(t, "live brokers", b.e.ctx.Live(), []int32{1, 2, 3})
}

// Kafka: KafkaController.processBrokerChange.
func TestBrokerChangeLogsOnlyWhatHasChanged(t *testing.T) {
	b := smallCluster(t)
	broker := *b.e.ctx.Broker(1)
	b.register(broker)
	b.succeed(b.e.controller.processBrokerChange)
	b.wantLogged("updated broker epochs", 1)
	b.succeed(b.e.controller.processBrokerChange)
	b.wantLogged("updated broker epochs", 0)

	b.e.controller.finalizedFeatures = map[string]int16{"f": 1}
	b.register(model.Broker{ID: 4, Endpoints: broker.Endpoints})
	b.register(model.Broker{ID: 5, Endpoints: broker.Endpoints, Features: map[string]model.VersionRange{"f": {Min: 1, Max: 1}}})
	b.succeed(b.e.controller.processBrokerChange)
	b.wantLogged("ignoring registration", 1)
	b.wantLogged("restart of topic deletion", 0)
}

// Kafka: KafkaController.processBrokerModification.
func TestBrokerModificationNeedsAKnownAndRegisteredBroker(t *testing.T) {
	b := smallCluster(t)
	features := map[string]model.VersionRange{"f": {Min: 1, Max: 2}}
	for _, id := range []int32{1, 4} {
		b.register(model.Broker{ID: id, Endpoints: b.e.ctx.Broker(1).Endpoints, Features: features})
	}
	for id, told := range map[int32]int{1: 3, 2: 0, 4: 0} {
		b.succeed(func() error { return b.e.controller.processBrokerModification(id) })
		wantEqual(t, "brokers told of "+itoa(id), len(stepsOf[*model.Send](b)), told)
	}
	wantEqual(t, "features", b.e.ctx.Broker(1).Features, features)
}

// Kafka: ControllerContext.partitionsWithOfflineLeader.
func TestBrokerFailureLeavesThePartitionsOfAQueuedTopic(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{4, 1}, 4, 1)
	b.e.ctx.QueueTopicDeletion("t")
	b.succeed(func() error { return b.e.controller.onBrokerFailure([]int32{4}) })
	wantEqual(t, "state", b.e.ctx.PartitionState(t0), model.OnlinePartition)
}

// Kafka: KafkaController.onReplicasBecomeOffline.
func TestBrokerFailureIsAnnouncedIfEveryElectionFails(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{4}, 4)
	b.succeed(func() error { return b.e.controller.onBrokerFailure([]int32{5}) })
	wantEqual(t, "brokers told", len(requestsOf[*model.UpdateMetadataRequest](b)), 3)
}

// Kafka: KafkaController.processLogDirEventNotification.
func TestLogDirNotificationIsDeletedWhateverItHolds(t *testing.T) {
	path := model.LogDirEventPath("0000000001")
	for data, fails := range map[string]bool{`no JSON`: false, `{"version":1}`: true} {
		b := smallCluster(t)
		b.brokers([]int32{0}, nil)
		b.led(t0, []int32{0}, 0)
		b.create(path, []byte(data))
		wantEqual(t, data+" fails", b.run(b.e.controller.processLogDirEventNotification) != nil, fails)
		wantEqual(t, data+" stays", b.has(path), false)
		wantEqual(t, data+" probes", stepsOf[*model.Send](b), nil)
	}
}

func TestLogDirNotificationPassesOnZooKeepersErrors(t *testing.T) {
	b := smallCluster(t)
	b.create(model.LogDirEventPath("0000000001"), []byte(`{"version":1,"broker":1,"event":1}`))
	b.answerOnce("children", model.OpResult{Code: model.CodeNoAuth})
	wantEqual(t, "listing", keeperCode(b.run(b.e.controller.processLogDirEventNotification)), model.CodeNoAuth)
	b.loseFence()
	wantEqual(t, "deleting", b.run(b.e.controller.processLogDirEventNotification), ErrControllerMoved)
}

// Kafka: LogDirEventNotificationSequenceZNode.sequenceNumber.
func TestNotificationNameIsCutBehindItsPrefix(t *testing.T) {
	got, err := smallCluster(t).e.zk.notificationNames(model.LogDirEventNotificationPath, []string{"älog_dir_event_12"})
	wantEqual(t, "error", err, nil)
	wantEqual(t, "names", got, []string{"log_dir_event_12"})
}

// Kafka: KafkaController.processLeaderAndIsrResponseReceived.
func TestStorageErrorTakesAReplicaOfflineOnce(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{1, 2}, 1, 2)
	response := model.ControlResponse{Partitions: []model.PartitionError{{TopicPartition: t0, Error: model.ErrKafkaStorageError}}}
	for _, moves := range []int{1, 0} {
		b.succeed(func() error {
			return b.e.controller.processLeaderAndIsrResponseReceived(&model.LeaderAndIsrResponseReceived{Broker: 2, Response: response})
		})
		wantEqual(t, "transitions", len(stepsOf[*model.MoveReplica](b)), moves)
	}
}
