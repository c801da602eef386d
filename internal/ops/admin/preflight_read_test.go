package admin

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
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
		p := &Plan{}
		if c.takeover {
			p.failover.kind = engineTakeover
		}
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

// The copy holds only the topics that a plan changes, but a plan may name partitions of other topics too.
func TestPreflightDescribesLeadersWhenAPartitionIsOutsideTheCopy(t *testing.T) {
	const moving = `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`

	for name, c := range map[string]struct {
		tree *state.File
		plan planning
		want string
	}{
		"a reorder that leaves one topic as it is": {
			tree: world(),
			plan: moves(to("t", 0, 2, 1), to("u", 0, 3)),
			want: "1 reordered partition. No data will be copied. No leaders will change.",
		},
		"a replacement that is already running in one topic": {
			tree: world("/brokers/topics/u", moving),
			plan: repairs(placement.Goal{Replace: []int32{3}}),
			want: "It will also wait for 1 running reassignment. No leaders will change.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			plan, err := prepared(t, c.tree.Snapshot(), c.plan)
			if err != nil {
				t.Fatal(err)
			}

			if !strings.HasSuffix(plan.Outcome, c.want) {
				t.Errorf("got the outcome %q, want it to end with %q", plan.Outcome, c.want)
			}
		})
	}
}
