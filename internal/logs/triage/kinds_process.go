package triage

import (
	"regexp"

	"kstate/model/finding"
)

// This file is the part of the problem table that covers the broker's startup and exit. It also lists
// the harmless warnings. See problemKind for the fields and placeholders. Within a list the first
// matching entry wins, so specific entries come before general ones.

// stoppedAtStart is the error that Kafka logs if it receives SIGTERM before it has started.
// Kafka: KafkaServer.shutdown.
var stoppedAtStart = &problemKind{
	phrases: []string{"still starting up, cannot shut down"},
	title:   "{broker} was told to stop before it had started",
	cause: "something external, such as a liveness probe or the service manager's timeout, sent SIGTERM while it was loading its logs " +
		"or waiting for ZooKeeper",
	next: "give it more time (a startup probe, or TimeoutStartSec with systemd), and start it; otherwise the next start " +
		"will end the same way, because recovery starts over",
	severity: finding.SeverityError,
	links:    causalLinks{leadsTo: failedProcess},
}

// startProblems are the reasons for which a broker fails to start.
// Kafka: KafkaZkClient.CheckedEphemeral, KafkaServer.startup, MetaPropertiesEnsemble.verify, LogManager, SocketServer.
var startProblems = []*problemKind{
	stoppedAtStart,
	{
		// InetAddress.getLocalHost repeats the name, as in "UnknownHostException: k3: k3: unknown".
		// That distinguishes the machine's own name from another broker's.
		phrases: []string{"UnknownHostException: "},
		details: regexp.MustCompile(`UnknownHostException: (?P<host>[\w.-]+): [\w.-]+: |` +
			`ExceptionInInitializerError.*UnknownHostException: (?P<host>[\w.-]+)`),
		needsDetails: true,
		title:        "the machine of {broker} cannot resolve its own name, {host}",
		cause:        "that name is in neither /etc/hosts nor DNS; until it is, the broker won't start or won't handle requests",
		next:         "add {host} to /etc/hosts or DNS and restart the broker",
		severity:     finding.SeverityError,
		links:        causalLinks{leadsTo: failedProcess | failedLookup},
	},
	{
		phrases:  []string{"Could not initialize class kafka.network.RequestChannel"},
		title:    "{broker} could not handle requests",
		cause:    "a class failed to load at the first request, most often because the machine cannot resolve its own name",
		next:     "add the output of hostname to /etc/hosts or DNS and restart the broker",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{followsFrom: failedLookup},
	},
	{
		phrases: []string{"ephemeral at /brokers/ids/*node already exists", "already registered on the path /brokers/ids/",
			"Fatal error during KafkaServer*NodeExistsException"},
		details: regexp.MustCompile(`/brokers/ids/(?P<id>\d+)`),
		title:   "broker {id} cannot register: another process has its id, or the session of its last run has not ended yet",
		cause:   "its znode in /brokers/ids belongs to another ZooKeeper session",
		next: "wait for zookeeper.session.timeout.ms, and start it again; if that fails too, kstate why broker {id} shows the address " +
			"of the process that has the id",
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases: []string{"Cluster ID *doesn't match stored clusterId", "Invalid cluster.id in: *Expected"},
		details: regexp.MustCompile(`Cluster ID (?P<given>[\w-]+) doesn't match stored clusterId (?:Some\()?(?P<stored>[\w-]+)|` +
			`Expected (?P<given>[\w-]+), but read (?P<stored>[\w-]+)`),
		title: "the broker cannot start: its meta.properties belongs to cluster {stored}, but ZooKeeper has cluster {given}",
		cause: "either zookeeper.connect has the wrong servers or chroot, or ZooKeeper has lost its data",
		next: "correct zookeeper.connect, or restore ZooKeeper's data, and start the broker. Do not delete meta.properties to get past this: " +
			"the broker would join a cluster that does not know its topics",
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases: []string{"Configured broker*doesn't match stored broker", "Stored node id *doesn't match previous node id"},
		details: regexp.MustCompile(`Configured broker.?[iI]d (?P<given>\d+) doesn't match stored broker.?[iI]d (?:Some\()?(?P<stored>\d+)|` +
			`Stored node id (?P<stored>\d+) doesn't match previous node id (?P<given>\d+)`),
		title:    "broker {given} cannot start: meta.properties in its log directory has the id {stored}",
		cause:    "broker.id was changed, or the volume belongs to another broker",
		next:     "set broker.id={stored}, or mount the right volume, and start the broker: replicas are assigned by id",
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases:  []string{"Failed to acquire lock on file .lock"},
		title:    "{broker} could not lock a log directory",
		cause:    "another process is using it, most often this broker's previous process, which has not exited yet",
		next:     "let that process end, or correct log.dirs; deleting the lock file would let two brokers write the same logs. " + beforeAnEmptyStart,
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases: []string{"Socket server failed to bind", "BindException"},
		title:   "{broker} could not open a listener",
		cause:   "another process is using the port, or the address in listeners does not belong to this machine",
		next: "find the process (ss -ltnp), or fix the listeners setting; an external address belongs in " +
			"advertised.listeners. Then restart the broker. Even if it has logged \"started\", it is running without that " +
			"listener",
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedProcess},
	},
	{ // Kafka: SslFactory.SslEngineValidator
		phrases:  []string{"A client SSLEngine created with the provided settings"},
		title:    "the TLS settings of {broker} failed its own test",
		cause:    "the broker tries a handshake with itself: its truststore does not accept the certificate in its keystore, or that has expired or has no key",
		next:     "compare the issuers and the dates in its keystore and its truststore (keytool -list -v), correct them, and start the broker",
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases:  []string{"Configured end points *are already registered by broker"},
		title:    "{broker} could not register: another broker advertises the same address",
		cause:    "advertised.listeners was copied, or the broker has a new id while its old registration has not ended",
		next:     "give each broker its own advertised.listeners, keep its broker.id, and start it",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases: []string{"is not in the form of topic-partition"},
		title:   "{broker} found a directory that is not a log in a log directory",
		cause:   "Kafka treats every directory there as a partition, even lost+found or a backup",
		next: "move that directory out, or move everything else into a directory below the mount point and set log.dirs to that; " +
			"then start the broker. " + beforeAnEmptyStart,
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess | failedStorage},
	},
	{
		phrases:  []string{"Error while creating ephemeral at /brokers/ids/", "Failed to generate broker.id"},
		title:    "{broker} could not register in ZooKeeper",
		cause:    "ZooKeeper refused the write or did not answer; NOAUTH means that the ACL of /brokers does not allow it",
		next:     "run kstate audit with the brokers' login; then start the broker",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases:  []string{"Duplicate log directories"},
		title:    "{broker} found the same partition in two log directories",
		cause:    "a replica was created again while its directory was offline, or was copied by hand",
		next:     "compare the two with kafka-dump-log.sh, move the outdated one out of log.dirs, and start the broker",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess | failedStorage},
	},
}

