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

// This file plans the retirement of brokers, meaning their permanent removal after they have died.
// A retirement repairs each partition of those brokers in one of two ways:
//
//   - If the partition has a replica on another broker, it is reassigned. It may need an unclean
//     election first.
//   - If it has no other replica, or its topic is being deleted, no reassignment can move it. Its
//     assignment is edited in ZooKeeper instead.
//
// Most dead brokers do come back, so a retirement is listed after all other remedies.

// retireBrokers is a Proposer that moves all replicas off dead brokers that won't come back. Its
// plan isn't simulated, because a simulation covers only some topics. The "kstate reassign" command
// runs its own test of the reassignments.
func retireBrokers(rp *remedyPlanner, _ []*finding.Finding) []Proposal {
	gone := rp.brokersToRetire()
	if gone == nil {
		return nil
	}
	r := rp.retirementOf(gone)
	if r.toEdit == nil && r.toReassign == nil {
		return nil
	}

	plan := sequence(
		checkNotStarting(gone),
		r.dataLossWarning(),
		rp.removeFromAssignments(gone, topicsOf(r.toEdit)...),
		rp.electAndReassignAfterEdits(r),
		rp.warnOfFewerReplicas(r.fewerReplicas),
	)
	if len(gone) > 1 {
		plan = plan.withCaveat("if any of them is coming back, start it first and check again")
	}
	plan = plan.withCondition(ifGoneForGood(gone)).withLowerRank().withoutSimulation()
	return []Proposal{{Plan: plan, KindOverride: RetireBroker}}
}

// electAndReassignAfterEdits returns the part of a retirement that follows the edits in ZooKeeper.
func (rp *remedyPlanner) electAndReassignAfterEdits(r *retirement) Plan {
	// If the elections cover every offline partition, their command needn't name each one.
	coversAllOffline := len(r.unclean) == rp.view.OfflinePartitionCount
	plan := sequence(rp.electBestReplicas(r.unclean, coversAllOffline), rp.reassignRetiredReplicas(r))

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

	// While "kstate control" acts as the controller, it takes lastStaticID as its broker ID.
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
	if missing := rp.known.Unread().CheckFacts(neededFacts); missing != nil {
		return nil
	}

	// The replicas need a broker to move to.
	if rp.countBrokersFitToLead() == 0 {
		return nil
	}

	// A broker that is running without being registered only looks dead, and must keep its replicas.
	down := rp.downBrokers()
	isRunning := func(id int32) bool { return rp.runsUnregistered(id) || id == rp.controllerStatus().ID }
	if slices.ContainsFunc(down, isRunning) {
		return nil
	}

	// A broker that appears only as the target of reassignments may never have run. Such brokers
	// have their own remedy, ifBrokersDoNotExist.
	hasEverRun := func(id int32) bool { return rp.reassignmentsToUnusedBroker(id) == nil }
	if !slices.ContainsFunc(down, hasEverRun) {
		return nil
	}
	return down
}

// countBrokersFitToLead returns the number of live brokers that have no known reason not to lead.
func (rp *remedyPlanner) countBrokersFitToLead() int {
	return len(slices.DeleteFunc(slices.Clone(rp.view.Live()), rp.unfitToLead))
}

// A retirement groups the partitions of permanently lost brokers by the repair they need.
type retirement struct {
	gone []int32 // the lost brokers

	// The two kinds of repair. No partition is in both lists.
	toEdit             []model.TopicPartition // are being deleted, or have no replica left
	toReassign         []model.TopicPartition // have a replica on another broker
	alreadyReassigning bool                   // a partition in toReassign has a reassignment in progress

	// The side effects of the repairs. A partition from the lists above may be in several of these.
	emptied       []model.TopicPartition // will lose all their records
	unclean       []model.TopicPartition // need an unclean election
	fewerReplicas []model.TopicPartition // have more replicas than there are brokers left
}

// retirementOf groups the partitions that have a replica on any of the given brokers.
func (rp *remedyPlanner) retirementOf(gone []int32) *retirement {
	r := &retirement{gone: gone}
	brokersLeft := rp.countBrokersFitToLead()

	for t := range rp.view.Topics() {
		// An edit would let the topic's deletion finish, which nobody wants for an internal topic.
		isBeingDeleted := rp.view.IsQueued(t.Name)
		if isBeingDeleted && model.IsInternalTopic(t.Name) {
			continue
		}

		for n, p := range t.Partitions() {
			if !overlap(p.Assignment.Replicas, gone) {
				continue
			}

			tp := model.TP(t.Name, n)
			if isBeingDeleted {
				r.toEdit = append(r.toEdit, tp)
			} else {
				r.add(tp, p, rp.needsUnclean(tp), brokersLeft)
			}
		}
	}
	return r
}

// add records the repair for a partition whose topic isn't being deleted.
func (r *retirement) add(tp model.TopicPartition, p *model.Partition, needsUnclean bool, brokersLeft int) {
	if len(p.Assignment.Target()) > brokersLeft {
		r.fewerReplicas = append(r.fewerReplicas, tp)
	}

	if isOnlyOn(p, r.gone) {
		r.toEdit = append(r.toEdit, tp)

		// A partition that has never had a leader has no records to lose.
		if p.Leadership != nil {
			r.emptied = append(r.emptied, tp)
			r.unclean = append(r.unclean, tp)
		}
		return
	}

	r.toReassign = append(r.toReassign, tp)
	if needsUnclean {
		r.unclean = append(r.unclean, tp)
	}
	if p.Reassigning {
		r.alreadyReassigning = true
	}
}

// isOnlyOn reports whether all of p's replicas are on the given brokers.
func isOnlyOn(p *model.Partition, ids []int32) bool {
	isElsewhere := func(replica int32) bool { return !slices.Contains(ids, replica) }
	return !slices.ContainsFunc(p.Assignment.Replicas, isElsewhere)
}
