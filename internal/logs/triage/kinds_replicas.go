package triage

import (
	"fmt"
	"regexp"
	"time"

	"kstate/internal/logs/logtext"
	"kstate/model"
	"kstate/model/finding"
)

// This file is the part of the problem table that covers replication. See problemKind for the fields
// and placeholders. The first matching entry wins, so specific entries come before general ones.

const compareTopicIDs = "compare topic_id in /brokers/topics/{topic} with partition.metadata in each replica's directory. If the " +
	"replicas agree and you want their records, repair the znode; only the log of an earlier topic may be moved away. A restart fixes " +
	"neither"

// These ISR problems have no phrases. Kafka logs them at INFO, and the caller reports them through
// Reader.NoteISRChange and Reader.NoteStaleVersion.
// Kafka: Partition.maybeShrinkIsr.
var (
	droppedFollower = &problemKind{
		title:        "{peer} dropped out of the ISR of {partitions}",
		cause:        "the follower did not catch up within replica.lag.time.max.ms: it was down, slow or refused, or the leader itself stalled",
		next:         "look for errors in the follower's server.log; also check its network, disk and load, because a slow or cut link may leave no error",
		severity:     finding.SeverityWarning,
		tailorAdvice: blameLeader,
		course:       transient,
		timing:       timing{ifFlapping: "it drops out again and again"},
		end:          endSigns{perPartition: followerInSync, check: inSyncSince},
		links:        causalLinks{followsFrom: stalledBroker},
	}
	staleZnodeVersion = &problemKind{
		title:    "{broker} could not write the ISR of {partitions}",
		cause:    "the controller has changed the state znode, and this broker has not been told; it may no longer be the leader",
		next:     "the controller's request was lost: kstate audit confirms that, and kstate controller move resends it",
		severity: finding.SeverityError,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: time.Minute},
		end:      endSigns{perPartition: replicaReset},
		links:    causalLinks{followsFrom: failedSession},
	}
)

// stoppedFollower is transient because it is also logged when a fetch overtakes the controller's
// request, as happens in every rolling restart.
var stoppedFollower = &problemKind{
	phrases:      []string{" marked as failed"},
	title:        "{broker} stopped fetching {partitions}",
	cause:        "the leader has a newer epoch, or the fetcher hit an error; fetching resumes when the controller sends the partition's next state",
	next:         "look for an error just before it; kstate why partition {partition} shows whether the replica is still behind",
	severity:     finding.SeverityWarning,
	describeLine: describeAs("a follower has stopped fetching %s, until the leader epoch changes or it is restarted"),
	course:       transient,
	end:          endSigns{perPartition: replicaReset, check: stoppedSince},
	links:        causalLinks{followsFrom: failedReplica | failedStorage | stalledBroker},
}

// droppedRecords is also inferred from a high watermark that falls after a truncation (see
// Reader.dropsCommittedRecords).
var droppedRecords = &problemKind{
	phrases:      []string{"Truncating *below high watermark", "ReplicaFetcher*eset*fetch offset*leader*s latest offset"},
	title:        "{broker} dropped records of {partitions} that the leader lacks: possible DATA LOSS",
	cause:        "the leader had a shorter log, typically after an unclean election, a crash, or a start with an empty disk",
	next:         "kstate history partition {partition} shows the election; copy the log of any replica that has not started since",
	quoted:       true,
	severity:     finding.SeverityError,
	losesRecords: true,
}

