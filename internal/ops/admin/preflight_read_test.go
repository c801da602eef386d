package admin

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestAPlanNeedsItsTopicsToHoldStill(t *testing.T) {
	for _, c := range []struct {
		changing string
		topics   []string
		takeover bool
		refused  bool
	}{
		{model.TopicPartitionPath(model.TP("t", 0)), []string{"t"}, false, true},
		{model.TopicPath("t"), nil, false, true},
		{model.BrokerIDsPath, []string{"t"}, false, true},
		{model.TopicPath("u"), []string{"t"}, false, false},
		{model.BrokerIDsPath, nil, true, false},
	} {
		snap := state.NewSnapshot("")
		snap.UnstablePaths = state.UnstablePaths{c.changing}
		p := &Plan{takeover: c.takeover}
		p.Topics = c.topics
		if err := checkStable(p, state.ClusterOf(snap)); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestAFailoverNeedsOfflineTopicsToHoldStill(t *testing.T) {
	online, offline := model.TopicPath("t"), model.TopicPath("u")
	for _, c := range []struct {
		changing state.UnstablePaths
		refused  bool
	}{
		{state.UnstablePaths{online}, false},
		{state.UnstablePaths{offline}, true},
		{state.UnstablePaths{model.BrokerIDsPath, offline}, true},
	} {
		snap := world("/brokers/ids/3", absent).Snapshot()
		snap.UnstablePaths = c.changing
		_, err := prepared(t, snap, (*Planner).MoveController)
		if refused := err != nil && strings.Contains(err.Error(), "try again"); refused != c.refused {
			t.Errorf("%v: %v", c.changing, err)
		}
	}
}

func TestTheCopyHasTheTopicsOfWaitingRequests(t *testing.T) {
	for _, path := range []string{model.ReassignPartitionsPath, model.PreferredReplicaElectionPath} {
		tree := world(path, `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[1]}]}`)
		snap, err := onSaved(t, tree.Snapshot()).readAffected(&Plan{Topics: []string{"t"}})
		if err != nil || snap.Znodes.Find(model.TopicPath("u")) == nil {
			t.Errorf("%s: the copy lacks u: %v", path, err)
		}
	}
}
