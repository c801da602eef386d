package model

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// A SubjectKind is the kind of entity that a Subject refers to.
type SubjectKind uint8

const (
	NoSubject SubjectKind = iota
	TopicSubject
	PartitionSubject
	ReplicaSubject
	BrokerSubject
	LeadershipSubject // the distribution of leaders across brokers
	ControllerSubject
)

// A Subject identifies something that can be inspected or explained: a topic, partition, replica or
// broker, the controller, or the leader distribution. Kind determines which other fields are set.
type Subject struct {
	Kind      SubjectKind
	Topic     string // for a topic, partition or replica
	Partition int32  // for a partition or replica
	Broker    int32  // for a replica or broker
}

var subjectKindNames = [...]string{
	TopicSubject:      "topic",
	PartitionSubject:  "partition",
	ReplicaSubject:    "replica",
	BrokerSubject:     "broker",
	LeadershipSubject: "leadership",
	ControllerSubject: "controller",
}

// String returns the kind's command-line name, such as "topic".
func (k SubjectKind) String() string { return subjectKindNames[k] }

// Name returns the subject's name, such as "orders" for a topic, "orders-0" for a partition,
// "orders-0@3" for a replica or "3" for a broker. It returns "" for other kinds.
func (s Subject) Name() string {
	tp := TP(s.Topic, s.Partition)
	switch s.Kind {
	case TopicSubject:
		return s.Topic
	case PartitionSubject:
		return tp.String()
	case ReplicaSubject:
		return Replica{TopicPartition: tp, Broker: s.Broker}.String()
	case BrokerSubject:
		return strconv.Itoa(int(s.Broker))
	}
	return ""
}

// PartitionAsSubject returns the Subject that refers to tp.
func PartitionAsSubject(tp TopicPartition) Subject {
	return Subject{Kind: PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}
}

// ParseSubject parses the name of a subject of the given kind, in the format returned by
// Subject.Name. The name is ignored for LeadershipSubject and ControllerSubject.
func ParseSubject(kind SubjectKind, name string) (Subject, error) {
	switch kind {
	case TopicSubject:
		if name == "" {
			return Subject{Kind: kind}, errors.New("a topic needs a name")
		}
		return Subject{Kind: kind, Topic: name}, nil
	case PartitionSubject:
		tp, err := ParseTopicPartition(name)
		return PartitionAsSubject(tp), err
	case ReplicaSubject:
		return parseReplicaSubject(name)
	case BrokerSubject:
		broker, err := parseBrokerID(name)
		return Subject{Kind: kind, Broker: broker}, err
	}
	return Subject{Kind: kind}, nil
}

// parseReplicaSubject parses a name such as "orders-0@3", which is a partition followed by a broker ID.
func parseReplicaSubject(name string) (Subject, error) {
	separator := strings.LastIndexByte(name, '@')
	if separator < 0 {
		return Subject{Kind: ReplicaSubject}, fmt.Errorf("%q is not a replica: write it like orders-0@3", name)
	}

	s, err := ParseSubject(PartitionSubject, name[:separator])
	if err != nil {
		return s, err
	}
	s.Kind = ReplicaSubject
	s.Broker, err = parseBrokerID(name[separator+1:])
	return s, err
}

// parseBrokerID parses a broker ID, which must not be negative.
func parseBrokerID(text string) (int32, error) {
	id, err := strconv.ParseInt(text, 10, 32)
	if err != nil || id < 0 {
		return 0, fmt.Errorf("%q is not a broker id", text)
	}
	return int32(id), nil
}
