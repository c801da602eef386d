package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file holds the scripts that sweep_test.go runs, with and without ZooKeeper failures. Together they take
// the controller through its main jobs. Each runs on a simulation (see simulation_test.go) with brokers 1 to 4.
// putTopic and addPartitions take one list of replicas for each partition, and run lets the controller react.
// createOrders creates the topic "orders" on brokers 1 to 3, and orders0 is its first partition.

// A script is a situation, and an action whose ZooKeeper calls the sweep makes fail.
type script struct {
	name      string               // also determines which runs the sweep samples
	configure func(*engine.Config) // may be nil
	znodes    []server.Znode       // if set, the simulation has only these znodes, and the action starts the controller
	setUp     func(*simulation)    // runs without failures; may be nil
	action    func(*simulation)
}

// allScripts returns the scripts that start a controller on prepared znodes, and then all others.
func allScripts(t *testing.T) []script {
	startUpScripts := []script{
		{
			name:   "failover over everything pending", // the new controller finds many kinds of unfinished work
			znodes: znodesWithPendingWork(t, defaultConfig),
			action: (*simulation).startController,
		},
		{
			name:      "failover before protocol 2.8",
			configure: withIBP26,
			znodes:    znodesWithPendingWork(t, withIBP26),
			action:    (*simulation).startController,
		},
		{
			name:   "the first controller ever",
			znodes: rootZnodesOnly(t),
			action: (*simulation).startController,
		},
	}
	return append(startUpScripts, runningClusterScripts...)
}

