package rules

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model/znode"
)

// This file answers questions about the settings that are stored in ZooKeeper, mainly the topics' configs.

// decodedTopicSettings holds the contents of a topic's config znode, both raw and decoded.
type decodedTopicSettings struct {
	topic  string
	data   []byte
	values map[string]string
}

// topicSettings returns a topic's config overrides. The caller must not modify the map. The last
// result is cached, because several rules request it in a row and consecutive topics usually have
// the same config.
func (c *knownCluster) topicSettings(topic string) map[string]string {
	last := &c.lastSettings
	if last.topic == topic {
		return last.values
	}

	last.topic = topic
	if data := c.settings.Own(topic); !bytes.Equal(data, last.data) {
		last.data = data
		last.values, _ = znode.DecodeConfig("", data) // the ConfigUnparsable rule reports any error
	}
	return last.values
}

// findOrphanedSettings returns the topics that have a config znode but don't exist.
func (c *knownCluster) findOrphanedSettings() (topics []string) {
	for topic := range c.znodes.SettingsWithoutTopic() {
		if c.isKnownToBeAbsent(znode.TopicPath(topic)) {
			topics = append(topics, topic)
		}
	}
	return topics
}

// fatalSettings describes a topic's invalid configs that may prevent brokers from starting. It
// holds only the configs most likely to do so, and how certain that outcome is. Running brokers are
// unaffected, so the problem goes unnoticed until the next restart.
type fatalSettings struct {
	problems  []engine.TopicConfigProblem
	certainty engine.Certainty
}

func (c *knownCluster) fatalSettings(topic string) fatalSettings {
	settings := c.topicSettings(topic)
	if len(settings) == 0 {
		return fatalSettings{}
	}

	problems := engine.TopicConfigProblems(settings, c.brokerTraits())
	var highest engine.Certainty
	for _, p := range problems {
		highest = max(highest, p.StopsBrokers)
	}

	problems = slices.DeleteFunc(problems, func(p engine.TopicConfigProblem) bool { return p.StopsBrokers < highest })
	return fatalSettings{problems: problems, certainty: highest}
}

// names returns the names of the invalid configs.
func (f fatalSettings) names() (names []string) {
	for _, p := range f.problems {
		names = append(names, p.Setting)
	}
	return names
}

// correctionOf returns an instruction to correct the given invalid configs of a topic.
func (c *knownCluster) correctionOf(topic string, invalidKeys []string) string {
	return fmt.Sprintf("correct %s in %s", strings.Join(invalidKeys, " and "), znode.TopicConfigPath(topic))
}

// deletionFlaggedOff reports whether topic deletion is disabled by /topic_deletion_flag, a feature of
// LinkedIn's Kafka fork. kstate's own controller ignores this znode.
func (c *knownCluster) deletionFlaggedOff() bool {
	enabled, switchName := c.znodes.DeletionSwitch()
	return !enabled && switchName == znode.TopicDeletionFlagPath
}
