package rules

import (
	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// This file defines a Checker's input. It comes from one of two sources: a cluster's znodes and its brokers'
// responses (OfCluster), or a running controller's in-memory state (OfMemory). The rules don't ask which. They
// ask whether the facts that they need are known.

// Memory holds a running controller's in-memory state, for use with OfMemory.
type Memory struct {
	View       *model.View // the brokers, topics and partitions
	Controller model.ControllerStatus
	OnStandby  bool // the command "kstate control" is waiting to be told to take over
	Config     engine.Config
	Settings   *config.Broker  // the brokers' configs; may be nil
	Channels   []model.Channel // the controller's connections to the brokers

	Now    int64 // in Unix milliseconds
	Queued int   // the number of unfinished events, including the running one

	Peek func(path string) model.Znode // reads a znode; nil if znodes can't be read
}

// input holds the data that a Checker reads.
type input struct {
	view           *model.View // the brokers, topics and partitions
	controllerInfo model.ControllerStatus
	settings       state.Settings // looks up the effective value of a topic's config
	known          state.Coverage // records which facts couldn't be read
	reader         znodeReader

	// znodes holds what was learned by reading all of ZooKeeper and querying the brokers. It is never nil:
	// in a Checker from OfMemory, it is an empty cluster that has only the broker configs.
	znodes *state.Cluster

	// These are copied from Memory. They are zero in a Checker from OfCluster.
	onStandby    bool
	channels     []model.Channel
	now          int64
	queuedEvents int
}

// knows reports whether the given facts are known for the cluster as a whole. They may still be
// missing for individual topics.
func (in *input) knows(facts state.Facts) bool {
	const noTopic = ""
	missing := in.known.Missing(noTopic)
	return missing&facts == 0
}

// controllerStatus returns the controller's ID and status.
func (in *input) controllerStatus() model.ControllerStatus { return in.controllerInfo }

// releases returns the range of Kafka releases that the brokers may be running.
func (in *input) releases() model.ReleaseRange { return in.znodes.Releases() }

// predatesKafka24 reports whether the controller is known to be older than Kafka 2.4.
func (in *input) predatesKafka24() bool { return in.znodes.Predates24() }

// interBrokerProtocol returns the inter-broker protocol version, or that of Kafka 3.9 if the config is invalid.
func (in *input) interBrokerProtocol() model.InterBrokerProtocol {
	if ibp, err := in.znodes.Config().Protocol(); err == nil {
		return ibp
	}
	return model.IBP_3_9_IV0
}

// brokerConfigs returns the known broker configs.
func (in *input) brokerConfigs() *config.Broker { return in.znodes.Config().Settings }

// brokerTraits returns the brokers' releases and configs, as far as they decide which topic configs are valid.
func (in *input) brokerTraits() engine.BrokerTraits {
	reportedConfigs := in.znodes.BrokerAnswers().SettingsOfEach()
	return in.brokerConfigs().Traits(in.releases(), reportedConfigs)
}

// allowsUnclean reports whether the topic allows unclean leader election. A topic without a config of its
// own gets the default of the broker that is the controller.
func (in *input) allowsUnclean(topic string) bool {
	return in.settings.AllowsUnclean(topic, in.controllerInfo.ID)
}

// deleteEnabled reports whether topic deletion is enabled.
func (in *input) deleteEnabled() bool {
	enabled, _ := in.znodes.DeletionSwitch()
	return enabled
}
