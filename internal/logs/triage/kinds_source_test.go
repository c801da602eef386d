package triage_test

import (
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check that single log lines are understood as Kafka's source means them. Each line has
// the wording and level of the release in its case's name, if that matters.

// A lineCase is a line that broker 3 logs just after its start, and the phrases that the summary must
// and must not contain.
type lineCase struct {
	name       string
	line       string
	want       []string // in this order
	wantAbsent []string
}

func runLineCases(t *testing.T, tests []lineCase) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := summaryOf(logOf(brokerStarted, tt.line))
			texttest.CheckInOrder(t, summary, tt.want...)
			checkAbsent(t, summary, tt.wantAbsent...)
		})
	}
}

func TestWordingOfEachReleaseIsRecognized(t *testing.T) {
	const (
		leaderAndIsrFailed = "ERROR [Controller id=3 epoch=6] Received error in LeaderAndIsr response "
		requestFailed      = "ERROR [KafkaApi-3] Error when handling request: clientId=2, correlationId=0, "
		notAuthorized      = "\norg.apache.kafka.common.errors.ClusterAuthorizationException: Request Request(processor=0) is not authorized."
		ioException        = "\njava.io.IOException: Is a directory"
	)
	runLineCases(t, []lineCase{
		{
			name: "LeaderAndIsr denied in 2.2",
			line: leaderAndIsrFailed + "LeaderAndIsrResponse(responses={a-1=CLUSTER_AUTHORIZATION_FAILED}, error=CLUSTER_AUTHORIZATION_FAILED) from broker 2",
			want: []string{"broker 2 refused the controller's requests", "ClusterAction"},
		},
		{
			name: "LeaderAndIsr denied in 2.4",
			line: leaderAndIsrFailed + "LeaderAndIsrResponseData(errorCode=31, partitionErrors=[]) from broker 2",
			want: []string{"broker 2 refused the controller's requests", "ClusterAction"},
		},
		{
			name: "AlterIsr denied in 2.8",
			line: requestFailed + "api=ALTER_ISR, version=0, body=AlterIsrRequestData(brokerId=2, brokerEpoch=9, topics=[])" + notAuthorized,
			want: []string{"refused a request of another broker that lacks the ClusterAction ACL"},
		},
		{
			name: "ControlledShutdown denied in 2.8",
			line: requestFailed + "api=CONTROLLED_SHUTDOWN, version=3, body=ControlledShutdownRequestData(brokerId=2, brokerEpoch=9)" + notAuthorized,
			want: []string{"refused a request of another broker that lacks the ClusterAction ACL"},
		},
		{
			name: "UpdateMetadata from an old controller",
			line: "WARN [Broker id=3] Received update metadata request with correlation id 4 from an old controller 1 with epoch 5. " +
				"Latest known controller epoch is 6",
			want: []string{"acted as the controller after another had taken over"},
		},
		{
			name: "client finds no leader in 3.9",
			line: "WARN [Producer clientId=x] The metadata response from the cluster reported a recoverable issue with correlation id 3 : {a=LEADER_NOT_AVAILABLE}",
			want: []string{"a client found no leader for a"},
		},
		{
			name: "inconsistent topic ID in a fetch session in 3.9",
			line: "WARN " + fetcherPrefix + "Error in response for fetch request (type=FetchRequest, replicaId=3)\n" +
				"org.apache.kafka.common.errors.FetchSessionTopicIdException: The fetch session encountered inconsistent topic ID usage.",
			want: []string{"the same topic id"},
		},
		{
			name: "failed ISR update in 2.7",
			line: "WARN [Partition a-1 broker=3] Controller failed to update ISR to PendingExpandIsr(isr=Set(3), newInSyncReplicaId=2) " +
				"due to unexpected UNKNOWN_SERVER_ERROR. Retrying.",
			want: []string{"did not accept a change of the ISR of a-1"},
		},
		{
			name: "unreadable meta.properties in 2.8",
			line: "ERROR Failed to read /d/meta.properties" + ioException,
			want: []string{"could not read or write in"},
		},
		{
			name: "unreadable meta.properties in 3.9",
			line: "ERROR Error while reading meta.properties file /d/meta.properties" + ioException,
			want: []string{"could not read or write in"},
		},
	})
}

