package model

import (
	"fmt"
	"strings"
)

// MostPartitions is more than fits into a topic znode with ZooKeeper's default limit.
const MostPartitions = 100_000

// MaxTopicNameLength is the longest name that Kafka allows.
const MaxTopicNameLength = 249

// Kafka's own topics in ZooKeeper mode.
const (
	GroupMetadataTopic    = "__consumer_offsets"
	TransactionStateTopic = "__transaction_state"
)

// IsInternalTopic tells whether the topic is Kafka's own. Kafka: Topic.isInternal.
func IsInternalTopic(topic string) bool {
	return topic == GroupMetadataTopic || topic == TransactionStateTopic
}

// ValidateTopicName says why Kafka would refuse a topic with that name; nil if it would
// not. A topic that was created by hand may have another name. Kafka: Topic.validate.
func ValidateTopicName(topic string) error {
	switch {
	case topic == "":
		return fmt.Errorf("topic name is empty")
	case topic == "." || topic == "..":
		return fmt.Errorf("topic name cannot be %q", topic)
	case len(topic) > MaxTopicNameLength:
		return fmt.Errorf("topic name %q has %d characters; at most %d are allowed", shorten(topic), len(topic), MaxTopicNameLength)
	}
	for _, r := range topic {
		if !legalTopicRune(r) {
			return fmt.Errorf("topic name %q has the character %q; only ASCII letters, digits, '.', '_' and '-' are allowed", shorten(topic), r)
		}
	}
	return nil
}

func legalTopicRune(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '_' || r == '-'
}

// TopicNamesCollide tells whether two names are equal if '.' and '_' count as the same.
// The topics' metrics would then have the same name, so Kafka refuses the second topic.
// Kafka: Topic.hasCollision.
func TopicNamesCollide(a, b string) bool { return TopicMetricName(a) == TopicMetricName(b) }

// TopicMetricName is the topic's name in metrics, where '.' becomes '_'.
func TopicMetricName(topic string) string { return strings.ReplaceAll(topic, ".", "_") }

// TopicNameMayCollide tells whether the name has a '.' or a '_'. Kafka warns of that.
// Kafka: Topic.hasCollisionChars.
func TopicNameMayCollide(topic string) bool { return strings.ContainsAny(topic, "._") }
