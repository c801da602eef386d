package journal

import (
	"strings"

	"kstate/model"
)

// ParseEvent reconstructs an event from the output of its String method. If the text doesn't have enough
// information, ParseEvent returns a placeholder that holds only the text and a controller state.
func ParseEvent(text string) model.Event {
	// The text has the form "Name" or "Name(subject)".
	name, subject, _ := strings.Cut(strings.TrimSuffix(text, ")"), "(")

	if event := findByString(text, candidateEvents(subject)...); event != nil {
		return event
	}
	return &namedEvent{Text: text, During: eventStates[name]}
}

// candidateEvents returns one event of each type that its text describes completely. Events that
// have a broker, topic or partition get it from subject. If subject is something else, such an
// event simply won't match the text.
func candidateEvents(subject string) []model.Event {
	partition, _ := model.ParseTopicPartition(subject)
	return []model.Event{
		&model.Startup{},
		&model.ControllerChange{},
		&model.Reelect{},
		&model.RegisterBrokerAndReelect{},
		&model.Expire{},
		&model.ShutdownEventThread{},
		&model.BrokerChange{},
		&model.TopicChange{},
		&model.TopicDeletion{},
		&model.ZkPartitionReassignment{},
		&model.AutoPreferredReplicaLeaderElection{},
		&model.UncleanLeaderElectionEnable{},
		&model.LogDirEventNotification{},
		&model.IsrChangeNotification{},
		&model.NewTerm{},

		&model.BrokerModifications{Broker: int32(intOrZero(subject))},
		&model.PartitionModifications{Topic: subject},
		&model.PartitionReassignmentIsrChange{TopicPartition: partition},
		&model.TopicUncleanLeaderElectionEnable{Topic: subject},
	}
}

// eventStates gives the controller's state during each event that can't be reconstructed from its
// text. An event that isn't listed counts as idle.
var eventStates = map[string]model.ControllerState{
	"TopicDeletionStopReplicaResponseReceived": model.StateTopicDeletion,
	"ApiPartitionReassignment":                 model.StateAlterPartitionReassignment,
	"ListPartitionReassignments":               model.StateListPartitionReassignment,
	"ReplicaLeaderElection":                    model.StateManualLeaderBalance,
	"ControlledShutdown":                       model.StateControlledShutdown,
	"LeaderAndIsrResponseReceived":             model.StateLeaderAndIsrResponseReceived,
	"UpdateMetadataResponseReceived":           model.StateUpdateMetadataResponseReceived,
	"AlterPartitionReceived":                   model.StateIsrChange,
	"UpdateFeatures":                           model.StateUpdateFeatures,
	"ProtocolSettled":                          model.StateBrokerChange,
	"OperatorTransition":                       model.StateManualLeaderBalance,
	"OperatorTakeover":                         model.StateControllerChange,
	"SettingsChange":                           model.StateControllerChange,
	"OperatorElection":                         model.StateManualLeaderBalance,
}

// A namedEvent is a placeholder for an event that is known only by its text.
type namedEvent struct {
	Text   string
	During model.ControllerState
}

// String implements model.Event.
func (e *namedEvent) String() string { return e.Text }

// State implements model.Event.
func (e *namedEvent) State() model.ControllerState { return e.During }
