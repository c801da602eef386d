package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
)

// These tests check what kstate concludes if a broker can't be reached or doesn't respond. They start from
// healthyCluster (cluster_test.go), where broker 1 is the controller and leads t-0, and broker 2 leads u-0.

func TestNoBrokerIsBlamedIfNoneCanBeReached(t *testing.T) {
	c := healthyCluster()
	for id := int32(1); id <= 3; id++ {
		c.response(id).Contact = state.Unreachable
	}

	wantCleanAudit(t, c.Snapshot)
	note := c.Brokers.Unasked()
	wantPrefix(t, note, "brokers 1, 2 and 3 could not be queried")
	texttest.CheckInOrder(t, note, "can't reach them", "advertised.listeners")
}

func TestConnectTimeoutOfAllBrokersIsNoFinding(t *testing.T) {
	c := healthyCluster()
	c.firewallBrokers(1, 2, 3)
	c.Brokers.Bootstrapped = true // the bootstrap address works, as it would through a tunnel

	wantCleanAudit(t, c.Snapshot)
	if c.Brokers.Unasked() == "" {
		t.Error("got no note that the brokers could not be queried")
	}
}

// A timeout doesn't show whether the broker is hung or only hidden from kstate.
func TestConnectTimeoutOfOneBrokerIsAWarning(t *testing.T) {
	c := clusterWith(withStaticMinISR(1))
	c.firewallBrokers(2)

	texttest.CheckInOrder(t, commandText(t, c.Snapshot, "audit"),
		"warning  broker 2 is hung or behind a firewall", "1. run ss -ltn on broker 2's host")
	wantNotSafeToStop(t, runRules(t, c.Snapshot), 3)
	wantEqual(t, "availability of u-0", runWhy(t, c.Snapshot, "partition u-0").Availability, "unknown")
}

func TestBrokerThatTimesOutAndLagsIsNotStoppedOnThatEvidence(t *testing.T) {
	c := clusterWith(withStaticMinISR(1), withT0HeldBackBy(2))
	c.firewallBrokers(2)

	for _, remedy := range remediesFor(t, c.Snapshot) {
		wantAbsent(t, remedy.Do, "stop broker", "restart")
	}
}

func TestUnreachableBrokerFindingMentionsControllerRole(t *testing.T) {
	findingText := func(unreachable int32) string {
		c := clusterWith(withUnreachableBroker(unreachable))
		return mustFind(t, runRules(t, c.Snapshot).Findings, rules.ListenerUnreachable).Text
	}

	wantContains(t, findingText(1), "it is the controller")
	wantAbsent(t, findingText(2), "it is the controller")
}

func TestPartitionIsUnavailableIfLeaderDoesNotServeIt(t *testing.T) {
	tests := []struct {
		name    string
		change  func(*cluster)
		subject string
	}{
		{"leader rejects requests", withLeaderRejectingT0, "partition t-0"},
		{"leader doesn't respond", withSilentBroker(2), "partition u-0"},
		{"leader is unreachable", withUnreachableBroker(2), "partition u-0"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			explanation := runWhy(t, clusterWith(tt.change).Snapshot, tt.subject)
			wantEqual(t, "Found", explanation.Found, true)
			wantEqual(t, "Availability", explanation.Availability, "unavailable")
		})
	}
}

func TestWhyTopicReportsUnresponsiveLeader(t *testing.T) {
	c := clusterWith(withSilentBroker(2)) // it leads u-0, but only follows t-0

	wantContains(t, whyText(t, c.Snapshot, "topic u"),
		"has a leader for every partition, but broker 2 accepts connections but is not responding")
	wantAbsent(t, whyText(t, c.Snapshot, "topic t"), "is not responding")
}
