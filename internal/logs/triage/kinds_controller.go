package triage

import (
	"regexp"
	"time"

	"kstate/model/finding"
)

// This file is the part of the problem table that covers the controller and its leader elections.
// See problemKind for the fields and placeholders. Within a list the first matching entry wins, so
// specific entries come before general ones.

// rebalanceInterval is a little more than the default of leader.imbalance.check.interval.seconds.
const rebalanceInterval = 6 * time.Minute

// controllerMoved comes first in electionProblems, because it also makes elections fail.
var controllerMoved = &problemKind{
	phrases: []string{
		"ControllerMovedException", "Controller moved to another broker", "Controller has already moved", "elected but just resigned",
		"since its controller epoch *is old", "from an old controller", "STALE_CONTROLLER_EPOCH",
		"already written by another controller",
	},
	title:    "a broker acted as the controller after another had taken over",
	cause:    "the controller has changed, so the old one's work is rejected; the new one will redo it",
	next:     "run kstate why controller: two brokers may both believe that they are the controller",
	severity: finding.SeverityWarning,
	course:   transient,
	timing:   timing{repeatsWithin: retryInterval},
	links:    causalLinks{followsFrom: failedSession},
}

// uncleanElection is logged as a warning only before Kafka 1.1. For later releases, the caller infers
// it from two successive states of a partition and calls Reader.NoteUncleanElection.
var uncleanElection = &problemKind{
	phrases:      []string{"No broker in ISR is alive for *potential data loss"},
	title:        "the controller elected a leader of {partitions} that was not in sync: possible DATA LOSS",
	cause:        "no in-sync replica was up, and unclean.leader.election.enable is true, or someone requested that election",
	next:         "copy the former leader's logs before you start it, because it will drop any records that the new leader is missing",
	severity:     finding.SeverityError,
	losesRecords: true,
}

// leaderlessClient is the most common warning in a client's log.
var leaderlessClient = &problemKind{
	phrases: []string{"Error while fetching metadata*=LEADER_NOT_AVAILABLE", "reported a recoverable issue*=LEADER_NOT_AVAILABLE"},
	details: regexp.MustCompile(`(?P<topic>[\w.-]+)=LEADER_NOT_AVAILABLE`),
	title:   "a client found no leader for {topics}",
	cause: "that is normal while a topic is being created. If it persists, the topic has no leader, or the controller cannot reach " +
		"the broker that the client queried",
	next:     "a client's log does not show which, so run kstate why topic {topic}",
	severity: finding.SeverityWarning,
	course:   transient,
	timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: time.Minute},
}

var offlinePartition = &problemKind{
	phrases:      []string{"from OfflinePartition to OnlinePartition", "NoReplicaOnlineException", "under strategy OfflinePartition"},
	title:        "{partitions} went offline, and the controller could not elect a leader",
	cause:        "no in-sync replica is on a live broker: the brokers that were last in sync are down, have a failed log directory, came back with another id, or were reassigned away",
	next:         "start the brokers that were last in sync, with their data and their ids; kstate audit lists them and detects a changed id",
	severity:     finding.SeverityError,
	describeLine: describeAs("%s is offline, and the controller could not elect a leader: no in-sync replica is on a live broker"),
	end:          endSigns{perPartition: leaderElected, check: stillLeaderless},
}

