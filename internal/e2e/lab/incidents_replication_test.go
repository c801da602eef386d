package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model/command"
)

// These tests cover incidents that disturb replication. Each causes one with a scenario
// (docs/scenarios.md), and waits until "kstate audit" reports it.
// The helpers are in helpers_incident_test.go.

// twoReplicaScenario begins a scenario in which broker 1 leads orders-0. "lag" sets
// replica.lag.time.max.ms, so broker 2 soon leaves the ISR if it stops fetching.
const twoReplicaScenario = `lag 200ms
topic orders assignment 1,2
start:
  expect eventually writable orders-0
  produce 100 to orders-0
`

func TestIncidentUnreachableLeader(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, twoReplicaScenario+"wait idle")

	incident.broker(2).CutFromLeader(1, true)
	incident.Do(command.Produce{TopicPartition: orders0, Records: 5, Size: 100})
	incident.waitForAudit(clitest.ExitFound,
		hasFinding("follower-not-fetching", fields{"brokers": []int{2, 1}, "partitions": []string{"orders-0"}}))

	incident.broker(2).CutFromLeader(1, false)
	incident.waitForAudit(clitest.ExitOK, noAlarms())
}

// The follower has caught up, but the leader can't ask the controller to add it to the ISR.
func TestIncidentLeaderWithoutController(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, twoReplicaScenario+`
		make broker 2 lagging
		produce 5 to orders-0
		expect eventually isr orders-0 1
		wait idle
		cut broker 1 from controller
		heal broker 2`)

	incident.waitForAudit(clitest.ExitFound,
		hasFinding("isr-not-expanding", fields{"broker": 1, "partitions": []string{"orders-0"}}))

	incident.repair(command.HealBroker{Broker: 1})
}

// A broker that has lost its ZooKeeper session is still running, so it must not be called down.
func TestIncidentZombieBroker(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, twoReplicaScenario+`
		wait idle
		cut broker 1 from zookeeper
		expire session of broker 1
		expect eventually leader orders-0 2`)

	report := incident.waitForAudit(clitest.ExitFound,
		hasFinding("zombie-broker", fields{"broker": 1, "partitions": []string{"orders-0"}}))
	checkOmits(t, "the audit", report.Output.Out, "is down")

	incident.repair(command.HealBroker{Broker: 1})
}

// If a replica is behind for a known reason, kstate must not also report slow replication.
func TestIncidentReplicaBehindForKnownReason(t *testing.T) {
	t.Parallel()
	tests := []struct{ fault, wantCause string }{
		{"make broker 2 frozen", "broker-not-answering"},
		{"fail log dir of broker 2", "offline-log-dir"},
	}
	for _, tt := range tests {
		t.Run(tt.fault, func(t *testing.T) {
			t.Parallel()
			incident := startIncident(t, "broker 2 dirs 2\n"+twoReplicaScenario+tt.fault+"\nexpect eventually isr orders-0 1")
			incident.waitForAudit(clitest.ExitFound, exactAlarms(tt.wantCause, "under-replicated"))
		})
	}
}

// Without broker 3, broker 1 would lead payments-0, and broker 2 could not follow it.
func TestIncidentBrokenLinkMakesOtherBrokerUnsafeToStop(t *testing.T) {
	t.Parallel()
	incident := startIncident(t, "topic payments assignment 3,1,2\n"+twoReplicaScenario+"wait idle")
	incident.Do(command.ChangeSetting{Topic: "payments", Name: "min.insync.replicas", Value: "2"})
	incident.broker(2).CutFromLeader(1, true)
	incident.Do(command.Produce{TopicPartition: orders0, Records: 5, Size: 100})
	incident.waitForAudit(clitest.ExitFound, hasFinding("follower-not-fetching", fields{"brokers": []int{2, 1}}))

	out := incident.runJSON("check --if-down 3", &struct{}{})

	checkStdout(t, out, clitest.ExitFound, "broker 2 is fetching from broker 1 too slowly or not at all")
}
