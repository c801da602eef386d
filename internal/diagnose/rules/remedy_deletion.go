package rules

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a topic deletion that is blocked, stalled or disabled. The controller
// finishes a deletion only when all of the topic's brokers are up and none of its partitions is being
// reassigned.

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
	isReassignment := func(b blocker) bool { return b.kind == blockedByReassignment }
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

	// The usual plan that starts these brokers already has a case for lost disks if one of them, or one
	// that must start with them, holds a partition's last copy.
	usualStartCoversLostDisks := slices.ContainsFunc(rp.brokersToStartTogether(dead), rp.holdsLastCopy)
	if !usualStartCoversLostDisks {
		plans = append(plans, rp.startIfAllDisksLost(dead))
	}

	ifGone := text.Pluralf(len(dead), "if %s is gone for good", "if %s are gone for good", model.NameBrokers(dead))
	return append(plans, rp.removeFromAssignments(dead, topic).withCondition(ifGone))
}

// startIfAllDisksLost returns a plan that starts dead brokers empty, under a condition such as "if broker 2
// has lost its disk".
func (rp *remedyPlanner) startIfAllDisksLost(dead []int32) Plan {
	return withDiskCondition(rp.startAllWithLostDisks(dead...), nil, dead)
}

// endReassignmentsBlockingDeletion returns the plans for a deletion that is waiting for the topic's
// reassignments: let them finish, or give them up.
func (rp *remedyPlanner) endReassignmentsBlockingDeletion(topic *model.Topic) (plans []Plan) {
	if lagging := rp.targetsWorthAwaiting(topic); len(lagging) > 0 {
		plans = append(plans, awaitSyncUnsimulated(lagging...))
	}

	// Before Kafka 2.4, reassignments can only be abandoned all at once, those of other topics included.
	if rp.predatesKafka24() {
		return append(plans, rp.abandonMoves())
	}
	return append(plans, sequence(rp.eraseMovesOfTopic(topic.Name), moveController()))
}

// targetsWorthAwaiting returns the brokers that have yet to catch up for the topic's reassignments to
// finish. It returns nil if any of them is blocked, because waiting wouldn't help then.
func (rp *remedyPlanner) targetsWorthAwaiting(topic *model.Topic) (ids []int32) {
	for n, p := range topic.Partitions() {
		if !p.Reassigning {
			continue
		}
		status := rp.reassignmentStatusOf(model.TP(topic.Name, n), p)
		if status.stage != targetsLagging {
			continue
		}
		if len(status.blocked) > 0 {
			return nil
		}
		ids = append(ids, model.Without(status.lagging, ids)...)
	}
	return ids
}

// restartDeletion returns a plan that has a new controller elected, which resumes a stalled deletion.
func (rp *remedyPlanner) restartDeletion(topic string) Plan {
	// The next controller will know only what is in ZooKeeper. Without a deletion request there, it
	// would bring the topic back without its logs.
	var requestAgain Plan
	if !rp.lookupZnode(znode.DeleteTopicPath(topic)).Exists {
		requestAgain = manualStep("request the deletion of %s again", topic)
	}
	return sequence(requestAgain, moveController()).withCaveat(rp.znodePlanner.nextControllerWaitCaveat(topic))
}

// nextControllerWaitCaveat returns a caveat that names what would block topic's deletion for a new
// controller too, or "" if the znodes show no such obstacle.
func (rp *remedyPlanner) nextControllerWaitCaveat(topic string) string {
	blockers := rp.blockersInZnodes(topic)
	if blockers == nil {
		return ""
	}
	return "the new controller will then wait for " + rp.blockersText(blockers)
}

// enableDeletion returns a plan that turns topic deletion on and then deletes the topic again. It
// takes a finding only so that rules can list it among their remedies.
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

// enableTopicDeletionFlag returns a plan that enables topic deletion in LinkedIn's Kafka, which has a znode for that.
func (rp *remedyPlanner) enableTopicDeletionFlag() Plan {
	return rp.writeZnode("write true to "+znode.TopicDeletionFlagPath, znode.TopicDeletionFlagPath, []byte("true"))
}
