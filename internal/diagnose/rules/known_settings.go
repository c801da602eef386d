package rules

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/model/znode"
)

// This file answers questions about settings (Kafka's "configs") that are stored in ZooKeeper: a topic's
// overrides in /config/topics/<topic>, and the znode that disables topic deletion.

// decodedTopicSettings is the cache of topicSettings. It holds one topic's config znode, raw and decoded.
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
	znodeData := c.configLookup.Own(topic)
	if !bytes.Equal(znodeData, last.data) {
		last.data = znodeData
		// The ConfigUnparsable rule reports any error, so neither the error nor a path for it is needed here.
		last.values, _ = znode.DecodeConfig("", znodeData)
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

// fatalSettings lists a topic's invalid configs that may prevent brokers from starting. Running
// brokers are unaffected, so the problem goes unnoticed until the next restart.
type fatalSettings struct {
	problems  []engine.TopicConfigProblem
	certainty engine.Certainty // how certain it is that they prevent a start
}

// fatalSettingsOf returns those of a topic's invalid configs that are the most likely to prevent brokers
// from starting. The caller must check the certainty, which may be engine.CertainlyNot.
func (c *knownCluster) fatalSettingsOf(topic string) fatalSettings {
	settings := c.topicSettings(topic)
	if len(settings) == 0 {
		return fatalSettings{}
	}

	problems := engine.TopicConfigProblems(settings, c.brokerTraits())
	certainty := engine.CertainlyNot
	for _, p := range problems {
		certainty = max(certainty, p.StopsBrokers)
	}

	isLessCertain := func(p engine.TopicConfigProblem) bool { return p.StopsBrokers < certainty }
	return fatalSettings{problems: slices.DeleteFunc(problems, isLessCertain), certainty: certainty}
}

// configNames returns the names of the invalid configs.
func (f fatalSettings) configNames() (names []string) {
	for _, p := range f.problems {
		names = append(names, p.Setting)
	}
	return names
}

// firstProblem says what is wrong with the first of the settings. There must be at least one.
func (f fatalSettings) firstProblem() string { return f.problems[0].Text }

// describeConfigCorrection returns an instruction such as
// "correct retention.ms and segment.ms in /config/topics/orders".
func (c *knownCluster) describeConfigCorrection(topic string, invalidKeys []string) string {
	return fmt.Sprintf("correct %s in %s", strings.Join(invalidKeys, " and "), znode.TopicConfigPath(topic))
}

// isDeletionDisabledByFlag reports whether topic deletion is disabled by /topic_deletion_flag, a feature of
// LinkedIn's Kafka fork. kstate's own controller ignores this znode.
func (c *knownCluster) isDeletionDisabledByFlag() bool {
	enabled, decidedBy := c.znodes.DeletionSwitch()
	return !enabled && decidedBy == znode.TopicDeletionFlagPath
}
