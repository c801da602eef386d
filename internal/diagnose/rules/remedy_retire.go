package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file plans the retirement of dead brokers, meaning their permanent removal. The type retirement
// describes what that does to their partitions. Most dead brokers do come back, so a retirement is
// listed after all other remedies.

// retireBrokers is a Proposer that moves all replicas off dead brokers that won't come back. Its
// plan isn't simulated, because a simulation covers only some topics. The "kstate reassign" command
// runs its own test of the reassignments.
func retireBrokers(rp *remedyPlanner, _ []*finding.Finding) []Proposal {
	dead := rp.brokersToRetire()
	if len(dead) == 0 {
		return nil
	}
	r := rp.retirementOf(dead)
	if len(r.toEdit) == 0 && len(r.toReassign) == 0 {
		return nil
	}

	plan := sequence(
		checkNotStarting(dead),
		r.dataLossWarning(),
		rp.removeFromAssignments(dead, topicsOf(r.toEdit)...),
		rp.electAndReassignAfterEdits(r),
		rp.fewerReplicasWarning(r.fewerReplicas),
	)
	if len(dead) > 1 {
		plan = plan.withCaveat("if any of them is coming back, start it first and check again")
	}
	plan = plan.withCondition(ifGoneForGood(dead)).withLowerRank().withoutSimulation()

	// The plan is labelled by its purpose, which the kinds of its steps wouldn't convey.
	return []Proposal{{Plan: plan, KindOverride: RetireBroker}}
}

// electAndReassignAfterEdits returns the part of a retirement that follows the edits in ZooKeeper, or
// a step that runs the audit again if that part can't be planned yet.
func (rp *remedyPlanner) electAndReassignAfterEdits(r *retirement) Plan {
	// These partitions are offline. If no others are, the election's command needn't name each one.
	toElect := r.needingUncleanElection()
	noOthersOffline := len(toElect) == rp.view.OfflinePartitionCount
	plan := sequence(rp.electBestReplicas(toElect, noOthersOffline), rp.reassignRetiredReplicas(r))

	// Every write is computed from the znodes as they are now, so a second write to a topic's znode
	// would undo the first. In that case, leave this part to the next audit.
	for _, topic := range topicsOf(r.toEdit) {
		if plan.editsZnode(znode.TopicPath(topic)) {
			return auditAgain()
		}
	}
	return plan
}

// ifGoneForGood returns the condition under which the given brokers should be retired.
func ifGoneForGood(ids []int32) string {
	names := model.NameBrokers(ids)

	// "kstate control" acts as the controller under the ID lastStaticID, so a dead broker with that ID
	// may never have been a real one.
	if slices.Equal(ids, []int32{lastStaticID}) {
		return fmt.Sprintf("if %s is gone for good, or was kstate's own controller", names)
	}
	return text.Pluralf(len(ids), "if %s is gone for good", "if %s are gone for good", names)
}

// brokersToRetire returns the dead brokers, or nil if kstate can't plan their permanent removal. One
// plan must remove them all, because a reassignment can't finish while any of its target replicas is down.
func (rp *remedyPlanner) brokersToRetire() []int32 {
	// The plan edits znodes. The pasted output of a tool such as kafka-topics.sh doesn't show them,
	// and a KRaft controller ignores them.
	if rp.isPastedOutput() || rp.view.KRaft {
		return nil
	}

	// The plan also needs facts that an unreadable znode may hide.
	const neededFacts = state.LiveBrokers | state.States | state.Deletions
	if missing := rp.coverage.Unread().CheckFacts(neededFacts); missing != nil {
		return nil
	}

	// The replicas need a healthy broker to move to.
	if len(rp.brokersFitToLead()) == 0 {
		return nil
	}

	// A broker that is running without being registered only looks dead, and must keep its replicas.
	dead := rp.downBrokers()
	isRunning := func(id int32) bool { return rp.runsUnregistered(id) || id == rp.controllerStatus().ID }
	if slices.ContainsFunc(dead, isRunning) {
		return nil
	}

	// Brokers that may never have run have their own remedy, alternativeForUnknownBrokers.
	if !slices.ContainsFunc(dead, rp.isKnownToHaveRun) {
		return nil
	}
	return dead
}

// isKnownToHaveRun reports whether a dead broker has evidently run. One that appears only as the target
// of reassignments may have been named by mistake.
func (rp *remedyPlanner) isKnownToHaveRun(id int32) bool {
	return len(rp.reassignmentsToUnusedBroker(id)) == 0
}

// brokersFitToLead returns the live brokers that have no known reason not to lead. Only those are given
// the dead brokers' replicas.
func (rp *remedyPlanner) brokersFitToLead() []int32 {
	return slices.DeleteFunc(slices.Clone(rp.view.Live()), rp.unfitToLead)
}
