package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/texttest"
	"kstate/model"
)

// These tests check when kstate advises an unclean leader election, and how it limits the loss. They
// start from healthyCluster (cluster_test.go), where brokers 1 to 3 all hold t-0 and u-0, or from
// clusterWithoutBroker3, which has only t-0.

func TestNoUncleanElectionWhileInSyncReplicaIsUp(t *testing.T) {
	c := healthyCluster()
	c.setTopic("t", replicas(3, 1, 2), leader(3), isr(3, 1, 2))
	c.removeBrokers(3)

	for _, command := range []string{"audit", "why broker 3", "why partition t-0", "why topic t"} {
		t.Run(command, func(t *testing.T) {
			text := commandText(t, c.Snapshot, command)
			wantContains(t, text, "t-0")
			wantAbsent(t, text, "unclean election", "--strategy unclean", "records will be lost")
		})
	}
}

func TestLogsAreComparedBeforeUncleanElection(t *testing.T) {
	c := clusterWithoutBroker3(noLeader, isr(3))

	texttest.CheckInOrder(t, auditText(t, c.Snapshot),
		"1. if you can, rerun with --ask-brokers", "2. run an unclean election")
}

// clusterWithT0Offline returns a cluster with only t-0, whose last in-sync replica, broker 3, is down.
func clusterWithT0Offline() *cluster {
	c := healthyCluster()
	c.removeTopic("u")
	c.removeBrokers(3)
	c.setState("t-0", noLeader, isr(3))
	return c
}

func TestUncleanElectionPicksLongestLog(t *testing.T) {
	c := clusterWithT0Offline()
	c.Brokers = responsesWithLogs(map[int32]logsByTopic{
		1: {"t": {{End: 100}}},
		2: {"t": {{End: 400}}},
	})

	texttest.CheckInOrder(t, whyText(t, c.Snapshot, "partition t-0"),
		// The first choice loses only what broker 3 alone had.
		"make broker 2 the leader of t-0 with an unclean election",
		"kstate elect run --strategy unclean --leader 2 --topic t --partition 0 --bootstrap-server",
		"the newest records in t-0 will be lost (stored on broker 3)",

		// Kafka's own unclean election comes last. It picks the first live replica, and so loses more.
		"t-0 will be lost (at least 300 offsets, stored on brokers 2 and 3)",
		"run an unclean election for t-0 to make broker 1 the leader")
}

func TestUncleanElectionPicksLongestLogForManyPartitions(t *testing.T) {
	const partitions = 30
	c := clusterWithT0Offline()
	snap := multiplyPartitions(c.Snapshot, partitions)

	var shortLogs, longLogs []state.Log
	for n := range int32(partitions) {
		shortLogs = append(shortLogs, state.Log{Partition: n, End: 100})
		longLogs = append(longLogs, state.Log{Partition: n, End: 400})
	}
	snap.Brokers = responsesWithLogs(map[int32]logsByTopic{1: {"t": shortLogs}, 2: {"t": longLogs}})

	// The full output has a command for each partition. Its last resort, retiring broker 3, isn't counted.
	beforeLastResort, _, _ := strings.Cut(auditText(t, snap), "if broker 3 is gone for good")
	wantCount(t, beforeLastResort, "kstate elect run --strategy unclean --leader 2 ", partitions)

	// The short output summarizes them.
	_, short := runShortAudit(t, snap)
	texttest.CheckInOrder(t, short,
		"will be lost (stored on broker 3)",
		"1. run an unclean election that picks the replica with the most records",
		"to see the commands, pass --limit 0",
		"2. start an empty broker")
}

// withBothOfflineOnKafka22 takes t-0 and u-0 offline. Their last in-sync replica, broker 3, is down.
func withBothOfflineOnKafka22(c *cluster) {
	c.setRelease(model.IBP_2_2_IV1, model.IBP_2_2_IV1)
	c.removeBrokers(3)
	c.setState("t-0", noLeader, isr(3))
	c.setState("u-0", noLeader, isr(3))
}

// withLongestLogsOnSecondLiveReplicas gives the longest log to broker 2 for t-0, which has the replicas
// 1,2,3, and to broker 1 for u-0, which has 2,3,1.
func withLongestLogsOnSecondLiveReplicas(c *cluster) {
	const longest = 40 // the other logs end at offset 10
	c.response(2).Logs["t"][0].End = longest
	c.response(1).Logs["u"][0].End = longest
	delete(c.Brokers.Brokers, 3) // a dead broker doesn't respond
}

