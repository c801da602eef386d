package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file holds what brokers, clients and operators do to a simulation, the in-memory cluster of
// simulation_test.go. The actions only write znodes or queue requests. The controller reacts when
// the test calls run.

// Znodes.

// apply performs a ZooKeeper operation outside any session.
func (s *simulation) apply(op server.Op) server.Code {
	result, _ := s.store.Apply(0, op)
	return result.Code
}

// putZnode creates a znode and its missing parents. If the znode exists, non-nil data replaces its own.
func (s *simulation) putZnode(path string, data []byte) {
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			s.apply(server.Create(path[:i], nil, server.Persistent))
		}
	}

	code := s.apply(server.Create(path, data, server.Persistent))
	if code == server.NodeExists && data != nil {
		s.apply(server.Set(path, data, server.AnyVersion))
	}
}

// deleteZnode deletes a znode and everything below it.
func (s *simulation) deleteZnode(path string) {
	children, _, _ := s.store.Children(path)
	for _, child := range children {
		s.deleteZnode(path + "/" + child)
	}
	s.apply(server.Delete(path, server.AnyVersion))
}

func (s *simulation) readZnode(path string) (data []byte, stat model.Stat, exists bool) {
	data, stored, code := s.store.Get(path)
	return data, stored.Stat, code == server.OK
}

// allZnodes returns a copy of Kafka's znodes, which another simulation can load.
func (s *simulation) allZnodes() []server.Znode {
	var znodes []server.Znode
	s.store.Walk("/", func(path string, data []byte, stat server.Stat) bool {
		if path != "/" && !strings.HasPrefix(path, "/zookeeper") {
			znodes = append(znodes, server.Znode{
				Path:    path,
				Data:    slices.Clone(data),
				Owner:   stat.EphemeralOwner,
				Version: stat.Version,
				Czxid:   stat.Czxid,
			})
		}
		return true
	})
	return znodes
}

// editStateZnode changes a partition's state znode without telling the controller.
func (s *simulation) editStateZnode(tp model.TopicPartition, edit func(*model.LeaderIsrAndControllerEpoch)) {
	path := znode.TopicPartitionStatePath(tp)
	data, stat, _ := s.readZnode(path)
	stored, _, err := znode.DecodePartitionState(path, data)
	if err != nil {
		s.t.Fatalf("decoding %s: %v", path, err)
	}
	edit(&stored)
	s.apply(server.Set(path, znode.EncodePartitionState(stored), stat.Version))
}

// createRootZnodes creates the znodes that the first broker of a cluster creates.
func (s *simulation) createRootZnodes() {
	for _, path := range znode.PersistentPaths() {
		s.putZnode(path, nil)
	}
}

// Brokers.

func (s *simulation) isUp(broker int32) bool { return s.session[broker] != 0 }

// startBroker registers a broker in a new session. Like Kafka, it creates and sets the znode in one
// transaction.
func (s *simulation) startBroker(broker int32) {
	session, _ := s.store.CreateSession(time.Hour)
	s.session[broker] = session
	s.store.Multi(session, []server.Op{
		server.Create(znode.BrokerIDPath(broker), nil, server.Ephemeral),
		server.Set(znode.BrokerIDPath(broker), brokerData(broker, 9092), 0),
	})
}

// startBrokerAs is like startBroker for a broker with endpoints or features of its own.
func (s *simulation) startBrokerAs(broker model.Broker) {
	session, _ := s.store.CreateSession(time.Hour)
	s.session[broker.ID] = session
	s.store.Apply(session, server.Create(znode.BrokerIDPath(broker.ID), engine.BrokerZnode(broker), server.Ephemeral))
}

// killBroker expires a broker's session, without a controlled shutdown.
func (s *simulation) killBroker(broker int32) {
	s.store.Expire(s.session[broker])
	delete(s.session, broker)
}

// bounceBroker restarts a broker before the controller can notice that it was gone.
func (s *simulation) bounceBroker(broker int32) {
	s.killBroker(broker)
	s.startBroker(broker)
}

// brokerData returns the registration of a broker that listens on basePort plus its ID.
func brokerData(broker, basePort int32) []byte {
	return engine.BrokerZnode(model.Broker{ID: broker, Endpoints: engine.LocalEndpoints(basePort + broker)})
}

// updateRegistration overwrites the znode of a broker that is up.
func (s *simulation) updateRegistration(broker model.Broker) {
	s.apply(server.Set(znode.BrokerIDPath(broker.ID), engine.BrokerZnode(broker), server.AnyVersion))
}

// loseControllersListener leaves a broker with only a listener that the controller doesn't use.
func (s *simulation) loseControllersListener(broker int32) {
	s.updateRegistration(model.Broker{ID: broker, Endpoints: []model.Endpoint{otherListener}})
}

// brokerEpoch returns a broker's epoch in the controller's memory, or -1 if the broker is unknown.
func (s *simulation) brokerEpoch(broker int32) int64 {
	if known := s.engine.View().Broker(broker); known != nil {
		return known.Epoch
	}
	return -1
}

// requestShutdown makes a broker ask for a controlled shutdown, and returns the request's ID.
func (s *simulation) requestShutdown(broker int32) uint64 {
	return s.send(&model.ControlledShutdown{BrokerID: broker, BrokerEpoch: s.brokerEpoch(broker)})
}