var runningClusterScripts = []script{
	// Becoming the controller again, or without being a broker.
	{
		name:      "a new session of a broker", // the controller's own broker must register again
		configure: runningInBroker,
		setUp:     createOrders,
		action:    (*simulation).failOver,
	},
	{
		name: "another controller goes", // its session expires, and the engine takes over
		setUp: func(s *simulation) {
			createOrders(s)
			s.electRival()
			s.relaxInvariants("another controller was there")
			s.run()
		},
		action: func(s *simulation) {
			s.store.Expire(s.rivalSession)
			s.run()
		},
	},
	{
		name:      "a topic on a controller that is no broker",
		configure: runningAsBrokerless,
		action: func(s *simulation) {
			s.putTopic("orders", []int32{engineID, 1, 2}, []int32{engineID})
			s.run()
			s.addPartitions("orders", []int32{2, engineID})
			s.run()
		},
	},

	// Topics.
	{
		name:   "topic creation",
		action: createOrders,
	},
	{
		name: "topic creation with a dead broker and no id",
		action: func(s *simulation) {
			s.killBroker(1)
			topic := topicAssignment("orders", []int32{1, 2}, []int32{1})
			topic.ID = model.Uuid{}
			s.putZnode(znode.TopicPath("orders"), znode.EncodeTopic(topic))
			s.run()
			s.startBroker(1)
			s.run()
		},
	},
	{
		name:  "partition growth",
		setUp: createOrders,
		action: func(s *simulation) {
			s.addPartitions("orders", []int32{3, 1, 2})
			s.run()
		},
	},
	{
		name: "growth during deletion",
		setUp: func(s *simulation) {
			createOrders(s)
			s.killBroker(3)
			s.run()
			s.markForDeletion("orders")
			s.run()
		},
		action: func(s *simulation) {
			s.addPartitions("orders", []int32{1, 2})
			s.run()
		},
	},
	{
		name:  "deletion with all up",
		setUp: createOrders,
		action: func(s *simulation) {
			s.setTopicConfig("orders", "retention.ms", "1000")
			s.markForDeletion("orders")
			s.markForDeletion("nowhere")
			s.run()
		},
	},
	{
		name:  "deletion with a dead broker",
		setUp: createOrders,
		action: func(s *simulation) {
			s.killBroker(3)
			s.run()
			s.markForDeletion("orders")
			s.run()
			s.startBroker(3)
			s.run()
		},
	},
	{
		name:  "deletion answered with errors",
		setUp: createOrders,
		action: func(s *simulation) {
			s.deletionErrors[2] = model.ErrKafkaStorageError
			s.markForDeletion("orders")
			s.run()
			delete(s.deletionErrors, 2)
			s.bounceBroker(2)
			s.run()
		},
	},
	{
		name:      "deletion disabled",
		configure: func(cfg *engine.Config) { cfg.DeleteTopicEnable = false },
		setUp:     createOrders,
		action: func(s *simulation) {
			s.markForDeletion("orders")
			s.run()
		},
	},

	// Brokers.
	{
		name:  "broker death and return",
		setUp: createOrders,
		action: func(s *simulation) {
			s.killBroker(1)
			s.run()
			s.killBroker(2)
			s.run()
			s.startBroker(1)
			s.startBroker(2)
			s.run()
		},
	},
	{
		name:  "broker bounce",
		setUp: createOrders,
		action: func(s *simulation) {
			s.bounceBroker(1)
			s.run()
		},
	},
	{
		name:  "broker endpoint", // broker 1 moves to another port
		setUp: createOrders,
		action: func(s *simulation) {
			s.apply(server.Set(znode.BrokerIDPath(1), brokerData(1, 19092), server.AnyVersion))
			s.run()
		},
	},
	{
		name:  "controlled shutdown",
		setUp: createOrders,
		action: func(s *simulation) {
			s.send(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
			s.run()
			s.killBroker(1)
			s.run()
		},
	},

	// Reassignments.
	{
		name:  "reassignment by request",
		setUp: createOrders,
		action: func(s *simulation) {
			s.send(reassignRequest(orders0, []int32{4, 2}))
			s.run()
			s.send(&model.ListPartitionReassignments{All: true})
			catchUpAllReplicas(s)
		},
	},
	{
		name:  "reassignment by znode",
		setUp: createOrders,
		action: func(s *simulation) {
			s.putZnode(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions([]znode.PartitionReassignment{
				{TopicPartition: orders0, Replicas: []int32{2, 4}},
				{TopicPartition: partition0("nowhere"), Replicas: []int32{1}},
			}))
			s.run()
			catchUpAllReplicas(s)
		},
	},
	{
		name:      "reassignment before protocol 2.7",
		configure: withIBP26,
		setUp:     createOrders,
		action: func(s *simulation) {
			s.putReassignmentZnode(orders0, []int32{4, 3})
			s.run()
			s.writeISRAsLeader(orders0, []int32{1, 2, 3, 4})
			s.run()
		},
	},
	{
		name:  "reassignment replaced and cancelled",
		setUp: createOrders,
		action: func(s *simulation) {
			for _, target := range [][]int32{{4, 1, 2}, {1, 2, 3, 4}} {
				s.send(reassignRequest(orders0, target))
				s.run()
			}
			s.send(cancelReassignmentRequest(orders0))
			s.run()
		},
	},

	// Leader elections.
	{
		name:  "preferred election by znode",
		setUp: createOrdersLedByBroker3,
		action: func(s *simulation) {
			s.putElectionZnode(orders0, model.TP("orders", 1))
			s.run()
		},
	},
	{
		name:  "preferred election by request and by the balancer",
		setUp: createOrdersLedByBroker3,
		action: func(s *simulation) {
			s.send(&model.ElectLeaders{
				Type:       model.PreferredElection,
				Partitions: []model.TopicPartition{orders0, partition0("nowhere")},
			})
			s.run()
			s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
			s.run()
		},
	},
	{
		name:  "unclean elections",
		setUp: createTopicsWithDeadISR,
		action: func(s *simulation) {
			s.send(&model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{orders0}})
			s.run()
			s.setTopicConfig("payments", "unclean.leader.election.enable", "true")
			s.world.Push(&model.UncleanEnabled{Topic: "payments"})
			s.run()
			s.world.Push(&model.UncleanEnabled{}) // without a topic: as the default for all topics
			s.run()
		},
	},

	// Notifications, other requests, and changes by hand.
	{
		name:  "ISR notification",
		setUp: createOrders,
		action: func(s *simulation) {
			s.writeISRAsLeader(orders0, []int32{1, 3})
			s.writeISRAsLeader(model.TP("orders", 1), []int32{2})
			s.run()
		},
	},
	{
		name:  "log directory failure",
		setUp: createOrders,
		action: func(s *simulation) {
			s.offlineDirs[model.Replica{TopicPartition: orders0, Broker: 1}] = true
			s.notifyLogDirFailure(1)
			s.run()
		},
	},
	{
		name:  "AlterPartition",
		setUp: createOrders,
		action: func(s *simulation) {
			s.proposeISR(orders0, []int32{1, 2})
			s.proposeISR(model.TP("orders", 1), []int32{2})
			s.run()
		},
	},
	{
		name: "producer ids and features",
		action: func(s *simulation) {
			for range 2 { // the first block of IDs, and one that follows a stored block
				s.send(&model.AllocateProducerIDs{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
				s.run()
			}
			update := model.FeatureUpdate{Feature: "nothing", MaxLevel: 1, Type: model.Upgrade}
			s.send(&model.UpdateFeatures{Updates: []model.FeatureUpdate{update}})
			s.run()
		},
	},
	{
		name: "requests for topics",
		action: func(s *simulation) {
			mutation := model.Mutation{From: "client", TimeoutMillis: 1000}
			s.send(&model.CreateTopics{
				Mutation: mutation,
				Topics:   []model.NewTopic{{Topic: "orders.a", Partitions: 2, ReplicationFactor: 2}},
			})
			s.run()
			s.send(&model.CreatePartitions{Mutation: mutation, Topics: []model.GrownTopic{{Topic: "orders.a", Count: 3}}})
			s.run()
			topics := []model.TopicOrID{{Topic: "orders.a"}}
			s.send(&model.DeleteTopics{Mutation: mutation, Version: deleteByNameOrIDVersion, Topics: topics})
			s.run()
		},
	},
	{
		name:  "topic deleted from outside",
		setUp: createOrders,
		action: func(s *simulation) {
			s.deleteZnode(znode.TopicPath("orders"))
			s.run()
			createOrders(s)
		},
	},
}

// rootZnodesOnly returns the znodes that the first broker creates.
func rootZnodesOnly(t *testing.T) []server.Znode {
	s := newEmptySimulation(t, nil)
	s.createRootZnodes()
	return s.allZnodes()
}

// znodesWithPendingWork returns the znodes of a cluster with many kinds of unfinished work for a new controller.
func znodesWithPendingWork(t *testing.T, configure func(*engine.Config)) []server.Znode {
	s := newSimulation(t, configure, 1, 2, 3, 4)
	createOrdersLedByBroker3(s)
	s.putTopic("doomed", []int32{1, 2}, []int32{4})
	s.putTopic("moving", []int32{1, 2})
	s.putTopic("unled", []int32{absentBroker}) // never gets a leader, because that broker never starts
	s.run()

	// The old controller starts a reassignment and a deletion, which broker 4's death keeps from finishing.
	s.send(reassignRequest(partition0("moving"), []int32{3, 4}))
	s.run()
	s.killBroker(4)
	s.run()
	s.markForDeletion("doomed")
	s.markForDeletion("nowhere")
	s.run()
	s.checkInvariants("everything pending")

	// It stops, and more work arrives while there is no controller.
	s.world.Expire()
	s.run()
	s.engine.Close()
	s.putTopic("fresh", []int32{2, 1})
	s.putReassignmentZnode(model.TP("orders", 1), []int32{2, 3})
	s.putElectionZnode(orders0)
	s.notifyLogDirFailure(1)
	s.notifyISRChange(orders0)
	s.markForDeletion("orders")
	return s.allZnodes()
}
