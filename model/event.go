package model

import (
	"fmt"

	"kstate/internal/util/text"
)

// A ControllerState identifies the kind of work that the controller is doing while it processes an
// event. The values match Kafka's.
// Kafka: kafka.controller.ControllerState.
type ControllerState uint8

const (
	StateIdle ControllerState = iota
	StateControllerChange
	StateBrokerChange
	StateTopicChange
	StateTopicDeletion
	StateAlterPartitionReassignment
	StateAutoLeaderBalance
	StateManualLeaderBalance
	StateControlledShutdown
	StateIsrChange
	StateLeaderAndIsrResponseReceived
	StateLogDirChange
	StateControllerShutdown
	StateUncleanLeaderElectionEnable
	StateTopicUncleanLeaderElectionEnable
	StateListPartitionReassignment
	StateUpdateMetadataResponseReceived
	StateUpdateFeatures
)

var controllerStateNames = [...]string{
	StateIdle:                             "Idle",
	StateControllerChange:                 "ControllerChange",
	StateBrokerChange:                     "BrokerChange",
	StateTopicChange:                      "TopicChange",
	StateTopicDeletion:                    "TopicDeletion",
	StateAlterPartitionReassignment:       "AlterPartitionReassignment",
	StateAutoLeaderBalance:                "AutoLeaderBalance",
	StateManualLeaderBalance:              "ManualLeaderBalance",
	StateControlledShutdown:               "ControlledShutdown",
	StateIsrChange:                        "IsrChange",
	StateLeaderAndIsrResponseReceived:     "LeaderAndIsrResponseReceived",
	StateLogDirChange:                     "LogDirChange",
	StateControllerShutdown:               "ControllerShutdown",
	StateUncleanLeaderElectionEnable:      "UncleanLeaderElectionEnable",
	StateTopicUncleanLeaderElectionEnable: "TopicUncleanLeaderElectionEnable",
	StateListPartitionReassignment:        "ListPartitionReassignment",
	StateUpdateMetadataResponseReceived:   "UpdateMetadataResponseReceived",
	StateUpdateFeatures:                   "UpdateFeatures",
}

// String returns Kafka's name for the state.
func (s ControllerState) String() string { return controllerStateNames[s] }

// An Event is an entry in the controller's event queue. Kafka: kafka.controller.ControllerEvent.
type Event interface {
	// String returns Kafka's name for the event, followed by its subject if it has one.
	String() string
	// State returns the state that the controller is in while it processes the event.
	State() ControllerState
}

// A QueuedEvent is an Event that has been added to the controller's queue.
type QueuedEvent struct {
	Seq        uint64 // the sequence number, starting at 1 in each engine
	Event      Event
	EnqueuedAt int64  // in Unix milliseconds
	Cause      string // describes the input that triggered the event
}

// These events start and end the controller's role.
type (
	// Startup runs when the process starts, and tries to become the controller.
	Startup struct{}
	// ControllerChange is queued when /controller is created or modified.
	ControllerChange struct{}
	// Reelect is queued when /controller is deleted.
	Reelect struct{}
	// RegisterBrokerAndReelect is queued when a new ZooKeeper session begins.
	RegisterBrokerAndReelect struct{}
	// Expire is queued when the ZooKeeper session expires. The controller resigns.
	Expire struct{}
	// ShutdownEventThread is queued when the process stops. The controller resigns.
	ShutdownEventThread struct{}
)

// These events react to a change in ZooKeeper, to a config change or to a timer.
type (
	// BrokerChange is queued when a broker registers or its registration disappears.
	BrokerChange struct{}
	// BrokerModifications is queued when a broker updates its registration.
	BrokerModifications struct{ Broker int32 }

	// TopicChange is queued when a topic's znode is created or deleted.
	TopicChange struct{}
	// PartitionModifications is queued when a topic's znode changes, as when partitions are added.
	PartitionModifications struct{ Topic string }
	// TopicDeletion is queued when the requests in /admin/delete_topics change.
	TopicDeletion struct{}

	// ZkPartitionReassignment is queued when /admin/reassign_partitions is created, and again after
	// the controller deletes it.
	ZkPartitionReassignment struct{}
	// PartitionReassignmentIsrChange is queued when the state znode of a partition changes during
	// a reassignment.
	PartitionReassignmentIsrChange struct{ TopicPartition }

	// AutoPreferredReplicaLeaderElection is queued periodically by the automatic leader balancer.
	AutoPreferredReplicaLeaderElection struct{}
	// UncleanLeaderElectionEnable is queued when the default config changes to allow unclean elections.
	UncleanLeaderElectionEnable struct{}
	// TopicUncleanLeaderElectionEnable is queued when unclean elections are enabled for a topic.
	TopicUncleanLeaderElectionEnable struct{ Topic string }

	// LogDirEventNotification is queued when a broker reports a failed log directory.
	LogDirEventNotification struct{}
	// IsrChangeNotification is queued when a leader reports an ISR change through ZooKeeper.
	IsrChangeNotification struct{}
)

