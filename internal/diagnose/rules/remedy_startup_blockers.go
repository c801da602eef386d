package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a cluster in which a new controller would fail to start. It reads the
// brokers, topics and pending requests from ZooKeeper, so one bad znode can stop it. Such a znode is
// called a startup blocker.

// repairStartupBlocker returns plans that repair or remove the startup blocker at f.Path.
func (rp *remedyPlanner) repairStartupBlocker(f *finding.Finding) []Plan {
	ref := znode.ParsePath(f.Path)
	switch ref.Kind {
	case znode.PreferredReplicaElectionKind, znode.ReassignPartitionsKind:
		return rp.withdrawRequest(f)
	case znode.BrokerKind:
		return []Plan{repairRegistration(ref.Broker)}
	case znode.TopicKind:
		return rp.unblockTopic(ref.Topic)
	case znode.PartitionStateKind:
		return append(rp.unblockTopic(ref.Topic), rp.unblockPartitionState(ref.TopicPartition())...)
	}
	return nil
}

// withdrawRequest returns a plan that deletes the election or reassignment request at f.Path. An
// active controller must be moved afterwards, or it will miss all later requests. A controller
// renews its watch on a deleted request znode only if it performed the deletion.
// Kafka: PreferredReplicaElectionHandler, PartitionReassignmentHandler.
func (rp *remedyPlanner) withdrawRequest(f *finding.Finding) []Plan {
	remove := rp.deleteZnodes(f.Path)
	if rp.controllerStatus().Status != model.ControllerActive {
		return []Plan{remove}
	}

	// Don't move the controller if another problem would stop the next one, or make it do harm.
	removeAndMove := sequence(remove, moveController().withTextAppended(", or it will miss the next request"))
	if otherRepair := rp.repairBeforeFailover(removeAndMove); otherRepair.actions != nil {
		return []Plan{remove.withCaveat("the controller will miss further requests there until you move it, " +
			"but fix the other findings first")}
	}
	return []Plan{removeAndMove}
}

// unblockTopic returns the plans for a topic that has a startup blocker among its znodes.
func (rp *remedyPlanner) unblockTopic(name string) (plans []Plan) {
	if isUnreadable := rp.whyTopicUnreadable(name) != ""; isUnreadable {
		plans = append(plans, rp.repairTopic(name))
	}

	// A new controller resumes the reassignments that it finds in the topic's znode.
	if t := rp.view.Topic(name); t != nil && t.Reassigning > 0 {
		plans = append(plans, rp.eraseMovesOfTopic(name))
	}

	// If the topic is being deleted anyway, remove what remains of it or let kstate take over.
	if rp.view.IsQueued(name) && rp.deleteEnabled() {
		paths := []string{znode.TopicPath(name), znode.TopicConfigPath(name), znode.DeleteTopicPath(name)}
		remaining := slices.DeleteFunc(paths, func(path string) bool { return !rp.lookupZnode(path).Exists })
		takeControl := planOf(action{
			verb:        finding.ActionOther,
			description: "make kstate the controller, since it can skip this topic",
			command:     kstate("control --take-over --fix half-deleted-topics"),
		})
		plans = append(plans, rp.deleteZnodes(remaining...), takeControl)
	}
	return plans
}

// unblockPartitionState returns plans that rewrite or remove tp's state znode, which is a startup blocker.
func (rp *remedyPlanner) unblockPartitionState(tp model.TopicPartition) []Plan {
	remove := rp.removeState(tp)
	if len(rp.facts.StartupBlockers) > 1 {
		// Both plans below move the controller, which must wait until all the blockers are repaired.
		return []Plan{remove}
	}
	return []Plan{rp.rewriteStateZnodes(tp), rp.thenMoveController(remove)}
}

// correctBlockers is a Proposer that suggests, as a last resort, correcting each startup blocker by
// hand. It skips a blocker for which remedyPlanner.repairStartupBlocker already has a manual plan.
func correctBlockers(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	isManual := func(p Plan) bool { return !p.CanSimulate() }
	for _, f := range findings {
		hasManualPlan := slices.ContainsFunc(rp.repairStartupBlocker(f), isManual)
		if f.Path == "" || hasManualPlan {
			continue
		}

		correct := rp.writeZnode("correct "+f.Path, f.Path, nil) // with nil data, the operator supplies the value
		proposals = append(proposals, Proposal{Plan: correct, For: f, LastResort: true})
	}
	return proposals
}
