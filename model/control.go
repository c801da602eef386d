package model

// This file defines the settings and events that exist only in control mode, in which kstate's own
// controller runs a cluster of real brokers. Kafka has none of them.

// ControllerSettings holds the broker configs that affect the controller. kstate's controller runs
// outside any broker, so it copies these configs from a broker in the cluster.
type ControllerSettings struct {
	DeleteTopicEnable bool // delete.topic.enable

	AutoRebalance          bool  // auto.leader.rebalance.enable
	ImbalancePercentage    int   // leader.imbalance.per.broker.percentage
	ImbalanceCheckInterval int64 // leader.imbalance.check.interval.seconds, converted to milliseconds

	NumPartitions     int32 // num.partitions
	ReplicationFactor int16 // default.replication.factor
	QuotaWindows      int   // controller.quota.window.num

	// TopicDefaults holds the default topic configs, which are used to validate a new topic's
	// configs. It omits the default for unclean election, which is set by the UncleanEnabled and
	// UncleanDisabled inputs instead.
	TopicDefaults map[string]string
}

type (
	// SettingsChange is the event queued for a SettingsLearned input, which delivers the settings
	// that a broker reported after the controller had started.
	SettingsChange SettingsLearned

	// OperatorTakeover is the event queued for an OperatorTakesOver input, which says that the
	// operator wants kstate to replace the current controller.
	OperatorTakeover OperatorTakesOver
)

func (*SettingsChange) State() ControllerState   { return StateControllerChange }
func (*OperatorTakeover) State() ControllerState { return StateControllerChange }

// RequestName implements Request, so that a command.Plan can treat an operator's election like a Kafka
// request. OperatorElects has no matching Response.
func (*OperatorElects) RequestName() string { return "OperatorElects" }
