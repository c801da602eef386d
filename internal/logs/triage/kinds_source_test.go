package triage_test

import "testing"

// sourceCase is a line at the level at which a release logs it, and the words of its summary.
type sourceCase struct {
	line string
	want []string
}

func checkSourceCases(t *testing.T, cases map[string]sourceCase) {
	t.Helper()
	for name, c := range cases {
		says(t, name, summaryOf(logOf(hasStarted, c.line)), c.want...)
	}
}

func TestTheWordsOfEachReleaseAreKnown(t *testing.T) {
	const (
		refused  = "ERROR [Controller id=3 epoch=6] Received error in LeaderAndIsr response "
		handling = "ERROR [KafkaApi-3] Error when handling request: clientId=2, correlationId=0, "
		denied   = "\norg.apache.kafka.common.errors.ClusterAuthorizationException: Request Request(processor=0) is not authorized."
		unread   = "\njava.io.IOException: Is a directory"
	)
	lacksACL := []string{"broker 2 refused the controller's requests", "ClusterAction"}
	refusesBroker := []string{"refused a request of another broker that lacks the ClusterAction ACL"}
	cannotRead := []string{"could not read or write in"}
	checkSourceCases(t, map[string]sourceCase{
		"LeaderAndIsr, 2.2": {refused + "LeaderAndIsrResponse(responses={a-1=CLUSTER_AUTHORIZATION_FAILED}, error=CLUSTER_AUTHORIZATION_FAILED) from broker 2", lacksACL},
		"LeaderAndIsr, 2.4": {refused + "LeaderAndIsrResponseData(errorCode=31, partitionErrors=[]) from broker 2", lacksACL},
		"AlterIsr, 2.8":     {handling + "api=ALTER_ISR, version=0, body=AlterIsrRequestData(brokerId=2, brokerEpoch=9, topics=[])" + denied, refusesBroker},
		"ControlledShutdown, 2.8": {handling + "api=CONTROLLED_SHUTDOWN, version=3, body=ControlledShutdownRequestData(brokerId=2, brokerEpoch=9)" + denied,
			refusesBroker},
		"UpdateMetadata": {"WARN [Broker id=3] Received update metadata request with correlation id 4 from an old controller 1 with epoch 5. " +
			"Latest known controller epoch is 6", []string{"acted as the controller after another had taken over"}},
		"a client, 3.9": {"WARN [Producer clientId=x] The metadata response from the cluster reported a recoverable issue with correlation id 3 : {a=LEADER_NOT_AVAILABLE}",
			[]string{"a client found no leader for a"}},
		"a fetch session, 3.9": {"WARN " + fetcher + "Error in response for fetch request (type=FetchRequest, replicaId=3)\n" +
			"org.apache.kafka.common.errors.FetchSessionTopicIdException: The fetch session encountered inconsistent topic ID usage.", []string{"the same topic id"}},
		"an ISR, 2.7": {"WARN [Partition a-1 broker=3] Controller failed to update ISR to PendingExpandIsr(isr=Set(3), newInSyncReplicaId=2) " +
			"due to unexpected UNKNOWN_SERVER_ERROR. Retrying.", []string{"did not accept a change of the ISR of a-1"}},
		"meta.properties, 2.8": {"ERROR Failed to read /d/meta.properties" + unread, cannotRead},
		"meta.properties, 3.9": {"ERROR Error while reading meta.properties file /d/meta.properties" + unread, cannotRead},
	})
}

