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

// repairFatalConfigs returns a plan for topic configs that would keep a broker from starting. It
// corrects them, or deletes the config znode if the topic exists neither in ZooKeeper nor on the brokers.
func (rp *remedyPlanner) repairFatalConfigs(f *finding.Finding) Plan {
	topicExists := rp.lookupZnode(znode.TopicPath(f.Topic)).Exists || slices.Contains(rp.missingTopics(), f.Topic)
	if !topicExists {
		return rp.deleteZnodes(f.Path)
	}

	keys := rp.fatalSettingsOf(f.Topic).configNames()
	plan := rp.correctSettings(f.Topic, keys)

	// Turning tiered storage off would make any records in the remote tier unreachable.
	if slices.Contains(keys, "remote.storage.enable") {
		return plan.withCondition(
			fmt.Sprintf("if %s has never used tiered storage (otherwise enable tiered storage again)", f.Topic))
	}
	return plan
}

// repairUnparsableConfigs returns a plan that corrects the topic configs that the controller fails to parse.
func (rp *remedyPlanner) repairUnparsableConfigs(topic string) Plan {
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
		return rp.writeZnode(fmt.Sprintf("write the configuration to %s again", path), path, nil)
	}
	return rp.correctSettings(topic, invalidKeys)
}

// correctSettings returns a plan that corrects a topic's invalid configs, such as "correct retention.ms
// in /config/topics/orders". It edits the znode directly, because a broker would fail on the invalid values.
func (rp *remedyPlanner) correctSettings(topic string, invalidKeys []string) Plan {
	const uncleanKey = model.UncleanSetting // unclean.leader.election.enable
	path := znode.TopicConfigPath(topic)

	// The operator fills in the values of blankKeys, and the plan itself chooses those of overrides.
	blankKeys := invalidKeys
	overrides := map[string]string{}
	description := rp.describeConfigCorrection(topic, blankKeys)

	if rp.correctionRisksUncleanElection(topic, invalidKeys) {
		overrides[uncleanKey] = "false"
		blankKeys = slices.DeleteFunc(slices.Clone(invalidKeys), func(key string) bool { return key == uncleanKey })
		if len(blankKeys) == 0 {
			data := rp.encodeChangedConfig(topic, nil, overrides)
			return rp.writeZnode(fmt.Sprintf("set %s=false in %s", uncleanKey, path), path, data)
		}
		correction := rp.describeConfigCorrection(topic, blankKeys)
		description = fmt.Sprintf("%s, and set %s=false there", correction, uncleanKey)
	}

	// The simulated znode omits the blank keys, because there the default is as good as any valid value.
	simulated := rp.encodeChangedConfig(topic, blankKeys, overrides)
	shown := rp.settingsWithPlaceholders(topic, blankKeys, overrides)
	return rp.writeZnodeTemplate(description, path, shown, simulated).withCaveat(
		fmt.Sprintf("replace %s with the intended value, in single quotes", blankValue),
		"do not remove a setting, or brokers will use their default on the next start and may delete or reject records",
	)
}

// correctionRisksUncleanElection reports whether the topic has offline partitions, and may allow
// unclean election once its configs are valid again.
func (rp *remedyPlanner) correctionRisksUncleanElection(topic string, invalidKeys []string) bool {
	t := rp.view.Topic(topic)
	if t == nil || t.PartitionCounts[model.OfflinePartition] == 0 {
		return false
	}
	return rp.mayAllowUncleanElection(topic) || slices.Contains(invalidKeys, model.UncleanSetting)
}

// settingsWithPlaceholders returns the contents of a topic's config znode with the overrides applied,
// and with a placeholder for the operator to fill in as the value of each of the given keys.
func (rp *remedyPlanner) settingsWithPlaceholders(topic string, keys []string, overrides map[string]string) string {
	// The placeholder is the constant gap, a NUL byte that is later printed as blankValue. The JSON
	// encoder would escape it, so encode empty values first, and replace them afterwards.
	overrides = maps.Clone(overrides)
	for _, key := range keys {
		overrides[key] = ""
	}
	data := rp.encodeChangedConfig(topic, nil, overrides)

	for _, key := range keys {
		empty := fmt.Appendf(nil, `"%s":""`, key)
		placeholder := fmt.Appendf(nil, `"%s":"%s"`, key, gap)
		data = bytes.Replace(data, empty, placeholder, 1)
	}
	return string(data)
}

// enableTopicDeletionFlag returns a plan that enables topic deletion in LinkedIn's Kafka, which has a znode for that.
func (rp *remedyPlanner) enableTopicDeletionFlag() Plan {
	return rp.writeZnode("write true to "+znode.TopicDeletionFlagPath, znode.TopicDeletionFlagPath, []byte("true"))
}