// These events deliver a broker's response to one of the controller's requests.
type (
	// TopicDeletionStopReplicaResponseReceived is queued when a broker responds to a request to
	// delete replicas.
	TopicDeletionStopReplicaResponseReceived struct {
		Broker     int32
		Error      KafkaError
		Partitions []PartitionError
	}

	// LeaderAndIsrResponseReceived is queued when a broker responds to a LeaderAndIsr request.
	LeaderAndIsrResponseReceived struct {
		Broker   int32
		Response ControlResponse
	}

	// UpdateMetadataResponseReceived is queued when a broker responds to an UpdateMetadata request.
	UpdateMetadataResponseReceived struct {
		Broker   int32
		Response ControlResponse
	}
)

// These events serve a request from a broker or a client. Their RequestID field identifies the
// request that the controller must respond to.
type (
	// ApiPartitionReassignment handles a request to start or cancel reassignments.
	ApiPartitionReassignment struct {
		RequestID uint64
		Request   *AlterPartitionReassignments
	}

	// ListPartitionReassignmentsEvent handles a request to list the running reassignments.
	ListPartitionReassignmentsEvent struct {
		RequestID uint64
		Request   *ListPartitionReassignments
	}

	// ReplicaLeaderElection runs a requested leader election. Request is nil if the election was
	// requested through a znode, in which case Trigger is ZkTriggered.
	ReplicaLeaderElection struct {
		RequestID uint64
		Request   *ElectLeaders
		Trigger   ElectionTrigger
	}

	// ControlledShutdownEvent handles a broker's request to shut down cleanly.
	ControlledShutdownEvent struct {
		RequestID uint64
		Request   *ControlledShutdown
	}

	// AlterPartitionReceived handles a leader's request to change an ISR.
	AlterPartitionReceived struct {
		RequestID uint64
		Request   *AlterPartition
	}

	// UpdateFeaturesEvent handles a request to change the finalized feature versions.
	UpdateFeaturesEvent struct {
		RequestID uint64
		Request   *UpdateFeatures
	}

	// AllocateProducerIDsEvent handles a broker's request for a block of producer IDs.
	AllocateProducerIDsEvent struct {
		RequestID uint64
		Request   *AllocateProducerIDs
	}
)

// These events are specific to kstate. See control.go for two more.
type (
	// ProtocolSettled is queued when the controller learns which inter-broker protocol the brokers
	// support (see ProtocolLearned). It is queued only if no protocol version is configured. Kafka
	// has no such event.
	ProtocolSettled struct{ IBP InterBrokerProtocol }

	// OperatorTransition attempts an illegal state transition so that the operator can watch the
	// state machine reject it. Kafka has no such event.
	OperatorTransition struct{ Transition }

	// OperatorElection runs an election requested by kstate's operator. Kafka has no such event.
	OperatorElection struct {
		Strategy   Strategy
		Partitions []TopicPartition
	}

	// NewTerm starts a new controller epoch after the pending step has been dropped (see
	// StepDropped). Kafka has no such event.
	NewTerm struct {
		Withdraw Withdrawal // the changes to undo first
		Abandons string     `json:",omitempty"` // see StepDropped.Abandons

		// Pauses is set if the operator will continue stepping. A preferred election that is pending in
		// ZooKeeper is then queued as a separate event instead of running as part of the failover.
		Pauses bool `json:",omitempty"`
	}
)