// Before Kafka 2.4, an unclean election picks the first live replica. To keep the longest log, the
// advice has to reorder the replicas.
func TestUncleanElectionKeepsTheLongestLogBefore24(t *testing.T) {
	const t0Reordered, u0Reordered = `"0":[2,1,3]`, `"0":[1,2,3]`
	const lossOfKnownRecords = "at least" // as in "will be lost (at least 30 offsets, ...)"

	logsKnown := allOf(withBothOfflineOnKafka22, withLongestLogsOnSecondLiveReplicas)
	reassigningT := withZnode("/admin/reassign_partitions",
		`{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}`)
	t1OnlyOnBroker3 := allOf(withReplicas("t", replicas(1, 2, 3), replicas(3)), withState("t-1", noLeader, isr(3)))

	runOutputTests(t, []outputTest{
		{
			name:    "audit reorders the replicas",
			change:  logsKnown,
			command: "audit",
			want: []string{
				t0Reordered,
				u0Reordered,
				"move the controller to another broker so that it reads the new order",
			},
			dontWant: []string{lossOfKnownRecords},
		},
		{
			name:     "why names the longest log",
			change:   logsKnown,
			command:  "why partition t-0",
			want:     []string{"broker 2 has the most records"},
			dontWant: []string{lossOfKnownRecords},
		},
		{
			name:     "brokers were not queried",
			change:   withBothOfflineOnKafka22,
			command:  "audit",
			want:     []string{"rerun with --ask-brokers"},
			dontWant: []string{"reorder"},
		},
		{
			name:    "partition is being reassigned",
			change:  allOf(logsKnown, reassigningT),
			command: "audit",
			want:    []string{"this will elect a shorter log for t-0"},
		},
		{
			name:    "retiring the broker edits the same znode",
			change:  allOf(logsKnown, t1OnlyOnBroker3),
			command: "why broker 3",
			want:    []string{"run kstate audit again"},
		},
	})
}

// With an empty ISR, any replica may have the most records, including the dead broker 3.
func TestAllReplicasStartBeforeElectionWithEmptyISR(t *testing.T) {
	c := clusterWithoutBroker3(noLeader, isr())

	fromWhy := whyText(t, c.Snapshot, "partition t-0")
	fromAudit := auditText(t, c.Snapshot)

	for _, text := range []string{fromWhy, fromAudit} {
		texttest.CheckInOrder(t, text,
			"1. set unclean.leader.election.enable=false for t",
			"2. start broker 3",
			"3. run kstate audit again with --ask-brokers",
			"DATA LOSS: the newest records in t-0 will be lost",
			"run an unclean election")
	}
	wantContains(t, fromWhy, "off by default (kstate can't see the actual setting)")
	wantCount(t, fromAudit, "\nerror ", 1) // only one line of the audit has that severity
}

// meters-0 has a single replica, which is up, but its ISR is empty. The release is too old to request an
// unclean election, so the advice enables it for the topic while the controller moves.
func TestElectingTheOnlyReplicaLosesNothing(t *testing.T) {
	text := auditText(t, loadIncident(t, "only-replica-with-an-empty-isr"))

	texttest.CheckInOrder(t, text,
		"unclean.leader.election.enable=true for meters",
		"kafka-configs.sh --zookeeper",
		"move the controller",
		"unclean.leader.election.enable=false for meters",
		"loses nothing")
	wantAbsent(t, text, "DATA LOSS")
}

// After an unclean election, a replica that is down may hold the only copy of some records. It
// truncates them as soon as it starts.
func TestLogsAreSavedAfterUncleanElection(t *testing.T) {
	c := clusterWithoutBroker3(leader(1), isr(1), leaderEpoch(2), recovering)
	for _, text := range []string{whyText(t, c.Snapshot, "partition t-0"), auditText(t, c.Snapshot)} {
		texttest.CheckInOrder(t, text,
			"acks=all",
			"1. save a copy of the logs for t-0 on broker 3",
			"2. start broker 3",
			"broker 3 may still have the records")
	}

	// One step covers several brokers.
	c.removeBrokers(2)
	wantCount(t, auditText(t, c.Snapshot), "save a copy", 1)

	// Once they have started, it is too late.
	c.addBroker(2)
	c.addBroker(3)
	texttest.CheckInOrder(t, auditText(t, c.Snapshot), "has lost records", "Kafka can't recover them")
}

// Broker 3 was elected uncleanly, but went down before the others truncated their logs.
func TestFollowerLogsAreSavedBeforeUncleanLeaderReturns(t *testing.T) {
	c := clusterWith(withBroker3Down)
	c.setState("t-0", noLeader, isr(3), leaderEpoch(3), recovering)

	const saveLogs = "1. save a copy of the logs for t-0 on brokers 1 and 2"
	texttest.CheckInOrder(t, auditText(t, c.Snapshot),
		saveLogs, "2. start broker 3",
		"If broker 3 has lost its disk", saveLogs, "run an unclean election for t-0",
		"see the remedy above") // a later finding refers to these steps instead of repeating them
}

// A reassignment fixes the order of the replicas. Cancelling it deletes the logs of those that it is adding.
func TestReassignmentIsCancelledToElectLongestLog(t *testing.T) {
	advice := func(reassignment string) string {
		c := clusterWithT0Offline()
		withZnode("/brokers/topics/t", `{"version":2,"partitions":{"0":[1,2,3]},`+reassignment+`}`)(c)
		c.Brokers = responsesWithLogs(map[int32]logsByTopic{1: {"t": {{End: 100}}}, 2: {"t": {{End: 400}}}})
		return whyText(t, c.Snapshot, "partition t-0")
	}

	texttest.CheckInOrder(t, advice(`"removing_replicas":{"0":[3]}`),
		"kstate reassign --cancel --topic t --partition 0", "kstate elect run --strategy unclean --leader 2")

	whileAdding := advice(`"adding_replicas":{"0":[2]}`)
	wantContains(t, whileAdding, "--strategy unclean --leader 1")
	wantAbsent(t, whileAdding, "--leader 2")
}
