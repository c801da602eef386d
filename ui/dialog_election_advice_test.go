package ui

import (
	"testing"

	"kstate/ui/internal/facts"
)

// These tests check that the election dialog (key V) advises against leaders that Kafka would accept,
// but that are unlikely to work.

func TestElectionAdvisesAgainstBrokerCutOffFromController(t *testing.T) {
	t.Parallel()
	// Broker 3 is the preferred leader of orders-0 and in sync, but broker 1 leads. The new topic makes
	// the controller send a request, which broker 3 doesn't get.
	const scenario = `lag 10m
topic orders assignment 3,1,2
start:
  expect eventually writable orders-0
  restart broker 3
  expect eventually leader orders-0 1
  expect eventually isr orders-0 1,2,3
  wait idle
  cut broker 3 from controller
  create topic news assignment 1
`
	o, _ := startScenario(t, "stale", scenario)
	o.waitForText("broker 3 is not hearing")

	o.openPage("Topics").pressKeys("/").typeText("orders").pressKeys("enter", "V")

	o.waitForMatch(`Not advised.*in sync, but broker 3 is not hearing\s+from the controller`)
	o.waitForMatch(`writes\s+to\s+1\s+partition\s+would\s+fail`)
}

func TestElectionAdvisesAgainstFlappingBroker(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "flapping", "brokers 2\ntopic orders assignment 1,2;1,2\nstart:\n wait idle\n")
	o.waitForText("No problems found")

	// Kill (K) and start (S) broker 1 three times.
	for range 3 {
		o.pressKeys("K", "ctrl+u").typeText("1").pressKeys("y")
		o.waitForText("1 broker down")
		o.waitFor("broker 1 to be down", func() bool { return !facts.IsUp(facts.BrokerOf(o.frame, 1)) })
		o.pressKeys("S", "ctrl+u").typeText("1").pressKeys("y")
		o.waitForText("0 under-replicated")
		o.waitFor("broker 1 to be up", func() bool { return facts.IsUp(facts.BrokerOf(o.frame, 1)) })
	}
	o.waitForText("broker 1 is flapping")

	// Both the preferred election and naming broker 1 as the leader (tab 9) get the warning.
	o.pressKeys("V")
	o.waitForMatch(`Elect leaders.*Not advised for 2 partitions,\s+such\s+as\s+orders-0:\s+broker\s+1\s+is\s+flapping`)
	o.pressKeys("9")
	o.waitForMatch("Make broker 1 the leader.*Not advised for 2 partitions.*broker 1 is flapping")
	o.pressKeys("esc")

	// Kafka's automatic balancer has no such objection, so its forecast (W) must not have one either.
	o.pressKeys("W")
	o.waitForText("should lead 2 more")
	o.waitFor("the balancer's forecast to have two elections", func() bool {
		return len(o.frame.Explanation.Balance[0].Elects) == 2
	})
}
