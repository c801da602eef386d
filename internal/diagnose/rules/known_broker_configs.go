package rules

import (
	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// This file tells which Kafka releases the brokers may be running, and how they are configured.

// releases returns the range of Kafka releases that the brokers may be running.
func (c *knownCluster) releases() model.ReleaseRange { return c.znodes.Releases() }

// predatesKafka24 reports whether the controller is known to be older than Kafka 2.4.
func (c *knownCluster) predatesKafka24() bool { return c.znodes.Predates24() }

// interBrokerProtocol returns the inter-broker protocol version, or that of Kafka 3.9 if the config is invalid.
func (c *knownCluster) interBrokerProtocol() model.InterBrokerProtocol {
	if ibp, err := c.znodes.Config().Protocol(); err == nil {
		return ibp
	}
	return model.IBP_3_9_IV0
}

// brokerConfigs returns the known broker configs.
func (c *knownCluster) brokerConfigs() *config.Broker { return c.znodes.Config().Settings }

// brokerTraits returns the brokers' releases and configs, as far as they decide which topic configs are valid.
func (c *knownCluster) brokerTraits() engine.BrokerTraits {
	reportedConfigs := c.znodes.BrokerAnswers().SettingsOfEach()
	return c.brokerConfigs().Traits(c.releases(), reportedConfigs)
}

// allowsUnclean reports whether the topic allows unclean leader election. A topic without a config of its
// own gets the default of the broker that is the controller.
func (c *knownCluster) allowsUnclean(topic string) bool {
	return c.configLookup.AllowsUnclean(topic, c.controllerStatus().ID)
}

// deleteEnabled reports whether topic deletion is enabled.
func (c *knownCluster) deleteEnabled() bool {
	enabled, _ := c.znodes.DeletionSwitch() // the other result names the config or znode that decides it
	return enabled
}
