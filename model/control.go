package model

// This file has the events and commands that exist only while kstate is the controller of real brokers.
// Kafka has none of them.

// ControllerSettings holds the broker configs that affect the controller. kstate's controller runs
// outside any broker, so it copies these configs from a broker in the cluster.
type ControllerSettings struct {
	DeleteTopicEnable      bool
	AutoRebalance          bool
	ImbalancePercentage    int
	ImbalanceCheckInterval int64 // in milliseconds
	NumPartitions          int32
	ReplicationFactor      int16
	QuotaWindows           int
	// TopicDefaults holds the default topic configs, which are used to validate a new topic's
	// configs. It omits the default for unclean election, which is set by the UncleanEnabled and
	// UncleanDisabled inputs instead.
	TopicDefaults map[string]string
}

type (
	// SettingsChange is the event queued for a SettingsLearned input.
	SettingsChange SettingsLearned
	// OperatorTakeover is the event queued for an OperatorTakesOver input.
	OperatorTakeover OperatorTakesOver
)

func (*SettingsChange) State() ControllerState   { return StateControllerChange }
func (*OperatorTakeover) State() ControllerState { return StateControllerChange }

type (
	// TakeOver is the command that makes kstate the controller in place of a broker.
	TakeOver struct{}
	// KeepPaused is a command that signals that the operator is still present, which postpones the timeout of
	// a pause. It doesn't postpone the timeout while Frame.Urgent or Frame.ClientWaits is set.
	KeepPaused struct{}
)

func (TakeOver) command()   {}
func (KeepPaused) command() {}

// RequestName implements Request, so that a Plan can treat an operator's election like a Kafka
// request. OperatorElects has no matching Response.
func (*OperatorElects) RequestName() string { return "OperatorElects" }
