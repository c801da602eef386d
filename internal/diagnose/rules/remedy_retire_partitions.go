package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// A retirement describes what the permanent removal of dead brokers does to their partitions. Each
// partition is repaired in one of two ways:
//
//   - If it has a replica on another broker, it is reassigned. It may need an unclean election first.
//   - If it has no other replica, or its topic is being deleted, no reassignment can move it. Its
//     assignment is edited in ZooKeeper instead.
type retirement struct {
	deadBrokers []int32 // the brokers to remove

	// The repairs. No partition is in both lists.
	toEdit             []model.TopicPartition
	toReassign         []model.TopicPartition
	alreadyReassigning bool // a partition in toReassign has a reassignment in progress

	// Their side effects.
	emptied       []model.TopicPartition // those in toEdit that will lose all their records
	truncated     []model.TopicPartition // those in toReassign that will lose their newest records
	fewerReplicas []model.TopicPartition // those that have more replicas than there are brokers left
	replaceable   []model.TopicPartition // those in toReassign whose data can be copied to another broker
}

// retirementOf groups the partitions that have a replica on any of the given brokers.
func (rp *remedyPlanner) retirementOf(dead []int32) *retirement {
	r := &retirement{deadBrokers: dead}
	brokersLeft := rp.brokersFitToLead()

	for t := range rp.view.Topics() {
		// An edit would let the topic's deletion finish, which nobody wants for an internal topic.
		isBeingDeleted := rp.view.IsQueued(t.Name)
		if isBeingDeleted && model.IsInternalTopic(t.Name) {
			continue
		}

		for n, p := range t.Partitions() {
			if !overlap(p.Assignment.Replicas, dead) {
				continue
			}

			tp := model.TP(t.Name, n)
			if isBeingDeleted {
				r.toEdit = append(r.toEdit, tp) // its records are unwanted, so there are no side effects
			} else {
				r.add(tp, p, rp.needsUnclean(tp), brokersLeft)
			}
		}
	}
	return r
}

// add records the repair and its side effects for a partition whose topic isn't being deleted.
func (r *retirement) add(tp model.TopicPartition, p *model.Partition, needsUnclean bool, brokersLeft []int32) {
	target := p.Assignment.Target()
	if len(target) > len(brokersLeft) {
		r.fewerReplicas = append(r.fewerReplicas, tp)
	}

	if isOnlyOn(p, r.deadBrokers) {
		r.toEdit = append(r.toEdit, tp)

		// A partition that has never had a leader has no records to lose.
		if p.Leadership != nil {
			r.emptied = append(r.emptied, tp)
		}
		return
	}

	r.toReassign = append(r.toReassign, tp)
	withoutReplica := model.Without(brokersLeft, p.Assignment.Replicas)
	if len(withoutReplica) > 0 && overlap(target, r.deadBrokers) {
		r.replaceable = append(r.replaceable, tp)
	}
	if needsUnclean {
		r.truncated = append(r.truncated, tp)
	}
	if p.Reassigning {
		r.alreadyReassigning = true
	}
}

// isOnlyOn reports whether all of p's replicas are on the given brokers.
func isOnlyOn(p *model.Partition, ids []int32) bool {
	for _, replica := range p.Assignment.Replicas {
		if !slices.Contains(ids, replica) {
			return false
		}
	}
	return true
}

// needingUncleanElection returns the sorted partitions that will have no live in-sync replica to elect.
func (r *retirement) needingUncleanElection() []model.TopicPartition {
	partitions := slices.Concat(r.emptied, r.truncated)
	slices.SortFunc(partitions, model.TopicPartition.Compare)
	return partitions
}

// dataLossWarning returns a plan with no actions, only a warning about the emptied partitions. The plan
// is empty if there are none. Because this warning replaces the automatically generated ones, it also
// covers the truncated partitions.
func (r *retirement) dataLossWarning() Plan {
	if len(r.emptied) == 0 {
		return Plan{}
	}

	plan := Plan{mayLoseRecords: r.emptied}.withSideEffect(finding.LosesAll,
		fmt.Sprintf("all records in %s will be lost", NamePartitions(r.emptied)))
	if len(r.truncated) == 0 {
		return plan
	}
	return plan.withSideEffect(finding.LosesRecords,
		fmt.Sprintf("the newest records in %s will be lost", NamePartitions(r.truncated)))
}

// fewerReplicasWarning returns a plan with no actions, only a warning that the replication factor of
// the given partitions will drop. The plan is empty if there are no partitions.
func (rp *remedyPlanner) fewerReplicasWarning(partitions []model.TopicPartition) Plan {
	if len(partitions) == 0 {
		return Plan{}
	}
	brokersLeft := len(rp.brokersFitToLead())
	warning := fmt.Sprintf(
		"too few brokers remain, so the replication factor of %s will drop to %d unless you add a broker first",
		NamePartitions(partitions), brokersLeft)
	plan := Plan{}.withSideEffect(finding.HarmsWrites, warning)

	// Name the first topic that would fall below its min.insync.replicas.
	for _, tp := range partitions {
		minISR, _ := rp.minISR.Setting(tp.Topic, rp.view.Partition(tp).Leader())
		if minISR > brokersLeft {
			return plan.withSideEffect(finding.HarmsWrites, "that is below min.insync.replicas for "+tp.Topic)
		}
	}
	return plan
}
