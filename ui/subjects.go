package ui

import (
	"strings"

	"kstate/model"
)

func topicSubject(name string) model.Subject {
	return model.Subject{Kind: model.TopicSubject, Topic: name}
}

func brokerSubject(id int32) model.Subject {
	return model.Subject{Kind: model.BrokerSubject, Broker: id}
}

// hasPartition tells that a subject is a partition, or one of its replicas.
func hasPartition(s model.Subject) bool {
	return s.Kind == model.PartitionSubject || s.Kind == model.ReplicaSubject
}

// brokerIn is the broker that a subject is, or is on; else model.NoBroker.
func brokerIn(s model.Subject) int32 {
	if s.Kind == model.BrokerSubject || s.Kind == model.ReplicaSubject {
		return s.Broker
	}
	return model.NoBroker
}

// subjectName is the name of a subject on the screen.
func subjectName(s model.Subject) string {
	return strings.TrimSuffix(s.Kind.String()+" "+s.Name(), " ")
}
