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
func (adv *adviser) unblockDeletion(f *finding.Finding) (plans []Plan) {
	if !adv.deleteEnabled() {
		return []Plan{adv.enableDeletion(f)}
	}

	// Nobody wants the deletion of one of Kafka's internal topics to finish.
	name := f.Topic
	t := adv.view.Topic(name)
	if model.IsInternalTopic(name) || t == nil {
		return nil
	}

	// A broker with an unparsable registration looks dead, but may be running.
	down := slices.DeleteFunc(adv.downOf(adv.topicHosts(name)), adv.hasUnparsableRegistration)
	if len(down) > 0 {
		// If one of them holds a partition's last copy, bringBack already covers a lost disk.
		if !slices.ContainsFunc(adv.startGroup(down), adv.holdsLastCopy) {
			plans = append(plans, ifDisks(adv.startWithLostDisks(down, down), nil, down))
		}
		goneForGood := fmt.Sprintf("if %s %s gone for good", nameBrokers(down), isOrAre(len(down)))
		plans = append(plans, adv.removeFromAssignments(down, name).when(goneForGood))
	}

	isReassignment := func(b blocker) bool { return b.kind == movingPartition }
	if slices.ContainsFunc(adv.deletionBlockers(name), isReassignment) {
		plans = append(plans, adv.endMovesBlockingDeletion(t)...)
	}
	return plans
}

// endMovesBlockingDeletion returns the plans for a deletion that is waiting for t's reassignments:
// let them finish, or abandon them.
func (adv *adviser) endMovesBlockingDeletion(t *model.Topic) (plans []Plan) {
	var replicating []int32
	waitingHelps := true
	for n, p := range t.Partitions() {
		if m := adv.moveOf(model.TP(t.Name, n), p); p.Reassigning && m.stage == targetsLagging {
			replicating = append(replicating, model.Without(m.lagging, replicating)...)
			waitingHelps = waitingHelps && len(m.blocked) == 0
		}
	}
	if replicating != nil && waitingHelps {
		plans = append(plans, waitFor(replicating...))
	}

	if adv.predates24() {
		return append(plans, adv.abandonMoves())
	}
	return append(plans, then(adv.eraseAllMoves(t.Name), moveController()))
}

// restartDeletion returns a plan that moves the controller so that the next one resumes a stalled
// deletion. The new controller will know only what is in ZooKeeper, so a missing deletion request
// must be recreated first.
func (adv *adviser) restartDeletion(topic string) Plan {
	// Without the request, the next controller would bring the topic back without its logs.
	plan := moveController()
	if !adv.lookup(znode.DeleteTopicPath(topic)).Exists {
		plan = then(byHand("request the deletion of %s again", topic), plan)
	}

	// adv may know only the controller's memory, in which case adv.guard has the znodes.
	withZnodes := cmp.Or(adv.guard, adv)
	if blockers := withZnodes.blockersInZnodes(topic); blockers != nil {
		plan = plan.withCaveat("the new controller will then wait for " + withZnodes.blockersText(blockers))
	}
	return plan
}

// enableDeletion returns a plan that turns topic deletion on and then deletes the topic again.
func (adv *adviser) enableDeletion(*finding.Finding) Plan {
	if adv.deletionFlaggedOff() { // by /topic_deletion_flag, which only LinkedIn's Kafka reads
		return then(adv.raiseFlag(), byHand("delete the topic again"))
	}

	toRestart := []int32{}
	if controller := adv.controllerStatus().ID; adv.view.IsLive(controller) {
		toRestart = append(toRestart, controller)
	}
	return startByHand(toRestart,
		"set delete.topic.enable=true in the controller's server.properties, restart it, and delete the topic again")
}
