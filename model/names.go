package model

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// A TopicPartition identifies one partition of a topic.
type TopicPartition struct {
	Topic     string
	Partition int32
}

// TP is shorthand for TopicPartition{topic, partition}.
func TP(topic string, partition int32) TopicPartition {
	return TopicPartition{Topic: topic, Partition: partition}
}

// String returns the partition's name as Kafka prints it, such as "orders-0".
func (tp TopicPartition) String() string {
	return tp.Topic + "-" + strconv.Itoa(int(tp.Partition))
}

// Compare returns -1, 0 or +1, ordering by topic and then by partition number.
func (tp TopicPartition) Compare(o TopicPartition) int {
	if c := strings.Compare(tp.Topic, o.Topic); c != 0 {
		return c
	}
	return cmp.Compare(tp.Partition, o.Partition)
}

// ParseTopicPartition parses a partition name such as "orders-0" or "orders:0". The topic may
// contain dashes, because the number is taken from after the last separator.
func ParseTopicPartition(s string) (TopicPartition, error) {
	separator := strings.LastIndexAny(s, "-:")
	// In "orders:-1", the colon is the separator and the dash is a minus sign.
	if separator > 0 && s[separator-1] == ':' {
		separator--
	}
	if separator <= 0 {
		return TopicPartition{}, fmt.Errorf("%q is not a partition: write it like orders-0", s)
	}

	topic := s[:separator]
	number := s[separator+1:]
	partition, err := strconv.ParseInt(number, 10, 32)
	if err != nil || partition < 0 || strings.HasPrefix(number, "+") {
		return TopicPartition{}, fmt.Errorf("%q is not a partition: %q is not a number", s, number)
	}
	return TP(topic, int32(partition)), nil
}

// A Replica identifies a partition's replica on one broker.
// Kafka: PartitionAndReplica.
type Replica struct {
	TopicPartition
	Broker int32
}

// String returns the replica as topic-partition@broker, such as "orders-0@1".
func (r Replica) String() string {
	return r.TopicPartition.String() + "@" + strconv.Itoa(int(r.Broker))
}

// Compare returns -1, 0 or +1, ordering by topic, then partition number, then broker ID.
func (r Replica) Compare(o Replica) int {
	if c := r.TopicPartition.Compare(o.TopicPartition); c != 0 {
		return c
	}
	return cmp.Compare(r.Broker, o.Broker)
}
