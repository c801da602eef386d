package admin

import (
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file adds warnings about a topic's clients to the plan that deletes the topic.

// warnOfRecreatedTopic warns that clients may bring a deleted topic back, and names the consumer groups
// that still read it.
func (d *draft) warnOfRecreatedTopic(topic string) {
	d.warnOfAutoCreation()
	d.warnOfReaders(topic)
}

// warnOfAutoCreation warns if the brokers create topics automatically, or if that is unknown. Any client that
// still asks for a deleted topic would then create it again.
func (d *draft) warnOfAutoCreation() {
	const setting = config.AutoCreateTopics
	settings := d.planner.Settings.Broker
	value, isKnown := settings.Lookup(setting)
	isOverridden := settings.Overrides(setting) // for example by --override, which outranks the brokers' values

	// Each broker decides by its own value, so a single one that has it on is enough.
	responses := d.planner.brokerResponses()
	var enabledOn []int32
	for _, id := range responses.IDs() {
		if model.IsOn(responses.Brokers[id].Settings[setting]) {
			enabledOn = append(enabledOn, id)
		}
	}

	allQueriesFailed := d.planner.queryFailure.Total
	switch {
	case model.IsOn(value.Text):
		d.warn("auto.create.topics.enable is true (from %s): "+
			"any producer or consumer still using the topic will recreate it. Stop them first", value.Source)
	case len(enabledOn) > 0 && !isOverridden:
		d.warn("auto.create.topics.enable is true on some brokers (%s): "+
			"any producer or consumer still using the topic will recreate it. Stop them first",
			model.JoinIDs(enabledOn))
	case isKnown:
		d.addRoutineNote("auto.create.topics.enable is false (from %s), "+
			"so producers and consumers won't recreate the topic", value.Source)
	case responses.Asked() || allQueriesFailed:
		d.warnOfUnknownSetting(sideEffect, setting,
			"the brokers did not report whether auto.create.topics.enable is on. "+
				"If it is (the default), any producer or consumer still using the topic will recreate it. "+
				"Pass --properties to find out")
	default:
		d.warnOfUnknownSetting(sideEffect, setting, "ZooKeeper does not show auto.create.topics.enable. "+
			"If it is on (the default), any producer or consumer still using the topic will recreate it. "+
			"Pass --ask-brokers or --properties to find out")
	}
}

// warnOfReaders warns of the consumer groups that read a topic. It says that there are none only if
// every broker has said so.
func (d *draft) warnOfReaders(topic string) {
	if d.planner.findReaders == nil {
		d.addNote("kstate can't tell which consumer groups read the topic: %s", d.whyReadersAreUnknown())
		return
	}

	readers := d.planner.findReaders(topic)
	if len(readers.Subscribed) > 0 {
		d.warnOf(lossOfService, "consumer groups are still reading the topic: %s", nameGroups(readers.Subscribed))
	}
	if len(readers.Committed) > 0 {
		d.warnOf(lossOfService, "consumer groups have offsets for the topic but no subscribed members: %s. "+
			"They have either stopped or assign partitions manually", nameGroups(readers.Committed))
	}

	foundGroups := len(readers.Subscribed) > 0 || len(readers.Committed) > 0
	isIncomplete := len(readers.Gaps) > 0
	whyIncomplete := strings.Join(readers.Gaps, "; ")
	switch {
	case isIncomplete && foundGroups:
		d.warnOf(lossOfService, "there may be more groups: %s", whyIncomplete)
	case isIncomplete:
		d.warn("kstate can't tell which consumer groups read the topic: %s", whyIncomplete)
	case !foundGroups:
		d.addRoutineNote("no consumer group is reading the topic; " +
			"brokers don't report producers or consumers outside a group")
	}
}

// whyReadersAreUnknown returns the reason why the Planner can't look up consumer groups.
func (d *draft) whyReadersAreUnknown() string {
	switch {
	case d.planner.queryFailure.Total:
		return "the brokers could not be queried"
	case d.planner.queriedCluster != nil: // there are responses, but no live brokers to query further
		return "a saved cluster does not include them"
	default:
		return state.NotAsked
	}
}

// nameGroups lists the first few groups. Clients choose the names, so they may be unprintable.
func nameGroups(groups []string) string {
	return text.Printable(text.FirstOf(groups, maxNamesShown, ", "))
}
