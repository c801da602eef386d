package state

import (
	"kstate/engine"
	"kstate/model"
)

// ToElect returns the partitions in tps that need a preferred or unclean election, each with its
// predicted result. Partitions without a usable state znode are returned in stateless, and the
// caller must leave them out of the request. If the request included one, the controller would
// elect no leaders, and no other controller could start while the request was in /admin.
// Kafka: KafkaController.processReplicaLeaderElection, fetchPendingPreferredReplicaElections.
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
