package rules

import (
	"fmt"
	"slices"

	"kstate/internal/diagnose/placement"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the steps and warnings of the plan that retires dead brokers, meaning that it
// removes them for good. retireBrokers puts them together in the order in which they appear here.

// checkNotStarting returns a step that checks that the brokers aren't starting up. It comes first in a
// retirement, because a broker that is recovering its logs after a crash looks the same as a dead one.
func checkNotStarting(gone []int32) Plan {
	words := fmt.Sprintf("make sure that %s %s not starting up (a broker registers only after recovering its logs)",
		model.NameBrokers(gone), isOrAre(len(gone)))
	return planOf(action{verb: finding.ActionLook, words: words, preparatory: true})
}

// dataLossWarning returns a plan with no actions, only a warning about partitions that would lose
// all their records. The plan is empty if there are no such partitions. Because this warning
// replaces the automatically generated ones, it also covers partitions that would lose only their
// newest records.
func (r *retirement) dataLossWarning() Plan {
	if r.emptied == nil {
		return Plan{}
	}
	plan := Plan{loses: r.emptied}.withSideEffect(finding.LosesAll,
		"all records in "+NamePartitions(r.emptied)+" will be lost")

	isEmptied := func(tp model.TopicPartition) bool {
		_, found := slices.BinarySearchFunc(r.emptied, tp, model.TopicPartition.Compare)
		return found
	}
	truncated := slices.DeleteFunc(slices.Clone(r.unclean), isEmptied)
	if len(truncated) == 0 {
		return plan
	}
	return plan.withSideEffect(finding.LosesRecords, "the newest records in "+NamePartitions(truncated)+" will be lost")
}

// removeFromAssignments returns a plan that removes the given brokers from the topics' assignment znodes. In a
// topic that is being deleted, it removes them from every partition. In other topics, it changes
// only the partitions that have no other replica.
func (rp *remedyPlanner) removeFromAssignments(gone []int32, topics ...string) Plan {
	if len(topics) == 0 {
		return Plan{}
	}

	// Choose new brokers for the partitions that would be left without a replica.
	var stranded []model.TopicPartition
	for _, topic := range topics {
		for n, p := range rp.view.Topic(topic).Partitions() {
			if isOnlyOn(p, gone) {
				stranded = append(stranded, model.TP(topic, n))
			}
		}
	}
	newReplicas := placement.PlaceFromScratch(rp.znodes, rp.view, stranded, rp.unfitToLead)

	var edits []Plan
	for _, topic := range topics {
		path := znode.TopicPath(topic)
		beingDeleted := rp.view.IsQueued(topic)
		words := fmt.Sprintf("edit %s to assign other brokers to the partitions with no replicas left", path)
		if beingDeleted {
			words = fmt.Sprintf("remove %s from %s", model.NameBrokers(gone), path)
		}

		edit := rp.rewrite(words, topic, func(n int32, a *model.ReplicaAssignment) {
			if replicas, ok := newReplicas[model.TP(topic, n)]; ok {
				*a = model.ReplicaAssignment{Replicas: replicas}
			} else if beingDeleted {
				*a = model.ReplicaAssignment{Replicas: model.Without(a.Replicas, gone)}
			}
		})
		edits = append(edits, edit)
	}

	// It takes a new controller to load the edited assignments.
	return sequence(series(edits, "remove %s from the znodes for %d topics", model.NameBrokers(gone), len(topics)), moveController())
}

// reassignRetiredReplicas returns a plan that moves the partitions in r.toReassign off the lost brokers.
func (rp *remedyPlanner) reassignRetiredReplicas(r *retirement) Plan {
	if r.toReassign == nil {
		return Plan{}
	}
	args := option("--replace-broker", model.JoinIDs(r.gone))
	if r.fewerReplicas != nil {
		args = append(args, "--allow-fewer-replicas")
	}
	replace := kstate("reassign", args)

	// Only a request to a broker can replace a running reassignment or add to one. Kafka has no such
	// request before 2.4, so a reassignment that is in the way must be abandoned.
	var plan Plan
	if r.alreadyReassigning && rp.predates24() {
		plan = rp.abandonMoves()
	} else if rp.view.ReassigningCount() > 0 && !rp.predates24() {
		replace = rp.viaBrokers(replace)
	}

	// An abandoned reassignment leaves surplus replicas behind, which need no replacement.
	if surplus := rp.withSurplusOn(r.gone, r.toReassign); surplus != nil {
		if !r.alreadyReassigning && slices.ContainsFunc(surplus, rp.mayRememberMove) {
			plan = moveController().withTextAppended(", because this one may still hold an abandoned reassignment")
		}
		plan = sequence(plan, rp.dropSurplus(r.gone, surplus))
		if len(surplus) == len(r.toReassign) {
			return plan
		}
	}

	words := "reassign " + singularOrPlural(r.gone, "its", "their") + " replicas"
	if len(r.fewerReplicas) < len(r.toReassign) {
		words += ", which copies data"
	}
	reassign := action{kind: RetireBroker, verb: finding.ActionRun, words: words, command: replace}
	return sequence(plan, planOf(reassign))
}

// warnOfFewerReplicas returns a plan with no actions, only a warning that the replication factor of
// the given partitions will drop. The plan is empty if there are no partitions.
func (rp *remedyPlanner) warnOfFewerReplicas(partitions []model.TopicPartition) Plan {
	if partitions == nil {
		return Plan{}
	}
	brokersLeft := rp.countFitBrokers()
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