// replicaProblems are the failures of leaders and followers.
// Kafka: ReplicaManager, Partition, AbstractFetcherThread, ReplicaFetcherThread, AlterPartitionManager.
var replicaProblems = []*problemKind{
	{
		phrases: []string{"does not match the topic I", "InconsistentTopicIdException: Tried to assign"},
		title:   "{broker} refused {partitions}: the log has another topic id than the controller sends",
		cause: "the topic id in ZooKeeper has changed, perhaps because an old tool rewrote the znode, or the log belongs to an " +
			"earlier topic with this name",
		next:     compareTopicIDs,
		severity: finding.SeverityError,
		refusal:  "its log has another topic ID, as from an earlier topic with this name",
		timing:   timing{recursAtStart: true},
		end:      endSigns{perPartition: replicaReset},
	},
	{
		phrases: []string{"INCONSISTENT_TOPIC_ID", "UNKNOWN_TOPIC_ID", "InconsistentTopicIdException", "UnknownTopicIdException", "FetchSessionTopicIdException"},
		title:   "{broker} could not fetch {partitions}: the leader does not have the same topic id",
		cause: "the leader has just started, or the topic is being created or deleted. If it persists, the topic id in ZooKeeper has " +
			"changed, or one log belongs to an earlier topic",
		next:     compareTopicIDs,
		severity: finding.SeverityError,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval, gracePeriod: 10 * time.Second},
	},
	{
		phrases:      []string{"NotEnoughReplicas"},
		details:      regexp.MustCompile(`(?:required minimum \[|min.isr requirement of )(?P<needed>\d+)`),
		title:        "{partitions} refused writes with acks=all: too few replicas were in sync",
		cause:        "followers are down or behind, or min.insync.replicas is higher than the number of replicas",
		next:         "kstate why partition {partition} shows the missing replicas and how to bring them back",
		severity:     finding.SeverityError,
		describeLine: tooFewInSync,
		timing:       timing{repeatsWithin: timeoutInterval},
		end:          endSigns{perPartition: enoughInSync},
	},
	{
		phrases: []string{"Error processing append operation"},
		details: regexp.MustCompile(`(?:UnknownProducerId|(?:OutOfOrder|Duplicate)Sequence|ProducerFenced|CoordinatorFenced|` +
			`Invalid(?:ProducerEpoch|TxnState|Record|Timestamp)|RecordValidation|UnsupportedForMessageFormat|UnsupportedCompressionType)Exception`),
		needsDetails: true,
		title:        "{broker} refused writes of a producer to {partitions}",
		cause: "the records, or the producer's id, epoch or sequence number, were not acceptable; this does not indicate a problem " +
			"with leaders or replicas",
		next:     "read the producer's log, which will show the same error",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases: []string{"Exiting because log truncation is not allowed"},
		title:   "{broker} exited rather than drop records of {partitions} that the leader lacks",
		cause:   "the leader has lost records, perhaps after a crash or with an empty disk, and unclean leader election is off",
		next: "copy this replica's log first: it may be the only one with these records. The broker will start only if it becomes " +
			"the leader or drops them",
		severity: finding.SeverityError,
	},
	droppedRecords,
	{
		phrases:  []string{"eset*fetch offset*start offset"},
		title:    "{broker} started copying {partitions} again from the leader's first record",
		cause:    "the replica is new, or it fell so far behind that the leader's retention deleted the records it needed",
		next:     "check the follower's network, disk and load, or reduce the write load; a restart won't help",
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{ifFlapping: "this keeps happening, so it is copying too slowly to keep up"},
	},
	{
		phrases:  []string{"ReplicaFetcher*RecordTooLargeException"},
		title:    "{broker} refused a batch of {partitions} that the leader has accepted",
		cause:    "its message.max.bytes is lower than the leader's",
		next:     "set the same message.max.bytes on all brokers, then " + restartSafely,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedReplica},
	},
	{
		phrases:  []string{"greater than replica.fetch.max.bytes"},
		title:    "{broker} could not fetch a record of {partitions} that is too large",
		cause:    "max.message.bytes of the topic is higher than replica.fetch.max.bytes",
		next:     "raise replica.fetch.max.bytes, then " + restartSafely,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases:  []string{"Found invalid messages during fetch", "Error processing fetch*CorruptRecordException", "ReplicaFetcher*CorruptRecordException"},
		title:    "{broker} met a damaged record in {partitions}",
		cause:    "the leader's segment is damaged, or was cut while it was being read",
		next:     "check the leader's segment with kafka-dump-log.sh, and its disk; keep the other replicas' logs until you know which is intact",
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedReplica},
	},
	{
		phrases:  []string{"ReplicaFetcher*KafkaStorageException: Disk error when trying to access", "ReplicaFetcher*KAFKA_STORAGE_ERROR"},
		title:    "{broker} could not fetch {partitions}: a log directory of {peer} has failed",
		cause:    "the leader cannot read its log; the controller elects another one if a replica is in sync",
		next:     "look for the cause in the leader's server.log",
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval, gracePeriod: 30 * time.Second},
	},
	{
		phrases: []string{"is in an offline log directory", "resides in an offline log directory", "the replica for the partition is offline",
			"Ignoring stop replica *due to storage exception", "Error while making broker the"},
		title:    "{broker} refused the controller's requests for {partitions}",
		cause:    "their log directory has failed, so they can't lead or follow here, and any deletion is blocked",
		next:     findDiskError,
		severity: finding.SeverityError,
		refusal:  "a log directory has failed",
		links:    causalLinks{followsFrom: failedStorage},
	},
	{
		phrases: []string{"Skipped the become-leader state change", "Skipped the become-follower state change", "Error while processing LeaderAndIsr request",
			"Error on broker *while processing LeaderAndIsr request", "A ZooKeeper client exception has occurred"},
		title:    "{broker} could not apply the controller's request for {partitions}",
		cause:    "the exception that Kafka logged; the controller does not send the request again",
		next:     "kstate audit finds the partitions that this broker does not serve",
		quoted:   true,
		severity: finding.SeverityError,
		refusal:  "it could not apply the controller's request",
		end:      endSigns{perPartition: replicaReset},
	},
	{
		phrases:      []string{"cannot become follower since the new leader"},
		title:        "{broker} could not follow {partitions}",
		cause:        "the broker knew of no live leader: the partition is offline, or the leader has just stopped",
		next:         "kstate why partition {partition} shows whether it has a leader now",
		severity:     finding.SeverityWarning,
		describeLine: describeAs("the broker cannot follow %s: it knows no live leader"),
		course:       transient,
		end:          endSigns{perPartition: leaderFollowed, check: restartedOrLeaderless},
	},
	{
		phrases:  []string{"ailed to update ISR", "unexpected top-level error when handling Alter", "was sent but not included in the response"},
		details:  regexp.MustCompile(`(?:unexpected|request:) (?P<error>[A-Z_]{4,})`),
		title:    "the controller did not accept a change of the ISR of {partitions}, so the ISR stays as it was",
		cause:    "the controller was changing or could not write the state znode; the leader will retry",
		next:     "look for the cause in the controller's controller.log, and run kstate why controller",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval, gracePeriod: 30 * time.Second},
	},
	{
		phrases:  []string{"not recognized to be one of the assigned replicas", "is not in assigned replica list", "as itself is not in assigned replica list"},
		title:    "{broker} and another broker disagreed on the replicas of {partitions}",
		cause:    "a reassignment has just begun or ended, and one of them had not been told yet",
		next:     "one of them has missed a request from the controller: run kstate audit",
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval},
	},
	{
		phrases: []string{
			"ReplicaFetcher*NotLeader", "ReplicaFetcher*UnknownTopicOrPartition", "ReplicaFetcher*UNKNOWN_TOPIC_OR_PARTITION", "ReplicaFetcher*LeaderEpochException",
			"Error for partition*NotLeader", "Error for partition*UnknownTopicOrPartition", "ReplicaFetcher*ReplicaNotAvailable",
			"While recording the replica LEO", "doesn't exist in the leader node",
		},
		title:    "a follower asked for {partitions} where the broker did not lead, or no longer did",
		cause:    "the leader has just changed or started, or the topic is being created or deleted, and one broker learned of it first",
		next:     "a broker has missed a request from the controller: run kstate why partition {partition}",
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval, gracePeriod: time.Minute},
	},
	{
		phrases: []string{"alter-partition-channel-manager*Error due to"},
		title:   "the thread with which {broker} changes ISRs died",
		cause: "the exception that Kafka logged, as after the rollback of a migration; " +
			"no follower joins or leaves the ISRs that it leads",
		next: "that thread stays dead as long as the process runs. In a migration or its rollback, " + askMigrateStatus +
			". Otherwise " + restartSafely,
		quoted:   true,
		severity: finding.SeverityError,
	},
	{
		phrases:  []string{"ReplicaFetcher*Error due to"},
		title:    "a fetcher thread of {broker} died",
		cause:    "the exception that Kafka logged; that thread is not restarted, so all its partitions will fall behind",
		next:     restartSafely,
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{followsFrom: failedReplica},
	},
	{
		phrases:  []string{"Unexpected error occurred while processing data", "Unexpected error occurred during truncation"},
		title:    "{broker} could not append to or truncate {partitions} as a follower",
		cause:    "the exception that Kafka logged; if it is about offsets, this log no longer matches the leader's",
		next:     "kstate why partition {partition} shows whether the replica is still behind, and how to replicate it from scratch",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{perPartition: replicaReset},
		links:    causalLinks{leadsTo: failedReplica},
	},
	{
		phrases:  []string{"Error for partition", "Error getting offset for partition"},
		title:    "{peer} answered the fetches of {broker} for {partitions} with an error",
		cause:    "the error that Kafka logged; the follower tries again",
		next:     "look for the cause in the leader's server.log",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval, gracePeriod: time.Minute},
	},
	{
		phrases: []string{"Error processing fetch*IllegalStateException", "Error processing fetch*KafkaException", "Error processing fetch*IllegalArgumentException"},
		title:   "{broker} could not read {partitions} for a fetch",
		cause:   "the exception that Kafka logged; a segment or its index may be damaged",
		next: "check the segment with that offset with kafka-dump-log.sh; kstate why partition {partition} shows whether another " +
			"replica can lead",
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	stoppedFollower,
}

