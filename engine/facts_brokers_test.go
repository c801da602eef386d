package engine_test

import (
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests pin down how Kafka's controller deals with brokers, in situations that no case in
// testdata covers. Where Kafka has a bug, the engine has it too. They run on a simulation (see
// simulation_test.go): newSimulation takes a change to the config and the brokers' IDs. orders0 is orders-0.

// If a broker changes its endpoints, all brokers hear of it, and its channel
// stays as it is. If it changes only its rack, nobody notices.
func TestRackChangeAloneIsIgnored(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.forgetSteps()

	s.apply(server.Set(model.BrokerIDPath(1), brokerRegistration(1, localEndpoint(1), "r1", nil), server.AnyVersion))
	s.run()

	s.wantRequestsSent(0)
	wantEqual(t, "rack after it alone changed", s.engine.View().Broker(1).Rack, "")

	s.apply(server.Set(model.BrokerIDPath(1), brokerRegistration(1, localEndpoint(100), "r1", nil), server.AnyVersion))
	s.run()

	s.wantRequestsSent(2)
	s.wantNoStep("link")

	wantEqual(t, "rack after the port changed", s.engine.View().Broker(1).Rack, "r1")
	wantEqual(t, "port", s.engine.View().Broker(1).Endpoints[0].Port, localEndpoint(100).Port)
}

// Of all changes to a broker's znode, only new data leads to this event.
func TestOnlyDataChangeQueuesBrokerModifications(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.forgetSteps()

	for _, kind := range []model.WatchKind{model.NodeCreated, model.NodeDeleted} {
		s.world.Push(&model.WatchFired{Path: model.BrokerIDPath(1), Kind: kind})
		s.run()
	}
	s.wantEvents("BrokerModifications", 0)

	s.world.Push(&model.WatchFired{Path: model.BrokerIDPath(1), Kind: model.NodeDataChanged})
	s.run()

	s.wantEvents("BrokerModifications", 1)
}

// If a new broker does not have the controller's listener, the event fails.
// If a known broker loses that listener, the controller can't send
// requests that name it as a leader. What was written to ZooKeeper stays there.
func TestBrokerWithoutControllersListener(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	session, _ := s.store.CreateSession(time.Hour)
	s.store.Apply(session, server.Create(model.BrokerIDPath(4), brokerRegistration(4, otherListener, "", nil), server.Ephemeral))
	s.run()

	wantEqual(t, "failed events", len(s.eventErrors), 1)
	wantEqual(t, "broker 4 in memory", s.engine.View().Broker(4), nil)

	s.store.Expire(session)
	s.run()

	// Broker 2 loses the listener, and then becomes the leader of topic b.
	s.checker.Fault("a flush fails")
	s.apply(server.Set(model.BrokerIDPath(2), brokerRegistration(2, otherListener, "", nil), server.AnyVersion))
	s.run()
	s.forgetSteps()

	s.putTopic("a", []int32{1})
	s.putTopic("b", []int32{2})
	s.run()

	s.wantZnode(model.TopicPartitionStatePath(partition0("b")))
	s.wantRequestsSent(1)

	// The batch still holds LeaderAndIsr and metadata for both topics, including what was sent to broker 1.
	open := s.engine.OpenRequests(10)
	if open == nil || open.Total != 4 {
		t.Fatalf("got the batch %+v, want 4 entries", open)
	}
}

// When a broker dies that has no replicas, or only replicas of
// topics that are being deleted, the others hear of it by an extra UpdateMetadata. If
// there was an election, they know already, and there is no extra one.
func TestBrokerDeathIsAnnouncedOnce(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1})
	s.run()
	s.forgetSteps()

	s.killBroker(3) // it has no replica
	s.run()

	s.wantRequestsSent(2) // UpdateMetadata to brokers 1 and 2

	// In a second cluster, orders-0 is offline, and broker 2 could lead it after an unclean election.
	s = newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.killBroker(2)
	s.run()
	s.killBroker(1)
	s.run()
	s.startBroker(2)
	s.run()
	s.setTopicConfig("orders", "unclean.leader.election.enable", "true")
	s.forgetSteps()

	s.killBroker(3) // this leads to a new attempt, which sees the setting
	s.run()

	s.wantLeader(orders0, 2)
	s.wantRequestsSent(2) // LeaderAndIsr and UpdateMetadata to broker 2
}