// notifyLogDirFailure makes a broker tell the controller that one of its log directories has failed.
func (s *simulation) notifyLogDirFailure(broker int32) {
	s.putZnode(znode.LogDirEventPath(s.nextNotificationSuffix()), znode.EncodeLogDirEvent(broker))
}

// notifyISRChange tells the controller that a leader has written a new ISR to its state znode.
func (s *simulation) notifyISRChange(tp model.TopicPartition) {
	s.putZnode(znode.IsrChangePath(s.nextNotificationSuffix()), znode.EncodeIsrChange([]model.TopicPartition{tp}))
}

func (s *simulation) nextNotificationSuffix() string {
	s.lastNotification++
	return fmt.Sprintf("%010d", s.lastNotification)
}

// proposeISR makes a partition's leader send an AlterPartition request with the current epochs. It
// does nothing if the partition has no live leader, or if isr is empty.
func (s *simulation) proposeISR(tp model.TopicPartition, isr []int32) {
	view := s.engine.View()
	topic := view.Topic(tp.Topic)
	current := view.Leadership(tp)
	if topic == nil || current == nil || len(isr) == 0 {
		return
	}
	leader := view.Broker(current.Leader)
	if leader == nil {
		return
	}

	s.send(&model.AlterPartition{
		Version:     2,
		BrokerID:    current.Leader,
		BrokerEpoch: leader.Epoch,
		Partitions: []model.AlterPartitionEntry{{
			TopicPartition: tp,
			TopicID:        topic.ID,
			ISR:            isr,
			LeaderEpoch:    current.LeaderEpoch,
			PartitionEpoch: current.PartitionEpoch,
		}},
	})
}

// writeISRAsLeader writes an ISR and a notification, as leaders did before AlterPartition. It does
// nothing unless the partition has a valid state znode whose leader is in isr.
func (s *simulation) writeISRAsLeader(tp model.TopicPartition, isr []int32) {
	path := znode.TopicPartitionStatePath(tp)
	data, stat, exists := s.readZnode(path)
	if !exists {
		return
	}
	state, present, err := znode.DecodePartitionState(path, data)
	if err != nil || !present || !slices.Contains(isr, state.Leader) {
		return
	}

	state.ISR = isr
	s.apply(server.Set(path, znode.EncodePartitionState(state), stat.Version))
	s.notifyISRChange(tp)
}

// Clients and operators.

// send queues a request for the controller, and returns its ID.
func (s *simulation) send(request model.Request) uint64 {
	s.lastRequestID++
	s.world.Push(&model.Asked{ID: s.lastRequestID, Request: request})
	return s.lastRequestID
}

// topicAssignment returns a topic with one partition for each list of replicas, and an ID made from its name.
func topicAssignment(topic string, replicaLists ...[]int32) znode.TopicAssignment {
	assignment := znode.TopicAssignment{Version: 3}
	copy(assignment.ID[:], topic)
	appendPartitions(&assignment, replicaLists)
	return assignment
}

func appendPartitions(assignment *znode.TopicAssignment, replicaLists [][]int32) {
	for _, replicas := range replicaLists {
		number := int32(len(assignment.Partitions))
		assignment.Partitions = append(assignment.Partitions, engine.AssignPartition(number, replicas...))
	}
}

// putTopic writes a topic's znode, with one partition for each list of replicas.
func (s *simulation) putTopic(topic string, replicaLists ...[]int32) {
	s.putZnode(znode.TopicPath(topic), znode.EncodeTopic(topicAssignment(topic, replicaLists...)))
}

// addPartitions adds one partition for each list of replicas to the topic's znode, if that exists.
func (s *simulation) addPartitions(topic string, replicaLists ...[]int32) {
	path := znode.TopicPath(topic)
	data, _, exists := s.readZnode(path)
	if !exists {
		return
	}
	assignment, _, err := znode.DecodeTopic(path, data)
	if err != nil {
		s.t.Fatalf("decoding %s: %v", path, err)
	}

	appendPartitions(&assignment, replicaLists)
	s.apply(server.Set(path, znode.EncodeTopic(assignment), server.AnyVersion))
}

func (s *simulation) markForDeletion(topic string) {
	s.putZnode(znode.DeleteTopicPath(topic), nil)
}

// setTopicConfig replaces a topic's config with a single setting.
func (s *simulation) setTopicConfig(topic, key, value string) {
	s.putZnode(znode.TopicConfigPath(topic), znode.EncodeConfig(map[string]string{key: value}))
}

func (s *simulation) putReassignmentZnode(tp model.TopicPartition, target []int32) {
	request := []znode.PartitionReassignment{{TopicPartition: tp, Replicas: target}}
	s.putZnode(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(request))
}

func (s *simulation) putElectionZnode(tps ...model.TopicPartition) {
	s.putZnode(znode.PreferredReplicaElectionPath, znode.EncodePreferredReplicaElection(tps))
}

// rebalanceTimer is the name of the timer for the periodic check of preferred leaders.
const rebalanceTimer = "auto-leader-rebalance"

func (s *simulation) fireRebalanceTimer() { s.world.Push(&model.AlarmRang{Name: rebalanceTimer}) }
