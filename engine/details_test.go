package engine_test

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// The active controller has the watches that its failover has set. Any other has only the
// one on /controller.
func TestTermNamesItsWatches(t *testing.T) {
	s := newSimulation(t, func(c *engine.Config) {
		c.DeleteTopicEnable = false
		c.Fix.GhostStates = true
	}, 1, 2, 3)
	createOrders(s)
	s.putTopic("later", []int32{1})
	s.run()
	details := s.engine.ControllerDetails()
	for _, want := range []model.WatchGroup{
		{Path: znode.ControllerPath, Events: "ControllerChange, Reelect", Count: 1},
		{Path: znode.DeleteTopicsPath, Child: true, Events: "TopicDeletion", Count: 1},
		{Path: "/brokers/topics/<topic>", Events: "PartitionModifications", Count: 2},
		{Path: "/brokers/ids/<id>", Events: "BrokerModifications", Count: 3},
	} {
		if !slices.Contains(details.Watches, want) {
			t.Errorf("%+v is not among %+v", want, details.Watches)
		}
	}

	for _, want := range []string{"delete.topic.enable=false", "unclean.leader.election.enable=false", "--fix ghost-states"} {
		if !slices.Contains(details.Settings, want) {
			t.Errorf("%s is not among %q", want, details.Settings)
		}
	}
	s.electRival()
	s.run()
	if w := s.engine.ControllerDetails().Watches; len(w) != 1 || w[0].Path != znode.ControllerPath {
		t.Errorf("without the role: %+v", w)
	}
}
