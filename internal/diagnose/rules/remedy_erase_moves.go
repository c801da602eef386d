package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// This file builds the plans that end running reassignments ("moves") by editing znodes, for the cases in
// which Kafka can't cancel them.

// abandonMoves returns a plan that abandons all running reassignments. Before Kafka 2.4, this is
// the only way to stop one.
func (rp *remedyPlanner) abandonMoves() Plan {
	return sequence(rp.deleteZnodes(znode.ReassignPartitionsPath), moveController()).
		withLowerRank().
		withCaveat("Kafka before 2.4 cannot cancel a reassignment, so this abandons all of them. " +
			"Their partitions will keep both the old and new replicas")
}

// eraseMove returns a plan that edits the topic's znode so that the next controller won't know
// that tp was being reassigned.
func (rp *remedyPlanner) eraseMove(tp model.TopicPartition) Plan {
	isOnlyMoveInTopic := rp.view.Topic(tp.Topic).Reassigning == 1
	if isOnlyMoveInTopic {
		return rp.eraseMovesOfTopic(tp.Topic)
	}

	description := fmt.Sprintf("remove adding_replicas and removing_replicas for partition %d from %s",
		tp.Partition, znode.TopicPath(tp.Topic))
	return rp.eraseChosenMoves(description, tp.Topic, func(partition int32) bool { return partition == tp.Partition })
}

// eraseMovesOfTopic is like eraseMove, but for all of topic's partitions.
func (rp *remedyPlanner) eraseMovesOfTopic(topic string) Plan {
	description := "remove adding_replicas and removing_replicas from " + znode.TopicPath(topic)
	return rp.eraseChosenMoves(description, topic, func(int32) bool { return true })
}

// eraseChosenMoves returns a plan that removes the reassignments of the chosen partitions from topic's znode.
func (rp *remedyPlanner) eraseChosenMoves(description, topic string, chosen func(partition int32) bool) Plan {
	return rp.rewriteAssignment(description, topic, func(partition int32, a *model.ReplicaAssignment) {
		if chosen(partition) {
			a.Adding = nil
			a.Removing = nil
		}
	})
}
