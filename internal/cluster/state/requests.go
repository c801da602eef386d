package state

import (
	"kstate/engine"
	"kstate/model"
)

// ToElect returns the partitions in tps that need a preferred or unclean election, each with its
// predicted result. The second result lists the partitions without a usable state znode, which the
// caller must leave out of the election request. A single such partition would keep the controller
// from electing any leaders. It would also keep other controllers from starting while the request
// remained in /admin. Kafka: KafkaController.processReplicaLeaderElection,
// fetchPendingPreferredReplicaElections.
func ToElect(v *model.View, s model.Strategy, tps []model.TopicPartition) (needed []model.PreviewResult, stateless []model.TopicPartition) {
	var usable []model.TopicPartition
	for _, tp := range tps {
		switch {
		case v.IsQueued(tp.Topic):
		case v.Leadership(tp) == nil || len(v.Assignment(tp).Replicas) == 0:
			stateless = append(stateless, tp)
		default:
			usable = append(usable, tp)
		}
	}
	never := func(string) (bool, error) { return false, nil } // neither strategy asks
	for _, r := range engine.Preview(v, model.NoIBP, s, usable, never) {
		if r.Error != model.ErrElectionNotNeeded {
			needed = append(needed, r)
		}
	}
	return needed, stateless
}

// RequestedTopics returns the set of topics named in the reassignment and preferred election
// requests under /admin.
func RequestedTopics(moves, elections model.Znode) map[string]bool {
	out := map[string]bool{}
	moved, _ := model.DecodeReassignPartitions(moves.Path, moves.Data)
	for i := range moved {
		out[moved[i].Topic] = true
	}
	elected, _ := model.DecodePreferredReplicaElection(elections.Path, elections.Data)
	for _, tp := range elected {
		out[tp.Topic] = true
	}
	return out
}