// exitPhrases are logged by a broker that exits because of an error. They include haltPhrases, after
// which the process ends at once, without a shutdown.
var (
	exitPhrases = append([]string{
		"Fatal error during KafkaServer", "Exiting Kafka", "because log truncation is not allowed", "Disk error while replicating data",
		"Error deleting the log for partition", "still starting up, cannot shut down",
	}, haltPhrases...)
	haltPhrases = []string{
		"Halting Kafka", "Shutdown broker because", "Halting broker because", "Halting due to", "Error writing to highwatermark file",
		"Terminating due to java.", "Aborting due to java.", "by the Java Runtime Environment", "for the Java Runtime Environment",
		"Could not create the Java Virtual Machine", "code=killed, status=9", "exited with code 137",
		"Encountered fatal fault",
	}
)

// unknownExit is the kind of a message that has one of the exitPhrases but matches no entry in the table.
var unknownExit = &problemKind{
	title:    "{broker} exited with an error",
	cause:    "the exception that Kafka logged",
	next:     "correct what it names, and start the broker",
	quoted:   true,
	severity: finding.SeverityError,
	end:      endSigns{check: startedSince},
	links:    causalLinks{followsFrom: failedProcess},
}

var forcedShutdown = &problemKind{
	phrases:  []string{"Proceeding to do an unclean shutdown"},
	title:    "{broker} shut down without handing over all leaders",
	cause:    "some partitions had no other in-sync replica, or the controller did not answer; they are offline until another replica is elected",
	next:     "start the broker again; before the next stop, run kstate check --if-down {id}",
	severity: finding.SeverityWarning,
	end:      endSigns{check: startedSince},
}