// blameLeader returns a cause and next step that point to the leader if it dropped several followers
// at once. Otherwise it returns empty texts, which select the defaults.
func blameLeader(p *problem) (cause, next string) {
	const atOnceMillis = 2_000
	droppedTogether := len(p.brokers) == 1 && len(p.peers) > 1 && p.lastAt-p.firstAt <= atOnceMillis
	if !droppedTogether {
		return "", ""
	}
	return "they dropped out together, so their leader, {broker}, probably stalled or was cut off",
		"look at {broker} first: its GC log, its disk and its network. Then look for errors in the followers' server.log"
}

var (
	// tooFewByCount matches "is [1], below required minimum [2]".
	tooFewByCount = regexp.MustCompile(`is \[(\d+)\], below required minimum \[(\d+)`)
	// tooFewByList matches "ISR Set(3) is insufficient to satisfy the min.isr requirement of 2".
	tooFewByList = regexp.MustCompile(`ISR \w*[(\[]([\d, ]*)[)\]] is insufficient to satisfy the min.isr requirement of (\d+)`)
)

// tooFewInSync explains a rejected write, with the actual and the required ISR size if they were logged.
func tooFewInSync(tp model.TopicPartition, logged string) string {
	text := tp.String() + " refuses writes with acks=all: too few replicas are in sync"
	if m := tooFewByCount.FindStringSubmatch(logged); m != nil {
		return fmt.Sprintf("%s (%s, and it needs %s)", text, m[1], m[2])
	}
	if m := tooFewByList.FindStringSubmatch(logged); m != nil {
		return fmt.Sprintf("%s (%d, and it needs %s)", text, len(logtext.Numbers(m[1])), m[2])
	}
	return text
}
