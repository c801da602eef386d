package replay_test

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
