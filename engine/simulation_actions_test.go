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
			s.apply(server.Create(path[:i], nil, 0))
		}
	}
	if s.apply(server.Create(path, data, 0)) == server.NodeExists && data != nil {
		s.apply(server.Set(path, data, server.AnyVersion))
	}
}

func (s *simulation) deleteZnode(path string) {
	kids, _, _ := s.store.Children(path)
	for _, k := range kids {
		s.deleteZnode(path + "/" + k)
	}
	s.apply(server.Delete(path, server.AnyVersion))
}

func (s *simulation) isUp(b int32) bool { return s.session[b] != 0 }

func (s *simulation) startBroker(b int32) {
	id, _ := s.store.CreateSession(time.Hour)
	s.session[b] = id
	s.store.Multi(id, []server.Op{
		server.Create(model.BrokerIDPath(b), nil, server.Ephemeral),
		server.Set(model.BrokerIDPath(b), brokerData(b, 9092), 0),
	})
}

func brokerData(b, port int32) []byte {
	return engine.BrokerZnode(model.Broker{ID: b, Endpoints: engine.LocalEndpoints(port + b)})
}

func (s *simulation) killBroker(b int32) {
	s.store.Expire(s.session[b])
	delete(s.session, b)
}

func (s *simulation) bounceBroker(b int32) {
	s.killBroker(b)
	s.startBroker(b)
}

func topicAssignment(topic string, replicas ...[]int32) model.TopicAssignment {
	a := model.TopicAssignment{Version: 3}
	copy(a.ID[:], topic)
	for i, r := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{
			Partition:         int32(i),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: r},
		})
	}
	return a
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

	a, _, err := model.DecodeTopic(model.TopicPath(topic), data)
	if err != nil {
		s.t.Fatalf("%v", err)
	}

	for _, r := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{
			Partition:         int32(len(a.Partitions)),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: r},
		})
	}
	s.apply(server.Set(model.TopicPath(topic), model.EncodeTopic(a), server.AnyVersion))
}

func (s *simulation) markForDeletion(topic string) { s.putZnode(model.DeleteTopicPath(topic), nil) }

func (s *simulation) setTopicConfig(topic, key, value string) {
	s.putZnode(model.TopicConfigPath(topic), model.EncodeConfig(map[string]string{key: value}))
}

func (s *simulation) send(a model.Request) uint64 {
	s.lastRequestID++
	s.world.Push(&model.Asked{ID: s.lastRequestID, Request: a})
	return s.lastRequestID
}

// notify creates a notification with a sequence number.
func (s *simulation) notify(parent, prefix string, data []byte) {
	s.seq++
	s.putZnode(fmt.Sprintf("%s/%s%010d", parent, prefix, s.seq), data)
}

// proposeISR lets the leader of a partition propose an ISR. The leader knows the current
// state.
func (s *simulation) proposeISR(tp model.TopicPartition, isr []int32) {
	v := s.engine.View()
	l, t := v.Leadership(tp), v.Topic(tp.Topic)
	if l == nil || t == nil || v.Broker(l.Leader) == nil || len(isr) == 0 {
		return
	}
	s.send(&model.AlterPartition{Version: 2, BrokerID: l.Leader, BrokerEpoch: v.Broker(l.Leader).Epoch, Partitions: []model.AlterPartitionEntry{{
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

	if l, present, err := model.DecodePartitionState(path, data); err == nil && present && slices.Contains(isr, l.Leader) {
		l.ISR = isr
		s.apply(server.Set(path, model.EncodePartitionState(l), stat.Version))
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
func brokerRegistration(b int32, e model.Endpoint, rack string, features map[string]model.VersionRange) []byte {
	return engine.BrokerZnode(model.Broker{ID: b, Endpoints: []model.Endpoint{e}, Rack: rack, Features: features})
}

func localEndpoint(b int32) model.Endpoint {
	return model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + b}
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

func withIBP26(c *engine.Config) { c.IBP = model.IBP_2_6_IV0 }

func runningInBroker(c *engine.Config) {
	c.Registration = brokerRegistration(1000, localEndpoint(1000), "", nil)
}

func runningAsOutsider(c *engine.Config) {
	c.Self = &model.Broker{ID: 1000, Endpoints: []model.Endpoint{localEndpoint(1000)}}
}

func partition0(topic string) model.TopicPartition { return model.TP(topic, 0) }

// brokerEpoch is the epoch that the broker sends.
func (l *lab) brokerEpoch(s *traceStep) (int64, error) {
	current := l.refreshEpoch(s.Broker)
	switch s.BrokerEpoch {
	case "", "current":
		return current, nil
	case "older":
		return current - 1, nil
	case "newer":
		return current + 1, nil
	case "unknown":
		return -1, nil
	}
	return 0, fmt.Errorf("no broker_epoch %q", s.BrokerEpoch)
}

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

func createOrders(s *simulation) {
	s.putTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1})
	s.run()
}

// catchUpAllReplicas lets leaders add all assigned replicas to the ISR.
func catchUpAllReplicas(s *simulation) {
	v := s.engine.View()
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			if p.Leadership != nil && len(model.Without(p.Assignment.Replicas, p.Leadership.ISR)) > 0 {
				isr := append(slices.Clone(p.Leadership.ISR), model.Without(p.Assignment.Replicas, p.Leadership.ISR)...)
				s.proposeISR(model.TP(t.Name, n), isr)
				s.run()
			}
		}
	}
}

// createOrdersLedByBroker3 makes broker 3 the leader of both partitions.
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

// createTopicsWithDeadISR makes two partitions whose only ISR member is down.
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
