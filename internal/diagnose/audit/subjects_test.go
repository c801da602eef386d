package audit

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file lists the subjects that kstate why can be asked about, for tests that ask about each one.

// mainSubjects returns what kstate why can be asked about, except for replicas and the leadership.
func mainSubjects(c *state.Cluster) []model.Subject {
	list := []model.Subject{{Kind: model.ControllerSubject}}
	for topic := range c.Topics() {
		list = append(list, model.Subject{Kind: model.TopicSubject, Topic: topic.Name})
	}
	for topic := range c.View().Topics() {
		for n := range topic.Partitions() {
			list = append(list, model.Subject{Kind: model.PartitionSubject, Topic: topic.Name, Partition: n})
		}
	}
	for _, broker := range c.Brokers() {
		list = append(list, model.Subject{Kind: model.BrokerSubject, Broker: broker.ID})
	}
	return list
}

// allSubjects is like mainSubjects but includes the replicas and the leadership.
func allSubjects(c *state.Cluster) []model.Subject {
	list := mainSubjects(c)
	for topic := range c.View().Topics() {
		for n, partition := range topic.Partitions() {
			for _, id := range partition.Assignment.Replicas {
				list = append(list, model.Subject{Kind: model.ReplicaSubject, Topic: topic.Name, Partition: n, Broker: id})
			}
		}
	}
	return append(list, model.Subject{Kind: model.LeadershipSubject})
}
