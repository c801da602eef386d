package words

import (
	"strings"

	"kstate/model"
)

func TopicSubject(name string) model.Subject {
	return model.Subject{Kind: model.TopicSubject, Topic: name}
}

func BrokerSubject(id int32) model.Subject {
	return model.Subject{Kind: model.BrokerSubject, Broker: id}
}

// HasPartition tells that a subject is a partition, or one of its replicas.
func HasPartition(s model.Subject) bool {
	return s.Kind == model.PartitionSubject || s.Kind == model.ReplicaSubject
}

// BrokerIn is the broker that a subject is, or is on; else model.NoBroker.
func BrokerIn(s model.Subject) int32 {
	if s.Kind == model.BrokerSubject || s.Kind == model.ReplicaSubject {
		return s.Broker
	}
	return model.NoBroker
}

// SubjectName is the name of a subject on the screen.
func SubjectName(s model.Subject) string {
	return strings.TrimSuffix(s.Kind.String()+" "+s.Name(), " ")
}
