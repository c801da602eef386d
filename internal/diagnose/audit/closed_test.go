package audit

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// everySubject has the replicas and the leadership, too.
func everySubject(s *state.Cluster) []model.Subject {
	list := subjects(s)
	for _, x := range subjects(s) {
		if x.Kind == model.PartitionSubject {
			for _, id := range s.View().Assignment(model.TP(x.Topic, x.Partition)).Replicas {
				list = append(list, model.Subject{Kind: model.ReplicaSubject, Topic: x.Topic, Partition: x.Partition, Broker: id})
			}
		}
	}
	return append(list, model.Subject{Kind: model.LeadershipSubject})
}
