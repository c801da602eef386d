package rules

import (
	"fmt"
	"slices"

	"kstate/internal/diagnose/placement"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the steps and warnings of a retirement, the plan that removes dead brokers for good.
// The parameter gone always lists those brokers. retireBrokers puts the parts together in the order in
// which they appear here.

// checkNotStarting returns a step that checks that the brokers aren't starting up. It comes first in a
// retirement, because a broker that is recovering its logs after a crash looks the same as a dead one.
func checkNotStarting(gone []int32) Plan {
	words := text.Pluralf(len(gone),
		"make sure that %s is not starting up (a broker registers only after recovering its logs)",
		"make sure that %s are not starting up (a broker registers only after recovering its logs)",
		model.NameBrokers(gone))
	return planOf(action{verb: finding.ActionLook, description: words, preparatory: true})
}

// dataLossWarning returns a plan with no actions, only a warning about partitions that would lose
// all their records. The plan is empty if there are no such partitions. Because this warning
// replaces the automatically generated ones, it also covers partitions that would lose only their
// newest records.
func (r *retirement) dataLossWarning() Plan {
	if r.emptied == nil {
		return Plan{}
	}
	plan := Plan{mayLoseRecords: r.emptied}.withSideEffect(finding.LosesAll,
		fmt.Sprintf("all records in %s will be lost", NamePartitions(r.emptied)))

	// The other partitions that need an unclean election keep their older records.
	isEmptied := func(tp model.TopicPartition) bool {
		_, found := slices.BinarySearchFunc(r.emptied, tp, model.TopicPartition.Compare)
		return found
	}
	truncated := slices.DeleteFunc(slices.Clone(r.unclean), isEmptied)
	if len(truncated) == 0 {
		return plan
	}
	return plan.withSideEffect(finding.LosesRecords,
		fmt.Sprintf("the newest records in %s will be lost", NamePartitions(truncated)))
}

// removeFromAssignments returns a plan that removes the given brokers from the topics' assignment
// znodes. In a topic that is being deleted, it removes them from every partition. In other topics,
// it changes only the partitions that have no other replica.
func (rp *remedyPlanner) removeFromAssignments(gone []int32, topics ...string) Plan {
	if len(topics) == 0 {
		return Plan{}
	}
	goneNames := model.NameBrokers(gone)
	newReplicas := placement.PlaceFromScratch(rp.znodes, rp.view, rp.partitionsOnlyOn(gone, topics), rp.unfitToLead)

	var edits []Plan
	for _, topic := range topics {
		isBeingDeleted := rp.view.IsQueued(topic)
		editPartition := func(n int32, a *model.ReplicaAssignment) {
			if replicas, ok := newReplicas[model.TP(topic, n)]; ok {
				*a = model.ReplicaAssignment{Replicas: replicas}
			} else if isBeingDeleted {
				*a = model.ReplicaAssignment{Replicas: model.Without(a.Replicas, gone)}
			}
		}

		path := znode.TopicPath(topic)
		description := fmt.Sprintf("edit %s to assign other brokers to the partitions with no replicas left", path)
		if isBeingDeleted {
			description = fmt.Sprintf("remove %s from %s", goneNames, path)
		}
		edits = append(edits, rp.rewriteAssignment(description, topic, editPartition))
	}

	return sequence(
		series(edits, "remove %s from the znodes for %d topics", goneNames, len(topics)),
		moveController(), // only a new controller loads the edited assignments
	)
}

// partitionsOnlyOn returns the topics' partitions that have all their replicas on the given brokers.
func (rp *remedyPlanner) partitionsOnlyOn(gone []int32, topics []string) (partitions []model.TopicPartition) {
	for _, topic := range topics {
		for n, p := range rp.view.Topic(topic).Partitions() {
			if isOnlyOn(p, gone) {
				partitions = append(partitions, model.TP(topic, n))
			}
		}
	}
	return partitions
}

// reassignRetiredReplicas returns a plan that moves the partitions in r.toReassign off the lost brokers.
func (rp *remedyPlanner) reassignRetiredReplicas(r *retirement) Plan {
	if r.toReassign == nil {
		return Plan{}
	}

	// Before Kafka 2.4, an abandoned reassignment leaves its partitions with surplus replicas. Those
	// on the lost brokers can be dropped instead of replaced.
	withSurplus := rp.partitionsWithSurplusOn(r.gone, r.toReassign)

	steps := []Plan{rp.unblockRetirement(r, withSurplus)}
	if len(withSurplus) > 0 {
		steps = append(steps, rp.dropSurplus(r.gone, withSurplus))
	}
	if len(withSurplus) < len(r.toReassign) {
		steps = append(steps, rp.replaceRetiredReplicas(r))
	}
	return sequence(steps...)
}

// unblockRetirement returns a plan that gets rid of earlier reassignments that would block those of r.
// The plan is empty if there are none. withSurplus lists the partitions that have surplus replicas.
func (rp *remedyPlanner) unblockRetirement(r *retirement, withSurplus []model.TopicPartition) Plan {
	// Before Kafka 2.4, a running reassignment can't be replaced, only abandoned.
	if r.alreadyReassigning && rp.predatesKafka24() {
		return rp.abandonMoves()
	}

	// A controller that remembers a partition's abandoned reassignment ignores a new one.
	if !r.alreadyReassigning && slices.ContainsFunc(withSurplus, rp.mayRememberReassignment) {
		return moveController().withTextAppended(", because this one may still hold an abandoned reassignment")
	}
	return Plan{}
}

// replaceRetiredReplicas returns a step that runs "kstate reassign --replace-broker" for the lost brokers.
func (rp *remedyPlanner) replaceRetiredReplicas(r *retirement) Plan {
	args := option("--replace-broker", model.JoinIDs(r.gone))
	if r.fewerReplicas != nil {
		args = append(args, "--allow-fewer-replicas")
	}
	cmd := kstate("reassign", args)

	// Only an admin request, which Kafka has since 2.4, can replace a running reassignment or add to one.
	if rp.view.ReassigningCount() > 0 && !rp.predatesKafka24() {
		cmd = rp.asAdminRequest(cmd)
	}

	words := text.Pluralf(len(r.gone), "reassign its replicas", "reassign their replicas")
	if addsReplicas := len(r.fewerReplicas) < len(r.toReassign); addsReplicas {
		words += ", which copies data"
	}
	return planOf(action{kind: RetireBroker, verb: finding.ActionRun, description: words, command: cmd})
}

// warnOfFewerReplicas returns a plan with no actions, only a warning that the replication factor of
// the given partitions will drop. The plan is empty if there are no partitions.
func (rp *remedyPlanner) warnOfFewerReplicas(partitions []model.TopicPartition) Plan {
	if partitions == nil {
		return Plan{}
	}
	brokersLeft := rp.countBrokersFitToLead()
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
