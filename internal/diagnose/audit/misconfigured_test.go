package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/testkit/texttest"
	"kstate/model"
)

// These tests check that kstate traces a problem back to a broker's configuration: its advertised
// address, protocol version, chroot or rack. They start from healthyCluster (cluster_test.go), where
// brokers 1 to 3 all hold t-0, led by broker 1, and u-0, led by broker 2.
//
// c.setHosts(id, plaintextHost, sslHost) sets what a broker advertises. The brokers replicate over
// PLAINTEXT, and SSL is an optional client listener. Broker 3's ports for them are 9030 and 9031.
// withBroker3Advertising sets its PLAINTEXT host, and drops it from the ISR of t-0.

func TestLocalOnlyAdvertisedHostIsDetected(t *testing.T) {
	localOnly := []string{
		"localhost", "LOCALHOST.localdomain", "kafka.localhost",
		"127.0.0.1", "127.0.1.1", "::1", // loopback
		"0.0.0.0", "::", "", // unspecified
		"169.254.0.7", "fe80::1", // link-local
	}
	for _, host := range localOnly {
		t.Run(host, func(t *testing.T) {
			text := commandText(t, clusterWith(withBroker3Advertising(host)).Snapshot, "audit")

			wantContains(t, text, "error    broker 3 advertises", asEffect("t-0 has only"))
		})
	}
}

func TestRoutableAdvertisedHostIsAccepted(t *testing.T) {
	routable := []string{"10.0.0.3", "172.17.0.3", "fd00::3", "localhost-3.example", "localhost.example"}
	for _, host := range routable {
		t.Run(host, func(t *testing.T) {
			text := commandText(t, clusterWith(withBroker3Advertising(host)).Snapshot, "audit")
			wantAbsent(t, text, "advertises")
		})
	}
}

func TestLocalOnlyAdvertisedHostExplainsItsEffects(t *testing.T) {
	broker3OnLocalhost := withBroker3Advertising("localhost")
	deletingT := allOf(broker3OnLocalhost, withDeletionOf("t"))
	fix := []string{"localhost:9030", "set broker 3's advertised.listeners"}
	futileAdvice := []string{"catch up", "move the controller", "nothing in ZooKeeper is blocking"}

	runOutputTests(t, []outputTest{
		{
			name:     "why replica",
			change:   broker3OnLocalhost,
			command:  "why replica t-0@3",
			want:     fix,
			dontWant: futileAdvice,
		},
		{
			name:     "why partition",
			change:   broker3OnLocalhost,
			command:  "why partition t-0",
			want:     fix,
			dontWant: futileAdvice,
		},
		{
			name:     "why broker",
			change:   broker3OnLocalhost,
			command:  "why broker 3",
			want:     fix,
			dontWant: futileAdvice,
		},
		{
			name:     "why topic during a deletion",
			change:   deletingT,
			command:  "why topic t",
			want:     append(fix, "Deletion of t is stuck"),
			dontWant: futileAdvice,
		},
		{
			name:     "audit during a deletion",
			change:   deletingT,
			command:  "audit",
			want:     []string{"the deletion of t is waiting for broker 3"},
			dontWant: append(futileAdvice, "is being deleted"),
		},
	})
}

func TestLocalOnlyAdvertisedHostIsJudgedByWhoMustReachIt(t *testing.T) {
	leaderOnLocalhost := func(c *cluster) {
		c.setHosts(1, "localhost")
		c.setState("t-0", leader(1), isr(1))
	}
	allOnOneMachine := func(c *cluster) {
		c.setHosts(1, "localhost")
		c.setHosts(2, "127.0.0.1")
		c.setHosts(3, "::1")
	}
	onlySSLOnLocalhost := func(c *cluster) {
		const routable = "a"
		c.setHosts(1, routable, routable)
		c.setHosts(2, routable, routable)
		c.setHosts(3, routable, "localhost")
	}

	runOutputTests(t, []outputTest{
		{
			name:    "the leader's address",
			change:  leaderOnLocalhost,
			command: "why replica t-0@2",
			want:    []string{"broker 1 advertises"},
		},
		{
			name:    "broker is in sync anyway",
			change:  func(c *cluster) { c.setHosts(3, "::1") },
			command: "audit",
			want:    []string{"info     broker 3 advertises [::1]:9030"},
		},
		{
			name:     "all brokers share one machine",
			change:   allOnOneMachine,
			command:  "audit",
			dontWant: []string{"advertises"},
		},
		{
			name:    "only a client listener",
			change:  onlySSLOnLocalhost,
			command: "audit",
			want:    []string{"warning  broker 3 advertises localhost:9031 for listener SSL"},
		},
	})
}

