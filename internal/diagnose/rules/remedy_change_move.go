package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that keep a running reassignment (a "move") from reaching its target.
// They give it a new target, abandon it, or erase it from the topic's znode.

// replaceMove returns a plan that gives a reassignment a new target because its target replicas are
// offline. The new target uses the partition's current replicas, in-sync ones first. Other brokers
// are added only as needed for min.insync.replicas. It returns nil if the cluster predates Kafka
// 2.4, the topic is being deleted, or the change would amount to cancelling the reassignment.
func (rp *remedyPlanner) replaceMove(tp model.TopicPartition, p *model.Partition) []Plan {
	target := rp.usableTarget(tp, p)
	amountsToCancelling := len(model.Without(target, p.Assignment.Origin())) == 0
	if rp.predates24() || rp.view.IsQueued(tp.Topic) || amountsToCancelling {
		return nil
	}

	minISR, _ := rp.minISR.Setting(tp.Topic, p.Leader())
	if needed := min(minISR, len(p.Assignment.Target())); len(target) < needed {
		target = rp.withSpareBrokers(target, needed)
	}

	words := fmt.Sprintf("change the reassignment of %s to target %s", tp, model.NameBrokers(target))
	return []Plan{rp.retarget(words, tp, target)}
}

// retarget returns a plan that replaces the target of tp's running reassignment. It adds warnings
// if the new target has too few replicas.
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
	candidates := model.Distinct(slices.Concat(p.Assignment.Target(), p.ISR(), p.Assignment.Replicas))
	usable := slices.DeleteFunc(candidates, func(id int32) bool {
		return !rp.view.IsReplicaOnline(id, tp, false) || rp.unfitToLead(id)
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
		if partitions := rp.onlyTargetOf(id); partitions != nil {
			mayNotExist = append(mayNotExist, id)
			affected = append(affected, partitions...)
		}
	}
	if affected == nil {
		return nil
	}
	slices.SortFunc(affected, model.TopicPartition.Compare)
	affected = slices.Compact(affected)

	// Before Kafka 2.4, a running reassignment can't be given a new target.
	var plan Plan
	if rp.predates24() {
		plan = rp.abandonMoves()
	}

	if len(affected) > FewLines {
		plan = sequence(plan, manualStep("reassign %s to brokers that exist (kstate reassign)", NamePartitions(affected)))
	} else {
		for _, tp := range affected {
			p := rp.view.Partition(tp)
			target := rp.withSpareBrokers(rp.usableTarget(tp, p), len(p.Assignment.Target()))
			words := fmt.Sprintf("reassign %s to brokers that exist, such as %s", tp, model.JoinIDs(target))
			plan = sequence(plan, rp.retarget(words, tp, target))
		}
	}

	condition := "if " + model.NameBrokers(mayNotExist) + singularOrPlural(mayNotExist, " does not exist", " do not exist")
	return new(plan.withCondition(condition))
}

// abandonMoves returns a plan that abandons all running reassignments. Before Kafka 2.4, this is
// the only way to stop one.
func (rp *remedyPlanner) abandonMoves() Plan {
	return sequence(rp.remove(znode.ReassignPartitionsPath), moveController()).
		withLowerRank().
		withCaveat("Kafka before 2.4 cannot cancel a reassignment, so this abandons all of them. " +
			"Their partitions will keep both the old and new replicas")
}

// eraseMove returns a plan that edits the topic's znode so that the next controller won't know
// that tp was being reassigned.
func (rp *remedyPlanner) eraseMove(tp model.TopicPartition) Plan {
	if rp.view.Topic(tp.Topic).Reassigning == 1 {
		return rp.eraseAllMoves(tp.Topic)
	}
	scope := fmt.Sprintf(" for partition %d", tp.Partition)
	return rp.eraseChosenMoves(tp.Topic, scope, func(n int32) bool { return n == tp.Partition })
}

// eraseAllMoves is like eraseMove, but for all of topic's partitions.
func (rp *remedyPlanner) eraseAllMoves(topic string) Plan {
	return rp.eraseChosenMoves(topic, "", func(int32) bool { return true })
}

// eraseChosenMoves returns a plan that removes the reassignments of the chosen partitions from topic's
// znode. The scope describes those partitions, and is empty if all are chosen.
func (rp *remedyPlanner) eraseChosenMoves(topic, scope string, chosen func(partition int32) bool) Plan {
	words := "remove adding_replicas and removing_replicas" + scope + " from " + znode.TopicPath(topic)
	return rp.rewrite(words, topic, func(partition int32, a *model.ReplicaAssignment) {
		if chosen(partition) {
			a.Adding = nil
			a.Removing = nil
		}
	})
}
