package whatif

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// These tests check the assumptions and the possible losses that Failover reports.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

func TestFailoverListsAssumptionsThatDecideLeader(t *testing.T) {
	const (
		unclean    = "otherwise an unclean election will lose records from t-0"
		unreadable = "nothing is set in /config/topics/t, which could not be read"
	)
	configPath := model.TopicConfigPath("t")

	tests := []struct {
		name  string
		snap  *state.Snapshot
		steps []model.Change
		want  []string // how each assumption ends
	}{
		{name: "the partition is online", snap: smallCluster(ledBy(1), withISR(1))},
		{name: "the partition stays offline", snap: smallCluster(leaderless, withISR(3)), want: []string{unclean}},
		{
			name: "the setting is known",
			snap: withSetting(smallCluster(leaderless, withISR(3)), model.UncleanSetting, "false"),
		},
		{
			name:  "a step stops the last in-sync replica",
			snap:  smallCluster(ledBy(2), withISR(2)),
			steps: []model.Change{brokerDown(2)},
			want:  []string{unclean},
		},
		{
			name:  "a step stops a leader that has a successor",
			snap:  smallCluster(ledBy(2), withISR(1, 2)),
			steps: []model.Change{brokerDown(2)},
		},
		{
			name: "an offline partition's config is unreadable",
			snap: withUnreadable(smallCluster(leaderless, withISR(3)), configPath),
			want: []string{unreadable, unclean},
		},
		{
			name: "an online partition's config is unreadable",
			snap: withUnreadable(smallCluster(ledBy(1), withISR(1)), configPath),
		},
		{
			name: "the config of a partition that gets a leader is unreadable",
			snap: withUnreadable(smallCluster(ledBy(3), withISR(3, 1)), configPath),
			want: []string{unreadable},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			takeover, err := Failover(t.Context(), tt.snap, tt.steps)
			if err != nil {
				t.Fatal(err)
			}

			if !slices.EqualFunc(takeover.Assumed, tt.want, strings.HasSuffix) {
				t.Errorf("got %q, want assumptions that end in %q", takeover.Assumed, tt.want)
			}
		})
	}
}

func TestFailoverSkipsStepsIfNoControllerStarts(t *testing.T) {
	snap := withZnode(smallCluster(leaderless, withISR(3)), "/brokers/ids/one", "")

	takeover, err := Failover(t.Context(), snap, []model.Change{brokerDown(2)})

	if err != nil {
		t.Fatal(err)
	}
	if takeover.Starts {
		t.Error("a controller starts despite a malformed broker ID, want a failed takeover")
	}
	if takeover.Steps != nil || takeover.Assumed != nil {
		t.Errorf("got the steps %+v and the assumptions %q, want neither", takeover.Steps, takeover.Assumed)
	}
}

func TestFailoverReportsPossibleLossOnlyOnceThereIsLeader(t *testing.T) {
	// The last in-sync replica of the half-deleted topic may have deleted its log before it went down.
	snap := halfDeletedTopic()
	snap.Znodes.Remove(model.BrokerIDPath(2))
	snap = withoutLogs(snap)

	tests := []struct {
		name     string
		steps    []model.Change
		wantLoss bool
	}{
		{name: "the replica stays down"},
		{name: "a step starts the replica", steps: []model.Change{brokerUp(2)}, wantLoss: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			takeover, err := Failover(t.Context(), snap, tt.steps)
			if err != nil {
				t.Fatal(err)
			}
			if reason := takeover.PossibleLosses["t-0"]; (reason != "") != tt.wantLoss {
				t.Errorf("got %q, want a possible loss: %t", reason, tt.wantLoss)
			}
		})
	}
}

func TestFailoverFollowsStepsThatChangeTheClusterItself(t *testing.T) {
	const newTopic = `{"version":2,"partitions":{"0":[1]}}`
	broker99IsController := string(model.EncodeController(2, 99, 1, -1))
	steps := map[string]model.Change{
		"a topic is created":     {Do: "create", Path: model.TopicPath("new"), Data: new(newTopic)},
		"the controller resigns": {Do: "set", Path: model.ControllerPath, Data: &broker99IsController},
	}
	for name, step := range steps {
		takeover, err := Failover(t.Context(), smallCluster(leaderless, withISR(3)), []model.Change{step})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if len(takeover.PossibleLosses) != 0 || len(takeover.Assumed) != 1 {
			t.Errorf("%s: got the losses %q and the assumptions %q, want only an assumption about t-0",
				name, takeover.PossibleLosses, takeover.Assumed)
		}
	}
}
