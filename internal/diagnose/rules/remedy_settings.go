package rules

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/model"
)

// Only the operator knows what an invalid value of a topic's setting should have been. Removing it is no way out: a
// running broker keeps the last valid value, takes its default at the next start, and may then delete or refuse
// records long after the repair. Kafka: LogManager.fetchTopicConfigOverrides.

// correctSettings returns a plan that corrects a topic's invalid configs. It edits the znode directly,
// because a broker would fail on the invalid values. If the topic has offline partitions, the plan may also
// disable unclean election, because correcting the values could otherwise trigger one.
func (adv *adviser) correctSettings(topic string, broken []string) Plan {
	path, words, fixed := model.TopicConfigPath(topic), adv.correctionOf(topic, broken), map[string]string{}
	if t := adv.view.Topic(topic); t != nil && t.PartitionCounts[model.OfflinePartition] > 0 && (adv.mayBeUnclean(topic) || slices.Contains(broken, model.UncleanSetting)) {
		fixed[model.UncleanSetting] = "false"
		broken = slices.DeleteFunc(slices.Clone(broken), func(key string) bool { return key == model.UncleanSetting })
		if len(broken) == 0 {
			return adv.write("set "+model.UncleanSetting+"=false in "+path, path, adv.changedSettings(topic, nil, fixed))
		}
		words = adv.correctionOf(topic, broken) + ", and set " + model.UncleanSetting + "=false there"
	}
	standIn := adv.changedSettings(topic, broken, fixed) // to a copy, any valid value is as good as the default
	return adv.writeWithGaps(words, path, adv.settingsWithGaps(topic, broken, fixed), standIn).
		noting("replace " + blankValue + " with the intended value, in single quotes").
		noting("do not remove a setting, or brokers will use their default on the next start and may delete or reject records")
}

// settingsWithGaps is like changedSettings but sets each of the given keys to a placeholder for the
// operator to fill in.
func (adv *adviser) settingsWithGaps(topic string, keys []string, set map[string]string) string {
	set = maps.Clone(set)
	for _, key := range keys {
		set[key] = ""
	}
	data := adv.changedSettings(topic, nil, set)
	for _, key := range keys {
		data = bytes.Replace(data, fmt.Appendf(nil, `"%s":""`, key), fmt.Appendf(nil, `"%s":"%s"`, key, gap), 1)
	}
	return string(data)
}

func (adv *adviser) removeFatalSettings(f *model.Finding) Plan {
	if !adv.lookup(model.TopicPath(f.Topic)).Exists && !slices.Contains(adv.missingTopics(), f.Topic) {
		return adv.remove(f.Path)
	}
	names := adv.fatalSettings(f.Topic).names()
	plan := adv.correctSettings(f.Topic, names)
	if slices.Contains(names, "remote.storage.enable") { // records in the remote tier would be out of reach
		return plan.when("if " + f.Topic + " has never used tiered storage (otherwise enable tiered storage again)")
	}
	return plan
}

// correctInvalidSettings returns a plan that corrects the topic configs that the controller fails to parse.
func (adv *adviser) correctInvalidSettings(topic string) Plan {
	path, settings := model.TopicConfigPath(topic), adv.topicSettings(topic)
	invalid := slices.DeleteFunc(sorted(settings), func(key string) bool {
		_, err := engine.UncleanAllowed(nil, model.Znode{Data: model.EncodeConfig(map[string]string{key: settings[key]})})
		return err == nil
	})
	if len(invalid) == 0 {
		return adv.write("write the configuration to "+path+" again", path, nil)
	}
	return adv.correctSettings(topic, invalid)
}

func (adv *adviser) raiseFlag() Plan {
	return adv.write("write true to "+model.TopicDeletionFlagPath, model.TopicDeletionFlagPath, []byte("true"))
}
