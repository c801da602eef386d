package engine

import (
	"maps"

	"kstate/model"
)

// This file lets a controller that is not a broker adopt the brokers' settings while it runs. Kafka
// has no counterpart, because its controller has the settings of the broker that it runs in.
//
// unclean.leader.election.enable is not among these settings. It has inputs of its own,
// model.UncleanEnabled and model.UncleanDisabled.

// Settings returns the subset of c that can be changed at run time by a [model.SettingsLearned] input.
func (c Config) Settings() model.ControllerSettings {
	defaults := maps.Clone(c.BrokerConfig)
	delete(defaults, model.UncleanSetting)

	return model.ControllerSettings{
		DeleteTopicEnable:      c.DeleteTopicEnable,
		AutoRebalance:          c.AutoRebalance,
		ImbalancePercentage:    c.ImbalancePercentage,
		ImbalanceCheckInterval: c.ImbalanceCheckInterval,
		NumPartitions:          c.NumPartitions,
		ReplicationFactor:      c.ReplicationFactor,
		QuotaWindows:           c.QuotaWindows,
		TopicDefaults:          defaults,
	}
}

// WithSettings returns a copy of c updated with the settings in s. A [model.SettingsLearned] input
// makes the same update to a running engine.
func (c Config) WithSettings(s model.ControllerSettings) Config {
	c.DeleteTopicEnable = s.DeleteTopicEnable
	c.AutoRebalance = s.AutoRebalance
	c.ImbalancePercentage = s.ImbalancePercentage
	c.ImbalanceCheckInterval = s.ImbalanceCheckInterval
	c.NumPartitions = s.NumPartitions
	c.ReplicationFactor = s.ReplicationFactor
	c.QuotaWindows = s.QuotaWindows

	// Replace the topic defaults, but keep the current setting for unclean elections.
	unclean, hasUnclean := c.BrokerConfig[model.UncleanSetting]
	c.BrokerConfig = s.TopicDefaults
	if hasUnclean {
		c.BrokerConfig = WithUnclean(s.TopicDefaults, unclean)
	}
	return c
}

// processSettingsChange adopts new settings. If this process is the active controller, it also
// adjusts the work that is already under way.
func (kc *controller) processSettingsChange(s model.ControllerSettings) error {
	kc.cfg.Config = kc.cfg.WithSettings(s)
	if !kc.isActive() {
		return nil
	}

	// If deletion has been disabled, the queued deletions must not go ahead. Only a failover takes
	// topics out of that queue, so resign and take over again.
	if !s.DeleteTopicEnable && kc.ctx.hasQueuedDeletion() {
		kc.logf(controllerLogger, model.Warn,
			"the brokers forbid topic deletion: starting again without the queued deletions")
		kc.onControllerResignation()
		kc.activeControllerID = NoController
		return kc.processOperatorTakeover()
	}

	// Start or stop the timer for the periodic check of preferred leaders.
	switch {
	case s.AutoRebalance && !kc.rebalanceTimerSet:
		kc.scheduleAutoLeaderRebalanceTask(firstRebalanceDelayMillis)
	case !s.AutoRebalance && kc.rebalanceTimerSet:
		kc.cancelRebalance()
	}
	return nil
}

// hasQueuedDeletion reports whether any existing topic is queued for deletion.
func (cc *controllerContext) hasQueuedDeletion() bool {
	for topic := range cc.Topics() {
		if cc.IsQueued(topic.Name) {
			return true
		}
	}
	return false
}