// electionProblems are the controller's failures to elect a partition's leader.
// Kafka: ZkPartitionStateMachine, and before 1.1 PartitionLeaderSelector.
var electionProblems = []*problemKind{
	controllerMoved,
	{
		phrases:  []string{"NoNode for /brokers/topics/"},
		details:  regexp.MustCompile(`NoNode for /brokers/topics/(?P<topic>[\w.-]+)`),
		title:    "{broker} missed a znode of {topics}",
		cause:    "the topic was being deleted, or its znodes were removed by hand while the brokers still know it",
		next:     "kstate why topic {topic} shows what is left of it",
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: time.Minute},
	},
	uncleanElection,
	{
		phrases: []string{"under strategy PreferredReplica", "Preferred replica *is either not alive or not in the isr",
			"failed to complete preferred replica leader election", "Error completing preferred replica", "Error completing replica leader election (PREFERRED)"},
		title:        "the preferred election of {partitions} failed",
		cause:        "the first replica is down, shutting down or not in sync; the leader is unchanged",
		next:         "kstate why partition {partition} shows why that replica is not in sync",
		severity:     finding.SeverityInfo,
		describeLine: describeAs("the preferred election of %s failed: its first replica is down, shutting down or not in sync"),
		course:       transient,
		timing:       timing{repeatsWithin: rebalanceInterval, gracePeriod: 2 * rebalanceInterval},
		end:          endSigns{perPartition: leaderElected},
	},
	{
		phrases:      []string{"under strategy ControlledShutdown", "No other replicas in ISR *besides shutting down brokers"},
		title:        "no other replica could take over {partitions} from a broker that was shutting down",
		cause:        "that broker had the only in-sync replica, so the partition is offline while it is down",
		next:         "start that broker again; before the next stop, run kstate check --if-down",
		severity:     finding.SeverityWarning,
		describeLine: describeAs("the leader of %s is shutting down, and no other in-sync replica can take over"),
		end:          endSigns{perPartition: leaderElected, check: stillLeaderless},
	},
	{
		phrases:      []string{"under strategy Reassign", "None of the reassigned replicas"},
		title:        "the reassignment of {partitions} found no leader",
		cause:        "no target replica is up and in sync",
		next:         "start the target brokers; kstate why partition {partition} shows what the move is waiting for",
		severity:     finding.SeverityWarning,
		describeLine: describeAs("the reassignment of %s found no leader: no target replica is up and in sync"),
		end:          endSigns{perPartition: leaderElected, check: stillLeaderless},
	},
	offlinePartition,
	{
		phrases:      []string{"from NewPartition to OnlinePartition", "from New to Online"},
		title:        "the controller could not give the new {partitions} a leader",
		cause:        "none of the assigned brokers is up, or a state znode was left by an earlier topic with this name",
		next:         "start one of these brokers; kstate why partition {partition} names the cause",
		severity:     finding.SeverityError,
		describeLine: describeAs("%s is new, and the controller could not give it a leader"),
		end:          endSigns{perPartition: leaderElected, check: stillLeaderless},
	},
	{
		phrases:  []string{"from OnlinePartition to OnlinePartition", "encountered error while electing leader"},
		title:    "the controller could not move the leader of {partitions}",
		cause:    "a preferred election, a shutdown or a reassignment required it, but no suitable replica was in sync; the leader is unchanged",
		next:     "kstate why partition {partition} shows which replica is not in sync, and why",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: rebalanceInterval, gracePeriod: 2 * rebalanceInterval},
		end:      endSigns{perPartition: leaderElected},
	},
	{
		phrases:  []string{"Error completing replica leader election"},
		title:    "an election for {partitions} that was asked for failed",
		cause:    "no replica could be elected",
		next:     "kstate why partition {partition} shows which replica may lead",
		quoted:   true,
		severity: finding.SeverityWarning,
		end:      endSigns{perPartition: leaderElected, check: stillLeaderless},
	},
}

var noLiveBroker = &problemKind{
	phrases:  []string{"Number of alive brokers '0'", "larger than available brokers: 0"},
	title:    "{broker} knew of no live broker, not even itself",
	cause:    "no controller has sent it metadata yet, as in the first seconds after a start; the replication factor is not the cause",
	next:     "there is no controller, or it cannot reach this broker's advertised listener: kstate audit shows which",
	severity: finding.SeverityError,
	course:   transient,
	timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: 30 * time.Second},
	end:      endSigns{line: requestAccepted},
}

