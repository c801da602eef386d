package model

import (
	"fmt"
	"strings"

	"kstate/internal/util/text"
)

// MostPartitions is the maximum number of partitions that the controller will assign to brokers in one
// request. A topic znode with this many partitions would already exceed ZooKeeper's default size limit.
const MostPartitions = 100_000

// MaxTopicNameLength is the maximum length that Kafka allows for a topic name.
const MaxTopicNameLength = 249

// Names of Kafka's internal topics in ZooKeeper mode.
const (
	GroupMetadataTopic    = "__consumer_offsets"
	TransactionStateTopic = "__transaction_state"
)

// IsInternalTopic reports whether topic is one of Kafka's internal topics.
// Kafka: Topic.isInternal.
func IsInternalTopic(topic string) bool {
	return topic == GroupMetadataTopic || topic == TransactionStateTopic
}

// ValidateTopicName returns an error explaining why Kafka would reject the topic name, or nil if it
// is valid. A topic created directly in ZooKeeper can still have an invalid name.
// Kafka: Topic.validate.
func ValidateTopicName(topic string) error {
	switch {
	case topic == "":
		return fmt.Errorf("topic name is empty")
	case topic == "." || topic == "..":
		return fmt.Errorf("topic name cannot be %q", topic)
	case len(topic) > MaxTopicNameLength:
		return fmt.Errorf("topic name %q has %d characters; at most %d are allowed",
			text.ShortenForError(topic), len(topic), MaxTopicNameLength)
	}

	for _, r := range topic {
		if !isLegalInTopicName(r) {
			return fmt.Errorf("topic name %q has the character %q; only ASCII letters, digits, '.', '_' and '-' are allowed",
				text.ShortenForError(topic), r)
		}
	}
	return nil
}

func isLegalInTopicName(r rune) bool {
	isLetter := (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z')
	isDigit := r >= '0' && r <= '9'
	return isLetter || isDigit || r == '.' || r == '_' || r == '-'
}

// TopicNamesCollide reports whether a and b are equal when '.' and '_' are treated as the same character. The
// two topics would have the same metric names, so Kafka refuses to create the second one.
// Kafka: Topic.hasCollision.
func TopicNamesCollide(a, b string) bool { return TopicMetricName(a) == TopicMetricName(b) }

// TopicMetricName returns the topic's name as it appears in metrics, with each '.' replaced by '_'.
func TopicMetricName(topic string) string { return strings.ReplaceAll(topic, ".", "_") }

// TopicNameMayCollide reports whether topic contains '.' or '_'. Kafka warns about such names
// because they can collide in metrics.
// Kafka: Topic.hasCollisionChars.
func TopicNameMayCollide(topic string) bool { return strings.ContainsAny(topic, "._") }
