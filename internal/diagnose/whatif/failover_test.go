package whatif

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestFailoverListsTheAssumptionsThatDecideALeader(t *testing.T) {
	const (
		unclean    = "otherwise an unclean election will lose records from t-0"
		unreadable = "nothing is set in /config/topics/t, which could not be read"
	)
	configPath := model.TopicConfigPath("t")

	for name, c := range map[string]struct {
		snap  *state.Snapshot
		steps []model.Change
		want  []string // how each assumption ends
	}{
		"the partition is online":     {snap: ledBy(1, "1")},
		"the partition stays offline": {snap: ledBy(model.NoLeader, "3"), want: []string{unclean}},
		"the setting is known":        {snap: withSetting(ledBy(model.NoLeader, "3"), model.UncleanSetting, "false")},
		"a step stops the last in-sync replica": {
			snap: ledBy(2, "2"), steps: []model.Change{brokerDown(2)}, want: []string{unclean},
		},
		"a step stops a leader that has a successor": {snap: ledBy(2, "1,2"), steps: []model.Change{brokerDown(2)}},
		"an offline partition's config is unreadable": {
			snap: withUnreadable(ledBy(model.NoLeader, "3"), configPath), want: []string{unreadable, unclean},
		},
		"an online partition's config is unreadable": {snap: withUnreadable(ledBy(1, "1"), configPath)},
		"the config of a partition that gets a leader is unreadable": {
			snap: withUnreadable(ledBy(3, "3,1"), configPath), want: []string{unreadable},
		},
	} {
		t.Run(name, func(t *testing.T) {
			takeover, err := Failover(t.Context(), c.snap, c.steps)
			if err != nil {
				t.Fatal(err)
			}

			if !slices.EqualFunc(takeover.Assumed, c.want, strings.HasSuffix) {
				t.Errorf("got %q, want assumptions that end in %q", takeover.Assumed, c.want)
			}
		})
	}
}

func TestFailoverSkipsTheStepsIfNoControllerStarts(t *testing.T) {
	snap := withZnode(ledBy(model.NoLeader, "3"), "/brokers/ids/one", "")

	takeover, err := Failover(t.Context(), snap, []model.Change{brokerDown(2)})

	if err != nil || takeover.Starts || takeover.Steps != nil || takeover.Assumed != nil {
		t.Errorf("got %+v and the error %v, want only a failed takeover", takeover, err)
	}
}

func TestFailoverReportsAPossibleLossOnlyOnceThereIsALeader(t *testing.T) {
	// The last in-sync replica of the half-deleted topic may have deleted its log before it went down.
	snap := halfDeletedTopic()
	snap.Znodes.Remove(model.BrokerIDPath(2))
	withoutLogs(snap)

	for name, c := range map[string]struct {
		steps    []model.Change
		wantLoss bool
	}{
		"the replica stays down":    {},
		"a step starts the replica": {steps: []model.Change{brokerUp(2)}, wantLoss: true},
	} {
		takeover, err := Failover(t.Context(), snap, c.steps)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if reason := takeover.PossibleLosses["t-0"]; (reason != "") != c.wantLoss {
			t.Errorf("%s: got %q, want a possible loss: %t", name, reason, c.wantLoss)
		}
	}
}

func TestFailoverFollowsStepsThatChangeTheClusterItself(t *testing.T) {
	for name, step := range map[string]model.Change{
		"a topic is created":     {Do: "create", Path: model.TopicPath("new"), Data: new(`{"version":2,"partitions":{"0":[1]}}`)},
		"the controller resigns": {Do: "set", Path: model.ControllerPath, Data: new(string(model.EncodeController(2, 99, 1, -1)))},
	} {
		takeover, err := Failover(t.Context(), ledBy(model.NoLeader, "3"), []model.Change{step})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if len(takeover.PossibleLosses) != 0 || len(takeover.Assumed) != 1 {
			t.Errorf("%s: got the losses %q and the assumptions %q, want only an assumption about t-0",
				name, takeover.PossibleLosses, takeover.Assumed)
		}
	}
}