// controllerProblems are the controller's other failures, and the errors that brokers log when they
// get no service from it.
// Kafka: KafkaController, ControllerEventManager, ZkReplicaStateMachine, KafkaApis.
var controllerProblems = []*problemKind{
	noLiveBroker,
	{ // Kafka: RPCProducerIdManager.handleTimeout
		phrases:  []string{"Timed out when requesting AllocateProducerIds"},
		title:    "the controller did not answer {broker}, which asked for producer ids",
		cause:    "the controller is changing, stuck or overloaded, or cannot be reached; meanwhile new idempotent producers may fail to start",
		next:     "run kstate why controller",
		severity: finding.SeverityError,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{followsFrom: stalledBroker},
	},
	{
		// The details match "name='orders' ... factor: 3 larger than available brokers: 2". They exclude
		// Kafka's internal topics, whose names begin with two underscores. The next entry covers those.
		phrases:      []string{"Error processing create topic request*larger than available brokers"},
		details:      regexp.MustCompile(`(?:name='|for topic )(?P<topic>_?[^_' ][\w.-]*).*factor: (?P<needed>\d+) larger than available brokers: (?P<live>\d+)`),
		needsDetails: true,
		title:        "{topics} could not be created: {needed} brokers were needed, and the number of live ones was {live}",
		cause:        "brokers are down, or the client asked for too high a replication factor",
		next:         "start the missing brokers, which kstate audit lists, or lower the replication factor in the client",
		severity:     finding.SeverityWarning,
		timing:       timing{repeatsWithin: timeoutInterval},
		end:          endSigns{check: clientGaveUp},
	},
	{
		phrases: []string{"Number of alive brokers", "larger than available brokers"},
		details: regexp.MustCompile(`alive brokers '(?P<live>\d+)'.*?factor '(?P<needed>\d+)|` +
			`factor: (?P<needed>\d+) larger than available brokers: (?P<live>\d+)`),
		title: "a topic could not be created: it needs {needed} brokers, and the number of live ones is {live}",
		cause: "its replication factor is higher; without __consumer_offsets or __transaction_state, consumer groups or transactions can't work",
		next: "start the missing brokers; in a smaller cluster, lower offsets.topic.replication.factor and " +
			"transaction.state.log.replication.factor",
		severity: finding.SeverityError,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: 30 * time.Second},
	},
	{
		phrases:  []string{"Error while electing or becoming controller", "Error while incrementing controller epoch"},
		title:    "{broker} won the controller's election, and failed to take over",
		cause:    "the exception that Kafka logged; if it is about a znode, every broker fails the same way, and the cluster has no controller",
		next:     "run kstate why controller, which identifies any znode that stops a controller",
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases:  []string{"Failed to parse the controller info"},
		title:    "{broker} could not read /controller",
		cause:    "the znode is not the JSON that a controller writes, perhaps after a manual edit",
		next:     "kstate why controller shows whether the cluster has one",
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	{
		phrases:  []string{"stale broker epoch", "STALE_BROKER_EPOCH", "StaleBrokerEpochException", "AllocateProducerIds due to unknown broker"},
		title:    "a request between the controller and a broker was meant for an earlier registration",
		cause:    "the broker has just restarted or registered again, and the controller had not noticed yet",
		next:     "the controller has missed that registration: run kstate audit",
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval},
		links:    causalLinks{followsFrom: failedSession},
	},
	{
		phrases:  []string{"due to incompatibilities with finalized features"},
		title:    "the controller ignored a broker's registration",
		cause:    "that broker's release lacks a feature that the cluster has finalized",
		next:     "run the same release on it as on the others",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	{
		phrases:  []string{"since delete topic is disabled"},
		details:  regexp.MustCompile(`(?:/admin/delete_topics/|Removing \w*Set\()(?P<topic>[\w.-]+)`),
		title:    "the controller dropped the request to delete {topics}",
		cause:    "delete.topic.enable is false on that broker, as it is by default before Kafka 1.0",
		next:     "set it to true on all brokers, which read it only at startup, and repeat the request",
		severity: finding.SeverityWarning,
	},
	{
		phrases:  []string{"Ignoring partition reassignment due to invalid json"},
		title:    "the controller could not read a request in /admin",
		cause:    "a tool has written invalid JSON; while that znode exists, it blocks the next request",
		next:     "run kstate audit, which names the znode and how to remove it",
		severity: finding.SeverityWarning,
		end:      endSigns{line: moveAccepted},
	},
	{
		phrases: []string{
			"Skipping reassignment of", "Skipping adding partitions", "respective topics are being deleted",
			"Ignoring request to delete non-existing topics", "Ignoring request to reassign partition", "as it was never created",
		},
		title:    "the controller dropped a request for a topic that is being deleted, or is gone",
		cause:    "nothing is left to do for such a topic",
		quoted:   true,
		severity: finding.SeverityInfo,
		course:   transient,
	},
	{
		phrases:  []string{"Error completing reassignment", "Failed reassignment through zk", "Error handling reassignment"},
		title:    "the controller refused or gave up a reassignment",
		cause:    "the error that Kafka logged, such as a target broker that is down",
		next:     "kstate reassign --list shows what is left of it; correct the plan, and submit it again",
		quoted:   true,
		severity: finding.SeverityWarning,
		end:      endSigns{line: moveAccepted},
	},
	{
		phrases: []string{"Forcing the controller to resign", "Haven't been able to send", "broker state change requests batch is not empty",
			"ailed to send LeaderAndIsr request with new"},
		title:    "the controller could not send its decisions to the brokers",
		cause:    "an error left a batch of requests half sent; newer releases then resign, and older ones may stay stuck",
		next:     "run kstate audit, which finds brokers with outdated state",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	{
		phrases:  []string{"Received error *in LeaderAndIsr response", "Received error *in UpdateMetadata response"},
		title:    "{peer} refused a request of the controller",
		cause:    "the error that Kafka logged; the controller does not send the request again",
		next:     "read that broker's server.log and state-change.log; kstate audit shows what it has missed",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	{
		phrases: []string{"indicates an active migration, but the ZK state does not"},
		title:   "a KRaft controller has the metadata log of a migration that its ZooKeeper does not show",
		cause: "its zookeeper.connect names another cluster, /migration was deleted by mistake, " +
			"or its log was left from before a rollback",
		next:     "compare its zookeeper.connect with the brokers', which must be the same. Then " + askMigrateStatus,
		severity: finding.SeverityError,
	},
	{ // Kafka: ActivationRecordsGenerator.recordsForNonEmptyLog
		phrases: []string{"ZK migrations enabled on a cluster that was created in KRaft mode"},
		title:   "a KRaft controller exited, because its metadata log can't take part in a migration",
		cause: "the controllers first ran without zookeeper.metadata.migration.enable=true, " +
			"which can't be added later. They need a new log, " +
			"but formatting them shuts down every running broker that has copied the old one",
		next:     askMigrateStatus,
		severity: finding.SeverityError,
	},
	{ // Kafka: KafkaRaftClient.handleFetchResponse
		phrases:  []string{"The leader requested truncation to offset"},
		title:    "{broker} gave up, because the KRaft controllers' metadata log lacks records that it has copied",
		cause:    "the controllers were probably formatted again, or lost their disks, while it was running",
		next:     askMigrateStatus,
		severity: finding.SeverityError,
	},
	{ // Kafka: KafkaController.onNewPartitionCreation
		phrases: []string{"from ReplicaDeletionSuccessful to NewReplica failed", "from ReplicaDeletionStarted to NewReplica failed",
			"from OnlinePartition to NewPartition*NonExistentPartition states", "from OfflinePartition to NewPartition*NonExistentPartition states"},
		title: "the controller could not set up {partitions}",
		cause: "it probably remembers an earlier topic with the same name, or its unfinished deletion, because the znodes were removed by hand",
		next: "run kstate audit first, then move the controller. Brokers that still have the earlier topic may ignore " +
			"the new controller and reject writes until they restart",
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	{
		// The controller logs this whenever it resumes a reassignment.
		// Kafka: KafkaController.startNewReplicasForReassignedPartition
		phrases: []string{"to NewReplica failed*should be in the NonExistentReplica states"},
		course:  harmless,
	},
	{
		// Old releases log this for each deletion that finds a broker down.
		// Kafka: TopicDeletionManager.startReplicaDeletion
		phrases: []string{"from OfflineReplica to ReplicaDeletionIneligible failed", "from ReplicaDeletionIneligible to ReplicaDeletionIneligible failed"},
		course:  harmless,
	},
	{
		phrases: []string{"state change of replica *failed", "failed to change state for partition", "initiated state change for partition *failed"},
		title:   "the controller could not change the state of {partitions}",
		cause: "its in-memory state or the state znode was unexpected. This can happen if a topic is deleted while a broker is " +
			"stopping, or if znodes were edited by hand",
		next:     "kstate why partition {partition} shows whether the problem remains",
		quoted:   true,
		severity: finding.SeverityWarning,
		end:      endSigns{line: controllerElected},
	},
	{
		phrases: []string{"Error processing event", "Uncaught error processing event", "Error while moving some",
			"Error when processing Alter", "Error while removing broker by the controller"},
		title:    "the controller failed in the middle of an event",
		cause:    "the exception that Kafka logged; the rest of that event was skipped and won't be retried",
		next:     "run kstate audit, which finds unfinished work and any znode that cannot be read",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
}
