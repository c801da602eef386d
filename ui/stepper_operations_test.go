package ui

import (
	"fmt"

	"kstate/model"
	"kstate/model/command"
	"kstate/ui/internal/words"
)

// This file has the operations that a randomStepper (see stepper_rig_test.go) starts in its paused lab of four
// brokers. The controller then has steps for the test to take, unless the command is refused.
//
// startRandomOperation chooses an operation, and startOperation is for a command that the test has chosen. A command
// takes one of two routes. submitCommand is the dashboard's, and returns before the command has run. tryCommand
// waits for that. Both put it into the same queue, and neither waits for the controller.

// A stepperOperation is a kind of change to the cluster.
type stepperOperation int

const (
	opKillBroker stepperOperation = iota
	opShutDownBroker
	opStartBroker
	opCreateTopic
	opDeleteTopic
	opReassign
	opDrainBroker
	opForceLeader
	opRunElection
)

// stepperOperationWeights lacks opStartBroker, which replaces an attempt to stop a broker that is already down.
var stepperOperationWeights = []weightedChoice[stepperOperation]{
	{weight: 3, value: opKillBroker},
	{weight: 1, value: opShutDownBroker},
	{weight: 1, value: opCreateTopic},
	{weight: 1, value: opDeleteTopic},
	{weight: 1, value: opReassign},
	{weight: 1, value: opDrainBroker},
	{weight: 1, value: opForceLeader},
	{weight: 2, value: opRunElection},
}

// pickOperation returns a random operation that is possible with the given broker and topics.
func (s *randomStepper) pickOperation(broker int32, topics []string) stepperOperation {
	operation := pickByWeight(s.random, stepperOperationWeights)
	stopsBroker := operation == opKillBroker || operation == opShutDownBroker
	switch {
	case stopsBroker && !s.frame.Cluster().IsLiveOrShuttingDown(broker):
		return opStartBroker
	case !stopsBroker && len(topics) == 0:
		return opCreateTopic
	default:
		return operation
	}
}

// startRandomOperation changes the cluster, and waits until the controller has a step to take or a notice
// appears. The round makes the name of a new topic unique.
func (s *randomStepper) startRandomOperation(round int) {
	var topics []string
	for topic := range s.frame.Cluster().Topics() {
		topics = append(topics, topic.Name)
	}
	anyTopic := func() string { return pickOne(s.random, topics) }
	anyTopicScope := func() model.Scope { return model.Scope{Subject: words.TopicSubject(anyTopic())} }
	broker := s.random.Int32N(randomScenarioBrokers) + 1
	brokerAndNext := []int32{broker, nextScenarioBroker(broker)}
	lastNotice := s.frame.Notices.Seq()

	switch s.pickOperation(broker, topics) {
	case opKillBroker:
		s.killBroker(broker)
	case opShutDownBroker:
		s.submitCommand(command.ShutDownBroker{Broker: broker})
	case opStartBroker:
		s.submitCommand(command.StartBroker{Broker: broker})
	case opCreateTopic:
		s.tryCommand(command.CreateTopic{Topic: fmt.Sprint("new", round), Assignment: [][]int32{brokerAndNext}})
	case opDeleteTopic:
		s.tryCommand(command.DeleteTopic{Topic: anyTopic()})
	case opReassign:
		s.submitCommand(command.Reassign{TopicPartition: model.TP(anyTopic(), 0), Target: brokerAndNext})
	case opDrainBroker:
		s.submitCommand(command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{broker}})
	case opForceLeader:
		s.submitCommand(command.MoveLeaders{Goal: command.NamedLeader, Leader: broker, Unclean: true, Scope: anyTopicScope()})
	case opRunElection:
		s.tryCommand(command.RunElection{Strategy: pickOne(s.random, model.Strategies), Scope: anyTopicScope()})
	}

	s.waitFor("an effect of the operation", func() bool {
		return s.hasPendingStep() || s.frame.Notices.Seq() > lastNotice
	})
}

// nextScenarioBroker returns the ID after the given one. After the last broker comes the first.
func nextScenarioBroker(id int32) int32 {
	if id == randomScenarioBrokers {
		return 1
	}
	return id + 1
}

// startOperation sends a command that the test has chosen, and waits until the controller has a step to take.
// Unlike a random command, it is expected to apply, so a notice isn't enough. The exception is an election, which
// may be rejected.
func (s *randomStepper) startOperation(cmd command.Command) {
	lastNotice := s.frame.Notices.Seq()
	if kill, ok := cmd.(command.KillBroker); ok {
		s.killBroker(kill.Broker)
	} else {
		s.submitCommand(cmd)
	}

	_, isElection := cmd.(command.RunElection)
	s.waitFor(fmt.Sprintf("an effect of %#v", cmd), func() bool {
		return s.hasPendingStep() || (isElection && s.frame.Notices.Seq() > lastNotice)
	})
}

// riskyCommands returns commands that lose records, which random operations seldom do. There are two ways to
// lose them, and the seeds take turns, so that even two seeds cover both.
func (s *randomStepper) riskyCommands(seed uint64) []command.Command {
	topic, replicas := s.mostReplicatedTopic()
	if seed%2 == 0 {
		return commandsForDelayedDeletion(topic, pickOne(s.random, replicas))
	}
	return commandsForUncleanElection(topic, replicas)
}

// mostReplicatedTopic returns the topic whose first partition has the most replicas, and their brokers.
func (s *randomStepper) mostReplicatedTopic() (topic string, replicas []int32) {
	cluster := s.frame.Cluster()
	for candidate := range cluster.Topics() {
		if ids := cluster.Assignment(model.TP(candidate.Name, 0)).Replicas; len(ids) > len(replicas) {
			topic = candidate.Name
			replicas = ids
		}
	}
	return topic, replicas
}

// commandsForDelayedDeletion deletes a topic while one of its brokers is down, and then starts that broker.
func commandsForDelayedDeletion(topic string, broker int32) []command.Command {
	return []command.Command{
		command.KillBroker{Broker: broker},
		command.DeleteTopic{Topic: topic},
		command.StartBroker{Broker: broker},
	}
}

// commandsForUncleanElection kills all replicas, elects the one that died first, and starts the others again.
func commandsForUncleanElection(topic string, replicas []int32) []command.Command {
	var commands []command.Command
	for _, id := range replicas {
		commands = append(commands, command.KillBroker{Broker: id})
	}
	commands = append(commands,
		command.StartBroker{Broker: replicas[0]},
		command.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: model.Scope{Subject: words.TopicSubject(topic)}})
	for _, id := range replicas[1:] {
		commands = append(commands, command.StartBroker{Broker: id})
	}
	return commands
}
