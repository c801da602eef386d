package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that keep a running reassignment (a "move") from reaching its target.
// They give it a new target, abandon it, or erase it from the topic's znode.

// replaceMove returns a plan that gives a new target to a reassignment whose target replicas are
// offline, or nil if that is impossible or pointless. The new target consists of the partition's
// healthy replicas. Other brokers are added only as needed for min.insync.replicas.
func (rp *remedyPlanner) replaceMove(tp model.TopicPartition, p *model.Partition) []Plan {
	target := rp.usableTarget(tp, p)

	isBeingDeleted := rp.view.IsQueued(tp.Topic)
	newReplicas := model.Without(target, p.Assignment.Origin())
	amountsToCancelling := len(newReplicas) == 0
	if rp.predatesKafka24() || isBeingDeleted || amountsToCancelling {
		return nil
	}

	minISR, _ := rp.minISR.Setting(tp.Topic, p.Leader())
	if needed := min(minISR, len(p.Assignment.Target())); len(target) < needed {
		target = rp.withSpareBrokers(target, needed)
	}

	words := fmt.Sprintf("change the reassignment of %s to target %s", tp, model.NameBrokers(target))
	return []Plan{rp.retarget(words, tp, target)}
}

// retarget returns a plan that replaces the target of tp's running reassignment, with words as its
// description. It adds warnings if the new target has too few replicas.
func (rp *remedyPlanner) retarget(words string, tp model.TopicPartition, target []int32) Plan {
	plan := rp.reassign(ReplaceMove, words, tp, target).withLowerRank()

	if intended := len(rp.view.Assignment(tp).Target()); len(target) < intended {
		warning := fmt.Sprintf("%s will then have only %d of its intended %d replicas", tp, len(target), intended)
		plan = plan.withSideEffect(finding.HarmsWrites, warning)
	}

	minISR, _ := rp.minISR.Setting(tp.Topic, rp.view.Partition(tp).Leader())
	if len(target) < minISR {
		const warning = "before Kafka 3.7, acks=all writes will be rejected until you add replicas"
		plan = plan.withSideEffect(finding.HarmsWrites, warning)
	}
	return plan
}

// usableTarget returns tp's healthy replicas, up to the size of its reassignment's target. It prefers
// the target's own members, and then in-sync replicas.
func (rp *remedyPlanner) usableTarget(tp model.TopicPartition, p *model.Partition) []int32 {
	const includeShuttingDown = false

	candidates := model.Distinct(slices.Concat(p.Assignment.Target(), p.ISR(), p.Assignment.Replicas))
	usable := slices.DeleteFunc(candidates, func(id int32) bool {
		return !rp.view.IsReplicaOnline(id, tp, includeShuttingDown) || rp.unfitToLead(id)
	})
	return usable[:min(len(usable), len(p.Assignment.Target()))]
}

// ifBrokersDoNotExist returns an alternative plan in case some of the given brokers don't exist and were
// named in reassignments by mistake. The plan reassigns the affected partitions to brokers that do
// exist. It returns nil if all the brokers are known to have run before.
func (rp *remedyPlanner) ifBrokersDoNotExist(ids []int32) *Plan {
	var mayNotExist []int32
	var affected []model.TopicPartition
	for _, id := range ids {
		// A broker may never have run if its only replicas are those that reassignments are adding.
		if partitions := rp.reassignmentsToUnusedBroker(id); partitions != nil {
			mayNotExist = append(mayNotExist, id)
			affected = append(affected, partitions...)
		}
	}
	if affected == nil {
		return nil
	}
	slices.SortFunc(affected, model.TopicPartition.Compare)
	affected = slices.Compact(affected)

	condition := text.Pluralf(len(mayNotExist),
		"if %s does not exist", "if %s do not exist", model.NameBrokers(mayNotExist))
	return new(rp.reassignToExistingBrokers(affected).withCondition(condition))
}

// reassignToExistingBrokers returns a plan that gives the partitions' reassignments new targets of the
// same size. It suggests a target for each partition only if there are few.
func (rp *remedyPlanner) reassignToExistingBrokers(partitions []model.TopicPartition) Plan {
	var steps []Plan

	// Before Kafka 2.4, a running reassignment can't be given a new target.
	if rp.predatesKafka24() {
		steps = append(steps, rp.abandonMoves())
	}

	if len(partitions) > ShortListLen {
		steps = append(steps,
			manualStep("reassign %s to brokers that exist (kstate reassign)", NamePartitions(partitions)))
		return sequence(steps...)
	}

	for _, tp := range partitions {
		p := rp.view.Partition(tp)
		target := rp.withSpareBrokers(rp.usableTarget(tp, p), len(p.Assignment.Target()))
		words := fmt.Sprintf("reassign %s to brokers that exist, such as %s", tp, model.JoinIDs(target))
		steps = append(steps, rp.retarget(words, tp, target))
	}
	return sequence(steps...)
}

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
		return rp.eraseAllMoves(tp.Topic)
	}

	words := fmt.Sprintf("remove adding_replicas and removing_replicas for partition %d from %s",
		tp.Partition, znode.TopicPath(tp.Topic))
	return rp.eraseChosenMoves(words, tp.Topic, func(partition int32) bool { return partition == tp.Partition })
}

// eraseAllMoves is like eraseMove, but for all of topic's partitions.
func (rp *remedyPlanner) eraseAllMoves(topic string) Plan {
	words := "remove adding_replicas and removing_replicas from " + znode.TopicPath(topic)
	return rp.eraseChosenMoves(words, topic, func(int32) bool { return true })
}

// eraseChosenMoves returns a plan, described by words, that removes the reassignments of the chosen
// partitions from topic's znode.
func (rp *remedyPlanner) eraseChosenMoves(words, topic string, chosen func(partition int32) bool) Plan {
	return rp.rewriteAssignment(words, topic, func(partition int32, a *model.ReplicaAssignment) {
		if chosen(partition) {
			a.Adding = nil
			a.Removing = nil
		}
	})
}

// withSpareBrokers returns replicas extended to length n with healthy live brokers, preferring those that
// host the fewest replicas. The result is shorter if there aren't enough brokers.
func (rp *remedyPlanner) withSpareBrokers(replicas []int32, n int) []int32 {
	spare := slices.DeleteFunc(slices.Clone(rp.view.Live()), func(id int32) bool {
		return slices.Contains(replicas, id) || rp.unfitToLead(id)
	})
	slices.SortStableFunc(spare, func(a, b int32) int { return rp.view.Hosts(a) - rp.view.Hosts(b) })

	all := slices.Concat(replicas, spare)
	return all[:min(n, len(all))]
}
