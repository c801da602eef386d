package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller deals with brokers, bugs included, in situations
// that no case in testdata covers. They run on a simulation (see simulation_test.go), an in-memory cluster
// with the listed brokers. An action such as killBroker takes effect when run lets the controller react.
// wantSteps looks for phrases in the controller's steps and log. orders0 is the partition orders-0.
// A test that causes a fault calls relaxInvariants, because the simulation checks invariants at each step.

// If a broker changes only its rack, nobody notices. If it also changes its endpoints, all brokers hear
// of both changes, but the controller keeps its channel to that broker.
func TestRackChangeAloneIsIgnored(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)
	s.forgetSteps()

	broker := model.Broker{ID: 1, Endpoints: []model.Endpoint{localEndpoint(1)}, Rack: "r1"}
	s.updateRegistration(broker)
	s.run()

	s.wantRequestsSent(0)
	wantEqual(t, "rack after it alone changed", s.engine.View().Broker(1).Rack, "")

	broker.Endpoints = engine.LocalEndpoints(9192)
	s.updateRegistration(broker)
	s.run()

	s.wantRequestsSent(2) // UpdateMetadata to both brokers
	s.wantNoStep("link")  // the step that opens or closes a channel
	wantEqual(t, "rack after the port changed", s.engine.View().Broker(1).Rack, "r1")
	wantEqual(t, "port", s.engine.View().Broker(1).Endpoints[0].Port, 9192)
}

// Of all changes to a broker's znode, only new data leads to this event.
func TestOnlyDataChangeQueuesBrokerModifications(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	s.forgetSteps()

	for _, kind := range []model.WatchKind{model.NodeCreated, model.NodeDeleted} {
		s.world.Push(&model.WatchFired{Path: znode.BrokerIDPath(1), Kind: kind})
		s.run()
	}
	s.wantEvents("BrokerModifications", 0)

	s.world.Push(&model.WatchFired{Path: znode.BrokerIDPath(1), Kind: model.NodeDataChanged})
	s.run()

	s.wantEvents("BrokerModifications", 1)
}

// If a new broker lacks the listener that the controller uses, the event fails.
func TestBrokerWithoutControllersListener(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)

	s.startBrokerAs(model.Broker{ID: 4, Endpoints: []model.Endpoint{otherListener}})
	s.run()

	wantEqual(t, "failed events", len(s.eventErrors), 1)
	wantEqual(t, "broker 4 in memory", s.engine.View().Broker(4), nil)

	// Its departure breaks no invariant.
	s.killBroker(4)
	s.run()
}

// If a known broker loses that listener, the controller can't send requests that name it as a leader.
// What it has written to ZooKeeper stays there, and its batch of requests is left half sent.
func TestLeaderWithoutControllersListenerLeavesBatchUnsent(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.relaxInvariants("a batch can't be sent")
	s.loseControllersListener(2)
	s.run()
	s.forgetSteps()

	s.putTopic("a", []int32{1})
	s.putTopic("b", []int32{2})
	s.run()

	s.wantZnode(znode.TopicPartitionStatePath(partition0("b")))
	s.wantRequestsSent(1) // LeaderAndIsr to broker 1; the one to broker 2 fails

	const maxListed = 10
	batch := s.engine.OpenRequests(maxListed)
	if batch == nil {
		t.Fatal("the batch is empty, want it to keep its entries")
	}
	wantEqual(t, "entries in the batch (LeaderAndIsr and UpdateMetadata for each topic)", batch.Total, 4)
}

// When a broker without replicas dies, the others hear of it by an extra UpdateMetadata.
func TestBrokerDeathIsAnnouncedOnce(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.putTopic("orders", []int32{1})
	s.run()
	s.forgetSteps()

	s.killBroker(3)
	s.run()

	s.wantRequestsSent(2) // UpdateMetadata to brokers 1 and 2
}

// If that death leads to an election, the election's metadata announces it, and there is no extra request.
func TestBrokerDeathIsNotAnnouncedAgainAfterElection(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.run()

	// orders-0 goes offline, and only an unclean election can make broker 2 its leader.
	s.killBroker(2)
	s.run()
	s.killBroker(1)
	s.run()
	s.startBroker(2)
	s.run()
	s.setTopicConfig("orders", "unclean.leader.election.enable", "true")
	s.forgetSteps()

	// Any death makes the controller try again, and this time it sees the setting.
	s.killBroker(3)
	s.run()

	s.wantLeader(orders0, 2)
	s.wantRequestsSent(2) // LeaderAndIsr and UpdateMetadata to broker 2
}

// A controlled shutdown ignores partitions with only one replica. It
// does not try to elect a leader for them, and does not report them.
func TestControlledShutdownIgnoresSingleReplicaPartitions(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)
	s.putTopic("orders", []int32{1})
	s.run()
	s.forgetSteps()

	id := s.requestShutdown(1)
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
	s := newSimulation(t, defaultConfig, 1, 2)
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
	s.wantZnode(znode.TopicPath("orders"))

	// With the permission restored, a broker's restart resumes the deletion.
	s.requestError = model.ErrNone
	s.bounceBroker(1)
	s.run()

	s.wantNoZnode(znode.TopicPath("orders"))
}

// If a LeaderAndIsr response has an error for the whole request, the controller ignores the errors of
// its partitions. Here broker 1 also reports that orders-0 is in a failed log directory.
func TestTopLevelErrorHidesPartitionErrors(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)
	s.requestError = model.ErrStaleControllerEpoch
	s.offlineDirs[model.Replica{TopicPartition: orders0, Broker: 1}] = true
	s.putTopic("orders", []int32{1, 2})
	s.run()

	wantEqual(t, "the replica counts as offline", s.engine.View().OnOfflineDir(1, orders0), false)
	s.wantLeader(orders0, 1)
}

func TestMetadataCarriesTopicIDs(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)

	s.putTopic("orders", []int32{1})
	s.run()

	id := s.engine.View().Topic("orders").ID
	if id.IsZero() {
		t.Fatal("the topic has no ID")
	}
	entries := 0
	for _, sent := range s.world.Sent {
		if metadata, ok := sent.Request.(*model.UpdateMetadataRequest); ok {
			for _, entry := range metadata.Entries {
				entries++
				wantEqual(t, "topic ID in UpdateMetadata", entry.TopicID, id)
			}
		}
	}
	if entries == 0 {
		t.Error("no metadata was sent")
	}
}
