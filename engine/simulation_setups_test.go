package engine_test

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// This file holds common starting points for tests that use a simulation (see simulation_test.go).

// absentBroker is a broker that never starts. A partition that is only on it never gets a leader.
const absentBroker = 9

// otherListener is an endpoint that the controller can't use.
var otherListener = model.Endpoint{Listener: "OTHER", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}

func localEndpoint(broker int32) model.Endpoint {
	return engine.LocalEndpoints(9092 + broker)[0]
}

func partition0(topic string) model.TopicPartition { return model.TP(topic, 0) }

// Engine configurations, for newSimulation.

// defaultConfig changes nothing.
func defaultConfig(*engine.Config) {}

// withAutoRebalance turns on auto.leader.rebalance.enable, which is otherwise off in a simulation.
func withAutoRebalance(cfg *engine.Config) { cfg.AutoRebalance = true }

// withIBP26 selects an inter-broker protocol that has neither AlterPartition nor topic IDs.
func withIBP26(cfg *engine.Config) { cfg.IBP = model.IBP_2_6_IV0 }

// runningInBroker makes the engine part of a broker, which it registers again in each new session.
func runningInBroker(cfg *engine.Config) {
	cfg.Registration = engine.BrokerZnode(model.Broker{ID: engineID, Endpoints: []model.Endpoint{localEndpoint(engineID)}})
}

// runningAsBrokerless makes the engine a controller that is not a broker.
func runningAsBrokerless(cfg *engine.Config) {
	cfg.Self = &model.Broker{ID: engineID, Endpoints: []model.Endpoint{localEndpoint(engineID)}}
}

// Topics in various states. These functions expect brokers 1, 2 and 3, and run the controller.

// createOrders creates the topic "orders", with two partitions on all three brokers.
func createOrders(s *simulation) {
	s.putTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1})
	s.run()
}

// createOrdersLedByBroker3 creates the topic "orders" with two partitions that broker 3 leads,
// although their preferred replicas are in sync.
func createOrdersLedByBroker3(s *simulation) {
	s.putTopic("orders", []int32{1, 3, 2}, []int32{2, 3, 1})
	s.run()

	s.killBroker(1)
	s.killBroker(2)
	s.run()

	s.startBroker(1)
	s.startBroker(2)
	s.run()
	catchUpAllReplicas(s)
}

// createTopicsWithDeadISR creates the offline partitions orders-0 and payments-0. Broker 1, the only
// member of their ISRs, is down. Each has another replica that is up but out of sync.
func createTopicsWithDeadISR(s *simulation) {
	s.putTopic("orders", []int32{1, 2})
	s.putTopic("payments", []int32{1, 3})
	s.run()

	// The followers leave the ISRs before the leader dies.
	s.killBroker(2)
	s.killBroker(3)
	s.run()
	s.killBroker(1)
	s.run()

	s.startBroker(2)
	s.startBroker(3)
	s.run()
}

// catchUpAllReplicas makes each leader add all assigned replicas to its ISR.
func catchUpAllReplicas(s *simulation) {
	for topic := range s.engine.View().Topics() {
		for number, partition := range topic.Partitions() {
			if partition.Leadership == nil {
				continue
			}
			isr := partition.Leadership.ISR
			lagging := model.Without(partition.Assignment.Replicas, isr)
			if len(lagging) > 0 {
				s.proposeISR(model.TP(topic.Name, number), slices.Concat(isr, lagging))
				s.run()
			}
		}
	}
}
