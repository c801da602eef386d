package rules

import (
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/finding"
)

// This file builds the plans that turn off unclean.leader.election.enable, so that the controller
// doesn't elect an out-of-sync replica during a later step of a remedy. A topic can inherit this
// setting from the brokers' server.properties, so kstate doesn't always know whether it is on.

// disableUnclean returns a plan that disables unclean election for the given topics.
func (ab *actionBuilder) disableUnclean(topics []string) Plan {
	topics = slices.DeleteFunc(slices.Clone(topics), ab.configRepairDisablesUnclean)

	// A few kafka-configs.sh commands are cheap enough to run even where they may be unnecessary.
	if len(topics) <= FewLines && len(ab.view.Live()) > 0 {
		return ab.disableUncleanOnAll(topics)
	}
	return ab.disableUncleanWhereEnabled(topics)
}

// configRepairDisablesUnclean reports whether the topic has both offline partitions and a config
// that stops brokers. The plan from correctSettings disables unclean election as it repairs that config.
func (ab *actionBuilder) configRepairDisablesUnclean(topic string) bool {
	return ab.fatalSettings(topic).certainty == engine.Certainly &&
		ab.view.Topic(topic).PartitionCounts[model.OfflinePartition] > 0
}

// disableUncleanOnAll returns a plan that disables unclean election for each of the topics,
// whatever its current setting. Whether to re-enable it later is left to the operator.
func (ab *actionBuilder) disableUncleanOnAll(topics []string) Plan {
	plan := ab.configureAll(DisableUnclean, topics, model.UncleanSetting, "false")
	if !slices.ContainsFunc(topics, ab.allowsUnclean) {
		return plan
	}
	return plan.withCaveat("unclean election will stay off. If you need it, re-enable it once all replicas are in sync")
}

// disableUncleanWhereEnabled returns a plan that disables unclean election on those topics where it is
// known to be enabled. The plan asks the operator to check the remaining topics.
func (ab *actionBuilder) disableUncleanWhereEnabled(topics []string) Plan {
	var enabled, unconfirmed []string
	for _, topic := range topics {
		if ab.allowsUnclean(topic) {
			enabled = append(enabled, topic)
		} else {
			unconfirmed = append(unconfirmed, topic)
		}
	}
	plan := ab.disableUncleanOnAll(enabled)

	// While all brokers are down, changing their default is easier than editing many topics.
	hasOverride := func(topic string) bool { return ab.topicSettings(topic)[model.UncleanSetting] != "" }
	allBrokersDown := len(ab.view.Live()) == 0
	if len(enabled) > FewLines && allBrokersDown && !slices.ContainsFunc(enabled, hasOverride) {
		plan = plan.withCaveat(
			"these topics inherit the unclean election setting, so you can disable it in every broker's configuration instead")
	}
	if len(unconfirmed) == 0 {
		return plan
	}

	// The simulation assumes that the operator's check leaves unclean election off.
	check := action{
		kind: DisableUnclean,
		verb: finding.ActionLook,
		words: "make sure that " + model.UncleanSetting + " is false on the brokers, " +
			"or the next steps can lose records (pass --properties so kstate can check)",
		changes: ab.configureAll(DisableUnclean, unconfirmed, model.UncleanSetting, "false").Changes(),
	}
	return sequence(plan, planOf(check))
}