// In withHalfDoneUpgrade, broker 2 still runs Kafka 2.8 and has stale metadata. Unless the protocol
// version explains that, kstate suspects the controller's connection to it.
func TestProtocolVersionIsBlamedOnlyIfTooNewForBroker(t *testing.T) {
	const blamesConnection = "connection"
	runOutputTests(t, []outputTest{
		{
			name:     "protocol was raised too early",
			change:   withHalfDoneUpgrade("3.9"),
			command:  "audit",
			want:     []string{"too old for inter.broker.protocol.version=3.9", "upgrade broker 2"},
			dontWant: []string{blamesConnection},
		},
		{
			name:     "protocol suits all brokers",
			change:   withHalfDoneUpgrade("2.8"),
			command:  "audit",
			want:     []string{blamesConnection},
			dontWant: []string{"too old"},
		},
	})
}

// withBroker3UpgradedUnpinned leaves brokers 1 and 2 on Kafka 2.8, from which broker 3 can no longer fetch.
func withBroker3UpgradedUnpinned(c *cluster) {
	withBroker3InNoISR(c)
	for id, release := range map[int32]model.InterBrokerProtocol{1: model.IBP_2_8_IV1, 2: model.IBP_2_8_IV1, 3: model.IBP_3_9_IV0} {
		c.response(id).Oldest = release
		c.response(id).Newest = release
		c.response(id).Settings = map[string]string{config.Protocol: release.String()}
	}
}

// Even if the upgraded broker's restart stops no writes, it can't fetch from the remaining old broker afterwards.
func TestUnpinnedUpgradeIsUndoneBeforeTheNextBrokerIsUpgraded(t *testing.T) {
	for _, minISR := range []int{1, 2} {
		c := clusterWith(withStaticMinISR(minISR), withBroker3UpgradedUnpinned)

		for _, command := range []string{"audit", "why broker 1"} {
			texttest.CheckInOrder(t, commandText(t, c.Snapshot, command),
				"Try: restart broker 3 with inter.broker.protocol.version=2.8", "upgrade broker 1", "can't fetch from broker 2")
		}
	}
}

func TestWhyTopicReportsDeletionDisabledOnController(t *testing.T) {
	c := healthyCluster() // broker 1 is the controller
	c.response(1).Settings = map[string]string{config.DeleteTopicEnable: "false"}
	c.response(2).Settings = map[string]string{config.DeleteTopicEnable: "true"}
	snap := c.WithAnswers(c.Brokers) // adopts the reported configs, as a live query does

	text := commandText(t, snap, "why topic t")

	wantContains(t, text, "broker 1, will drop", "delete.topic.enable", "true on broker 2")
	wantAbsent(t, text, "nobody asked")
}

// A broker with the wrong chroot is missing from this cluster, and responds with another cluster's ID.
func TestBrokerWithWrongChrootIsNotCalledDown(t *testing.T) {
	c := healthyCluster()
	c.setTopic("t", replicas(1, 9), leader(1), isr(1))
	c.symptoms().ForeignBrokers = []state.ForeignBroker{{Broker: 9, Address: "a:9", ClusterID: "other"}}

	text := commandText(t, c.Snapshot, "audit")

	wantContains(t, text, "has joined another cluster", "1. stop broker 9", "meta.properties")
	wantAbsent(t, text, "is down", "gone for good")
}

func TestReplicasInOneRackAreReportedIfAvoidable(t *testing.T) {
	const finding = "t-0 has all its replicas in rack zone-a"
	inRacks := func(names ...string) func(*cluster) {
		return func(c *cluster) { c.setRacks(names...) }
	}
	needsTwo := withMinISR("t", "2")

	// inRacks takes the racks of brokers 1, 2 and so on. withTInOneRack puts t-0 only on brokers 1 and 2,
	// which are in zone-a, while broker 3 is in zone-b.
	runOutputTests(t, []outputTest{
		{name: "audit", change: withTInOneRack, command: "audit", want: []string{finding}, dontWant: []string{"u-0"}},
		{name: "why topic", change: withTInOneRack, command: "why topic t", want: []string{finding}},
		{
			name:    "why partition",
			change:  withTInOneRack,
			command: "why partition t-0",
			want:    []string{"to a broker in another rack"},
		},
		{
			name:     "a rack failure would go below min ISR",
			change:   allOf(inRacks("a", "a", "b", "c"), needsTwo),
			command:  "audit",
			want:     []string{"t-0 has 2 of its 3 replicas in rack a"},
			dontWant: []string{"u-0"},
		},
		{
			name:     "no better spread is possible",
			change:   allOf(inRacks("a", "a", "b"), needsTwo),
			command:  "audit",
			dontWant: []string{"in rack"},
		},
		{
			name:     "there is only one rack",
			change:   inRacks("a", "a", "a"),
			command:  "audit",
			dontWant: []string{"in rack"},
		},
		{
			name:     "there is only one replica",
			change:   allOf(withTInOneRack, withTopic("t", replicas(1), leader(1), isr(1))),
			command:  "audit",
			dontWant: []string{"in rack"},
		},
		{
			name:     "the topic has placement constraints",
			change:   allOf(withTInOneRack, withTopicConfig("t", state.PlacementSetting, "{}")),
			command:  "audit",
			dontWant: []string{"in rack"},
		},
	})
}
