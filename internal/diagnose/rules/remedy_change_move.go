package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file builds the plans that give a running reassignment a new target, because it can't reach the
// present one. As in the remedy kind ReplaceMove, names call a reassignment a "move".

// replaceMove returns the plans for a reassignment whose target replicas are offline. There are none
// if a new target is impossible or pointless. The new target consists of the partition's healthy
// replicas. Other brokers are added only as needed for min.insync.replicas.
func (rp *remedyPlanner) replaceMove(tp model.TopicPartition, p *model.Partition) []Plan {
	isBeingDeleted := rp.view.IsQueued(tp.Topic)
	if rp.predatesKafka24() || isBeingDeleted {
		return nil
	}

	target := rp.usableTarget(tp, p)
	if newReplicas := model.Without(target, p.Assignment.Origin()); len(newReplicas) == 0 {
		return nil // this would only cancel the reassignment
	}
	if needed := min(rp.likelyMinISR(tp), len(p.Assignment.Target())); len(target) < needed {
		target = rp.withSpareBrokers(target, needed)
	}

	description := fmt.Sprintf("change the reassignment of %s to target %s", tp, model.NameBrokers(target))
	return []Plan{rp.retarget(description, tp, target)}
}

// likelyMinISR returns tp's min.insync.replicas, or the best guess if that is unknown.
func (rp *remedyPlanner) likelyMinISR(tp model.TopicPartition) int {
	minISR, _ := rp.minISR.Setting(tp.Topic, rp.view.Partition(tp).Leader())
	return minISR
}

// retarget returns a plan that replaces the target of tp's running reassignment. It adds warnings if
// the new target has too few replicas.
func (rp *remedyPlanner) retarget(description string, tp model.TopicPartition, target []int32) Plan {
	plan := rp.reassign(ReplaceMove, description, tp, target).withLowerRank()

	if intended := len(rp.view.Assignment(tp).Target()); len(target) < intended {
		warning := fmt.Sprintf("%s will then have only %d of its intended %d replicas", tp, len(target), intended)
		plan = plan.withSideEffect(finding.HarmsWrites, warning)
	}

	if len(target) < rp.likelyMinISR(tp) {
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
		return !rp.hasReplicaOnline(id, tp) || rp.unfitToLead(id) // any member of the target may come to lead
	})
	return usable[:min(len(usable), len(p.Assignment.Target()))]
}

// alternativeForUnknownBrokers returns a value for Plan.Else, in case some of the given brokers don't
// exist and were named in reassignments by mistake. It reassigns the affected partitions to brokers that
// do exist. The result is nil if all the brokers are known to have run before.
func (rp *remedyPlanner) alternativeForUnknownBrokers(ids []int32) *Plan {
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
		description := fmt.Sprintf("reassign %s to brokers that exist, such as %s", tp, model.JoinIDs(target))
		steps = append(steps, rp.retarget(description, tp, target))
	}
	return sequence(steps...)
}

// withSpareBrokers returns replicas extended to length n with healthy live brokers, preferring those that
// host the fewest replicas. The result is shorter if there aren't enough brokers.
func (rp *remedyPlanner) withSpareBrokers(replicas []int32, n int) []int32 {
	spare := slices.DeleteFunc(slices.Clone(rp.view.Live()), func(id int32) bool {
		return slices.Contains(replicas, id) || rp.unfitToLead(id)
	})
	byReplicaCount := func(a, b int32) int { return rp.view.Hosts(a) - rp.view.Hosts(b) }
	slices.SortStableFunc(spare, byReplicaCount)

	all := slices.Concat(replicas, spare)
	return all[:min(n, len(all))]
}
