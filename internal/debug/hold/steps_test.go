package hold_test

import (
	"fmt"

	"kstate/model"
)

// The controller handles an event as a series of steps, and a test can pause it before any of them (see
// rig_test.go). This file names those steps. Each name stands for a prefix of a step's text, and matches
// the controller's next step with that prefix.

// These match the next step of their kind, whatever it is about.
const (
	startOfEvent            = "begin"
	nextZooKeeperCall       = "call"
	nextZooKeeperWrite      = "call set"
	nextPartitionTransition = "move partition" // in the partition state machine
	nextReplicaTransition   = "move replica"   // in the replica state machine
	nextDeletionMark        = "mark"           // adds a topic to a set such as the topics to be deleted, or removes it
	nextRequestToBroker     = "send"
	responseToClient        = "reply"
	endOfEvent              = "end"
)

const (
	// leaderAndISRWrite writes the leader and ISR of t-0 to ZooKeeper.
	leaderAndISRWrite = "call set /brokers/topics/t/partitions/0/state"

	// startOfLogDeletion begins the phase of t's deletion that tells the brokers to delete their logs.
	startOfLogDeletion = "move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted"
)

// The first and last steps of an event such as "BrokerChange".

func startOf(event string) string { return "begin " + event }
func endOf(event string) string   { return "end " + event }

// ZooKeeper calls.

func zkGet(path string) string         { return "call get " + path }
func zkGetChildren(path string) string { return "call children " + path }
func zkSet(path string) string         { return "call set " + path }
func zkDelete(path string) string      { return "call delete " + path }

// electionOf names the step that chooses a leader for tp. A later step writes it to ZooKeeper.
func electionOf(tp model.TopicPartition) string { return "elect " + tp.String() }

// transitionOf names the next change of tp's state in the partition state machine.
func transitionOf(tp model.TopicPartition) string { return "move partition " + tp.String() }

// logDeletionOnBroker names the transition that leads to the deletion of the broker's replica of tp.
func logDeletionOnBroker(broker int32, tp model.TopicPartition) string {
	return fmt.Sprintf("move replica %s@%d OfflineReplica -> ReplicaDeletionStarted", tp, broker)
}

// requestToBroker names the step that sends a request such as "StopReplica".
func requestToBroker(broker int32, request string) string {
	return fmt.Sprintf("send to broker %d %s", broker, request)
}

// connectionToBroker names the step that opens the controller's channel to a broker.
func connectionToBroker(broker int32) string { return fmt.Sprintf("link up broker %d", broker) }
