package rules

import (
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/finding"
)

// This file builds the plans that turn off unclean.leader.election.enable, so that the controller
// doesn't elect an out-of-sync replica during a later step of a remedy. A topic can inherit this
// setting from the brokers' server.properties, so kstate doesn't always know whether it is on.

// fewConfigEdits is how many topic configs the operator can change with little effort.
const fewConfigEdits = ShortListLen

// disableUnclean returns a plan that disables unclean election for the given topics.
func (ab *actionBuilder) disableUnclean(topics []string) Plan {
	topics = slices.DeleteFunc(slices.Clone(topics), ab.configRepairDisablesUnclean)

	// A few kafka-configs.sh commands are cheap enough to run even where they may be unnecessary. If no
	// broker is up, each would be a znode edit instead.
	anyBrokerUp := len(ab.view.Live()) > 0
	if len(topics) <= fewConfigEdits && anyBrokerUp {
		return ab.disableUncleanOnAll(topics)
	}
	return ab.disableUncleanWhereEnabled(topics)
}

// disableUncleanBeforeAnyElection returns a plan that disables unclean election for topic. The plan must run before
// a broker starts or stops or the controller changes, since any of these could trigger an election.
func (rp *remedyPlanner) disableUncleanBeforeAnyElection(topic string) Plan {
	return rp.disableUnclean([]string{topic}).
		withTextAppended(" before any other broker starts or stops, and before the controller changes")
}

// configRepairDisablesUnclean reports whether another plan already disables unclean election for the topic.
// correctSettings does so when it repairs a config that stops brokers, if the topic has offline partitions.
func (ab *actionBuilder) configRepairDisablesUnclean(topic string) bool {
	configStopsBrokers := ab.fatalSettingsOf(topic).certainty == engine.Certainly
	return configStopsBrokers && ab.view.Topic(topic).PartitionCounts[model.OfflinePartition] > 0
}

// disableUncleanOnAll returns a plan that disables unclean election for each of the topics,
// whatever its current setting. Whether to re-enable it later is left to the operator.
func (ab *actionBuilder) disableUncleanOnAll(topics []string) Plan {
	plan := ab.configureAll(DisableUnclean, topics, model.UncleanSetting, "false")
	if slices.ContainsFunc(topics, ab.allowsUnclean) {
		return plan.withCaveat("unclean election will stay off. If you need it, re-enable it once all replicas are in sync")
	}
	return plan
}

// disableUncleanWhereEnabled returns a plan that disables unclean election on those topics where it is
// known to be enabled. For any others, the plan asks the operator to check the brokers' default.
func (ab *actionBuilder) disableUncleanWhereEnabled(topics []string) Plan {
	var enabled, unconfirmed []string
	for _, topic := range topics {
		if ab.allowsUnclean(topic) {
			enabled = append(enabled, topic)
		} else {
			unconfirmed = append(unconfirmed, topic)
		}
	}

	disable := ab.disableUncleanOnAll(enabled).withCaveat(ab.inheritedUncleanCaveat(enabled))
	if len(unconfirmed) == 0 {
		return disable
	}

	// The simulation assumes that the operator's check leaves unclean election off.
	assumedChanges := ab.configureAll(DisableUnclean, unconfirmed, model.UncleanSetting, "false").Changes()
	check := planOf(action{
		kind: DisableUnclean,
		verb: finding.ActionLook,
		description: fmt.Sprintf("make sure that %s is false on the brokers, "+
			"or the next steps can lose records (pass --properties so kstate can check)", model.UncleanSetting),
		changes: assumedChanges,
	})
	return sequence(disable, check)
}

// inheritedUncleanCaveat returns a caveat that suggests changing the brokers' default, if that is easier than
// editing each topic. Otherwise it returns "".
func (ab *actionBuilder) inheritedUncleanCaveat(topics []string) string {
	allBrokersDown := len(ab.view.Live()) == 0
	hasOverride := func(topic string) bool { return ab.topicSettings(topic)[model.UncleanSetting] != "" }
	if allBrokersDown && len(topics) > fewConfigEdits && !slices.ContainsFunc(topics, hasOverride) {
		return "these topics inherit the unclean election setting, so you can disable it in every broker's configuration instead"
	}
	return ""
}