// EventNames lists the names of all events. Each event's String begins with one of them.
var EventNames = []string{
	"Startup",
	"ControllerChange",
	"Reelect",
	"RegisterBrokerAndReelect",
	"Expire",
	"ShutdownEventThread",
	"BrokerChange",
	"BrokerModifications",
	"TopicChange",
	"PartitionModifications",
	"TopicDeletion",
	"TopicDeletionStopReplicaResponseReceived",
	"ZkPartitionReassignment",
	"ApiPartitionReassignment",
	"PartitionReassignmentIsrChange",
	"ListPartitionReassignments",
	"AutoPreferredReplicaLeaderElection",
	"ReplicaLeaderElection",
	"UncleanLeaderElectionEnable",
	"TopicUncleanLeaderElectionEnable",
	"ControlledShutdown",
	"LeaderAndIsrResponseReceived",
	"UpdateMetadataResponseReceived",
	"LogDirEventNotification",
	"IsrChangeNotification",
	"AlterPartitionReceived",
	"UpdateFeatures",
	"AllocateProducerIds",
	"ProtocolSettled",
	"OperatorTransition",
	"OperatorElection",
	"OperatorTakeover",
	"SettingsChange",
	"NewTerm",
}

// An ElectionTrigger identifies who requested an election.
type ElectionTrigger uint8

const (
	AdminClientTriggered ElectionTrigger = iota + 1 // an ElectLeaders request
	ZkTriggered                                     // the znode /admin/preferred_replica_election
	AutoTriggered                                   // the automatic leader balancer
)

var triggerNames = [...]string{
	AdminClientTriggered: "AdminClientTriggered",
	ZkTriggered:          "ZkTriggered",
	AutoTriggered:        "AutoTriggered",
}

// String returns Kafka's name for the trigger.
func (t ElectionTrigger) String() string { return triggerNames[t] }

// The String methods are in the same order as EventNames, which a test checks.

func (*Startup) String() string                  { return "Startup" }
func (*ControllerChange) String() string         { return "ControllerChange" }
func (*Reelect) String() string                  { return "Reelect" }
func (*RegisterBrokerAndReelect) String() string { return "RegisterBrokerAndReelect" }
func (*Expire) String() string                   { return "Expire" }
func (*ShutdownEventThread) String() string      { return "ShutdownEventThread" }
func (*BrokerChange) String() string             { return "BrokerChange" }

func (e *BrokerModifications) String() string {
	return fmt.Sprintf("BrokerModifications(%d)", e.Broker)
}

func (*TopicChange) String() string              { return "TopicChange" }
func (e *PartitionModifications) String() string { return "PartitionModifications(" + e.Topic + ")" }
func (*TopicDeletion) String() string            { return "TopicDeletion" }

func (e *TopicDeletionStopReplicaResponseReceived) String() string {
	return fmt.Sprintf("TopicDeletionStopReplicaResponseReceived(broker %d, %s)",
		e.Broker, text.Plural(len(e.Partitions), "partition"))
}

func (*ZkPartitionReassignment) String() string { return "ZkPartitionReassignment" }

func (e *ApiPartitionReassignment) String() string {
	return fmt.Sprintf("ApiPartitionReassignment(%s)", text.Plural(len(e.Request.Partitions), "partition"))
}

func (e *PartitionReassignmentIsrChange) String() string {
	return "PartitionReassignmentIsrChange(" + e.TopicPartition.String() + ")"
}

func (*ListPartitionReassignmentsEvent) String() string { return "ListPartitionReassignments" }

func (*AutoPreferredReplicaLeaderElection) String() string {
	return "AutoPreferredReplicaLeaderElection"
}

func (e *ReplicaLeaderElection) String() string {
	return "ReplicaLeaderElection(" + e.Trigger.String() + ")"
}

func (*UncleanLeaderElectionEnable) String() string { return "UncleanLeaderElectionEnable" }

func (e *TopicUncleanLeaderElectionEnable) String() string {
	return "TopicUncleanLeaderElectionEnable(" + e.Topic + ")"
}

func (e *ControlledShutdownEvent) String() string {
	return fmt.Sprintf("ControlledShutdown(%d)", e.Request.BrokerID)
}

func (e *LeaderAndIsrResponseReceived) String() string {
	return fmt.Sprintf("LeaderAndIsrResponseReceived(broker %d)", e.Broker)
}

func (e *UpdateMetadataResponseReceived) String() string {
	return fmt.Sprintf("UpdateMetadataResponseReceived(broker %d)", e.Broker)
}

