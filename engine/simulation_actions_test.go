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

// engineID is the node ID of the engine under test. Brokers have small IDs.
const engineID = 1000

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
