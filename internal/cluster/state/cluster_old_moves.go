package state

import (
	"maps"

	"kstate/model"
	"kstate/model/znode"
)

// Before Kafka 2.4, a topic's znode doesn't record which replicas a reassignment is adding and
// removing. It lists the old and the new replicas together, and the target stays in
// /admin/reassign_partitions until the reassignment is done. This file combines the two znodes, so
// that a Cluster shows such a reassignment as later releases would have written it.
// Kafka 2.3: KafkaController.onPartitionReassignment.

// applyMoveRequest applies a change to /admin/reassign_partitions. It does nothing if the cluster
// is known to run Kafka 2.4 or later.
func (s *Cluster) applyMoveRequest(z *model.Znode) {
	if s.releases.Has(model.IBP_2_4_IV0) {
		return
	}

	previousTargets := s.moveTargets
	s.moveTargets = map[model.TopicPartition][]int32{}
	if !z.Missing {
		moves, _ := znode.DecodeReassignPartitions(z.Path, z.Data)
		for i := range moves {
			s.moveTargets[moves[i].TopicPartition] = moves[i].Replicas
		}
	}

	// Update the partitions that are in either the previous request or the new one.
	affected := maps.Clone(s.moveTargets)
	maps.Copy(affected, previousTargets)
	for tp := range affected {
		if p := s.cluster.Partition(tp); p != nil && p.Assignment != nil {
			s.markOldMove(tp)
			s.updateDeletionEligibility(s.findTopic(tp.Topic))
		}
	}
}

// markOldMove infers which of tp's replicas are being added and removed by a reassignment on a
// release before Kafka 2.4. Those releases don't record the original assignment. A target replica
// is therefore treated as newly added only while it is out of sync.
func (s *Cluster) markOldMove(tp model.TopicPartition) {
	if !s.findTopic(tp.Topic).oldFormat {
		return
	}

	p := s.cluster.Partition(tp)
	assignment := model.ReplicaAssignment{Replicas: p.Assignment.Replicas}

	// The reassignment has started once the controller has assigned all of the target replicas.
	target := s.moveTargets[tp]
	hasStarted := len(target) > 0 && len(model.Without(target, assignment.Replicas)) == 0
	if hasStarted {
		assignment.Removing = model.Without(assignment.Replicas, target)
		if p.Leadership != nil {
			assignment.Adding = model.Without(target, p.Leadership.ISR)
		}
	}

	if !assignment.Equal(*p.Assignment) {
		s.cluster.UpdateAssignment(tp, assignment)
		s.cluster.SetReassigning(tp, assignment.IsBeingReassigned())
	}
}

// isOldFormat reports whether a topic's znode uses the pre-2.4 format, which can't represent a reassignment.
func isOldFormat(t *znode.TopicAssignment) bool {
	for i := range t.Partitions {
		if t.Partitions[i].IsBeingReassigned() {
			return false
		}
	}
	return t.Version <= 1
}

// Predates24 reports whether the controller is known to be older than Kafka 2.4. The evidence is
// either its release or an old-style reassignment in progress. Such a controller doesn't accept
// requests to cancel a reassignment or to run an unclean election.
func (s *Cluster) Predates24() bool {
	for tp := range s.moveTargets {
		if s.cluster.IsBeingReassigned(tp) && s.findTopic(tp.Topic).oldFormat {
			return true
		}
	}
	return s.releases.Lacks(model.IBP_2_4_IV0)
}

// NoCancelBefore24 tells the operator what to do instead of cancelling a reassignment.
const NoCancelBefore24 = "Kafka before 2.4 cannot cancel a move. To abandon all moves, delete " +
	znode.ReassignPartitionsPath +
	", then move the controller to another broker; the partitions will keep both their old and new replicas"
