package engine

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests cover the controller's handling of broker changes and failed log directories. They call its
// methods on a fixture (see fixture_test.go) in which brokers 1 to 3 are live in the controller's memory,
// but have no znodes. Any other broker is down. t0 is the partition t-0, and the first member of an ISR is
// the leader. mustRunEvent runs a method as an event, and the checks see only the steps of the latest one.

// registerBroker creates a broker's znode.
func (f *fixture) registerBroker(broker model.Broker) {
	f.putZnode(znode.BrokerIDPath(broker.ID), BrokerZnode(broker))
}

// As in Kafka (KafkaZkClient.getSortedBrokerList), one stray znode among the brokers fails the whole event.
func TestBrokerChangeFailsOnNonNumericID(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.putZnode(znode.BrokerIDsPath+"/typo", nil)

	if err := f.runEvent(f.controller.processBrokerChange); err == nil {
		t.Error("processBrokerChange succeeded, want an error")
	}
	wantEqual(t, "live brokers", f.ctx.Live(), []int32{1, 2, 3})
}

func TestBrokerChangeLogsOnlyWhatHasChanged(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.registerBroker(*f.ctx.Broker(1))

	// The first event finds that only broker 1 is registered.
	f.mustRunEvent(f.controller.processBrokerChange)
	f.wantLogLines(1, "updated broker epochs")

	// The second event finds nothing new.
	f.mustRunEvent(f.controller.processBrokerChange)
	f.wantLogLines(0, "updated broker epochs")
}

func TestBrokerChangeIgnoresBrokerWithoutFinalizedFeature(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.controller.finalizedFeatures = map[string]int16{"f": 1}
	features := map[string]model.VersionRange{"f": {Min: 1, Max: 1}}
	f.registerBroker(model.Broker{ID: 4, Endpoints: LocalEndpoints(9096)})
	f.registerBroker(model.Broker{ID: 5, Endpoints: LocalEndpoints(9097), Features: features})

	f.mustRunEvent(f.controller.processBrokerChange)

	wantEqual(t, "live brokers", f.ctx.Live(), []int32{5}) // brokers 1 to 3 have no znodes
	f.wantLogLines(1, "ignoring registration")

	// Neither new broker has replicas whose deletion it could resume.
	f.wantLogLines(0, "restart of topic deletion")
}

// New features of a broker go to all three live brokers, but only if the controller has the broker in
// memory ("known") and finds its znode ("registered").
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
		{name: "known and registered", broker: 1, wantRequests: 3},
		{name: "known but not registered", broker: 2, wantRequests: 0},
		{name: "registered but not known", broker: 4, wantRequests: 0},
	}
	for _, tt := range tests {
		f.mustRunEvent(func() error { return f.controller.processBrokerModification(tt.broker) })
		wantEqual(t, "requests for a broker that is "+tt.name, len(OfType[*model.Send](f.steps)), tt.wantRequests)
	}
	wantEqual(t, "features of broker 1", f.ctx.Broker(1).Features, features)
}

// A partition that is about to be deleted doesn't go offline when its leader dies.
func TestBrokerFailureSkipsTopicQueuedForDeletion(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(4, 1), withISR(4, 1))
	f.ctx.QueueTopicDeletion("t")

	f.mustRunEvent(func() error { return f.controller.onBrokerFailure([]int32{4}) })

	wantEqual(t, "state of t-0", f.ctx.PartitionState(t0), model.OnlinePartition)
}

// Broker 5 has no replicas, so its failure only makes the controller retry the election for t-0. That fails, since
// its only replica is down. No transition sends metadata then, but the live brokers must still learn that
// broker 5 is gone.
func TestBrokerFailureIsAnnouncedIfEveryElectionFails(t *testing.T) {
	f := newThreeBrokerFixture(t)
	const deadBroker = 4
	f.addOnline(t0, onBrokers(deadBroker), withISR(deadBroker))

	f.mustRunEvent(func() error { return f.controller.onBrokerFailure([]int32{5}) })

	wantEqual(t, "UpdateMetadata requests", len(sentRequests[*model.UpdateMetadataRequest](f)), 3)
}

// A malformed notification must not stay in ZooKeeper, where every later event would find it again.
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
			path := znode.LogDirEventPath("0000000001")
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
	f.putZnode(znode.LogDirEventPath("0000000001"), []byte(`{"version":1,"broker":1,"event":1}`))

	// The first event can't list the notifications, so it leaves this one in place.
	f.failFirstOp("children", noAuthResult)
	err := f.runEvent(f.controller.processLogDirEventNotification)
	wantEqual(t, "error from listing the notifications", keeperCode(err), model.CodeNoAuth)

	// The next event reads it, but can't delete it, because another controller has been elected.
	f.raiseStoredEpoch()
	err = f.runEvent(f.controller.processLogDirEventNotification)
	wantEqual(t, "error from deleting the notification", err, ErrControllerMoved)
}

// Like Kafka (LogDirEventNotificationSequenceZNode.sequenceNumber), the controller takes whatever follows
// the prefix as the sequence number. Java counts characters where Go counts bytes. The stray letter is one
// character but two bytes long, so mixing up the two would cut the name in the wrong place.
func TestNotificationNameIgnoresTextBeforePrefix(t *testing.T) {
	f := newThreeBrokerFixture(t)
	const strayLetter = "ä"

	got, err := f.zk.notificationNames(znode.LogDirEventNotificationPath, []string{strayLetter + "log_dir_event_12"})

	wantEqual(t, "error", err, nil)
	wantEqual(t, "names", got, []string{"log_dir_event_12"})
}

// A broker with a failed log directory reports the error in every LeaderAndIsr response. Only the first counts.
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
	f := newThreeBrokerFixture(t)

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
