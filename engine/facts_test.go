package engine_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file tests facts that no case in testdata covers.

// If a broker does not support a finalized feature, the controller opens a channel
// to it, but never counts it as live. So the broker is new again at each change, and its
// channel stays open when it is gone.
func TestIncompatibleBrokerAlwaysLooksNew(t *testing.T) {
	s := newEmptySimulation(t, func(c *engine.Config) { c.Features = map[string]model.VersionRange{"f": {Min: 1, Max: 3}} })
	for _, p := range model.PersistentPaths() {
		s.putZnode(p, nil)
	}
	finalized := model.FinalizedFeatures{Version: 2, Status: model.FeaturesEnabled, Features: map[string]int16{"f": 2}}
	s.putZnode(model.FeaturePath, model.EncodeFeatures(finalized))
	s.startController()
	for range 2 {
		s.forgetSteps()

		s.bounceBroker(1) // it has no features
		s.run()

		wantEqual(t, "broker 1 in memory", s.engine.View().Broker(1), nil)
		s.wantSteps("newly added brokers: [1]")
	}
	s.killBroker(1)
	s.run()

	wantEqual(t, "the channel to broker 1 is open", s.world.Links[1], true)
}

// If a topic is deleted during a reassignment, it stays marked as being reassigned.
// When a topic of the same name is created, the controller completes a reassignment that
// does not exist.
func TestReassignmentOfDeletedTopicAffectsNextTopic(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	createOrders(s)
	s.send(reassignRequest(orders0, []int32{4, 1}))
	s.run()
	s.markForDeletion("orders")
	s.run()

	s.wantNoZnode(model.TopicPath("orders"))
	s.wantReassigning(orders0, true)

	createOrders(s)
	epoch := s.engine.View().Leadership(orders0).LeaderEpoch
	s.proposeISR(orders0, []int32{1, 2})
	s.run()

	s.wantReassigning(orders0, false)
	wantEqual(t, "leader epoch", s.engine.View().Leadership(orders0).LeaderEpoch, epoch+1)
}

// The controller notices when /admin/reassign_partitions is created, but not when it's overwritten.
func TestOverwrittenReassignmentZnodeIsIgnoredUntilFailover(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	createOrders(s)
	reassignTo := func(target ...int32) {
		s.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: orders0, Replicas: target}}))
		s.run()
	}
	reassignTo(4, 1)
	reassignTo(3, 1)
	wantEqual(t, "replicas being added", s.engine.View().Assignment(orders0).Adding, []int32{4})

	s.failOver()
	if a := s.engine.View().Assignment(orders0); slices.Contains(a.Replicas, 4) {
		t.Fatalf("after a failover: got %+v, want no replica on broker 4", a)
	}
}

// If a partition without a state znode is reassigned, it gets the new assignment,
// but the request fails. The added replica has no state.
func TestReassignmentWithoutLeaderFailsHalfway(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	id := s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	response := s.responses[id].(*model.AlterPartitionReassignmentsResponse)
	wantEqual(t, "error", response.Partitions[0].Error, model.ErrUnknownServerError)
	s.wantReplicas(orders0, []int32{1, absentBroker})
	s.wantReassigning(orders0, true)

	wantEqual(t, "state of the added replica", s.replicaState(orders0, 1), model.NoReplicaState)

	s.markForDeletion("orders") // the deletion fails on the replica without a state
	s.run()

	wantEqual(t, "an event failed", len(s.eventErrors) > 0, true)
	s.wantZnode(model.DeleteTopicPath("orders"))
}

// If such a reassignment is canceled after the added replica became the leader,
// that replica has no state, so nothing stops it. It continues to lead a partition that
// is not assigned to it. After a restart of its broker, the partition is offline in
// memory, since no assigned replica is in the ISR. But a new controller checks only
// whether the leader is up.
func TestCanceledReassignmentLeavesUnassignedLeader(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	s.bounceBroker(2) // partitions without a leader are tried again: replica 1 is elected
	s.run()
	s.send(cancelReassignmentRequest(orders0))
	s.run()

	wantUnassignedLeader := func(want model.PartitionState) {
		t.Helper()
		s.wantPartitionState(orders0, want)
		s.wantLeader(orders0, 1)
		s.wantReplicas(orders0, []int32{absentBroker})
		s.wantReassigning(orders0, false)
	}

	wantUnassignedLeader(model.OnlinePartition)
	s.killBroker(1)
	s.run()
	s.startBroker(1)
	s.run()

	wantUnassignedLeader(model.OfflinePartition)
	s.failOver()

	wantUnassignedLeader(model.OnlinePartition)
}

// If a partition without a state znode and without a live replica is being
// reassigned, every new controller fails on it, until somebody repairs the topic's znode.
func TestReassignmentWithoutLeaderStopsEveryController(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	s.world.Expire()
	s.run()
	s.killBroker(1)
	s.world.Renew()
	s.wantFailoverLoop()

	s.putTopic("orders", []int32{absentBroker}) // without the reassignment
	s.run()

	s.wantActive()
}

