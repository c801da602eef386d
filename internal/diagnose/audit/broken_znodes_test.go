package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model/znode"
)

// These tests check what kstate reports about znodes that Kafka can't parse. Such a znode often keeps
// any new controller from starting. They start from healthyCluster (cluster_test.go): brokers 1 to 3
// with topics t and u, and broker 1 as the controller.

func TestMalformedTopicZnodeNamesTheBrokenField(t *testing.T) {
	const (
		restoreID       = "write /brokers/topics/t again with its topic_id, which"
		restoreReplicas = "with each partition's replicas"
		blocksFailover  = "no other broker can become the controller"
	)
	badID := withZnode("/brokers/topics/t", `{"version":3,"topic_id":"x!","partitions":{"0":[1,2,3]}}`)
	badReplica := withZnode("/brokers/topics/t", `{"version":2,"partitions":{"0":[1,"two"]}}`)

	runOutputTests(t, []outputTest{
		{
			name: "bad topic ID, why topic", change: badID, command: "why topic t",
			want:     []string{"its topic_id is malformed", restoreID, blocksFailover},
			dontWant: []string{restoreReplicas},
		},
		{
			name: "bad topic ID, why partition", change: badID, command: "why partition t-0",
			want:     []string{restoreID, blocksFailover},
			dontWant: []string{restoreReplicas},
		},
		{
			name: "bad topic ID, why controller", change: badID, command: "why controller",
			want: []string{restoreID, blocksFailover},
		},
		{
			name: "bad replica", change: badReplica, command: "why topic t",
			want:     []string{restoreReplicas, "and the topic_id", blocksFailover},
			dontWant: []string{"malformed"},
		},
		{
			name: "bad state", change: withZnode(statePath("t-0"), "{"), command: "why replica t-0@1",
			want:     []string{"the partition's state is invalid"},
			dontWant: []string{"no leader yet"},
		},
	})
}

func TestControllerMoveWarnsIfNoSuccessorCanStart(t *testing.T) {
	const move = "move the controller"
	const warning = "no other broker can become the controller now"

	c := clusterWith(withZnode(statePath("t-0"), "{"))
	text := whyText(t, c.Snapshot, "partition t-0")
	wantContains(t, text, move)
	wantAbsent(t, text, warning)

	damage[rules.TopicIDDuplicate](c) // a new controller fails on this
	wantContains(t, whyText(t, c.Snapshot, "partition t-0"), move, warning)
}

func TestWhyAboutAnyProblemWarnsIfNoSuccessorCanStart(t *testing.T) {
	broker3Down := func(c *cluster) { c.removeBrokers(3) }
	badTopic := withZnode("/brokers/topics/b", `{"version":2,"partitions":{"0":["x"]}}`)
	warning := []string{"no other broker can become the controller: startup fails on /brokers/topics/b"}

	runOutputTests(t, []outputTest{
		{name: "dead broker", change: allOf(broker3Down, badTopic), command: "why broker 3", want: warning},
		{name: "offline replica", change: allOf(broker3Down, badTopic), command: "why replica t-0@3", want: warning},
		{name: "a successor can start", change: broker3Down, command: "why broker 3", dontWant: warning},
		{name: "subject is healthy", change: badTopic, command: "why replica t-0@1", dontWant: warning},
	})
}

func TestBrokerWithUnparsableRegistrationIsNotDown(t *testing.T) {
	brokenLeader := func(c *cluster) {
		c.putEphemeral(znode.BrokerIDPath(2), "{") // it leads u-0
		c.setState("t-0", leader(1), isr(1, 2))
	}
	brokenFollower := func(c *cluster) {
		c.setTopic("t", replicas(1, 9), leader(1), isr(1))
		c.putEphemeral(znode.BrokerIDPath(9), "{")
	}
	wrongDiagnosis := []string{"is down", "as down", "is offline", "restart broker 1", "restart broker 3"}

	runOutputTests(t, []outputTest{
		{
			name: "leader, audit", change: brokenLeader, command: "audit",
			want:     []string{"the broker is registered"},
			dontWant: wrongDiagnosis,
		},
		{
			name: "leader, why broker", change: brokenLeader, command: "why broker 2",
			want:     []string{"cannot be read"},
			dontWant: wrongDiagnosis,
		},
		{
			name: "leader, why partition", change: brokenLeader, command: "why partition u-0",
			dontWant: wrongDiagnosis,
		},
		{
			name: "out-of-sync follower", change: brokenFollower, command: "audit",
			want:     []string{"the broker is registered"},
			dontWant: wrongDiagnosis,
		},
	})
}

// Hortonworks' brokers register with a protocol that Apache Kafka can't parse. That works as long as
// the controller runs the vendor's build too.
func TestVendorRegistrationIsOnlyAWarningUnderVendorController(t *testing.T) {
	const protocolMap = `,"listener_security_protocol_map":{"PLAINTEXTSASL":"PLAINTEXTSASL"}`
	allBrokers := withVendorRegistrations("", 1, 2, 3)
	warning := []string{"warning  broker 1 is registered with protocol PLAINTEXTSASL"}
	outage := []string{"error", "offline", "become the controller"}

	runOutputTests(t, []outputTest{
		{name: "audit", change: allBrokers, command: "audit", want: warning, dontWant: outage},
		{
			name: "with a protocol map", change: withVendorRegistrations(protocolMap, 1, 2, 3), command: "audit",
			want:     warning,
			dontWant: outage,
		},
		{
			name: "why partition", change: allBrokers, command: "why partition t-0",
			want: []string{"t-0 is online, led by broker 1"},
		},
		{
			name: "why broker", change: allBrokers, command: "why broker 2",
			want:     []string{"before you upgrade"},
			dontWant: outage,
		},
		{
			name: "why controller", change: allBrokers, command: "why controller",
			want: []string{"Broker 1 is the controller, but", "PLAINTEXTSASL"},
		},
		{
			name: "controller runs Apache Kafka", change: withVendorRegistrations("", 3), command: "audit",
			want: []string{"no other broker can become the controller", "PLAINTEXTSASL"},
		},
		{
			name: "registration is also malformed", change: withVendorRegistrations(`,"rack":7`, 3), command: "audit",
			want:     []string{"broker 3's registration cannot be read"},
			dontWant: []string{"vendor"},
		},
	})
}
