package words

import (
	"strings"

	"kstate/model"
)

// TopicSubject returns the Subject that identifies a topic.
func TopicSubject(name string) model.Subject {
	return model.Subject{Kind: model.TopicSubject, Topic: name}
}

// BrokerSubject returns the Subject that identifies a broker.
func BrokerSubject(id int32) model.Subject {
	return model.Subject{Kind: model.BrokerSubject, Broker: id}
}

// HasPartition reports whether s is a partition or a replica.
func HasPartition(s model.Subject) bool {
	return s.Kind == model.PartitionSubject || s.Kind == model.ReplicaSubject
}

// BrokerIn returns the broker ID of a broker or replica subject, or model.NoBroker for any other kind.
func BrokerIn(s model.Subject) int32 {
	if s.Kind == model.BrokerSubject || s.Kind == model.ReplicaSubject {
		return s.Broker
	}
	return model.NoBroker
}

// SubjectName returns a subject's display name, such as "topic orders". A subject that has no
// name of its own is described by its kind alone.
func SubjectName(s model.Subject) string {
	return strings.TrimSuffix(s.Kind.String()+" "+s.Name(), " ")
}