// exitProblems are invalid configurations and failures during a shutdown.
// Kafka: KafkaConfig.validateValues, KafkaServer.shutdown, KafkaServer.controlledShutdown.
var exitProblems = []*problemKind{
	{
		phrases: []string{
			"Exiting Kafka*ConfigException", "Exiting Kafka*requirement failed",
			"Fatal error during KafkaServer*ConfigException", "Fatal error during KafkaServer*requirement failed",
		},
		title:    "{broker} refused its configuration",
		cause:    "a setting is missing, has an invalid value, or contradicts another one",
		next:     "correct the setting that the exception names, and start the broker",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases:  []string{"Fatal error during KafkaServer shutdown", "error in one of the threads during LogManager shutdown"},
		title:    "{broker} failed to shut down cleanly",
		cause:    "the exception that Kafka logged",
		next:     "start it; it will recover its logs first, which takes longer",
		quoted:   true,
		severity: finding.SeverityWarning,
		end:      endSigns{check: startedSince},
		links:    causalLinks{followsFrom: failedProcess},
	},
	forcedShutdown,
	{
		phrases:  []string{"Retrying controlled shutdown", "Error during controlled shutdown", "waiting for the controller to approve controlled shutdown"},
		title:    "{broker} had to retry its controlled shutdown request",
		cause:    "the controller was changing or busy, or a partition had no other in-sync replica; Kafka tries three times",
		severity: finding.SeverityInfo,
		course:   transient,
	},
}

// uncleanStop has no message of its own. It is inferred from the log recovery at the next start.
var uncleanStop = &problemKind{
	title: "{broker} started after an unclean shutdown",
	cause: "the previous run was killed, crashed, had too little time to stop, or had a failed log directory",
	next: "if the recovery is still running, let it finish. To find out why it stopped, read the end of that run's log, and look in " +
		"dmesg for the out-of-memory killer; a service or a pod needs enough time to stop",
	severity: finding.SeverityWarning,
	end:      endSigns{check: recoveredSince},
}

// startLoop has no message of its own. It is inferred from the start times by analysis.findLoops.
var startLoop = &problemKind{
	title:    "{broker} was started again and again",
	cause:    "something external, such as a liveness probe, the service manager or the out-of-memory killer, is stopping it soon after each start",
	next:     "check dmesg and the pod's or service's events; a probe must give the broker enough time to load its logs",
	severity: finding.SeverityError,
	timing:   timing{repeatsWithin: maxLoopInterval},
}

// interruptedWork is what a thread logs when Kafka itself stops it. It resembles a failed connection,
// so it comes before those in problemKinds.
var interruptedWork = &problemKind{
	phrases: []string{"Client was shutdown before response was read", "fails to send*InterruptedException", "was unsuccessful*InterruptedException"},
	course:  harmless,
}

// harmlessWarnings are logged by healthy brokers.
var harmlessWarnings = []*problemKind{
	{
		phrases: []string{
			"No meta.properties file under dir", "supplied but isn't a known config", "supplied but are not used yet",
			"Attempting to send response via channel for which there is no open connection", "Failed to register optional signal handler",
			"leader replied with an unknown offset", "leader epoch is not considered in the OffsetsForLeaderEpoch", "below any replica's tracked epochs",
			"Cannot remove replica *since it is not in the ISR",
			"gnoring LeaderAndIsr request *since its associated leader epoch", "gnoring StopReplica request *since its associated leader epoch",
			"Not sending request *since it is offline", "Setting entity configs without any checks", "Found an orphaned index file",
			"Connected to an old server; r-o mode", "An exception was thrown while closing send thread", "Non-monotonic update of high watermark",
			"in-flight flag when no apparent request", "Future replica for partition *latest offset", "Cannot remove replica *leaderAndIsr is empty",
			"ReplicaAlterLogDirsThread*leader's latest offset", // this "leader" is the broker's own replica
			"ephemeral at /controller, node already exists",    // in 1.1 and 2.0, from each broker that loses the election
			"out of range; reset offset to",                    // before 1.1; the preceding warning gives the reason
			// Before 2.6, this is logged when a tool asks about a replica that the broker doesn't have yet, or at all.
			"Error while responding to offset request*ReplicaNotAvailableException",
		},
		course: harmless,
	},
	{
		// Clients cause these, mostly while leaders and coordinators move, and then retry.
		phrases: []string{
			"Failed to write empty metadata for group", "Failed to persist metadata for group", "Sending empty assignment to member",
			"Setting empty assignments for members", "has received offset commits from consumers as well", "Attempt to add rejoining member",
			"Attempted to load offsets and group metadata from*but found no log", "Attempted to load transaction metadata from*but found no log",
			"with buffer larger", "to dead queue for txn partition", "Unloaded transaction metadata",
			"The coordinator failed to write an epoch fence transition", "Rollback of ongoing transaction*was cancelled due to",
			"AddPartitionsToTxnRequest failed for node*with a network exception",
			"Our broker ID is not yet known by the controller", "Our broker currentBlockCount was stale",
			"caused truncation of conflicting entries", "Error registering AppInfo mbean", "Error unregistering AppInfo mbean",
			"Unexpected error from*Connection reset by peer", "Unexpected error from*Broken pipe", "Failed to send SSL Close message",
		},
		course: harmless,
	},
}