func TestALineMeansWhatItsSourceDoes(t *testing.T) {
	const (
		reset      = "Reset fetch offset for partition a-1 from 9 to current leader's latest offset 5"
		oldFetcher = "[ReplicaFetcherThread-0-2]: "
	)
	harmless := []string{"nothing to act on", "!cannot explain"}
	checkSourceCases(t, map[string]sourceCase{
		"a failed login": {"ERROR SASL authentication failed using login context 'Client'.\njavax.security.sasl.SaslException: Error in authenticating",
			[]string{"could not log in to ZooKeeper", "!harmless unless"}},
		"ZooKeeper's address": {"ERROR Unable to resolve address: zk:2181\njava.net.UnknownHostException: zk", []string{"a connection to ZooKeeper"}},
		"the address of a quota": {"ERROR error processing change notification\njava.lang.IllegalArgumentException: Unable to resolve address x",
			[]string{"!ZooKeeper"}},
		"a lost election, 2.0": {"ERROR Error while creating ephemeral at /controller, node already exists and owner '1' does not match current session '2'",
			append([]string{"!acted as the controller"}, harmless...)},
		"an ISR notification, 1.0": {"ERROR Invalid topic and partition JSON in ZK. ZK notification node: /isr_change_notification/isr_change_1, JSON: x",
			[]string{"!/admin"}},
		"a deletion, 0.11": {"FATAL Partition [a,1] on broker 3: Error deleting the log for partition a-1\njava.io.IOException: x",
			[]string{"shut down because of a fatal"}},
		"a follower":       {"WARN " + fetcher + reset, []string{"DATA LOSS"}},
		"a future replica": {"WARN [ReplicaAlterLogDirsThread-0]: " + reset, harmless},
		"no memory":        {"ERROR Error while loading log dir /d\njava.io.IOException: Map failed", []string{"vm.max_map_count", "no memory left"}},
	})
	says(t, "a shorter leader, 0.11", summaryOf(logOf(hasStarted,
		"WARN "+oldFetcher+"Replica 3 for partition a-1 reset its fetch offset from 9 to current leader 2's latest offset 5",
		"ERROR "+oldFetcher+"Current offset 9 for partition [a,1] out of range; reset offset to 5")), "DATA LOSS", "!anew", "!cannot explain")
}

func TestLinesBelowAWarningAndAHalt(t *testing.T) {
	const retrying = "INFO " + fetcher + "Retrying leaderEpoch request for partition a-1 as the leader reported an error: "
	checkSourceCases(t, map[string]sourceCase{
		"no ACL":           {retrying + "TOPIC_AUTHORIZATION_FAILED", []string{"lacked the ClusterAction ACL"}},
		"a failed disk":    {retrying + "KAFKA_STORAGE_ERROR", []string{"a log directory of broker 2 has failed"}},
		"a new leader":     {retrying + "UNKNOWN_TOPIC_OR_PARTITION", []string{"nothing to act on"}},
		"a shutdown, 3.1":  {"INFO [KafkaServer id=3] Retrying controlled shutdown (2 retries remaining)", []string{"had to retry"}},
		"a deletion, 0.11": {"FATAL Partition [a,1] on broker 3: Error deleting the log for partition a-1", []string{"stopped by an error"}},
	})
}

func TestADeadAlterPartitionThread(t *testing.T) {
	checkSourceCases(t, map[string]sourceCase{
		"after a rollback": {"ERROR [zk-broker-3-to-controller-alter-partition-channel-manager]: Error due to\n" +
			"java.lang.IllegalArgumentException: A metric named 'MetricName [name=connection-count]' already exists, can't register another one.",
			[]string{"changes ISRs died", "already exists"}},
	})
}

func TestAResumedReassignmentIsRoutine(t *testing.T) {
	checkSourceCases(t, map[string]sourceCase{"3.9.2": {
		"ERROR [Controller id=3 epoch=1] Controller 3 epoch 1 initiated state change of replica 2 for partition a-1 from OnlineReplica to NewReplica failed\n" +
			"java.lang.IllegalStateException: Replica [Topic=a,Partition=1,Replica=2] should be in the NonExistentReplica states before moving to NewReplica state.",
		[]string{"nothing to act on"}}})
}

