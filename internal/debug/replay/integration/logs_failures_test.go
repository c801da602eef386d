package integration_test

import "testing"

// These tests check how a replay explains the warnings and errors in Kafka's logs. timestamped makes a log of
// lines that are one second apart, and wantLines expects one output line for each phrase (see helpers_test.go).

func TestPartitionHistoryIncludesFailures(t *testing.T) {
	const (
		elected       = "INFO [Controller id=4 epoch=6] Changed partition a-2 from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=5, leaderEpoch=1, isr=List(5), zkVersion=1)"
		electionFails = "ERROR [Controller id=4 epoch=6] Controller 4 epoch 6 failed to change state for partition a-2 from OfflinePartition to OnlinePartition"
		wrongTopicID  = "Topic ID in memory: x does not match the topic ID for partition a-2 received: y."
		appendFails   = "ERROR [ReplicaManager broker=5] Error processing append operation on partition a-2\n" +
			"org.apache.kafka.common.errors.NotEnoughReplicasException: "
	)
	tests := []struct {
		name      string
		log, want []string
	}{
		{
			name: "election fails repeatedly",
			log:  []string{electionFails, electionFails, electionFails, elected},
			want: []string{"a-2 is offline", "repeated 2 times", "leader 5"},
		},
		{
			name: "leader and follower reject the topic ID",
			log:  []string{elected, "ERROR [Broker id=5] " + wrongTopicID, "ERROR [Broker id=6] " + wrongTopicID},
			want: []string{"leader 5", "nobody serves a-2", "broker 6 refused its replica"},
		},
		{
			name: "too few replicas, given as a number",
			log:  []string{appendFails + "Number of insync replicas for partition a-2 is [1], below required minimum [2]"},
			want: []string{"(1, and it needs 2)"},
		},
		{
			name: "too few replicas, given as a set",
			log:  []string{appendFails + "The size of the current ISR Set(5, 6) is insufficient to satisfy the min.isr requirement of 3 for partition a-2"},
			want: []string{"(2, and it needs 3)"},
		},
		{
			name: "unknown error counts only if it names exactly this partition",
			log: []string{
				"ERROR about a-20, data-2 and a-2-1",
				"ERROR no flush\njava.io.IOException: /data/a-2/0.log password=x",
			},
			want: []string{"IOException: /data/a-2/0.log password ... (masked)"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			wantLines(t, leadershipHistory(readLogs(timestamped(tt.log...)), "a-2"), tt.want...)
		})
	}
}

func TestReplaySaysWhetherConnectionRecovered(t *testing.T) {
	t.Run("controller to brokers", func(t *testing.T) {
		const (
			reaches2 = "INFO [RequestSendThread controllerId=1] Controller 1 connected to k:1 (id: 2 rack: null) for sending state change requests"
			misses2  = "WARN [RequestSendThread controllerId=1] Controller 1's connection to broker k:1 (id: 2 rack: null) was unsuccessful"
			misses3  = "WARN [RequestSendThread controllerId=1] Controller 1's connection to broker k:1 (id: 3 rack: null) was unsuccessful"
		)
		got := listLines(t, readLogs(timestamped(reaches2, misses2, misses3, reaches2)))

		wantLines(t, got, "id: 2", "id: 3", "reached broker 2 after 2s", "do not show that controller 1 reached broker 3")
	})

	t.Run("broker to ZooKeeper", func(t *testing.T) {
		const (
			connects = "INFO Session establishment complete on server zk/10.0.0.1:2181"
			timesOut = "WARN Client session timed out, have not heard from server in 7320ms"
		)
		got := listLines(t, readLogs(timestamped(connects, timesOut, connects)))

		wantLines(t, got, "heard nothing", "connected to ZooKeeper again")
	})
}

func TestExpiredSessionNamesItsBroker(t *testing.T) {
	const timedOut = "Client session timed out, have not heard from server in 7320ms for sessionid 0x25"
	logs := map[string]string{
		"Kafka 0.11 in Cloudera's layout": timestamped(
			"INFO org.apache.zookeeper.ClientCnxn: "+timedOut,
			"INFO org.I0Itec.zkclient.ZkClient: zookeeper state changed (Expired)",
			"INFO org.apache.zookeeper.ClientCnxn: Unable to reconnect to ZooKeeper service, session 0x25 has expired, closing socket connection",
			"INFO kafka.controller.KafkaController: [Controller 58]: Broker 58 resigned as the controller",
			"INFO kafka.server.KafkaHealthcheck$SessionExpireListener: re-registering broker info in ZK for broker 58",
		),
		"Kafka 2.8": timestamped(
			"WARN "+timedOut+" (org.apache.zookeeper.ClientCnxn)",
			"INFO [ZooKeeperClient Kafka server] Session expired. (kafka.zookeeper.ZooKeeperClient)",
			"INFO [Controller id=58] Resigned (kafka.controller.KafkaController)",
			"INFO Registered broker 58 at path /brokers/ids/58 with addresses: PLAINTEXT://a:1 (kafka.zk.KafkaZkClient)",
		),
	}
	for name, log := range logs {
		t.Run(name, func(t *testing.T) {
			wantLines(t, listLines(t, readLogs(log)),
				"broker 58 heard nothing from ZooKeeper for 7.3 s",
				"session of broker 58 expired",
				"esigned", // capitalized in one release only
				"broker 58 ",
			)
		})
	}
}

func TestExpiredSessionInJoinedLogsNamesNoBroker(t *testing.T) {
	log := timestamped(
		"INFO [KafkaServer id=1] started",
		"INFO [KafkaServer id=2] started",
		"INFO [ZooKeeperClient] Session expired.",
	)

	lines := listLines(t, readLogs(log))

	last := lines[len(lines)-1:]
	wantLines(t, last, "session of a broker")
}

func TestStartupFailureIsExplained(t *testing.T) {
	const fatal = "ERROR Fatal error during KafkaServer startup. Prepare to shutdown\njava.lang.RuntimeException: "
	tests := []struct{ name, exception, want string }{
		{
			name:      "broker ID is taken",
			exception: "A broker is already registered on the path /brokers/ids/7. This",
			want:      "broker 7 cannot register",
		},
		{
			name:      "wrong cluster ID, old wording",
			exception: "The Cluster ID new doesn't match stored clusterId Some(old) in meta.properties.",
			want:      "belongs to cluster old, but ZooKeeper has cluster new.",
		},
		{
			name:      "wrong cluster ID, new wording",
			exception: "Invalid cluster.id in: /d/meta.properties. Expected new, but read old",
			want:      "belongs to cluster old, but ZooKeeper has cluster new.",
		},
		{
			name:      "wrong broker ID, old wording",
			exception: "Configured broker.id 3 doesn't match stored broker.id Some(1001) in meta.properties.",
			want:      "has the id 1001",
		},
		{
			name:      "wrong broker ID, new wording",
			exception: "Stored node id 1001 doesn't match previous node id 3 in /d/meta.properties.",
			want:      "broker 3 cannot start",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			wantLines(t, listLines(t, readLogs(timestamped(fatal+tt.exception))), tt.want)
		})
	}
}
