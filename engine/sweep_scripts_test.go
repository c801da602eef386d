package engine_test

import (
	"fmt"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// play is a history: the situation before, and what happens then.
type play struct {
	name   string
	change func(*engine.Config)
	before func(*simulation)
	happen func(*simulation)
	found  []server.Znode // what before leaves in ZooKeeper, for a controller that takes over
}

var plays = []play{
	{name: "failover over everything pending", found: everythingPending(nil), happen: func(s *simulation) { s.startController() }},
	{name: "failover before protocol 2.8", change: withIBP26, found: everythingPending(withIBP26), happen: func(s *simulation) { s.startController() }},
	{name: "the first controller ever", found: emptyTree(), happen: func(s *simulation) { s.startController() }},
	{name: "a new session of a broker", change: runningInBroker, before: createOrders, happen: func(s *simulation) { s.failOver() }},
	{name: "another controller goes", before: func(s *simulation) {
		createOrders(s)
		s.electRival()
		s.checker.Fault("another controller was there")
		s.run()
	}, happen: func(s *simulation) {
		s.store.Expire(s.rivalSession)
		s.run()
	}},
	{name: "a topic on a controller that is no broker", change: runningAsOutsider, happen: func(s *simulation) {
		s.putTopic("orders", []int32{1000, 1, 2}, []int32{1000})
		s.run()
		s.addPartitions("orders", []int32{2, 1000})
		s.run()
	}},
	{name: "topic creation", happen: createOrders},
	{name: "topic creation with a dead broker and no id", happen: func(s *simulation) {
		s.killBroker(1)
		a := topicAssignment("orders", []int32{1, 2}, []int32{1})
		a.ID = model.Uuid{}
		s.putZnode(model.TopicPath("orders"), model.EncodeTopic(a))
		s.run()
		s.startBroker(1)
		s.run()
	}},
	{name: "partition growth", before: createOrders, happen: func(s *simulation) {
		s.addPartitions("orders", []int32{3, 1, 2})
		s.run()
	}},
	{name: "growth during deletion", before: func(s *simulation) {
		createOrders(s)
		s.killBroker(3)
		s.run()
		s.markForDeletion("orders")
		s.run()
	}, happen: func(s *simulation) {
		s.addPartitions("orders", []int32{1, 2})
		s.run()
	}},
	{name: "deletion with all up", before: createOrders, happen: func(s *simulation) {
		s.setTopicConfig("orders", "retention.ms", "1000")
		s.markForDeletion("orders")
		s.markForDeletion("nowhere")
		s.run()
	}},
	{name: "deletion with a dead broker", before: createOrders, happen: func(s *simulation) {
		s.killBroker(3)
		s.run()
		s.markForDeletion("orders")
		s.run()
		s.startBroker(3)
		s.run()
	}},
	{name: "deletion answered with errors", before: createOrders, happen: func(s *simulation) {
		s.deletionErrors[2] = model.ErrKafkaStorageError
		s.markForDeletion("orders")
		s.run()
		delete(s.deletionErrors, 2)
		s.bounceBroker(2)
		s.run()
	}},
	{name: "deletion disabled", change: func(c *engine.Config) { c.DeleteTopicEnable = false }, before: createOrders, happen: func(s *simulation) {
		s.markForDeletion("orders")
		s.run()
	}},
	{name: "broker death and return", before: createOrders, happen: func(s *simulation) {
		s.killBroker(1)
		s.run()
		s.killBroker(2)
		s.run()
		s.startBroker(1)
		s.startBroker(2)
		s.run()
	}},
	{name: "broker bounce", before: createOrders, happen: func(s *simulation) {
		s.bounceBroker(1)
		s.run()
	}},
	{name: "broker endpoint", before: createOrders, happen: func(s *simulation) {
		s.apply(server.Set(model.BrokerIDPath(1), brokerData(1, 19092), server.AnyVersion))
		s.run()
	}},
	{name: "controlled shutdown", before: createOrders, happen: func(s *simulation) {
		s.send(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
		s.run()
		s.killBroker(1)
		s.run()
	}},
	{name: "reassignment by request", before: createOrders, happen: func(s *simulation) {
		s.send(reassignRequest(orders0, []int32{4, 2}))
		s.run()
		s.send(&model.ListPartitionReassignments{All: true})
		catchUpAllReplicas(s)
	}},
	{name: "reassignment by znode", before: createOrders, happen: func(s *simulation) {
		s.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{
			{TopicPartition: orders0, Replicas: []int32{2, 4}}, {TopicPartition: partition0("nowhere"), Replicas: []int32{1}}}))
		s.run()
		catchUpAllReplicas(s)
	}},
	{name: "reassignment before protocol 2.7", change: withIBP26, before: createOrders, happen: func(s *simulation) {
		s.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: orders0, Replicas: []int32{4, 3}}}))
		s.run()
		s.writeISRAsLeader(orders0, []int32{1, 2, 3, 4})
		s.run()
	}},
	{name: "reassignment replaced and cancelled", before: createOrders, happen: func(s *simulation) {
		for _, target := range [][]int32{{4, 1, 2}, {1, 2, 3, 4}} {
			s.send(reassignRequest(orders0, target))
			s.run()
		}
		s.send(cancelReassignmentRequest(orders0))
		s.run()
	}},
	{name: "preferred election by znode", before: createOrdersLedByBroker3, happen: func(s *simulation) {
		s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{orders0, model.TP("orders", 1)}))
		s.run()
	}},
	{name: "preferred election by request and by the balancer", before: createOrdersLedByBroker3, happen: func(s *simulation) {
		s.send(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{orders0, partition0("nowhere")}})
		s.run()
		s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		s.run()
	}},
	{name: "unclean elections", before: createTopicsWithDeadISR, happen: func(s *simulation) {
		s.send(&model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{orders0}})
		s.run()
		s.setTopicConfig("payments", "unclean.leader.election.enable", "true")
		s.world.Push(&model.UncleanEnabled{Topic: "payments"})
		s.run()
		s.world.Push(&model.UncleanEnabled{})
		s.run()
	}},
	{name: "ISR notification", before: createOrders, happen: func(s *simulation) {
		s.writeISRAsLeader(orders0, []int32{1, 3})
		s.writeISRAsLeader(model.TP("orders", 1), []int32{2})
		s.run()
	}},
	{name: "log directory failure", before: createOrders, happen: func(s *simulation) {
		s.offlineDirs[model.Replica{TopicPartition: orders0, Broker: 1}] = true
		s.notify(model.LogDirEventNotificationPath, "log_dir_event_", model.EncodeLogDirEvent(1))
		s.run()
	}},
	{name: "AlterPartition", before: createOrders, happen: func(s *simulation) {
		s.proposeISR(orders0, []int32{1, 2})
		s.proposeISR(model.TP("orders", 1), []int32{2})
		s.run()
	}},
	{name: "producer ids and features", happen: func(s *simulation) {
		for range 2 {
			s.send(&model.AllocateProducerIDs{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
			s.run()
		}
		s.send(&model.UpdateFeatures{Updates: []model.FeatureUpdate{{Feature: "nothing", MaxLevel: 1, Type: model.Upgrade}}})
		s.run()
	}},
	{name: "requests for topics", happen: func(s *simulation) {
		m := model.Mutation{From: "client", TimeoutMillis: 1000}
		s.send(&model.CreateTopics{Mutation: m, Topics: []model.NewTopic{{Topic: "orders.a", Partitions: 2, ReplicationFactor: 2}}})
		s.run()
		s.send(&model.CreatePartitions{Mutation: m, Topics: []model.GrownTopic{{Topic: "orders.a", Count: 3}}})
		s.run()
		s.send(&model.DeleteTopics{Mutation: m, Version: 6, Topics: []model.TopicOrID{{Topic: "orders.a"}}})
		s.run()
	}},
	{name: "topic deleted from outside", before: createOrders, happen: func(s *simulation) {
		s.deleteZnode(model.TopicPath("orders"))
		s.run()
		createOrders(s)
	}},
}

// emptyTree has the znodes that the first broker creates.
func emptyTree() []server.Znode {
	s := newEmptySimulation(giveUp{}, nil)
	for _, p := range model.PersistentPaths() {
		s.putZnode(p, nil)
	}
	return s.allZnodes()
}

// everythingPending is a tree with all kinds of unfinished work for a new controller.
func everythingPending(change func(*engine.Config)) []server.Znode {
	s := newSimulation(giveUp{}, change, 1, 2, 3, 4)
	createOrdersLedByBroker3(s)
	s.putTopic("doomed", []int32{1, 2}, []int32{4})
	s.putTopic("moving", []int32{1, 2})
	s.putTopic("unled", []int32{9})
	s.run()
	s.send(reassignRequest(partition0("moving"), []int32{3, 4}))
	s.run()
	s.killBroker(4)
	s.run()
	s.markForDeletion("doomed")
	s.markForDeletion("nowhere")
	s.run()
	s.checkInvariants("everything pending")
	s.world.Expire() // from here on nobody watches
	s.run()
	s.engine.Close()
	s.putTopic("fresh", []int32{2, 1})
	s.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: model.TP("orders", 1), Replicas: []int32{2, 3}}}))
	s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{orders0}))
	s.notify(model.LogDirEventNotificationPath, "log_dir_event_", model.EncodeLogDirEvent(1))
	s.notify(model.IsrChangeNotificationPath, "isr_change_", model.EncodeIsrChange([]model.TopicPartition{orders0}))
	s.markForDeletion("orders")
	return s.allZnodes()
}

// giveUp replaces the test where there is none yet.
type giveUp struct{}

func (giveUp) Helper()                           {}
func (giveUp) Errorf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
func (giveUp) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }
