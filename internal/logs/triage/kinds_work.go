package triage

import "kstate/model"

// What a deletion can wait for. Kafka: TopicDeletionManager.resumeDeletions.
var (
	deletionBehindBroker = &problemKind{
		title:    "the deletion of {topics} waits for {peer}",
		cause:    "replicas are offline, because a broker is down; Kafka deletes a topic only once every replica is deleted",
		next:     "start {peer}. For a broker that is gone for good, kstate why topic {topic} has the plan",
		severity: model.SeverityWarning,
	}
	deletionBehindReplica = &problemKind{
		title:    "the deletion of {topics} waits for replicas on {peer}",
		cause:    "they are offline or could not be deleted: the broker is down, or its log directory has failed",
		next:     "kstate why topic {topic} --ask-brokers tells which",
		severity: model.SeverityWarning,
	}
	deletionBehindSomeReplica = &problemKind{
		title:    "the deletion of {topics} waits for a replica",
		cause:    "it is offline or could not be deleted: its broker is down, or its log directory has failed",
		next:     "kstate why topic {topic} --ask-brokers names the broker",
		severity: model.SeverityWarning,
	}
	deletionBehindMove = &problemKind{
		title:    "the deletion of {topics} waits for a reassignment",
		cause:    "Kafka deletes no topic while one of its partitions is being reassigned",
		next:     "kstate why topic {topic} --ask-brokers says whether the reassignment advances",
		severity: model.SeverityInfo,
	}
	haltedDeletion = &problemKind{
		title:    "the deletion of {topics} is blocked",
		cause:    "a replica is offline, or a partition is being reassigned; the log does not say which",
		next:     "kstate why topic {topic} says what it waits for",
		severity: model.SeverityWarning,
	}
	runningDeletion = &problemKind{
		title:    "the deletion of {topics} has not ended",
		cause:    "the controller needs an answer from each broker with a replica, which usually takes seconds",
		next:     "kstate why topic {topic} --ask-brokers says what it waits for",
		severity: model.SeverityWarning,
	}
	delayedDeletion = &problemKind{
		title:  "the deletion of {topics} was put off",
		course: passes, outcome: func(*judge, *tally) (bool, string) { return true, "the deletion was completed" },
	}
	deletionElsewhere = &problemKind{
		title:    "the deletion of {topics} has not ended in these logs",
		cause:    inAnotherLog,
		next:     "add the controller.log* of the other brokers, or run kstate why topic {topic}",
		severity: model.SeverityInfo,
	}
)

// What a reassignment can wait for. Kafka: KafkaController.isReassignmentComplete.
var (
	moveBehindBroker = &problemKind{
		title:    "the reassignment of {partitions} waits for {peer}",
		cause:    "a target broker is down, and a reassignment ends only once all its target replicas are in sync",
		next:     "start {peer}. For a broker that is gone for good, kstate why partition {partition} has the plan",
		severity: model.SeverityWarning,
	}
	moveWithoutLeader = &problemKind{
		title:    "the reassignment of {partitions} waits for a leader",
		cause:    "the partition is offline, so the target replicas have nothing to copy from",
		next:     "kstate why partition {partition} says what brings a leader back",
		severity: model.SeverityInfo,
	}
	runningMove = &problemKind{
		title:    "the reassignment of {partitions} waits for {peer} to be in sync",
		cause:    "the replicas may still be copying, or be throttled or stuck; the controller logs no progress",
		next:     "kstate why partition {partition} --ask-brokers shows the progress, or what holds it up",
		severity: model.SeverityInfo,
	}
	moveElsewhere = &problemKind{
		title:    "the reassignment of {partitions} has not ended in these logs",
		cause:    inAnotherLog,
		next:     "add the controller.log* of the other brokers, or run kstate why partition {partition}",
		severity: model.SeverityInfo,
	}
)
