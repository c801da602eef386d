package engine

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the controller's handling of broker changes and failed log directories. They call its
// methods on a fixture (see fixture_test.go) in which brokers 1 to 3 are live and any others are down.
// t0 is the partition t-0, and the first member of an ISR is the leader.

// registerBroker creates a broker's znode.
func (f *fixture) registerBroker(broker model.Broker) {
	f.putZnode(model.BrokerIDPath(broker.ID), BrokerZnode(broker))
}

// Kafka: KafkaZkClient.getSortedBrokerList.
func TestBrokerChangeFailsOnNonNumericID(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.putZnode(model.BrokerIDsPath+"/typo", nil)

	if err := f.runEvent(f.controller.processBrokerChange); err == nil {
		t.Error("processBrokerChange succeeded, want an error")
	}
	wantEqual(t, "live brokers", f.ctx.Live(), []int32{1, 2, 3})
}

// Kafka: KafkaController.processBrokerChange.
func TestBrokerChangeLogsOnlyWhatHasChanged(t *testing.T) {
	f := newThreeBrokerFixture(t)
	broker := *f.ctx.Broker(1)
	f.registerBroker(broker)

	// The first event finds a change, and the second one doesn't.
	f.mustRunEvent(f.controller.processBrokerChange)
	f.wantLogLines(1, "updated broker epochs")
	f.mustRunEvent(f.controller.processBrokerChange)
	f.wantLogLines(0, "updated broker epochs")

	// Of two new brokers, only broker 5 supports the finalized feature.
	f.controller.finalizedFeatures = map[string]int16{"f": 1}
	features := map[string]model.VersionRange{"f": {Min: 1, Max: 1}}
	f.registerBroker(model.Broker{ID: 4, Endpoints: broker.Endpoints})
	f.registerBroker(model.Broker{ID: 5, Endpoints: broker.Endpoints, Features: features})
	f.mustRunEvent(f.controller.processBrokerChange)
	f.wantLogLines(1, "ignoring registration")
	f.wantLogLines(0, "restart of topic deletion")
}

// Kafka: KafkaController.processBrokerModification.
func TestBrokerModificationNeedsKnownAndRegisteredBroker(t *testing.T) {
	f := newThreeBrokerFixture(t)
	features := map[string]model.VersionRange{"f": {Min: 1, Max: 2}}
	for _, id := range []int32{1, 4} {
		f.registerBroker(model.Broker{ID: id, Endpoints: f.ctx.Broker(1).Endpoints, Features: features})
	}

	tests := []struct {
		name         string
		broker       int32
		wantRequests int
	}{
		{"known and registered", 1, 3},
		{"known but not registered", 2, 0},
		{"registered but not known", 4, 0},
	}
	for _, tt := range tests {
		f.mustRunEvent(func() error { return f.controller.processBrokerModification(tt.broker) })
		wantEqual(t, "requests for a broker that is "+tt.name, len(OfType[*model.Send](f.steps)), tt.wantRequests)
	}
	wantEqual(t, "features of broker 1", f.ctx.Broker(1).Features, features)
}

// Kafka: ControllerContext.partitionsWithOfflineLeader.
func TestBrokerFailureSkipsTopicQueuedForDeletion(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(4, 1), withISR(4, 1))
	f.ctx.QueueTopicDeletion("t")

	f.mustRunEvent(func() error { return f.controller.onBrokerFailure([]int32{4}) })

	wantEqual(t, "state of t-0", f.ctx.PartitionState(t0), model.OnlinePartition)
}

// Kafka: KafkaController.onReplicasBecomeOffline.
func TestBrokerFailureIsAnnouncedIfEveryElectionFails(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(4), withISR(4))

	f.mustRunEvent(func() error { return f.controller.onBrokerFailure([]int32{5}) })

	wantEqual(t, "UpdateMetadata requests", len(sentRequests[*model.UpdateMetadataRequest](f)), 3)
}

// Kafka: KafkaController.processLogDirEventNotification.
func TestLogDirNotificationIsDeletedEvenIfMalformed(t *testing.T) {
	tests := []struct {
		name    string
		data    string
		wantErr bool
	}{
		{name: "invalid JSON is ignored", data: `no JSON`},
		{name: "missing broker ID fails the event", data: `{"version":1}`, wantErr: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// Broker 0 would get a request if the missing ID were read as 0.
			f := newThreeBrokerFixture(t)
			f.addBrokers(0)
			f.addOnline(t0, onBrokers(0), withISR(0))
			path := model.LogDirEventPath("0000000001")
			f.putZnode(path, []byte(tt.data))

			err := f.runEvent(f.controller.processLogDirEventNotification)

			wantEqual(t, "the event failed", err != nil, tt.wantErr)
			wantEqual(t, "the notification exists", f.exists(path), false)
			f.wantNoRequests()
		})
	}
}

func TestLogDirNotificationReturnsZooKeeperErrors(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.putZnode(model.LogDirEventPath("0000000001"), []byte(`{"version":1,"broker":1,"event":1}`))

	f.failFirstOp("children", noAuthResult)
	err := f.runEvent(f.controller.processLogDirEventNotification)
	wantEqual(t, "error from listing the notifications", keeperCode(err), model.CodeNoAuth)

	f.raiseStoredEpoch()
	err = f.runEvent(f.controller.processLogDirEventNotification)
	wantEqual(t, "error from deleting the notification", err, ErrControllerMoved)
}

// Kafka: LogDirEventNotificationSequenceZNode.sequenceNumber.
func TestNotificationNameIgnoresTextBeforePrefix(t *testing.T) {
	f := newThreeBrokerFixture(t)

	got, err := f.zk.notificationNames(model.LogDirEventNotificationPath, []string{"älog_dir_event_12"})

	wantEqual(t, "error", err, nil)
	wantEqual(t, "names", got, []string{"log_dir_event_12"})
}

// Kafka: KafkaController.processLeaderAndIsrResponseReceived.
func TestStorageErrorTakesReplicaOfflineOnce(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1, 2), withISR(1, 2))
	failed := []model.PartitionError{{TopicPartition: t0, Error: model.ErrKafkaStorageError}}
	event := &model.LeaderAndIsrResponseReceived{Broker: 2, Response: model.ControlResponse{Partitions: failed}}
	handleResponse := func() error { return f.controller.processLeaderAndIsrResponseReceived(event) }

	f.mustRunEvent(handleResponse)
	wantEqual(t, "transitions after the first error", len(OfType[*model.MoveReplica](f.steps)), 1)

	f.mustRunEvent(handleResponse)
	wantEqual(t, "transitions after the second error", len(OfType[*model.MoveReplica](f.steps)), 0)
}

func TestRequestWithoutChannelIsDroppedWithWarning(t *testing.T) {
	f := newFixture(t, DefaultConfig(5))

	f.mustRunEvent(func() error {
		f.channels.sendRequest(7, &model.UpdateMetadataRequest{})
		return nil
	})

	f.wantNoRequests()
	warned := slices.ContainsFunc(OfType[*model.Log](f.steps), func(line *model.Log) bool {
		return line.Level == model.Warn && strings.Contains(line.Text, "broker 7")
	})
	if !warned {
		t.Errorf("got the steps %v, want a warning about broker 7", f.steps)
	}
}
