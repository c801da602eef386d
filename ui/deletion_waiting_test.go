package ui

import (
	"testing"

	"kstate/model"
)

func TestAwaitedBrokerIsNamedAtOnce(t *testing.T) {
	t.Parallel()
	cluster := newOrdersCluster([]int32{1, 2, 3})
	defer cluster.engine.Close()

	cluster.silentBrokers = map[int32]bool{3: true}
	cluster.deleteTopic("orders").runUntilIdle()

	// The request to broker 3 has only just been sent.
	f := cluster.frameWithoutFindings()
	f.Channels = []model.Channel{{Broker: 3, Connected: true, Depth: 1, HeadSince: f.Now}}
	f.Attention = cluster.updateFindings(f)

	s := newScreen(f, 160, 50)
	checkContains(t, "Home", s.text(), "the deletion of orders is waiting for broker 3 to respond")
	checkOmits(t, "Home", s.text(), "check the controller")

	s.openPage("Step")
	checkContains(t, "Step", s.text(), "Nothing yet: the controller is waiting for broker 3 to respond.")
}
