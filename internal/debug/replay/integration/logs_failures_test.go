package integration_test

import (
	"testing"

	"kstate/internal/debug/replay"
)

func TestTheHistoryHasWhatFailed(t *testing.T) {
	const (
		elected = "INFO [Controller id=4 epoch=6] Changed partition a-2 from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=5, leaderEpoch=1, isr=List(5), zkVersion=1)"
		offline = "ERROR [Controller id=4 epoch=6] Controller 4 epoch 6 failed to change state for partition a-2 from OfflinePartition to OnlinePartition"
		otherID = "Topic ID in memory: x does not match the topic ID for partition a-2 received: y."
		write   = "ERROR [ReplicaManager broker=5] Error processing append operation on partition a-2\norg.apache.kafka.common.errors.NotEnoughReplicasException: "
	)
	history := func(log ...string) []*replay.Line { return leaders(logsOf(logOf(log...)), "a-2") }
	wantLines(t, history(offline, offline, offline, elected), "a-2 is offline", "repeated 2 times", "leader 5")
	wantLines(t, history(elected, "ERROR [Broker id=5] "+otherID, "ERROR [Broker id=6] "+otherID), "leader 5", "nobody serves a-2", "broker 6 refused its replica")
	wantLines(t, history(write+"Number of insync replicas for partition a-2 is [1], below required minimum [2]"), "(1, and it needs 2)")
	wantLines(t, history(write+"The size of the current ISR Set(5, 6) is insufficient to satisfy the min.isr requirement of 3 for partition a-2"), "(2, and it needs 3)")
	wantLines(t, history("ERROR about a-20, data-2 and a-2-1", "ERROR no flush\njava.io.IOException: /data/a-2/0.log password=x"), "IOException: /data/a-2/0.log password ... (masked)")
}

func TestAWarningIsOverOrNot(t *testing.T) {
	warning := func(id string) string {
		return "WARN [RequestSendThread controllerId=1] Controller 1's connection to broker k:1 (id: " + id + " rack: null) was unsuccessful"
	}
	const reached = "INFO [RequestSendThread controllerId=1] Controller 1 connected to k:1 (id: 2 rack: null) for sending state change requests"
	wantLines(t, lines(t, logsOf(logOf(reached, warning("2"), warning("3"), reached))),
		"id: 2", "id: 3", "reached broker 2 after 2s", "do not show that controller 1 reached broker 3")

	const connected = "INFO Session establishment complete on server zk/10.0.0.1:2181"
	wantLines(t, lines(t, logsOf(logOf(connected, "WARN Client session timed out, have not heard from server in 7320ms", connected))),
		"heard nothing", "connected to ZooKeeper again")
}

func TestWhyABrokerDoesNotStart(t *testing.T) {
	const fatal = "ERROR Fatal error during KafkaServer startup. Prepare to shutdown\njava.lang.RuntimeException: "
	for logged, want := range map[string]string{
		"A broker is already registered on the path /brokers/ids/7. This":                      "broker 7 cannot register",
		"The Cluster ID new doesn't match stored clusterId Some(old) in meta.properties.":      "belongs to cluster old, but ZooKeeper has cluster new.",
		"Invalid cluster.id in: /d/meta.properties. Expected new, but read old":                "belongs to cluster old, but ZooKeeper has cluster new.",
		"Configured broker.id 3 doesn't match stored broker.id Some(1001) in meta.properties.": "has the id 1001",
		"Stored node id 1001 doesn't match previous node id 3 in /d/meta.properties.":          "broker 3 cannot start",
	} {
		wantLines(t, lines(t, logsOf(logOf(fatal+logged))), want)
	}
}
