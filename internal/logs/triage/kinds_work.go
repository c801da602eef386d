package triage

import "kstate/model/finding"

// These kinds describe deletions and reassignments, and match no log message. For unfinished work,
// analysis.deletionState and analysis.moveState choose among them. In their texts, {peer} stands for
// the brokers that the work is waiting for.

// The states of a topic deletion.
// Kafka: TopicDeletionManager.resumeDeletions.
var (
	deletionBehindBroker = &problemKind{
		title:    "the deletion of {topics} is waiting for {peer}",
		cause:    "replicas are offline because a broker is down; Kafka deletes a topic only once every replica is deleted",
		next:     "start {peer}. If it is gone for good, run kstate why topic {topic} for the steps",
		severity: finding.SeverityWarning,
	}
	deletionBehindReplica = &problemKind{
		title:    "the deletion of {topics} is waiting for replicas on {peer}",
		cause:    "the replicas can't be deleted because the broker is down or its log directory has failed",
		next:     "kstate why topic {topic} shows which",
		severity: finding.SeverityWarning,
	}
	deletionBehindSomeReplica = &problemKind{
		title:    "the deletion of {topics} is waiting for a replica",
		cause:    "the replica can't be deleted because its broker is down or its log directory has failed",
		next:     "kstate why topic {topic} names the broker",
		severity: finding.SeverityWarning,
	}
	deletionBehindMove = &problemKind{
		title:    "the deletion of {topics} is waiting for a reassignment",
		cause:    "Kafka won't delete a topic while one of its partitions is being reassigned",
		next:     "kstate why topic {topic} shows whether the reassignment is progressing",
		severity: finding.SeverityInfo,
	}
	haltedDeletion = &problemKind{
		title:    "the deletion of {topics} is blocked",
		cause:    "a replica is offline, or a partition is being reassigned; the log does not say which",
		next:     "kstate why topic {topic} shows what it is waiting for",
		severity: finding.SeverityWarning,
	}
	runningDeletion = &problemKind{
		title:    "the deletion of {topics} has not ended",
		cause:    "the controller needs a response from each broker with a replica, which usually takes seconds",
		next:     "kstate why topic {topic} shows what it is waiting for",
		severity: finding.SeverityWarning,
	}
	// delayedDeletion is the only one that has ended (see Reader.CompleteDeletion).
	delayedDeletion = &problemKind{
		title:  "the deletion of {topics} was put off",
		course: transient,
		end:    endSigns{check: func(*analysis, *tally) (bool, string) { return true, "the deletion was completed" }},
	}
	deletionElsewhere = &problemKind{
		title:    "the deletion of {topics} has not ended in these logs",
		cause:    inAnotherLog,
		next:     "add the controller.log* of the other brokers, or run kstate why topic {topic}",
		severity: finding.SeverityInfo,
	}
)

// The states of a reassignment.
// Kafka: KafkaController.isReassignmentComplete.
var (
	moveBehindBroker = &problemKind{
		title:    "the reassignment of {partitions} is waiting for {peer}",
		cause:    "a target broker is down, and a reassignment ends only once all its target replicas are in sync",
		next:     "start {peer}. If it is gone for good, run kstate why partition {partition} for the steps",
		severity: finding.SeverityWarning,
	}
	moveWithoutLeader = &problemKind{
		title:    "the reassignment of {partitions} is waiting for a leader",
		cause:    "the partition is offline, so the target replicas have nothing to copy from",
		next:     "kstate why partition {partition} shows how to get a leader back",
		severity: finding.SeverityInfo,
	}
	runningMove = &problemKind{
		title:    "the reassignment of {partitions} is waiting for {peer} to be in sync",
		cause:    "the replicas may still be copying, or be throttled or stuck; the controller logs no progress",
		next:     "kstate why partition {partition} shows the progress or what is blocking it",
		severity: finding.SeverityInfo,
	}
	moveElsewhere = &problemKind{
		title:    "the reassignment of {partitions} has not ended in these logs",
		cause:    inAnotherLog,
		next:     "add the controller.log* of the other brokers, or run kstate why partition {partition}",
		severity: finding.SeverityInfo,
	}
)