func (*LogDirEventNotification) String() string { return "LogDirEventNotification" }
func (*IsrChangeNotification) String() string   { return "IsrChangeNotification" }

func (e *AlterPartitionReceived) String() string {
	return fmt.Sprintf("AlterPartitionReceived(broker %d, %s)",
		e.Request.BrokerID, text.Plural(len(e.Request.Partitions), "partition"))
}

func (*UpdateFeaturesEvent) String() string { return "UpdateFeatures" }

func (e *AllocateProducerIDsEvent) String() string {
	return fmt.Sprintf("AllocateProducerIds(broker %d)", e.Request.BrokerID)
}

func (e *ProtocolSettled) String() string { return "ProtocolSettled(" + e.IBP.String() + ")" }

func (e *OperatorTransition) String() string {
	return "OperatorTransition(" + e.Transition.String() + ")"
}

func (e *OperatorElection) String() string {
	return fmt.Sprintf("OperatorElection(%s, %s)", e.Strategy, text.Plural(len(e.Partitions), "partition"))
}

func (e *OperatorTakeover) String() string { return fmt.Sprintf("OperatorTakeover(%d)", e.From) }
func (e *SettingsChange) String() string   { return fmt.Sprintf("SettingsChange(%d)", e.Broker) }
func (*NewTerm) String() string            { return "NewTerm" }

// The State methods are grouped by the kind of work that the events do.

func (*Startup) State() ControllerState                  { return StateControllerChange }
func (*ControllerChange) State() ControllerState         { return StateControllerChange }
func (*NewTerm) State() ControllerState                  { return StateControllerChange }
func (*Reelect) State() ControllerState                  { return StateControllerChange }
func (*RegisterBrokerAndReelect) State() ControllerState { return StateControllerChange }
func (*Expire) State() ControllerState                   { return StateControllerChange }
func (*ShutdownEventThread) State() ControllerState      { return StateControllerShutdown }

func (*BrokerChange) State() ControllerState            { return StateBrokerChange }
func (*BrokerModifications) State() ControllerState     { return StateBrokerChange }
func (*ProtocolSettled) State() ControllerState         { return StateBrokerChange }
func (*ControlledShutdownEvent) State() ControllerState { return StateControlledShutdown }
func (*LogDirEventNotification) State() ControllerState { return StateLogDirChange }

func (*TopicChange) State() ControllerState            { return StateTopicChange }
func (*PartitionModifications) State() ControllerState { return StateTopicChange }

func (*TopicDeletion) State() ControllerState                            { return StateTopicDeletion }
func (*TopicDeletionStopReplicaResponseReceived) State() ControllerState { return StateTopicDeletion }

func (*ZkPartitionReassignment) State() ControllerState  { return StateAlterPartitionReassignment }
func (*ApiPartitionReassignment) State() ControllerState { return StateAlterPartitionReassignment }

func (*PartitionReassignmentIsrChange) State() ControllerState {
	return StateAlterPartitionReassignment
}

func (*ListPartitionReassignmentsEvent) State() ControllerState {
	return StateListPartitionReassignment
}

func (*AutoPreferredReplicaLeaderElection) State() ControllerState { return StateAutoLeaderBalance }
func (*ReplicaLeaderElection) State() ControllerState              { return StateManualLeaderBalance }
func (*OperatorTransition) State() ControllerState                 { return StateManualLeaderBalance }
func (*OperatorElection) State() ControllerState                   { return StateManualLeaderBalance }

func (*UncleanLeaderElectionEnable) State() ControllerState { return StateUncleanLeaderElectionEnable }

func (*TopicUncleanLeaderElectionEnable) State() ControllerState {
	return StateTopicUncleanLeaderElectionEnable
}

func (*LeaderAndIsrResponseReceived) State() ControllerState {
	return StateLeaderAndIsrResponseReceived
}

func (*UpdateMetadataResponseReceived) State() ControllerState {
	return StateUpdateMetadataResponseReceived
}

func (*IsrChangeNotification) State() ControllerState  { return StateIsrChange }
func (*AlterPartitionReceived) State() ControllerState { return StateIsrChange }

func (*UpdateFeaturesEvent) State() ControllerState      { return StateUpdateFeatures }
func (*AllocateProducerIDsEvent) State() ControllerState { return StateIdle }