func TestSimilarLinesAreToldApart(t *testing.T) {
	const offsetReset = "Reset fetch offset for partition a-1 from 9 to current leader's latest offset 5"
	runLineCases(t, []lineCase{
		{
			name:       "failed ZooKeeper login",
			line:       "ERROR SASL authentication failed using login context 'Client'.\njavax.security.sasl.SaslException: Error in authenticating",
			want:       []string{"could not log in to ZooKeeper"},
			wantAbsent: []string{"harmless unless"},
		},
		{
			name: "unresolvable ZooKeeper address",
			line: "ERROR Unable to resolve address: zk:2181\njava.net.UnknownHostException: zk",
			want: []string{"a connection to ZooKeeper"},
		},
		{
			name:       "unresolvable address in a quota",
			line:       "ERROR error processing change notification\njava.lang.IllegalArgumentException: Unable to resolve address x",
			wantAbsent: []string{"ZooKeeper"},
		},
		{
			name:       "lost controller election in 2.0",
			line:       "ERROR Error while creating ephemeral at /controller, node already exists and owner '1' does not match current session '2'",
			want:       []string{"nothing to act on"},
			wantAbsent: []string{"acted as the controller", "cannot explain"},
		},
		{
			name:       "malformed ISR notification in 1.0",
			line:       "ERROR Invalid topic and partition JSON in ZK. ZK notification node: /isr_change_notification/isr_change_1, JSON: x",
			wantAbsent: []string{"/admin"},
		},
		{
			name: "failed log deletion in 0.11",
			line: "FATAL Partition [a,1] on broker 3: Error deleting the log for partition a-1\njava.io.IOException: x",
			want: []string{"shut down because of a fatal"},
		},
		{
			name: "follower resets its offset",
			line: "WARN " + fetcherPrefix + offsetReset,
			want: []string{"DATA LOSS"},
		},
		{
			name:       "future replica resets its offset",
			line:       "WARN [ReplicaAlterLogDirsThread-0]: " + offsetReset,
			want:       []string{"nothing to act on"},
			wantAbsent: []string{"cannot explain"},
		},
		{
			name: "mmap fails",
			line: "ERROR Error while loading log dir /d\njava.io.IOException: Map failed",
			want: []string{"vm.max_map_count", "no memory left"},
		},
	})
}

// Kafka 0.11 logs two lines when a follower finds that the leader's log is shorter than its own.
func TestOffsetResetLoggedTwiceIsOneDataLoss(t *testing.T) {
	summary := summaryOf(logOf(
		brokerStarted,
		"WARN [ReplicaFetcherThread-0-2]: Replica 3 for partition a-1 reset its fetch offset from 9 to current leader 2's latest offset 5",
		"ERROR [ReplicaFetcherThread-0-2]: Current offset 9 for partition [a,1] out of range; reset offset to 5",
	))

	texttest.CheckInOrder(t, summary, "DATA LOSS")
	checkAbsent(t, summary, "anew", "cannot explain")
}

func TestProblemsLoggedAtInfoOrFatalAreRecognized(t *testing.T) {
	const epochRequestFailed = "INFO " + fetcherPrefix + "Retrying leaderEpoch request for partition a-1 as the leader reported an error: "
	runLineCases(t, []lineCase{
		{
			name: "follower lacks an ACL",
			line: epochRequestFailed + "TOPIC_AUTHORIZATION_FAILED",
			want: []string{"lacked the ClusterAction ACL"},
		},
		{
			name: "leader's disk has failed",
			line: epochRequestFailed + "KAFKA_STORAGE_ERROR",
			want: []string{"a log directory of broker 2 has failed"},
		},
		{
			name: "leader doesn't know the partition yet",
			line: epochRequestFailed + "UNKNOWN_TOPIC_OR_PARTITION",
			want: []string{"nothing to act on"},
		},
		{
			name: "controlled shutdown is retried in 3.1",
			line: "INFO [KafkaServer id=3] Retrying controlled shutdown (2 retries remaining)",
			want: []string{"had to retry"},
		},
		{
			name: "failed log deletion halts the broker in 0.11",
			line: "FATAL Partition [a,1] on broker 3: Error deleting the log for partition a-1",
			want: []string{"stopped by an error"},
		},
	})
}

func TestMigrationErrorsAreExplained(t *testing.T) {
	runLineCases(t, []lineCase{
		{
			name: "controllers are not super users",
			line: "ERROR [ControllerApis nodeId=3] Unexpected error handling request RequestHeader(apiKey=VOTE, apiVersion=1)\n" +
				"org.apache.kafka.common.errors.AuthorizerNotReadyException",
			want: []string{"refused each other's votes", "super.users"},
		},
		{
			name: "controllers have the log of an earlier migration",
			line: "ERROR [KRaftMigrationDriver id=3] KRaft controller indicates an active migration, " +
				"but the ZK state does not.",
			want:       []string{"compare its zookeeper.connect", "kstate migrate status"},
			wantAbsent: []string{"delete their", "format"},
		},
		{
			name: "controller first ran without the migration flag",
			line: "ERROR Encountered fatal fault: exception while completing controller activation\n" +
				"java.lang.RuntimeException: Should not have ZK migrations enabled " +
				"on a cluster that was created in KRaft mode.",
			want:       []string{"first ran without zookeeper.metadata.migration.enable", "kstate migrate status"},
			wantAbsent: []string{"killed", "Not explained"},
		},
		{
			name: "controllers were formatted under a running broker",
			line: "ERROR Encountered raftManager fault: Unexpected error in raft IO thread\n" +
				"org.apache.kafka.common.KafkaException: The leader requested truncation to offset 0, " +
				"which is below the current high watermark LogOffsetMetadata(offset=140, metadata=Optional.empty)",
			want:       []string{"formatted again", "kstate migrate status"},
			wantAbsent: []string{"Not explained"},
		},
		{
			name: "AlterPartition thread dies after a rollback",
			line: "ERROR [zk-broker-3-to-controller-alter-partition-channel-manager]: Error due to\n" +
				"java.lang.IllegalArgumentException: A metric named 'MetricName [name=connection-count]' already exists, can't register another one.",
			want: []string{"changes ISRs died", "already exists", "kstate migrate status"},
		},
	})
}

