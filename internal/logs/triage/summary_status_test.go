package triage_test

import (
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check whether a summary counts a problem as current, as possibly over, or as over. The
// numbers given to lineAt and everySecond are seconds after 14:00:00, and idleLine shows that the
// broker is still running by then. See helpers_test.go, also for summaryCase.

// The verdicts with which a summary begins.
const (
	needsAction    = "1 problem to act on"
	mayBeOver      = "1 problem not known to be over"
	nothingToActOn = "nothing to act on"
)

func TestVerdictSaysWhetherProblemIsOver(t *testing.T) {
	const (
		markedFailed     = "WARN " + fetcherPrefix + "Partition a-1 marked as failed"
		isrShrinks       = "INFO [Partition a-1 broker=3] Shrinking ISR from 3,2 to 3"
		isrExpands       = "INFO [Partition a-1 broker=3] Expanding ISR from 3 to 3,2"
		electionFails    = "ERROR [Controller id=3 epoch=6] Controller 3 epoch 6 failed to change state for partition a-1 from OfflinePartition to OnlinePartition"
		electionSucceeds = "INFO [Controller id=3 epoch=6] Changed partition a-1 from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=5, leaderEpoch=1, isr=List(5), zkVersion=1)"
		sendFails        = "WARN [RequestSendThread controllerId=3] Controller 3 epoch 6 fails to send request (type: UpdateMetadataRequest) to broker k2:9092 (id: 2 rack: null). Reconnecting to broker."
		connects         = "INFO [RequestSendThread controllerId=3] Controller 3 connected to k2:9092 (id: 2 rack: null) for sending state change requests"
	)
	var reconnectLoop, sporadicFailures string
	for i := range 10 {
		reconnectLoop += lineAt(30*i, sendFails) + lineAt(30*i+1, connects)
		sporadicFailures += lineAt(127*i, cannotConnect) + lineAt(127*i+100, idleLine)
	}

	tests := []struct{ name, log, want string }{
		{
			name: "leader is briefly unreachable",
			log:  everySecond(0, 5, cannotConnect) + lineAt(60, idleLine),
			want: nothingToActOn,
		},
		{
			name: "log ends while the leader is unreachable",
			log:  everySecond(0, 5, cannotConnect),
			want: mayBeOver,
		},
		{
			name: "leader stays unreachable",
			log:  everySecond(0, 200, cannotConnect),
			want: needsAction,
		},
		{
			name: "leader is briefly unreachable twice",
			log:  everySecond(0, 5, cannotConnect) + everySecond(300, 305, cannotConnect),
			want: mayBeOver,
		},
		{
			name: "ACL is missing",
			log:  everySecond(0, 2, fetchDenied),
			want: needsAction,
		},
		{
			name: "ACL errors have stopped",
			log:  everySecond(0, 2, fetchDenied) + lineAt(200, idleLine),
			want: nothingToActOn,
		},
		{
			name: "ACL errors stop only with the broker",
			log:  everySecond(0, 2, fetchDenied) + lineAt(3, brokerStopping) + lineAt(200, brokerStopped),
			want: needsAction,
		},
		{
			name: "topic IDs differ briefly",
			log:  everySecond(0, 1, inconsistentTopicID) + lineAt(30, idleLine),
			want: nothingToActOn,
		},
		{
			name: "topic IDs keep differing",
			log:  everySecond(0, 15, inconsistentTopicID),
			want: needsAction,
		},
		{
			name: "failed partition's fetcher is removed",
			log: lineAt(0, markedFailed) +
				lineAt(1, "INFO [ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-0, a-1)"),
			want: nothingToActOn,
		},
		{
			name: "another partition's fetcher is removed",
			log: lineAt(0, markedFailed) +
				lineAt(1, "INFO [ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-10)") +
				lineAt(600, idleLine),
			want: needsAction,
		},
		{
			name: "follower rejoins the ISR",
			log:  lineAt(0, isrShrinks) + lineAt(9, isrExpands),
			want: nothingToActOn,
		},
		{
			name: "follower stays out of the ISR",
			log:  lineAt(0, isrShrinks) + lineAt(600, idleLine),
			want: needsAction,
		},
		{
			name: "follower flaps",
			log:  logOf(isrShrinks, isrExpands, isrShrinks, isrExpands, isrShrinks, isrExpands),
			want: needsAction,
		},
		{
			name: "partition stays offline",
			log:  lineAt(0, electionFails) + lineAt(600, idleLine),
			want: needsAction,
		},
		{
			name: "partition goes offline after an election",
			log:  logOf(electionSucceeds, electionFails),
			want: needsAction,
		},
		{
			name: "offline partition gets a leader",
			log:  logOf(electionFails, electionSucceeds),
			want: nothingToActOn,
		},
		{
			name: "controller reconnects",
			log:  lineAt(0, sendFails) + lineAt(1, connects),
			want: nothingToActOn,
		},
		{
			name: "controller has just reconnected after a lost response",
			log:  lineAt(0, sendFails+disconnectException) + lineAt(1, connects) + lineAt(20, idleLine),
			want: mayBeOver,
		},
		{
			name: "controller stays connected after a lost response",
			log:  lineAt(0, sendFails+disconnectException) + lineAt(1, connects) + lineAt(60, idleLine),
			want: nothingToActOn,
		},
		{
			name: "controller keeps reconnecting",
			log:  reconnectLoop,
			want: needsAction,
		},
		{
			name: "fault keeps recurring",
			log:  sporadicFailures,
			want: needsAction,
		},
		{
			name: "fault has stopped recurring",
			log:  sporadicFailures + lineAt(3000, idleLine),
			want: nothingToActOn,
		},
		{
			name: "embedded client's warnings are not the broker's",
			log: lineAt(0, idleLine) +
				everySecond(0, 200, "WARN [Producer clientId=x] Connection to node 2 could not be established."),
			want: "Not explained: 201 warnings",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			texttest.CheckInOrder(t, summaryOf(tt.log), tt.want)
		})
	}
}

