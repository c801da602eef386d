package admin

import (
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// warnOfRecreatedTopic is for the plan of a deletion: a client that still asks for the topic may create it again.
func (d *draft) warnOfRecreatedTopic(topic string) {
	const danger = "any producer or consumer still using the topic will recreate it"
	given, known := d.planner.Settings.Broker.Lookup(config.AutoCreateTopics)
	answers := d.planner.brokerResponses()
	creating := slices.DeleteFunc(answers.IDs(), func(id int32) bool { return !model.IsOn(answers.Brokers[id].Settings[config.AutoCreateTopics]) })
	switch {
	case model.IsOn(given.Text):
		d.warn("%s is true (from %s): %s. Stop them first", config.AutoCreateTopics, given.Source, danger)
	case len(creating) > 0 && !d.planner.Settings.Broker.Overrides(config.AutoCreateTopics): // each broker decides by its own setting
		d.warn("%s is true on some brokers (%s): %s. Stop them first", config.AutoCreateTopics, model.JoinIDs(creating), danger)
	case known:
		d.addNote("%s is false (from %s), so producers and consumers won't recreate the topic", config.AutoCreateTopics, given.Source)
	case answers.Asked():
		d.warnOfUnknown(sideEffect, config.AutoCreateTopics, "the brokers did not report whether %s is on. If it is (the default), %s. Pass --properties to find out", config.AutoCreateTopics, danger)
	default:
		d.warnOfUnknown(sideEffect, config.AutoCreateTopics, "ZooKeeper does not show %s. If it is on (the default), %s. Pass --ask-brokers or --properties to find out", config.AutoCreateTopics, danger)
	}
	d.warnOfReaders(topic)
}

// warnOfReaders says that no group reads a topic only if every broker has said so.
func (d *draft) warnOfReaders(topic string) {
	const notKnown = "kstate can't tell which consumer groups read the topic: "
	switch {
	case d.planner.findReaders != nil:
	case d.planner.queried != nil:
		d.addNote(notKnown + "a saved cluster does not include them")
		return
	case d.planner.queryFailure != "":
		d.addNote(notKnown + "the brokers could not be queried")
		return
	default:
		d.addNote(notKnown + state.NotAsked)
		return
	}
	r := d.planner.findReaders(topic)
	names := func(groups []string) string { return model.Printable(model.FirstOf(groups, namesShown, ", ")) }
	if len(r.Subscribed) > 0 {
		d.warnOf(lossOfService, "consumer groups are still reading the topic: %s", names(r.Subscribed))
	}
	if len(r.Committed) > 0 {
		d.warnOf(lossOfService, "consumer groups have offsets for the topic but no subscribed members: %s. They have either stopped or assign partitions manually", names(r.Committed))
	}
	switch found := len(r.Subscribed)+len(r.Committed) > 0; {
	case len(r.Gaps) > 0 && found:
		d.warnOf(lossOfService, "there may be more groups: %s", strings.Join(r.Gaps, "; "))
	case len(r.Gaps) > 0:
		d.warn(notKnown+"%s", strings.Join(r.Gaps, "; "))
	case !found:
		d.addNote("no consumer group is reading the topic; brokers don't report producers or consumers outside a group")
	}
}
