package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a topic deletion that is blocked, stalled or disabled.

// unblockDeletion returns the plans that finish a blocked deletion by some means other than simply
// starting the dead brokers.
func (rp *remedyPlanner) unblockDeletion(f *finding.Finding) (plans []Plan) {
	if !rp.deleteEnabled() {
		return []Plan{rp.enableDeletion(f)}
	}

	// Nobody wants the deletion of one of Kafka's internal topics to finish.
	name := f.Topic
	t := rp.view.Topic(name)
	if model.IsInternalTopic(name) || t == nil {
		return nil
	}

	// A broker with an unparsable registration looks dead, but may be running.
	down := slices.DeleteFunc(rp.downOf(rp.topicHosts(name)), rp.hasUnparsableRegistration)
	if len(down) > 0 {
		// If one of them holds a partition's last copy, bringBack already covers a lost disk.
		if !slices.ContainsFunc(rp.startGroup(down), rp.holdsLastCopy) {
			plans = append(plans, ifDisks(rp.startWithLostDisks(down, down), nil, down))
		}
		goneForGood := fmt.Sprintf("if %s %s gone for good", model.NameBrokers(down), isOrAre(len(down)))
		plans = append(plans, rp.removeFromAssignments(down, name).withCondition(goneForGood))
	}

	isReassignment := func(b blocker) bool { return b.kind == movingPartition }
	if slices.ContainsFunc(rp.deletionBlockers(name), isReassignment) {
		plans = append(plans, rp.endMovesBlockingDeletion(t)...)
	}
	return plans
}

// endMovesBlockingDeletion returns the plans for a deletion that is waiting for t's reassignments:
// let them finish, or abandon them.
func (rp *remedyPlanner) endMovesBlockingDeletion(t *model.Topic) (plans []Plan) {
	var replicating []int32
	waitingHelps := true
	for n, p := range t.Partitions() {
		if m := rp.moveOf(model.TP(t.Name, n), p); p.Reassigning && m.stage == targetsLagging {
			replicating = append(replicating, model.Without(m.lagging, replicating)...)
			waitingHelps = waitingHelps && len(m.blocked) == 0
		}
	}
	if replicating != nil && waitingHelps {
		plans = append(plans, waitFor(replicating...))
	}

	if rp.predates24() {
		return append(plans, rp.abandonMoves())
	}
	return append(plans, sequence(rp.eraseAllMoves(t.Name), moveController()))
}

// restartDeletion returns a plan that moves the controller so that the next one resumes a stalled
// deletion. The new controller will know only what is in ZooKeeper, so a missing deletion request
// must be recreated first.
func (rp *remedyPlanner) restartDeletion(topic string) Plan {
	// Without the request, the next controller would bring the topic back without its logs.
	plan := moveController()
	if !rp.lookup(znode.DeleteTopicPath(topic)).Exists {
		plan = sequence(manualStep("request the deletion of %s again", topic), plan)
	}

	// adv may know only the controller's memory, in which case adv.guard has the znodes.
	withZnodes := cmp.Or(rp.guard, rp)
	if blockers := withZnodes.blockersInZnodes(topic); blockers != nil {
		plan = plan.withCaveat("the new controller will then wait for " + withZnodes.blockersText(blockers))
	}
	return plan
}

// enableDeletion returns a plan that turns topic deletion on and then deletes the topic again.
func (rp *remedyPlanner) enableDeletion(*finding.Finding) Plan {
	if rp.deletionFlaggedOff() { // by /topic_deletion_flag, which only LinkedIn's Kafka reads
		return sequence(rp.raiseFlag(), manualStep("delete the topic again"))
	}

	toRestart := []int32{}
	if controller := rp.controllerStatus().ID; rp.view.IsLive(controller) {
		toRestart = append(toRestart, controller)
	}
	return manualStartStep(toRestart,
		"set delete.topic.enable=true in the controller's server.properties, restart it, and delete the topic again")
}
