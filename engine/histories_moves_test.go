package engine_test

import (
	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file says what each kind of move in a random history does to a simulation (see simulation_test.go).
// A move has random arguments: a broker, a partition, lists of replicas, and rolls of a die for any other
// choice (see histories_generator_test.go). A move that makes no sense at that moment does nothing.

// ordinaryMoves can happen in every history.
var ordinaryMoves = map[string]func(*simulation, move){
	// Topics.
	"create topic":            createTopicIfAbsent,
	"create topic by request": requestTopicCreation,
	"grow topic":              func(s *simulation, m move) { s.addPartitions(m.tp.Topic, m.replicas) },
	"grow topic by request":   requestMorePartitions,
	"mark for deletion":       markTopicForDeletion,
	"delete by request":       requestTopicDeletion,

	// Brokers.
	"start broker":     startBrokerIfDown,
	"kill broker":      killBrokerIfUp,
	"bounce broker":    bounceBrokerIfUp,
	"endpoint changes": changeBrokerPort,
	"disk fails":       failLogDir,
	"shut down broker": func(s *simulation, m move) { s.requestShutdown(m.broker) },
	"producer ids":     requestProducerIDs,

	// The brokers' responses.
	"errors on deletion":    func(s *simulation, m move) { s.deletionErrors[m.broker] = model.ErrKafkaStorageError },
	"no errors on deletion": func(s *simulation, m move) { delete(s.deletionErrors, m.broker) },
	"hold responses":        func(s *simulation, _ move) { s.holdResponses = true },
	"release a response":    releaseRandomResponse,
	"release all responses": func(s *simulation, _ move) { s.releaseAllResponses() },

	// Reassignments.
	"reassign by request": func(s *simulation, m move) { s.send(reassignRequest(m.tp, m.replicas)) },
	"reassign by znode":   func(s *simulation, m move) { s.putReassignmentZnode(m.tp, m.replicas) },
	"cancel reassignment": func(s *simulation, m move) { s.send(cancelReassignmentRequest(m.tp)) },
	"list reassignments":  func(s *simulation, _ move) { s.send(&model.ListPartitionReassignments{All: true}) },

	// Elections.
	"elect by client":           requestElection,
	"elect by znode":            requestElectionByZnode,
	"elect by operator":         electAsOperator,
	"balance leaders":           func(s *simulation, _ move) { s.fireRebalanceTimer() },
	"unclean allowed for topic": configureUncleanElections,
	"unclean by default":        enableUncleanElectionsRarely,

	// ISRs.
	"propose ISR":           proposeRandomISR,
	"force ISR into znode":  writeRandomISR,
	"catch up all replicas": runAndCatchUp,

	// The controller.
	"new session":         func(s *simulation, _ move) { s.failOver() },
	"move the controller": func(s *simulation, _ move) { s.deleteZnode(znode.ControllerPath) },
}

// faultMoves happen only in histories with faults.
var faultMoves = map[string]func(*simulation, move){
	"topic vanishes":           func(s *simulation, m move) { s.deleteZnode(znode.TopicPath(m.tp.Topic)) },
	"state vanishes":           func(s *simulation, m move) { s.deleteZnode(znode.TopicPartitionStatePath(m.tp)) },
	"marker vanishes":          func(s *simulation, m move) { s.deleteZnode(znode.DeleteTopicPath(m.tp.Topic)) },
	"state is overwritten":     overwriteStateByHand,
	"another controller":       func(s *simulation, _ move) { s.electRival() },
	"foreign controller stops": stopRivalIfElected,
	"call fails":               failLaterCall,
}

// Topics.

var shortTimeout = model.Mutation{TimeoutMillis: 100}

func createTopicIfAbsent(s *simulation, m move) {
	topic := m.tp.Topic
	if !s.exists(znode.TopicPath(topic)) && !s.exists(znode.DeleteTopicPath(topic)) {
		s.putTopic(topic, m.replicas, m.otherReplicas)
	}
}

func requestTopicCreation(s *simulation, m move) {
	topic := model.NewTopic{
		Topic:             m.tp.Topic,
		Partitions:        int32(m.roll.between(1, 3)),
		ReplicationFactor: int16(m.otherRoll.between(1, 4)),
	}
	s.send(&model.CreateTopics{Mutation: shortTimeout, Topics: []model.NewTopic{topic}})
}

func requestMorePartitions(s *simulation, m move) {
	topic := model.GrownTopic{Topic: m.tp.Topic, Count: int32(m.roll.between(2, 4))}
	s.send(&model.CreatePartitions{Mutation: shortTimeout, Topics: []model.GrownTopic{topic}})
}

func markTopicForDeletion(s *simulation, m move) {
	evenIfAbsent := m.roll.oneIn(2)
	if evenIfAbsent || s.exists(znode.TopicPath(m.tp.Topic)) {
		s.markForDeletion(m.tp.Topic)
	}
}

func requestTopicDeletion(s *simulation, m move) {
	s.send(&model.DeleteTopics{Mutation: shortTimeout, Version: 6, Topics: []model.TopicOrID{{Topic: m.tp.Topic}}})
}

// Brokers.

func startBrokerIfDown(s *simulation, m move) {
	if !s.isUp(m.broker) {
		s.startBroker(m.broker)
	}
}

func killBrokerIfUp(s *simulation, m move) {
	if s.isUp(m.broker) {
		s.killBroker(m.broker)
	}
}

func bounceBrokerIfUp(s *simulation, m move) {
	if s.isUp(m.broker) {
		s.bounceBroker(m.broker)
	}
}

func changeBrokerPort(s *simulation, m move) {
	if s.isUp(m.broker) {
		basePort := int32(m.otherRoll.between(10_000, 10_999))
		s.updateRegistration(model.Broker{ID: m.broker, Endpoints: engine.LocalEndpoints(basePort + m.broker)})
	}
}

func failLogDir(s *simulation, m move) {
	s.offlineDirs[model.Replica{TopicPartition: m.tp, Broker: m.broker}] = true
	s.notifyLogDirFailure(m.broker)
}

func requestProducerIDs(s *simulation, m move) {
	s.send(&model.AllocateProducerIDs{BrokerID: m.broker, BrokerEpoch: s.brokerEpoch(m.broker)})
}

func releaseRandomResponse(s *simulation, m move) {
	if len(s.heldRequests) > 0 {
		s.releaseOldestResponse(pick(m.roll, s.heldRequests).Broker)
	}
}

// Elections.

func requestElection(s *simulation, m move) {
	request := &model.ElectLeaders{Type: pick(m.roll, []model.ElectionType{model.PreferredElection, model.UncleanElection})}
	forAllPartitions := m.roll.oneIn(5)
	if !forAllPartitions {
		request.Partitions = []model.TopicPartition{m.tp}
	}
	s.send(request)
}

// requestElectionByZnode avoids a partition that has never had a leader, on which every new controller would fail.
func requestElectionByZnode(s *simulation, m move) {
	s.run()
	if s.engine.View().Leadership(m.tp) != nil {
		s.putElectionZnode(m.tp)
		s.run()
	}
}

func electAsOperator(s *simulation, m move) {
	s.world.Push(&model.OperatorElects{
		Strategy:   pick(m.roll, model.Strategies),
		Partitions: []model.TopicPartition{m.tp, partition0(m.tp.Topic)},
	})
}

func configureUncleanElections(s *simulation, m move) {
	if m.roll.oneIn(3) {
		s.setTopicConfig(m.tp.Topic, "unclean.leader.election.enable", "false")
		return
	}
	s.setTopicConfig(m.tp.Topic, "unclean.leader.election.enable", "true")
	s.world.Push(&model.UncleanEnabled{Topic: m.tp.Topic})
}

func enableUncleanElectionsRarely(s *simulation, m move) {
	if m.roll.oneIn(4) {
		s.world.Push(&model.UncleanEnabled{})
	}
}

// ISRs.

// hasHadLeader reports whether a partition, which may be nil, has an assignment and a leadership in memory.
func hasHadLeader(partition *model.Partition) bool {
	return partition != nil && partition.Assignment != nil && partition.Leadership != nil
}

// proposeRandomISR makes the leader propose itself and about half of its followers.
func proposeRandomISR(s *simulation, m move) {
	partition := s.engine.View().Partition(m.tp)
	if !hasHadLeader(partition) {
		return
	}

	leader := partition.Leadership.Leader
	isr := []int32{leader}
	for i, replica := range partition.Assignment.Replicas {
		if replica != leader && m.roll.coin(i) {
			isr = append(isr, replica)
		}
	}
	s.proposeISR(m.tp, isr)
}

// writeRandomISR makes the leader write the first few replicas to the state znode as its ISR.
func writeRandomISR(s *simulation, m move) {
	partition := s.engine.View().Partition(m.tp)
	if !hasHadLeader(partition) || len(partition.Assignment.Replicas) == 0 {
		return
	}

	replicas := partition.Assignment.Replicas
	s.writeISRAsLeader(m.tp, replicas[:m.roll.between(1, len(replicas))])
}

func runAndCatchUp(s *simulation, _ move) {
	s.run()
	catchUpAllReplicas(s)
}

// Faults.

// overwriteStateByHand makes broker 1 the leader in the state znode, in a much later leader epoch.
func overwriteStateByHand(s *simulation, m move) {
	if !s.exists(znode.TopicPartitionStatePath(m.tp)) || !s.exists(znode.ControllerEpochPath) {
		return
	}

	epochData, _, _ := s.readZnode(znode.ControllerEpochPath)
	s.editStateZnode(m.tp, func(stored *model.LeaderIsrAndControllerEpoch) {
		stored.Leader = 1
		stored.ISR = []int32{1, 2}
		stored.LeaderEpoch += 10
		stored.ControllerEpoch, _ = znode.DecodeControllerEpoch(znode.ControllerEpochPath, epochData)
	})
}

func stopRivalIfElected(s *simulation, _ move) {
	if s.rivalSession != 0 {
		s.store.Expire(s.rivalSession)
		s.rivalSession = 0
	}
}

// failLaterCall makes one of the next ZooKeeper calls fail in a random mode (see sweep_faults_test.go), if
// that mode applies to the call.
func failLaterCall(s *simulation, m move) {
	mode := pick(m.roll, failureModes())
	s.setFault(&callFault{callNumber: m.callNumber, act: func(call *model.Call) *model.Result {
		if !mode.canFail(call) {
			return nil
		}
		return mode.fail(s, call, m.otherRoll.between(0, len(call.Ops)-1))
	}})
}
