package state

import (
	"kstate/engine"
	"kstate/model"
)

// ToElect chooses the partitions for a request for a preferred or an unclean election, each with
// what will come of it. A partition without a usable state znode must not be in a request: the
// controller then elects nobody, and while the request is in /admin, no other controller starts.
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

// RequestedTopics are the topics that the two requests in /admin name: the one that moves
// partitions, and the one that elects their leaders.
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
