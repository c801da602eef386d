package rules

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for invalid topic configs. Only the operator knows what an invalid value
// should have been, so the plans leave a placeholder to fill in.
//
// Removing the config would not be safe. A running broker keeps the last valid value and switches to
// its default at the next start, so it may delete or reject records long after the repair.
// Kafka: LogManager.fetchTopicConfigOverrides.

// correctSettings returns a plan that corrects a topic's invalid configs. It edits the znode directly,
// because a broker would fail on the invalid values. If the topic has offline partitions, the plan may also
// disable unclean election, because correcting the values could otherwise trigger one.
func (rp *remedyPlanner) correctSettings(topic string, invalidKeys []string) Plan {
	path := znode.TopicConfigPath(topic)
	words := rp.correctionOf(topic, invalidKeys)
	overrides := map[string]string{} // the values that the plan chooses itself

	t := rp.view.Topic(topic)
	hasOffline := t != nil && t.PartitionCounts[model.OfflinePartition] > 0
	if hasOffline && (rp.mayBeUnclean(topic) || slices.Contains(invalidKeys, model.UncleanSetting)) {
		overrides[model.UncleanSetting] = "false"

		// The operator no longer has to supply that value, and there may be no other.
		isUncleanSetting := func(key string) bool { return key == model.UncleanSetting }
		invalidKeys = slices.DeleteFunc(slices.Clone(invalidKeys), isUncleanSetting)
		if len(invalidKeys) == 0 {
			data := rp.changedSettings(topic, nil, overrides)
			return rp.write("set "+model.UncleanSetting+"=false in "+path, path, data)
		}
		words = rp.correctionOf(topic, invalidKeys) + ", and set " + model.UncleanSetting + "=false there"
	}

	// A simulation can do without the invalid keys, because the default is as good as any valid value there.
	simulated := rp.changedSettings(topic, invalidKeys, overrides)
	shown := rp.settingsWithPlaceholders(topic, invalidKeys, overrides)
	return rp.writeWithGaps(words, path, shown, simulated).
		withCaveat("replace " + blankValue + " with the intended value, in single quotes").
		withCaveat("do not remove a setting, or brokers will use their default on the next start and may delete or reject records")
}

// settingsWithPlaceholders returns the contents of a topic's config znode with the overrides applied,
// and with a placeholder for the operator to fill in as the value of each of the given keys.
func (rp *remedyPlanner) settingsWithPlaceholders(topic string, keys []string, overrides map[string]string) string {
	// The placeholder, gap, is a NUL byte that the JSON encoder would escape. So encode empty values
	// first, and replace them afterwards.
	overrides = maps.Clone(overrides)
	for _, key := range keys {
		overrides[key] = ""
	}
	data := rp.changedSettings(topic, nil, overrides)

	for _, key := range keys {
		empty := fmt.Appendf(nil, `"%s":""`, key)
		placeholder := fmt.Appendf(nil, `"%s":"%s"`, key, gap)
		data = bytes.Replace(data, empty, placeholder, 1)
	}
	return string(data)
}

// removeFatalSettings returns a plan for topic configs that would keep a broker from starting. It
// corrects them, or deletes the config znode if the topic exists neither in ZooKeeper nor on the brokers.
func (rp *remedyPlanner) removeFatalSettings(f *finding.Finding) Plan {
	topicExists := rp.lookup(znode.TopicPath(f.Topic)).Exists || slices.Contains(rp.missingTopics(), f.Topic)
	if !topicExists {
		return rp.remove(f.Path)
	}

	keys := rp.fatalSettings(f.Topic).names()
	plan := rp.correctSettings(f.Topic, keys)

	// Turning tiered storage off would make any records in the remote tier unreachable.
	if slices.Contains(keys, "remote.storage.enable") {
		return plan.withCondition("if " + f.Topic + " has never used tiered storage (otherwise enable tiered storage again)")
	}
	return plan
}

// correctInvalidSettings returns a plan that corrects the topic configs that the controller fails to parse.
func (rp *remedyPlanner) correctInvalidSettings(topic string) Plan {
	settings := rp.topicSettings(topic)

	// The controller parses a topic's configs to see whether unclean election is allowed. Put each
	// config through that code on its own.
	isValid := func(key string) bool {
		data := znode.EncodeConfig(map[string]string{key: settings[key]})
		_, err := engine.UncleanAllowed(nil, model.Znode{Data: data})
		return err == nil
	}
	invalidKeys := slices.DeleteFunc(sortedKeys(settings), isValid)

	// If no single value is at fault, the operator has to rewrite the whole znode.
	if len(invalidKeys) == 0 {
		path := znode.TopicConfigPath(topic)
		return rp.write("write the configuration to "+path+" again", path, nil)
	}
	return rp.correctSettings(topic, invalidKeys)
}

// raiseFlag returns a plan that enables topic deletion in LinkedIn's Kafka, which has a znode for that.
func (rp *remedyPlanner) raiseFlag() Plan {
	return rp.write("write true to "+znode.TopicDeletionFlagPath, znode.TopicDeletionFlagPath, []byte("true"))
}
