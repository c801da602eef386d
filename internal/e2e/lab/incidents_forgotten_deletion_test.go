//go:build unix

package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// In these scenarios, broker 3 is down, and the controller has changed since it died.
const (
	broker3DiesScenario = `
		topic orders 2x3
		topic scratch assignment 1,2
		start:
		expect eventually writable orders-0
		wait idle
		produce 300 to orders-0
		expect eventually records orders-0@3 300
		kill broker 3
		expect eventually isr orders-0 1,2
		expect eventually isr orders-1 1,2
`
	failOverSteps = `
		move controller
		expect eventually epoch 2
		expect eventually isr orders-0 1,2
		expect eventually isr orders-1 1,2
		expect eventually writable orders-0
		wait idle
`
	withdrawDeletionSteps = `
		delete topic orders
		expect eventually replica orders-0@1 ReplicaDeletionSuccessful
		expect eventually replica orders-0@2 ReplicaDeletionSuccessful
		wait idle
		delete znode /admin/delete_topics/orders
`
)

// Broker 3 has the only copy of orders, and would truncate it to match the new leaders' logs.
func TestIncidentForgottenDeletionIsSavedBeforeTheBrokerStarts(t *testing.T) {
	t.Parallel()
	afterwards := map[string]string{
		"the topic is empty":     "",
		"producers have resumed": "produce 5 to orders-0",
	}
	for name, steps := range afterwards {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			incident := startIncident(t, broker3DiesScenario+withdrawDeletionSteps+failOverSteps+steps)

			for _, command := range []string{"audit", "why broker 3", "why topic orders"} {
				out := runKstate(t, command+" --zookeeper", incident.addr())

				checkContains(t, command, out.Out, "save a copy of the logs for orders-0, orders-1 on broker 3")
				checkOmits(t, command, out.Out, "Fix: start broker 3")
			}
		})
	}
}

func TestIncidentDeadBrokerIsSimplyStartedAfterAnotherTopicWasDeleted(t *testing.T) {
	t.Parallel()
	const deleteScratch = "delete topic scratch\nexpect eventually topic scratch absent\nwait idle"
	incident := startIncident(t, broker3DiesScenario+deleteScratch+failOverSteps)

	out := runKstate(t, "audit --zookeeper", incident.addr())

	checkStdout(t, out, clitest.ExitFound, "Fix: start broker 3")
}