func TestProblemNamesRightSubject(t *testing.T) {
	const (
		appendFailed  = "ERROR [ReplicaManager broker=3] Error processing append operation on partition a-1\norg.apache.kafka.common.errors."
		corruptRecord = ": PartitionData()\norg.apache.kafka.common.errors.CorruptRecordException: Found record size 0"
	)
	runLineCases(t, []lineCase{
		{
			name: "partition after a topic ID",
			line: "ERROR Error processing fetch on partition Qm3VndtnwkB4hv6eoZqG-1:a-7" + corruptRecord,
			want: []string{"damaged record in a-7"},
		},
		{
			name: "partition name as long as a topic ID",
			line: "ERROR Error processing fetch on partition abcdefghijklmnopqrst-1" + corruptRecord,
			want: []string{"damaged record in abcdefghijklmnopqrst-1"},
		},
		{
			name: "producer is at fault",
			line: appendFailed + "OutOfOrderSequenceException: 18",
			want: []string{"refused writes of a producer to a-1", "OutOfOrderSequence"},
		},
		{
			name: "unknown exception is not blamed on a producer",
			line: appendFailed + "UnheardOfException: 18",
			want: []string{"cannot explain"},
		},
		{
			name: "broker's own keystore is at fault",
			line: "ERROR Fatal error during KafkaServer startup\norg.apache.kafka.common.config.ConfigException: Invalid value " +
				"javax.net.ssl.SSLHandshakeException: PKIX path building failed for configuration A client SSLEngine created with the provided settings can't connect",
			want:       []string{"failed its own test"},
			wantAbsent: []string{"another broker"},
		},
	})
}

func TestIllegalStateTransitionsAreExplained(t *testing.T) {
	const (
		stateChangeError = "ERROR [Controller id=3 epoch=1] Controller 3 epoch 1 "
		replicaExists    = "java.lang.IllegalStateException: Replica [Topic=a,Partition=1,Replica=2] should be in the NonExistentReplica states before moving to NewReplica state."
		partitionExists  = "java.lang.IllegalStateException: Partition a-1 should be in one of NonExistentPartition states before moving to NewPartition state."
	)
	staleTopicAdvice := []string{"an earlier topic", "kstate audit first, then move the controller"}
	runLineCases(t, []lineCase{
		{
			name: "resumed reassignment is routine in 3.9.2",
			line: stateChangeError + "initiated state change of replica 2 for partition a-1 from OnlineReplica to NewReplica failed\n" +
				replicaExists,
			want: []string{"nothing to act on"},
		},
		{
			name: "controller remembers a replica of a deleted topic",
			line: stateChangeError + "initiated state change of replica 2 for partition a-1 from ReplicaDeletionSuccessful to NewReplica failed\n" +
				replicaExists,
			want: staleTopicAdvice,
		},
		{
			name: "controller remembers a partition of a deleted topic",
			line: stateChangeError + "failed to change state for partition a-1 from OnlinePartition to NewPartition\n" +
				partitionExists,
			want: staleTopicAdvice,
		},
	})
}

func TestRequestThatIsTooNewIsExplained(t *testing.T) {
	const closing = "ERROR Closing socket for 10.0.0.1:9092-10.0.0.3:41200-2 because of error\n" +
		"org.apache.kafka.common.errors.InvalidRequestException: "
	want := []string{"could not read the requests of 10.0.0.3", "too new", "inter.broker.protocol.version"}

	runLineCases(t, []lineCase{
		{
			name: "request can't be parsed",
			line: closing + "Error getting request for apiKey: FETCH, apiVersion: 17",
			want: want,
		},
		{
			name: "version is rejected first",
			line: closing + "Received request api key FETCH with version 17 which is not enabled",
			want: want,
		},
	})
}
