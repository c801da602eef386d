package model

// This file has the events and commands that exist only while kstate is the controller of real brokers.
// Kafka has none of them.

// ControllerSettings holds the broker configs that affect the controller. Because kstate's
// controller doesn't run inside a broker, it copies them from one.
type ControllerSettings struct {
	DeleteTopicEnable      bool
	AutoRebalance          bool
	ImbalancePercentage    int
	ImbalanceCheckInterval int64 // in milliseconds
	NumPartitions          int32
	ReplicationFactor      int16
	QuotaWindows           int
	// TopicDefaults holds the default configs that a new topic's configs are validated against. It omits
	// UncleanSetting, which is changed by the UncleanEnabled and UncleanDisabled inputs instead.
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
	// KeepPaused is the command that signals that the operator is still present. It extends the
	// time limit of a pause, unless Frame.Urgent or Frame.ClientWaits is set.
	KeepPaused struct{}
)

func (TakeOver) command()   {}
func (KeepPaused) command() {}

// RequestName implements Request, so that a plan can treat the election like a Kafka request. There
// is no matching Response.
func (*OperatorElects) RequestName() string { return "OperatorElects" }
