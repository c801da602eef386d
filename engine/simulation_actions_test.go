package engine_test

import (
	"fmt"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file holds what brokers, clients and operators do to a simulation (see simulation_test.go), and common
// starting points. Unless an action says so, it doesn't run the controller.

func (s *simulation) apply(op server.Op) server.Code {
	r, _ := s.store.Apply(0, op)
	return r.Code
}

func (s *simulation) putZnode(path string, data []byte) {
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			s.apply(server.Create(path[:i], nil, server.Persistent))
		}
	}
	if s.apply(server.Create(path, data, server.Persistent)) == server.NodeExists && data != nil {
		s.apply(server.Set(path, data, server.AnyVersion))
	}
}

func (s *simulation) deleteZnode(path string) {
	children, _, _ := s.store.Children(path)
	for _, k := range children {
		s.deleteZnode(path + "/" + k)
	}
	s.apply(server.Delete(path, server.AnyVersion))
}

func (s *simulation) isUp(broker int32) bool { return s.session[broker] != 0 }

func (s *simulation) startBroker(broker int32) {
	id, _ := s.store.CreateSession(time.Hour)
	s.session[broker] = id
	s.store.Multi(id, []server.Op{
		server.Create(model.BrokerIDPath(broker), nil, server.Ephemeral),
		server.Set(model.BrokerIDPath(broker), brokerData(broker, 9092), 0),
	})
}

func brokerData(broker, port int32) []byte {
	return engine.BrokerZnode(model.Broker{ID: broker, Endpoints: engine.LocalEndpoints(port + broker)})
}

func (s *simulation) killBroker(broker int32) {
	s.store.Expire(s.session[broker])
	delete(s.session, broker)
}

// bounceBroker restarts a broker before the controller can notice that it was gone.
func (s *simulation) bounceBroker(broker int32) {
	s.killBroker(broker)
	s.startBroker(broker)
}

// topicAssignment returns a topic with one partition for each list of replicas, and an ID made from its name.
func topicAssignment(topic string, replicas ...[]int32) model.TopicAssignment {
	assignment := model.TopicAssignment{Version: 3}
	copy(assignment.ID[:], topic)
	for i, r := range replicas {
		assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{
			Partition:         int32(i),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: r},
		})
	}
	return assignment
}

func (s *simulation) putTopic(topic string, replicas ...[]int32) {
	s.putZnode(model.TopicPath(topic), model.EncodeTopic(topicAssignment(topic, replicas...)))
}

// addPartitions adds partitions to the topic's znode.
func (s *simulation) addPartitions(topic string, replicas ...[]int32) {
	data, _, ok := s.readZnode(model.TopicPath(topic))
	if !ok {
		return
	}

	assignment, _, err := model.DecodeTopic(model.TopicPath(topic), data)
	if err != nil {
		s.t.Fatalf("%v", err)
	}

	for _, r := range replicas {
		assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{
			Partition:         int32(len(assignment.Partitions)),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: r},
		})
	}
	s.apply(server.Set(model.TopicPath(topic), model.EncodeTopic(assignment), server.AnyVersion))
}

func (s *simulation) markForDeletion(topic string) { s.putZnode(model.DeleteTopicPath(topic), nil) }

func (s *simulation) setTopicConfig(topic, key, value string) {
	s.putZnode(model.TopicConfigPath(topic), model.EncodeConfig(map[string]string{key: value}))
}

func (s *simulation) send(request model.Request) uint64 {
	s.lastRequestID++
	s.world.Push(&model.Asked{ID: s.lastRequestID, Request: request})
	return s.lastRequestID
}

// notify creates a notification with a sequence number.
func (s *simulation) notify(parent, prefix string, data []byte) {
	s.lastNotification++
	s.putZnode(fmt.Sprintf("%s/%s%010d", parent, prefix, s.lastNotification), data)
}

// proposeISR lets the leader of a partition propose an ISR. The leader knows the current
// state.
func (s *simulation) proposeISR(tp model.TopicPartition, isr []int32) {
	view := s.engine.View()
	l, t := view.Leadership(tp), view.Topic(tp.Topic)
	if l == nil || t == nil || view.Broker(l.Leader) == nil || len(isr) == 0 {
		return
	}
	s.send(&model.AlterPartition{Version: 2, BrokerID: l.Leader, BrokerEpoch: view.Broker(l.Leader).Epoch, Partitions: []model.AlterPartitionEntry{{
		TopicPartition: tp, TopicID: t.ID, ISR: isr, LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch}}})
}

// writeISRAsLeader writes an ISR and a notification, as leaders with an old inter-broker protocol
// do.
func (s *simulation) writeISRAsLeader(tp model.TopicPartition, isr []int32) {
	path := model.TopicPartitionStatePath(tp)
	data, stat, ok := s.readZnode(path)
	if !ok {
		return
	}

	if stored, present, err := model.DecodePartitionState(path, data); err == nil && present && slices.Contains(isr, stored.Leader) {
		stored.ISR = isr
		s.apply(server.Set(path, model.EncodePartitionState(stored), stat.Version))
		s.notify(model.IsrChangeNotificationPath, "isr_change_", model.EncodeIsrChange([]model.TopicPartition{tp}))
	}
}

// failOver gives the controller a new session: it resigns and tries to get elected again.
func (s *simulation) failOver() {
	s.world.Expire()
	s.run()
	s.world.Renew()
	s.run()
}
func brokerRegistration(broker int32, e model.Endpoint, rack string, features map[string]model.VersionRange) []byte {
	return engine.BrokerZnode(model.Broker{ID: broker, Endpoints: []model.Endpoint{e}, Rack: rack, Features: features})
}

