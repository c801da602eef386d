package admin

import (
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
)

// warnOfRecreatedTopic warns that clients may bring a deleted topic back. If the brokers create
// topics automatically, any client that still asks for the topic creates it again.
func (d *draft) warnOfRecreatedTopic(topic string) {
	const (
		setting = config.AutoCreateTopics
		danger  = "any producer or consumer still using the topic will recreate it"
	)
	settings := d.planner.Settings.Broker
	given, known := settings.Lookup(setting)

	// Each broker decides by its own value, so a single one that has it on is enough.
	responses := d.planner.brokerResponses()
	var enabledOn []int32
	for _, id := range responses.IDs() {
		if model.IsOn(responses.Brokers[id].Settings[setting]) {
			enabledOn = append(enabledOn, id)
		}
	}

	switch {
	case model.IsOn(given.Text):
		d.warn("%s is true (from %s): %s. Stop them first", setting, given.Source, danger)
	case len(enabledOn) > 0 && !settings.Overrides(setting):
		d.warn("%s is true on some brokers (%s): %s. Stop them first", setting, model.JoinIDs(enabledOn), danger)
	case known:
		d.addRoutineNote("%s is false (from %s), so producers and consumers won't recreate the topic",
			setting, given.Source)
	case responses.Asked() || d.planner.queryFailure.Total:
		d.warnOfUnknown(sideEffect, setting, warnAutoCreateUnreported, setting, danger)
	default:
		d.warnOfUnknown(sideEffect, setting, warnAutoCreateUnknown, setting, danger)
	}
	d.warnOfReaders(topic)
}

// warnOfReaders warns of the consumer groups that read a topic. It says that there are none only if
// every broker has said so.
func (d *draft) warnOfReaders(topic string) {
	const unknown = "kstate can't tell which consumer groups read the topic: "
	if d.planner.findReaders == nil {
		switch {
		case d.planner.queryFailure.Total:
			d.addNote(unknown + "the brokers could not be queried")
		case d.planner.queried != nil:
			d.addNote(unknown + "a saved cluster does not include them")
		default:
			d.addNote(unknown + state.NotAsked)
		}
		return
	}

	readers := d.planner.findReaders(topic)
	if len(readers.Subscribed) > 0 {
		d.warnOf(lossOfService, "consumer groups are still reading the topic: %s", nameGroups(readers.Subscribed))
	}
	if len(readers.Committed) > 0 {
		d.warnOf(lossOfService, warnIdleGroups, nameGroups(readers.Committed))
	}

	foundGroups := len(readers.Subscribed) > 0 || len(readers.Committed) > 0
	isIncomplete := len(readers.Gaps) > 0
	switch {
	case isIncomplete && foundGroups:
		d.warnOf(lossOfService, "there may be more groups: %s", strings.Join(readers.Gaps, "; "))
	case isIncomplete:
		d.warn(unknown+"%s", strings.Join(readers.Gaps, "; "))
	case !foundGroups:
		d.addRoutineNote("no consumer group is reading the topic; " +
			"brokers don't report producers or consumers outside a group")
	}
}

// nameGroups lists the first few groups. Clients choose the names, so they may be unprintable.
func nameGroups(groups []string) string {
	return text.Printable(text.FirstOf(groups, namesShown, ", "))
}

// The longer warnings about the clients of a deleted topic.
const (
	warnAutoCreateUnreported = "the brokers did not report whether %s is on. If it is (the default), %s. " +
		"Pass --properties to find out"
	warnAutoCreateUnknown = "ZooKeeper does not show %s. If it is on (the default), %s. " +
		"Pass --ask-brokers or --properties to find out"
	warnIdleGroups = "consumer groups have offsets for the topic but no subscribed members: %s. " +
		"They have either stopped or assign partitions manually"
)