func TestTheLogsToWhichAStalledMigrationPoints(t *testing.T) {
	checkSourceCases(t, map[string]sourceCase{
		"no super user": {"ERROR [ControllerApis nodeId=3] Unexpected error handling request RequestHeader(apiKey=VOTE, apiVersion=1)\n" +
			"org.apache.kafka.common.errors.AuthorizerNotReadyException", []string{"refused each other's votes", "super.users"}},
		"old logs": {"ERROR [KRaftMigrationDriver id=3] KRaft controller indicates an active migration, but the ZK state does not.",
			[]string{"compare its zookeeper.connect", "Only if you have rolled back", "controller.quorum.voters", "aside", "format them again", "!delete their"}},
	})
}

func TestALineNamesItsOwnSubject(t *testing.T) {
	const (
		appending = "ERROR [ReplicaManager broker=3] Error processing append operation on partition a-1\norg.apache.kafka.common.errors."
		damaged   = ": PartitionData()\norg.apache.kafka.common.errors.CorruptRecordException: Found record size 0"
	)
	checkSourceCases(t, map[string]sourceCase{
		"behind a topic id": {"ERROR Error processing fetch on partition Qm3VndtnwkB4hv6eoZqG-1:a-7" + damaged, []string{"damaged record in a-7"}},
		"as long as an id":  {"ERROR Error processing fetch on partition abcdefghijklmnopqrst-1" + damaged, []string{"damaged record in abcdefghijklmnopqrst-1"}},
		"a producer":        {appending + "OutOfOrderSequenceException: 18", []string{"refused writes of a producer to a-1", "OutOfOrderSequence"}},
		"not a producer":    {appending + "UnheardOfException: 18", []string{"cannot explain"}},
		"its own keystore": {"ERROR Fatal error during KafkaServer startup\norg.apache.kafka.common.config.ConfigException: Invalid value " +
			"javax.net.ssl.SSLHandshakeException: PKIX path building failed for configuration A client SSLEngine created with the provided settings can't connect",
			[]string{"failed its own test", "!another broker"}},
	})
}

func TestAStartWithoutAListenerIsNoRepair(t *testing.T) {
	log := logOf("INFO starting", "ERROR Unable to start acceptor\norg.apache.kafka.common.KafkaException: Socket server failed to bind to :9092", hasStarted)
	says(t, "the same run", summaryOf(log+once(600, idleLine)), "To act on:", "could not open a listener")
	says(t, "the next run", summaryOf(log+once(600, "INFO starting")+once(601, hasStarted)), "nothing to act on")
}

func TestRequestsThatFailForMinutes(t *testing.T) {
	for line, want := range map[string]string{
		"WARN [RPC ProducerId Manager 3]: Timed out when requesting AllocateProducerIds from the controller.": "kstate why controller",
		"INFO [Admin Manager on Broker 3]: Error processing create topic request CreatableTopic(name='_schemas', numPartitions=1)\n" +
			"org.apache.kafka.common.errors.InvalidReplicationFactorException: Replication factor: 3 larger than available brokers: 2.": "_schemas could not be created",
	} {
		says(t, "for minutes", summaryOf(once(0, hasStarted)+during(1, 200, line)), "To act on:", want)
		says(t, "once", summaryOf(logOf(hasStarted, line)+once(200, idleLine)), "nothing to act on")
	}
}

func TestAControllerThatRemembersAnEarlierTopic(t *testing.T) {
	const prefix = "ERROR [Controller id=3 epoch=1] Controller 3 epoch 1 "
	advice := []string{"an earlier topic", "--ask-brokers first, then move the controller"}
	checkSourceCases(t, map[string]sourceCase{
		"its deletion": {prefix + "initiated state change of replica 2 for partition a-1 from ReplicaDeletionSuccessful to NewReplica failed\n" +
			"java.lang.IllegalStateException: Replica [Topic=a,Partition=1,Replica=2] should be in the NonExistentReplica states before moving to NewReplica state.", advice},
		"its partitions": {prefix + "failed to change state for partition a-1 from OnlinePartition to NewPartition\n" +
			"java.lang.IllegalStateException: Partition a-1 should be in one of NonExistentPartition states before moving to NewPartition state.", advice},
	})
}