func localEndpoint(broker int32) model.Endpoint {
	return model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + broker}
}

// engineID is the node ID of the engine under test. Brokers have small IDs.
const engineID = 1000

// absentBroker is a broker that never starts. A partition that is only on it never gets a leader.
const absentBroker = 9

// otherListener is an endpoint that the controller can't use.
var otherListener = model.Endpoint{Listener: "OTHER", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}

// failWith returns a fault that makes each operation of a call fail with code.
func failWith(code model.Code) func(*model.Call) *model.Result {
	return func(call *model.Call) *model.Result {
		return &model.Result{Ops: slices.Repeat([]model.OpResult{{Code: code}}, len(call.Ops))}
	}
}

// wantFailoverLoop runs a controller that is starting, and checks that it fails over and over and says so.
func (s *simulation) wantFailoverLoop() {
	s.t.Helper()
	if idle := s.runAtMost(2000); idle {
		s.t.Fatalf("the controller became idle, want it to fail again and again")
	}
	s.wantSteps("no controller can start")
}

// withIBP26 selects an inter-broker protocol that has neither AlterPartition nor topic IDs.
func withIBP26(c *engine.Config) { c.IBP = model.IBP_2_6_IV0 }

func runningInBroker(c *engine.Config) {
	c.Registration = brokerRegistration(1000, localEndpoint(1000), "", nil)
}

func runningAsOutsider(c *engine.Config) {
	c.Self = &model.Broker{ID: 1000, Endpoints: []model.Endpoint{localEndpoint(1000)}}
}

func partition0(topic string) model.TopicPartition { return model.TP(topic, 0) }

// electRival makes another process the controller.
func (s *simulation) electRival() {
	s.rivalSession, _ = s.store.CreateSession(time.Hour)
	s.apply(server.Delete(model.ControllerPath, server.AnyVersion))
	s.store.Apply(s.rivalSession, server.Create(model.ControllerPath, engine.ControllerZnode(77), server.Ephemeral))
	epoch := int32(0)
	if data, _, ok := s.readZnode(model.ControllerEpochPath); ok {
		epoch, _ = model.DecodeControllerEpoch(model.ControllerEpochPath, data)
		s.apply(server.Set(model.ControllerEpochPath, model.EncodeControllerEpoch(epoch+1), server.AnyVersion))
	}
}

// createOrders creates the topic "orders", with two partitions on brokers 1, 2 and 3, and runs the controller.
func createOrders(s *simulation) {
	s.putTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1})
	s.run()
}

// catchUpAllReplicas lets each leader add all assigned replicas to its ISR, and runs the controller.
func catchUpAllReplicas(s *simulation) {
	view := s.engine.View()
	for t := range view.Topics() {
		for n, partition := range t.Partitions() {
			if partition.Leadership != nil && len(model.Without(partition.Assignment.Replicas, partition.Leadership.ISR)) > 0 {
				isr := append(slices.Clone(partition.Leadership.ISR), model.Without(partition.Assignment.Replicas, partition.Leadership.ISR)...)
				s.proposeISR(model.TP(t.Name, n), isr)
				s.run()
			}
		}
	}
}

// createOrdersLedByBroker3 creates the topic "orders" with two partitions that broker 3 leads, although their
// preferred replicas are in sync. It runs the controller.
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

// createTopicsWithDeadISR creates the offline partitions orders-0 and payments-0, and runs the controller. Broker 1,
// the only member of their ISRs, is down. Each has another replica that is up but out of sync.
func createTopicsWithDeadISR(s *simulation) {
	s.putTopic("orders", []int32{1, 2})
	s.putTopic("payments", []int32{1, 3})
	s.run()
	s.killBroker(2)
	s.killBroker(3)
	s.run()
	s.killBroker(1)
	s.run()
	s.startBroker(2)
	s.startBroker(3)
	s.run()
}

// checkRecovers checks that the controller still works: in a new session it must be elected and
// bring a new topic online.
func (s *simulation) checkRecovers() {
	s.t.Helper()
	s.fault = nil
	if s.rivalSession != 0 {
		s.store.Expire(s.rivalSession)
		s.run()
	}

	leftovers := s.engine.OpenRequests(1) != nil
	s.failOver()
	s.checkInvariants("in a new session")
	if s.cannotStart || leftovers {
		return // the state machines of this process refuse every transition: KAFKA-12315
	}
	if !s.engine.IsActive() {
		s.t.Fatalf("not the controller in a new session; /controller there: %t", s.exists(model.ControllerPath))
	}
	if !s.isUp(2) {
		s.startBroker(2)
	}
	s.putTopic("probe", []int32{2, 3})
	s.run()
	s.checkInvariants("a new topic")
	if st := s.engine.View().PartitionState(partition0("probe")); st != model.OnlinePartition {
		s.t.Fatalf("the new topic is in %q", st)
	}
}

// createRootZnodes creates the znodes that the first broker of a cluster creates.
func (s *simulation) createRootZnodes() {
	for _, path := range model.PersistentPaths() {
		s.putZnode(path, nil)
	}
}

func (s *simulation) putReassignmentZnode(tp model.TopicPartition, target []int32) {
	request := []model.PartitionReassignment{{TopicPartition: tp, Replicas: target}}
	s.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions(request))
}

func (s *simulation) putElectionZnode(tps ...model.TopicPartition) {
	s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(tps))
}
