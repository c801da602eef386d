package rules

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/placement"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the steps of a retirement, the plan that removes dead brokers for good. retireBrokers
// puts them together in the order in which they appear here.

// checkNotStarting returns a step that checks that the brokers aren't starting up. It comes first in a
// retirement, because a broker that is recovering its logs after a crash looks the same as a dead one.
func checkNotStarting(dead []int32) Plan {
	description := text.Pluralf(len(dead),
		"make sure that %s is not starting up (a broker registers only after recovering its logs)",
		"make sure that %s are not starting up (a broker registers only after recovering its logs)",
		model.NameBrokers(dead))
	return planOf(action{verb: finding.ActionLook, description: description, preparatory: true})
}

// removeFromAssignments returns a plan that edits the topics' assignment znodes to remove dead brokers.
func (rp *remedyPlanner) removeFromAssignments(dead []int32, topics ...string) Plan {
	if len(topics) == 0 {
		return Plan{}
	}
	newReplicas := rp.replicasAfterRemoval(dead, topics)
	deadNames := model.NameBrokers(dead)

	var edits []Plan
	for _, topic := range topics {
		path := znode.TopicPath(topic)
		description := fmt.Sprintf("edit %s to assign other brokers to the partitions with no replicas left", path)
		if rp.view.IsQueued(topic) {
			description = fmt.Sprintf("remove %s from %s", deadNames, path)
		}

		setReplicas := func(n int32, a *model.ReplicaAssignment) {
			if replicas, ok := newReplicas[model.TP(topic, n)]; ok {
				*a = model.ReplicaAssignment{Replicas: replicas}
			}
		}
		edits = append(edits, rp.rewriteAssignment(description, topic, setReplicas))
	}

	return sequence(
		series(edits, "remove %s from the znodes for %d topics", deadNames, len(topics)),
		moveController(), // only a new controller loads the edited assignments
	)
}

// replicasAfterRemoval returns the new replica lists for removeFromAssignments. A partition that is only on
// the dead brokers gets all-new replicas. In a topic that is being deleted, the other partitions drop
// the dead brokers. In other topics they are omitted, because a reassignment can move them.
func (rp *remedyPlanner) replicasAfterRemoval(dead []int32, topics []string) map[model.TopicPartition][]int32 {
	newReplicas := map[model.TopicPartition][]int32{}
	var onlyOnDead []model.TopicPartition
	for _, topic := range topics {
		isBeingDeleted := rp.view.IsQueued(topic)
		for n, p := range rp.view.Topic(topic).Partitions() {
			tp := model.TP(topic, n)
			if isOnlyOn(p, dead) {
				onlyOnDead = append(onlyOnDead, tp)
			} else if isBeingDeleted {
				newReplicas[tp] = model.Without(p.Assignment.Replicas, dead)
			}
		}
	}

	maps.Copy(newReplicas, placement.PlaceFromScratch(rp.znodes, rp.view, onlyOnDead, rp.unfitToLead))
	return newReplicas
}

// reassignRetiredReplicas returns a plan that moves the partitions in r.toReassign off the dead brokers.
func (rp *remedyPlanner) reassignRetiredReplicas(r *retirement) Plan {
	if len(r.toReassign) == 0 {
		return Plan{}
	}

	// Before Kafka 2.4, an abandoned reassignment leaves its partitions with surplus replicas. Those
	// on the dead brokers can be dropped instead of replaced.
	withSurplus := rp.partitionsWithSurplusReplicas(r.deadBrokers, r.toReassign)
	othersRemain := len(withSurplus) < len(r.toReassign) // withSurplus is a subset

	steps := []Plan{rp.unblockRetirement(r, withSurplus)}
	if len(withSurplus) > 0 {
		steps = append(steps, rp.dropSurplus(r.deadBrokers, withSurplus))
	}
	if othersRemain {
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

// replaceRetiredReplicas returns a step that runs "kstate reassign --replace-broker" for the dead brokers.
func (rp *remedyPlanner) replaceRetiredReplicas(r *retirement) Plan {
	args := option("--replace-broker", model.JoinIDs(r.deadBrokers))
	if len(r.fewerReplicas) > 0 {
		args = append(args, "--allow-fewer-replicas")
	}
	cmd := kstate("reassign", args)

	// Only an admin request, which Kafka has since 2.4, can replace a running reassignment or add to one.
	if rp.view.ReassigningCount() > 0 && !rp.predatesKafka24() {
		cmd = rp.asAdminRequest(cmd)
	}

	// An earlier step drops surplus replicas, which need no replacement.
	withSurplus := rp.partitionsWithSurplusReplicas(r.deadBrokers, r.replaceable)
	copiesData := len(withSurplus) < len(r.replaceable)

	description := text.Pluralf(len(r.deadBrokers), "reassign its replicas", "reassign their replicas")
	if copiesData {
		description += ", which copies data"
	}
	return planOf(action{kind: RetireBroker, verb: finding.ActionRun, description: description, command: cmd})
}

// mayRememberReassignment reports whether the current controller has written tp's state, and so may have
// started the abandoned reassignment. If it did, it would ignore a new reassignment of tp even though
// the original request has been deleted. Kafka 2.3: KafkaController.processPartitionReassignment.
func (rp *remedyPlanner) mayRememberReassignment(tp model.TopicPartition) bool {
	return rp.view.Leadership(tp).ControllerEpoch == rp.view.Epoch
}
