package audit

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// In Confluent's Kafka, an observer is a replica that stays out of the ISR by design. These tests check
// that kstate doesn't report one as lagging. They start from healthyCluster (cluster_test.go), where
// brokers 1 to 3 all hold t-0, led by broker 1, and u-0, led by broker 2.

// withObserverOnBroker3 makes broker 3's replica of t-0 an observer. Topic u has none.
func withObserverOnBroker3(c *cluster) {
	c.setRacks("north", "north", "south")
	c.setTopicConfig("t", state.PlacementSetting, placementJSON("north", "south"))
	c.setState("t-0", leader(1), isr(1, 2))
}

// placementJSON returns placement constraints for two ordinary replicas and one observer.
func placementJSON(replicaRack, observerRack string) string {
	const format = `{"version":2,` +
		`"replicas":[{"count":2,"constraints":{"rack":%q}}],` +
		`"observers":[{"count":1,"constraints":{"rack":%q}}]}`
	return fmt.Sprintf(format, replicaRack, observerRack)
}

func TestObserverIsNotReportedAsLagging(t *testing.T) {
	allInOneRack := func(c *cluster) {
		withObserverOnBroker3(c)
		c.setRacks("north", "north", "north")
		c.setTopicConfig("t", state.PlacementSetting, placementJSON("north", "north"))
	}
	listedInTopicZnode := func(c *cluster) {
		c.putTopicJSON("t", `"partitions":{"0":[1,2,3]},"observers":{"0":[3]}`)
		c.setState("t-0", leader(1), isr(1, 2))
	}
	lagging := []string{"in sync, missing", "catch up", "behind;"}

	runOutputTests(t, []outputTest{
		{
			name: "audit", change: withObserverOnBroker3, command: "audit",
			dontWant: append(lagging, "warning", "Assuming"),
		},
		{
			name: "why replica", change: withObserverOnBroker3, command: "why replica t-0@3",
			want:     []string{"is an observer", state.PlacementSetting},
			dontWant: lagging,
		},
		{
			name: "why partition", change: withObserverOnBroker3, command: "why partition t-0",
			want:     []string{"observer"},
			dontWant: lagging,
		},
		{
			name: "why broker", change: withObserverOnBroker3, command: "why broker 3",
			want:     []string{"an observer for 1"},
			dontWant: lagging,
		},
		{name: "in the same rack as the others", change: allInOneRack, command: "audit", dontWant: lagging},
		{name: "listed in the topic's znode", change: listedInTopicZnode, command: "audit", dontWant: lagging},
	})
}

func TestObserverDoesNotHideRealProblems(t *testing.T) {
	runOutputTests(t, []outputTest{
		{
			name: "observer was promoted in place of a replica", command: "audit",
			change: allOf(withObserverOnBroker3, withState("t-0", leader(1), isr(1, 3))),
			want:   []string{"t-0 has only 1 of 2 replicas in sync, missing broker 2"},
		},
		{
			name: "broker is not in the observers' rack", command: "audit",
			change: allOf(withObserverOnBroker3, func(c *cluster) { c.setRacks("north", "north", "west") }),
			want:   []string{"missing broker 3"},
		},
		{
			name: "observer is down", command: "audit",
			change:   allOf(withObserverOnBroker3, func(c *cluster) { c.removeBrokers(3) }),
			want:     []string{"broker 3 is down"},
			dontWant: []string{"t-0 has only"},
		},
	})
}

func TestObserverCountsAsLaggingOncePlacementIsRemoved(t *testing.T) {
	decoded := state.ClusterOf(clusterWith(withObserverOnBroker3).Snapshot)
	wantEqual(t, "health with the placement config", decoded.Health(), model.Health{})

	decoded.Apply(model.Znode{Path: znode.TopicConfigPath("t"), Missing: true})
	wantEqual(t, "under-replicated partitions without it", decoded.Health().UnderReplicated, 1)
}

func TestObserverStaysOutOfISRInSimulation(t *testing.T) {
	c := clusterWith(withObserverOnBroker3, withBroker3Down)
	simulation, err := whatif.Adopt(c.Snapshot, state.ClusterOf(c.Snapshot))
	if err != nil {
		t.Fatal(err)
	}
	defer simulation.Close()

	if err := simulation.Change(finding.Change{Do: "broker_up", Broker: 3}); err != nil {
		t.Fatal(err)
	}

	view := state.ClusterOf(simulation.Snapshot()).View()
	wantEqual(t, "ISR size of t-0, which broker 3 observes", len(view.Leadership(model.TP("t", 0)).ISR), 2)
	wantEqual(t, "ISR size of u-0, which it follows", len(view.Leadership(model.TP("u", 0)).ISR), 3)
}