// If a client asks for an election of a partition that has never had a leader, it
// gets no answer. If the request is in the znode, the znode stays. Then every new
// controller fails on that znode, until somebody deletes it.
func TestElectionOfNeverLedPartitionStopsEveryController(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	id := s.send(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{orders0}})
	s.run()

	wantEqual(t, "responses", s.responseCounts[id], 0)
	wantEqual(t, "failed events", len(s.eventErrors), 1)

	s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{orders0}))
	s.run()

	s.wantZnode(model.PreferredReplicaElectionPath)

	s.world.Expire()
	s.run()
	s.world.Renew()
	s.wantFailoverLoop()

	s.deleteZnode(model.PreferredReplicaElectionPath)
	s.run()

	s.wantActive()
}

// Invalid updates are refused, and valid ones are written together.
func TestFeatureUpdates(t *testing.T) {
	s := newEmptySimulation(t, func(c *engine.Config) {
		c.Features = map[string]model.VersionRange{"f": {Min: 1, Max: 5}, "g": {Min: 1, Max: 5}}
	})
	for _, p := range model.PersistentPaths() {
		s.putZnode(p, nil)
	}
	finalized := model.FinalizedFeatures{Version: 2, Status: model.FeaturesEnabled, Features: map[string]int16{"f": 2}}
	s.putZnode(model.FeaturePath, model.EncodeFeatures(finalized))
	session, _ := s.store.CreateSession(time.Hour)
	registration := brokerRegistration(1, localEndpoint(1), "", map[string]model.VersionRange{"f": {Min: 1, Max: 3}})
	s.store.Apply(session, server.Create(model.BrokerIDPath(1), registration, server.Ephemeral))
	s.startController()

	// Feature f is at level 2. Send these invalid updates in one request, followed by a valid one.
	refused := []model.FeatureUpdate{
		{Feature: "", MaxLevel: 1, Type: model.Upgrade},
		{Feature: "f", MaxLevel: 3, Type: model.UpgradeUnknown},
		{Feature: "g", MaxLevel: 0, Type: model.SafeDowngrade}, // not finalized
		{Feature: "f", MaxLevel: 0, Type: model.Upgrade},
		{Feature: "f", MaxLevel: 2, Type: model.Upgrade},         // the same
		{Feature: "f", MaxLevel: 1, Type: model.Upgrade},         // lower
		{Feature: "f", MaxLevel: 3, Type: model.SafeDowngrade},   // higher
		{Feature: "h", MaxLevel: 1, Type: model.Upgrade},         // the controller does not support it
		{Feature: "f", MaxLevel: 9, Type: model.Upgrade},         // out of range
		{Feature: "f", MaxLevel: 4, Type: model.Upgrade},         // broker 1 does not support the level
		{Feature: "g", MaxLevel: 1, Type: model.Upgrade},         // broker 1 does not support it
		{Feature: "f", MaxLevel: 1, Type: model.UnsafeDowngrade}, // not safe
		{Feature: "f", MaxLevel: 3, Type: model.UnsafeDowngrade}, // higher
		{Feature: "f", MaxLevel: 0, Type: model.UpgradeUnknown},  // no deletion
	}
	valid := model.FeatureUpdate{Feature: "f", MaxLevel: 3, Type: model.Upgrade}
	id := s.send(&model.UpdateFeatures{Updates: append(slices.Clone(refused), valid)})
	s.run()
	response := s.responses[id].(*model.UpdateFeaturesResponse)
	for i, update := range refused {
		wantEqual(t, fmt.Sprintf("error for %+v", update), response.Features[i].Error, model.ErrInvalidRequest)
		wantEqual(t, fmt.Sprintf("%+v has a message", update), response.Features[i].Message != "", true)

		if update.MaxLevel < 1 && update.Type == model.Upgrade {
			wantContains(t, "message", response.Features[i].Message, "less than 1 without a downgrade")
		}
	}
	wantEqual(t, "error for the valid update", response.Features[len(refused)].Error, model.ErrNone)

	level := func() int16 {
		data, _, _ := s.readZnode(model.FeaturePath)
		f, err := model.DecodeFeatures(model.FeaturePath, data)
		if err != nil {
			t.Fatal(err)
		}

		return f.Features["f"]
	}
	wantEqual(t, "stored level", level(), 3)

	s.setFault(&callFault{purpose: "write_feature", act: failWith(model.CodeNoAuth)})
	id = s.send(&model.UpdateFeatures{Updates: []model.FeatureUpdate{{Feature: "f", MaxLevel: 0, Type: model.SafeDowngrade}}})
	s.run()
	response = s.responses[id].(*model.UpdateFeaturesResponse)
	wantEqual(t, "error if the write fails", response.Features[0].Error, model.ErrFeatureUpdateFailed)
	wantEqual(t, "stored level after the failed write", level(), 3)
}

// If one topic has an invalid setting, the elections of all partitions in the
// same call fail. The partitions keep their states.
func TestInvalidTopicConfigBlocksOtherElections(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createTopicsWithDeadISR(s)
	s.setTopicConfig("orders", "retention.ms", "soon")
	s.setTopicConfig("payments", "unclean.leader.election.enable", "true")
	s.world.Push(&model.UncleanEnabled{})
	s.run()
	for _, topic := range []string{"orders", "payments"} {
		s.wantPartitionState(partition0(topic), model.OfflinePartition)
	}
	s.setTopicConfig("orders", "retention.ms", "1000")
	s.world.Push(&model.UncleanEnabled{})
	s.run()

	s.wantPartitionState(partition0("payments"), model.OnlinePartition)

	s.checkInvariants("in the end")
}
