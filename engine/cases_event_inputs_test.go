package engine

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// This file makes a fixture (see fixture_test.go) queue any of Kafka's controller events. An event comes from
// an input to the engine, such as a fired watch or a request.

// newInactiveEventFixture returns an engine that isn't the controller, but has a handler for each kind of
// watch, so that any input of inputForEvent reaches it. Topic t is being deleted.
func newInactiveEventFixture(t *testing.T) *fixture {
	f := newFixture(t, DefaultConfig(1))
	f.controller.activeControllerID = NoController
	f.ctx.BeginTopicDeletion("t")

	znodes := []string{
		znode.ControllerPath, znode.BrokerIDPath(1), znode.TopicPath("t"), znode.TopicPartitionStatePath(t0),
		znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath,
	}
	for _, path := range znodes {
		f.addChangeHandler(path)
	}
	parents := []string{
		znode.BrokerIDsPath, znode.TopicsPath, znode.DeleteTopicsPath,
		znode.LogDirEventNotificationPath, znode.IsrChangeNotificationPath,
	}
	for _, path := range parents {
		f.addChildChangeHandler(path)
	}
	return f
}

// newEventFixture is like newInactiveEventFixture, but the engine is the controller.
func newEventFixture(t *testing.T) *fixture {
	f := newInactiveEventFixture(t)
	f.controller.activeControllerID = 1
	f.setControllerEpoch(1)
	return f
}

// inputForEvent returns an input that makes the engine queue the named event.
func inputForEvent(t *testing.T, name string) model.Input {
	watch := func(path string, kind model.WatchKind) model.Input { return &model.WatchFired{Path: path, Kind: kind} }
	request := func(r model.Request) model.Input { return &model.Asked{ID: 7, From: "the case", Request: r} }

	inputs := map[string]model.Input{
		// The process and its ZooKeeper session.
		"Startup":                  &model.Started{},
		"RegisterBrokerAndReelect": &model.SessionRenewed{},
		"Expire":                   &model.SessionExpired{},
		"ShutdownEventThread":      &model.Stopping{},

		// Watches.
		"ControllerChange":               watch(znode.ControllerPath, model.NodeCreated),
		"Reelect":                        watch(znode.ControllerPath, model.NodeDeleted),
		"BrokerChange":                   watch(znode.BrokerIDsPath, model.NodeChildrenChanged),
		"BrokerModifications":            watch(znode.BrokerIDPath(1), model.NodeDataChanged),
		"TopicChange":                    watch(znode.TopicsPath, model.NodeChildrenChanged),
		"PartitionModifications":         watch(znode.TopicPath("t"), model.NodeDataChanged),
		"TopicDeletion":                  watch(znode.DeleteTopicsPath, model.NodeChildrenChanged),
		"LogDirEventNotification":        watch(znode.LogDirEventNotificationPath, model.NodeChildrenChanged),
		"IsrChangeNotification":          watch(znode.IsrChangeNotificationPath, model.NodeChildrenChanged),
		"ZkPartitionReassignment":        watch(znode.ReassignPartitionsPath, model.NodeCreated),
		"PartitionReassignmentIsrChange": watch(znode.TopicPartitionStatePath(t0), model.NodeDataChanged),

		// Timers and config changes.
		"AutoPreferredReplicaLeaderElection": &model.AlarmRang{Name: rebalanceAlarm},
		"UncleanLeaderElectionEnable":        &model.UncleanEnabled{},
		"TopicUncleanLeaderElectionEnable":   &model.UncleanEnabled{Topic: "t"},

		// Responses from brokers.
		"LeaderAndIsrResponseReceived":   &model.Responded{Broker: 1, Request: &model.LeaderAndIsrRequest{}},
		"UpdateMetadataResponseReceived": &model.Responded{Broker: 1, Request: &model.UpdateMetadataRequest{}},
		"TopicDeletionStopReplicaResponseReceived": &model.Responded{
			Broker: 1,
			Request: &model.StopReplicaRequest{
				Callback: true,
				Entries:  []model.StopReplicaEntry{{TopicPartition: t0, Delete: true}},
			},
			Response: model.ControlResponse{Partitions: []model.PartitionError{{TopicPartition: t0}}},
		},

		// Requests from clients and brokers.
		"ReplicaLeaderElection":      request(&model.ElectLeaders{Partitions: []model.TopicPartition{t0}}),
		"ControlledShutdown":         request(&model.ControlledShutdown{BrokerID: 1}),
		"AlterPartitionReceived":     request(&model.AlterPartition{BrokerID: 1}),
		"ListPartitionReassignments": request(&model.ListPartitionReassignments{All: true}),
		"UpdateFeatures":             request(&model.UpdateFeatures{}),
		"AllocateProducerIds":        request(&model.AllocateProducerIDs{BrokerID: 1}),
		"ApiPartitionReassignment": request(&model.AlterPartitionReassignments{
			Partitions: []model.ReassignmentTarget{{TopicPartition: t0, Cancel: true}},
		}),
	}
	input, ok := inputs[name]
	if !ok {
		t.Fatalf("unknown event %q", name)
	}
	return input
}

func (f *fixture) deliver(input model.Input) { f.Accept(model.TimedInput{Of: input}) }