// A controlled shutdown ignores partitions with only one replica. It
// does not try to elect a leader for them, and does not report them.
func TestControlledShutdownIgnoresSingleReplicaPartitions(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{1})
	s.run()
	s.forgetSteps()

	id := s.send(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
	s.run()
	response := s.responses[id].(*model.ControlledShutdownResponse)
	wantEqual(t, "error", response.Error, model.ErrNone)
	wantEqual(t, "remaining partitions", len(response.Remaining), 0)
	s.wantNoStep("elect")
	s.wantRequestsSent(0)
}

// If the controller lacks the permission CLUSTER_ACTION, brokers answer
// CLUSTER_AUTHORIZATION_FAILED, also for each partition of a StopReplica. The controller
// logs that and does not resign. A deletion stops with that error.
func TestControllerSurvivesAuthorizationFailures(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.requestError = model.ErrClusterAuthorizationFailed
	s.forgetSteps()

	s.putTopic("orders", []int32{1, 2})
	s.run()

	s.wantSteps("received error CLUSTER_AUTHORIZATION_FAILED in LeaderAndIsr response from broker 1")
	s.wantSteps("received error CLUSTER_AUTHORIZATION_FAILED in UpdateMetadata response from broker 2")

	s.markForDeletion("orders")
	s.run()

	s.wantActive()
	wantEqual(t, "why orders is ineligible", s.engine.View().IneligibleReason("orders"), model.ReplicaDeletionFailed)
	s.wantZnode(model.TopicPath("orders"))

	s.requestError = model.ErrNone
	s.bounceBroker(1)
	s.run()

	s.wantNoZnode(model.TopicPath("orders"))
}

// If a LeaderAndIsr answer has an error for the whole request, the controller
// ignores its partitions. Here they have failed log directories.
func TestTopLevelErrorHidesPartitionErrors(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.requestError = model.ErrStaleControllerEpoch
	s.offlineDirs[model.Replica{TopicPartition: orders0, Broker: 1}] = true
	s.putTopic("orders", []int32{1, 2})
	s.run()

	wantEqual(t, "the replica counts as offline", s.engine.View().OnOfflineDir(1, orders0), false)
	s.wantLeader(orders0, 1)
}

// UpdateMetadata has the ids of topics.
func TestMetadataCarriesTopicIDs(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.putTopic("orders", []int32{1})
	s.run()
	id := s.engine.View().Topic("orders").ID
	if id.IsZero() {
		t.Fatal("the topic has no ID")
	}

	entries := 0
	for _, sent := range s.world.Sent {
		if r, ok := sent.Request.(*model.UpdateMetadataRequest); ok {
			for _, entry := range r.Entries {
				entries++
				wantEqual(t, "topic ID in UpdateMetadata", entry.TopicID, id)
			}
		}
	}
	if entries == 0 {
		t.Error("no metadata was sent")
	}
}

// Two brokers never get the same producer IDs, even if they ask different controllers. The write is
// conditional on the znode's version, and not fenced by the controller epoch.
func TestProducerIDBlocksNeverOverlap(t *testing.T) {
	s := newSimulation(t, nil, 1)
	allocate := func() *model.AllocateProducerIDsResponse {
		id := s.send(&model.AllocateProducerIDs{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
		s.run()
		return s.responses[id].(*model.AllocateProducerIDsResponse)
	}

	// Broker 9 takes the first block between the controller's read and its write.
	s.setFault(&callFault{purpose: "set_producer_id_block", act: func(*model.Call) *model.Result {
		block := model.ProducerIDBlock{Broker: 9, Size: model.ProducerIDBlockSize}
		s.putZnode(model.ProducerIDBlockPath, model.EncodeProducerIDBlock(block))
		return nil
	}})
	second := allocate()
	wantEqual(t, "after a conflict: error", second.Error, model.ErrNone)
	wantEqual(t, "after a conflict: first ID", second.Start, 1000)
	wantEqual(t, "after a conflict: block size", second.Len, 1000)

	s.apply(server.Set(model.ControllerEpochPath, []byte("7"), server.AnyVersion))
	s.checker.Fault("the epoch was raised by hand")
	third := allocate()
	wantEqual(t, "with a stale epoch: error", third.Error, model.ErrNone)
	wantEqual(t, "with a stale epoch: first ID", third.Start, 2000)

	s.apply(server.Set(model.ProducerIDBlockPath, []byte{}, server.AnyVersion))
	wantEqual(t, "with empty data: error", allocate().Error, model.ErrUnknownServerError)

	// Here the engine differs from Kafka, whose event thread would retry forever.
	s.deleteZnode(model.ProducerIDBlockPath)
	wantEqual(t, "without the znode: error", allocate().Error, model.ErrUnknownServerError)
}
