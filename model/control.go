package model

// This file has the events and commands that exist only while kstate is the controller of real brokers.
// Kafka has none of them.

// ControllerSettings are the settings that a controller which is no broker takes from a broker.
type ControllerSettings struct {
	DeleteTopicEnable      bool
	AutoRebalance          bool
	ImbalancePercentage    int
	ImbalanceCheckInterval int64 // ms
	NumPartitions          int32
	ReplicationFactor      int16
	QuotaWindows           int
	// TopicDefaults are those against which a new topic's settings are validated. UncleanSetting is not among
	// them: it changes with UncleanEnabled and UncleanDisabled.
	TopicDefaults map[string]string
}

type (
	// SettingsChange is the event for SettingsLearned.
	SettingsChange SettingsLearned
	// OperatorTakeover is the event for OperatorTakesOver.
	OperatorTakeover OperatorTakesOver
)

func (*SettingsChange) State() ControllerState   { return StateControllerChange }
func (*OperatorTakeover) State() ControllerState { return StateControllerChange }

type (
	// TakeOver makes kstate the controller, in place of a broker.
	TakeOver struct{}
	// KeepPaused says that the operator is still there. It extends a pause unless Frame.Urgent is set.
	KeepPaused struct{}
)

func (TakeOver) command()   {}
func (KeepPaused) command() {}

// RequestName lets a plan treat the election like a request of Kafka's. It has no Response.
func (*OperatorElects) RequestName() string { return "OperatorElects" }