// A broker that is down or recovering doesn't fetch, so its silence doesn't show that a fault is fixed.
func TestOnlySilenceOfRunningBrokerEndsProblem(t *testing.T) {
	recovery := lineAt(300, "INFO starting") + everySecond(301, 500, "INFO Recovering unflushed segment 0")
	restart := stopAt(300) + lineAt(302, "INFO starting") + lineAt(303, brokerStarted)

	tests := []struct{ name, log, want string }{
		{
			name: "killed while an ACL is missing",
			log:  everySecond(1, 5, fetchDenied) + recovery,
			want: needsAction,
		},
		{
			name: "killed while a leader is briefly unreachable",
			log:  everySecond(1, 5, cannotConnect) + recovery,
			want: "Earlier:",
		},
		{
			name: "errors stop long before a restart",
			log:  everySecond(1, 5, fetchDenied) + restart,
			want: "Earlier:",
		},
		{
			name: "errors resume after a restart",
			log:  everySecond(1, 5, fetchDenied) + restart + lineAt(304, fetchDenied),
			want: needsAction,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			texttest.CheckInOrder(t, summaryOf(lineAt(0, brokerStarted)+tt.log), tt.want)
		})
	}
}

func TestRepeatedTimeoutsAreOneIncident(t *testing.T) {
	var log string
	for i := range 20 {
		log += lineAt(61*i, fetchUnanswered)
	}

	texttest.CheckInOrder(t, summaryOf(log), "it has lasted for 19 min")
}

func TestFailingRequestMattersOnlyIfItKeepsFailing(t *testing.T) {
	tests := []struct{ name, line, want string }{
		{
			name: "producer ID allocation",
			line: "WARN [RPC ProducerId Manager 3]: Timed out when requesting AllocateProducerIds from the controller.",
			want: "kstate why controller",
		},
		{
			name: "topic creation",
			line: "INFO [Admin Manager on Broker 3]: Error processing create topic request CreatableTopic(name='_schemas', numPartitions=1)\n" +
				"org.apache.kafka.common.errors.InvalidReplicationFactorException: Replication factor: 3 larger than available brokers: 2.",
			want: "_schemas could not be created",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			forMinutes := lineAt(0, brokerStarted) + everySecond(1, 200, tt.line)
			texttest.CheckInOrder(t, summaryOf(forMinutes), "To act on:", tt.want)

			once := logOf(brokerStarted, tt.line) + lineAt(200, idleLine)
			texttest.CheckInOrder(t, summaryOf(once), nothingToActOn)
		})
	}
}

func TestProblemEndsWhenItsTopicIsGone(t *testing.T) {
	const (
		electionFails = "ERROR [Controller id=3 epoch=6] Controller 3 epoch 6 failed to change state for partition a-1 from OfflinePartition to OnlinePartition"
		topicList     = controllerPrefix + "Current list of topics in the cluster: "
	)
	runSummaryCases(t, []summaryCase{
		{
			name: "topic is still listed",
			log:  lineAt(0, electionFails) + lineAt(100, topicList+"HashSet(b, a)"),
			want: []string{needsAction},
		},
		{
			name: "only a topic with a similar name is listed",
			log:  lineAt(0, electionFails) + lineAt(100, topicList+"HashSet(b, aa)"),
			want: []string{nothingToActOn},
		},
	})
}
