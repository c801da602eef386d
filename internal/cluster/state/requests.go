package state

import (
	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// ToElect returns the partitions in tps that need a preferred or unclean election, each with its
// predicted result. The second result lists the partitions without a usable state znode, which the
// caller must leave out of the election request. A single such partition would keep the controller
// from electing any leaders. It would also keep other controllers from starting while the request
// remained in /admin. Kafka: KafkaController.processReplicaLeaderElection,
// fetchPendingPreferredReplicaElections.
func ToElect(
	v *model.View, strategy model.Strategy, tps []model.TopicPartition,
) (needed []model.PreviewResult, stateless []model.TopicPartition) {
	var usable []model.TopicPartition
	for _, tp := range tps {
		switch {
		case v.IsQueued(tp.Topic):
			// The controller elects no leaders for a topic that is being deleted.
		case v.Leadership(tp) == nil || len(v.Assignment(tp).Replicas) == 0:
			stateless = append(stateless, tp)
		default:
			usable = append(usable, tp)
		}
	}

	// Neither a preferred nor a forced unclean election depends on unclean.leader.election.enable.
	uncleanAllowed := func(string) (bool, error) { return false, nil }
	for _, r := range engine.Preview(v, model.NoIBP, strategy, usable, uncleanAllowed) {
		if r.Error != model.ErrElectionNotNeeded {
			needed = append(needed, r)
		}
	}
	return needed, stateless
}

// RequestedTopics returns the set of topics named in the reassignment and preferred election
// requests under /admin.
func RequestedTopics(reassignments, elections model.Znode) map[string]bool {
	topics := map[string]bool{}

	toReassign, _ := znode.DecodeReassignPartitions(reassignments.Path, reassignments.Data)
	for i := range toReassign {
		topics[toReassign[i].Topic] = true
	}

	toElect, _ := znode.DecodePreferredReplicaElection(elections.Path, elections.Data)
	for _, tp := range toElect {
		topics[tp.Topic] = true
	}
	return topics
}
