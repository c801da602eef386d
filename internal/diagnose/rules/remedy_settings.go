package rules

import (
	"fmt"
	"slices"
	"strings"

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
	topicExists := rp.lookupZnode(znode.TopicPath(f.Topic)).Exists || slices.Contains(rp.topicsOnlyOnBrokers(), f.Topic)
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
	invalidKeys := unparsableConfigKeys(rp.topicSettings(topic))

	// If no single value is at fault, the operator has to rewrite the whole znode.
	if len(invalidKeys) == 0 {
		path := znode.TopicConfigPath(topic)
		return rp.writeZnode(fmt.Sprintf("write the configuration to %s again", path), path, nil /* left blank */)
	}
	return rp.correctSettings(topic, invalidKeys)
}

// unparsableConfigKeys returns the sorted keys of the configs on which the controller fails. It parses
// a topic's configs to see whether unclean election is allowed, so each goes through that code on its own.
func unparsableConfigKeys(configs map[string]string) (keys []string) {
	for _, key := range sortedKeys(configs) {
		data := znode.EncodeConfig(map[string]string{key: configs[key]})
		if _, err := engine.UncleanAllowed(nil /* broker configs */, model.Znode{Data: data}); err != nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// A configCorrection is an edit of a topic's config znode.
type configCorrection struct {
	topic           string
	blankKeys       []string // the configs whose values the operator fills in
	disablesUnclean bool     // the edit also sets unclean.leader.election.enable=false
}

// fixedValues returns the configs whose values the correction itself chooses.
func (c configCorrection) fixedValues() map[string]string {
	if c.disablesUnclean {
		return map[string]string{model.UncleanSetting: "false"}
	}
	return map[string]string{}
}

// correctSettings returns a plan that corrects a topic's invalid configs, such as "correct retention.ms
// in /config/topics/orders". It edits the znode directly, because a broker would fail on the invalid values.
func (rp *remedyPlanner) correctSettings(topic string, invalidKeys []string) Plan {
	correction := rp.chooseConfigCorrection(topic, invalidKeys)
	path := znode.TopicConfigPath(topic)

	// The blank keys are left out of data. It is good enough for a simulation, where the default does as
	// well as any valid value.
	data := rp.encodeChangedConfig(topic, correction.blankKeys, correction.fixedValues())

	onlyDisablesUnclean := correction.disablesUnclean && len(correction.blankKeys) == 0
	if onlyDisablesUnclean {
		return rp.writeZnode(fmt.Sprintf("set %s=false in %s", model.UncleanSetting, path), path, data)
	}

	description := rp.describeConfigCorrection(topic, correction.blankKeys)
	if correction.disablesUnclean {
		description = fmt.Sprintf("%s, and set %s=false there", description, model.UncleanSetting)
	}
	return rp.writeZnodeTemplate(description, path, rp.configTemplateOf(correction), data).withCaveat(
		fmt.Sprintf("replace %s with the intended value, in single quotes", valuePlaceholder),
		"do not remove a setting, or brokers will use their default on the next start and may delete or reject records",
	)
}

// chooseConfigCorrection leaves the invalid configs for the operator to fill in, but disables unclean
// election if the correction could otherwise set one off.
func (rp *remedyPlanner) chooseConfigCorrection(topic string, invalidKeys []string) configCorrection {
	if !rp.correctionRisksUncleanElection(topic, invalidKeys) {
		return configCorrection{topic: topic, blankKeys: invalidKeys}
	}
	isUncleanKey := func(key string) bool { return key == model.UncleanSetting }
	otherKeys := slices.DeleteFunc(slices.Clone(invalidKeys), isUncleanKey)
	return configCorrection{topic: topic, blankKeys: otherKeys, disablesUnclean: true}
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

// configTemplateOf returns the contents of the corrected znode, with a placeholder as the value of each blank key.
func (rp *remedyPlanner) configTemplateOf(correction configCorrection) string {
	// In a command, embeddedPlaceholder marks where to print the placeholder. The JSON encoder would escape
	// its NUL byte, so encode empty values first, and insert it afterwards.
	values := correction.fixedValues()
	for _, key := range correction.blankKeys {
		values[key] = ""
	}
	template := string(rp.encodeChangedConfig(correction.topic, nil /* removedKeys */, values))

	for _, key := range correction.blankKeys {
		empty := fmt.Sprintf(`"%s":""`, key)
		marked := fmt.Sprintf(`"%s":"%s"`, key, embeddedPlaceholder)
		template = strings.Replace(template, empty, marked, 1)
	}
	return template
}
