package rules

import (
	"cmp"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a topic deletion that is blocked, stalled or disabled. The controller
// finishes a deletion only when all of the topic's brokers are up and none of its partitions is being
// reassigned. To move the controller is to force the election of a new one.

// unblockDeletion returns the plans that finish a blocked deletion by some means other than simply
// starting the dead brokers.
func (rp *remedyPlanner) unblockDeletion(f *finding.Finding) []Plan {
	if !rp.deleteEnabled() {
		return []Plan{rp.enableDeletion(f)}
	}
	if model.IsInternalTopic(f.Topic) {
		return nil // nobody wants this deletion to finish
	}
	topic := rp.view.Topic(f.Topic)
	if topic == nil {
		return nil
	}

	plans := rp.deleteDespiteLostBrokers(f.Topic)
	isReassignment := func(b blocker) bool { return b.kind == movingPartition }
	if slices.ContainsFunc(rp.deletionBlockers(f.Topic), isReassignment) {
		plans = append(plans, rp.endReassignmentsBlockingDeletion(topic)...)
	}
	return plans
}

// deleteDespiteLostBrokers returns the plans for a deletion whose dead brokers can't return with their
// data: start them with empty disks, or remove them from the topic's assignment.
func (rp *remedyPlanner) deleteDespiteLostBrokers(topic string) (plans []Plan) {
	// A broker with an unparsable registration looks dead, but may be running.
	dead := slices.DeleteFunc(rp.deadBrokersHosting(topic), rp.hasUnparsableRegistration)
	if len(dead) == 0 {
		return nil
	}

	// If a broker holds a partition's last copy, the plan that starts it (see startSafely) covers a lost disk.
	startedTogether := rp.startGroup(dead)
	if !slices.ContainsFunc(startedTogether, rp.holdsLastCopy) {
		var kept []int32 // none of them has kept its disk
		plans = append(plans, withDiskCondition(rp.startWithLostDisks(dead, dead), kept, dead))
	}

	ifGone := text.Pluralf(len(dead), "if %s is gone for good", "if %s are gone for good", model.NameBrokers(dead))
	return append(plans, rp.removeFromAssignments(dead, topic).withCondition(ifGone))
}

// endReassignmentsBlockingDeletion returns the plans for a deletion that is waiting for the topic's
// reassignments: let them finish, or abandon them.
func (rp *remedyPlanner) endReassignmentsBlockingDeletion(topic *model.Topic) (plans []Plan) {
	var lagging []int32 // the brokers whose target replicas have yet to join the ISR
	allCanCatchUp := true
	for n, p := range topic.Partitions() {
		if !p.Reassigning {
			continue
		}
		progress := rp.reassignmentStatusOf(model.TP(topic.Name, n), p)
		if progress.stage != targetsLagging {
			continue
		}
		unlisted := model.Without(progress.lagging, lagging)
		lagging = append(lagging, unlisted...)
		if len(progress.blocked) > 0 {
			allCanCatchUp = false
		}
	}
	if len(lagging) > 0 && allCanCatchUp {
		plans = append(plans, awaitSyncUnsimulated(lagging...))
	}

	// Before Kafka 2.4, reassignments can only be abandoned all at once, those of other topics included.
	if rp.predatesKafka24() {
		return append(plans, rp.abandonMoves())
	}
	return append(plans, sequence(rp.eraseAllMoves(topic.Name), moveController()))
}

// restartDeletion returns a plan that moves the controller so that the next one resumes a stalled deletion.
func (rp *remedyPlanner) restartDeletion(topic string) Plan {
	plan := moveController()

	// The next controller will know only what is in ZooKeeper. Without a deletion request there, it
	// would bring the topic back without its logs.
	if !rp.lookupZnode(znode.DeleteTopicPath(topic)).Exists {
		plan = sequence(manualStep("request the deletion of %s again", topic), plan)
	}

	// rp may know only the controller's in-memory state. Its znodePlanner has the znodes.
	znodePlanner := cmp.Or(rp.znodePlanner, rp)
	if blockers := znodePlanner.blockersInZnodes(topic); blockers != nil {
		return plan.withCaveat("the new controller will then wait for " + znodePlanner.blockersText(blockers))
	}
	return plan
}

// enableDeletion returns a plan that turns topic deletion on and then deletes the topic again. The
// plan is the same for every finding.
func (rp *remedyPlanner) enableDeletion(*finding.Finding) Plan {
	// LinkedIn's Kafka can also turn deletion off with a znode, /topic_deletion_flag.
	if rp.isDeletionDisabledByFlag() {
		return sequence(rp.enableTopicDeletionFlag(), manualStep("delete the topic again"))
	}

	toRestart := []int32{} // not nil, which would mean that the operator chooses the brokers
	if controller := rp.controllerStatus().ID; rp.view.IsLive(controller) {
		toRestart = append(toRestart, controller)
	}
	return manualStartStep(toRestart,
		"set delete.topic.enable=true in the controller's server.properties, restart it, and delete the topic again")
}
