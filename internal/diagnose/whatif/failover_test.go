package whatif

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check the assumptions and the possible losses that Failover reports.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

// If kstate doesn't know a config, it assumes a value. It must say so if that could affect an election.
func TestFailoverListsAssumptionsThatDecideLeader(t *testing.T) {
	// These are the endings of the two assumptions.
	const (
		uncleanIsDisabled = "otherwise an unclean election will lose records from t-0"
		configIsEmpty     = "nothing is set in /config/topics/t, which could not be read"
	)
	configPath := znode.TopicConfigPath("t")

	tests := []struct {
		name  string
		snap  *state.Snapshot
		steps []finding.Change
		want  []string // how each assumption ends
	}{
		{name: "the partition is online", snap: smallCluster(ledBy(1), withISR(1))},
		{name: "the partition stays offline", snap: smallCluster(leaderless, withISR(3)), want: []string{uncleanIsDisabled}},
		{
			name: "the setting is known",
			snap: withSetting(smallCluster(leaderless, withISR(3)), model.UncleanSetting, "false"),
		},
		{
			name:  "a step stops the last in-sync replica",
			snap:  smallCluster(ledBy(2), withISR(2)),
			steps: []finding.Change{brokerDown(2)},
			want:  []string{uncleanIsDisabled},
		},
		{
			name:  "a step stops a leader that has a successor",
			snap:  smallCluster(ledBy(2), withISR(1, 2)),
			steps: []finding.Change{brokerDown(2)},
		},
		{
			name: "an offline partition's config is unreadable",
			snap: withUnreadable(smallCluster(leaderless, withISR(3)), configPath),
			want: []string{configIsEmpty, uncleanIsDisabled},
		},
		{
			name: "an online partition's config is unreadable",
			snap: withUnreadable(smallCluster(ledBy(1), withISR(1)), configPath),
		},
		{
			name: "the config of a partition that gets a leader is unreadable",
			snap: withUnreadable(smallCluster(ledBy(3), withISR(3, 1)), configPath),
			want: []string{configIsEmpty},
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

	takeover, err := Failover(t.Context(), snap, []finding.Change{brokerDown(2)})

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
	// The deletion of t was withdrawn halfway. Broker 2, the last in-sync replica, may have deleted its log
	// before it went down. The live brokers report that they have no logs.
	snap := halfDeletedTopic()
	snap.Znodes.Remove(znode.BrokerIDPath(2))
	snap = withoutLogs(snap)

	tests := []struct {
		name     string
		steps    []finding.Change
		wantLoss bool
	}{
		{name: "broker 2 stays down"},
		{name: "a step starts broker 2", steps: []finding.Change{brokerUp(2)}, wantLoss: true},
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

// A step may add a topic or depose the controller. Neither affects t-0, which stays offline unless unclean
// elections are enabled.
func TestFailoverFollowsStepsThatChangeTheClusterItself(t *testing.T) {
	const newTopic = `{"version":2,"partitions":{"0":[1]}}`
	const version, otherBroker, timestamp, noKRaftEpoch = 2, 99, 1, -1
	otherController := string(znode.EncodeController(version, otherBroker, timestamp, noKRaftEpoch))

	tests := []struct {
		name string
		step finding.Change
	}{
		{"a topic is created", finding.Change{Do: "create", Path: znode.TopicPath("new"), Data: new(newTopic)}},
		{"the controller resigns", finding.Change{Do: "set", Path: znode.ControllerPath, Data: &otherController}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			takeover, err := Failover(t.Context(), smallCluster(leaderless, withISR(3)), []finding.Change{tt.step})
			if err != nil {
				t.Fatal(err)
			}

			if len(takeover.PossibleLosses) != 0 {
				t.Errorf("got the possible losses %q, want none", takeover.PossibleLosses)
			}
			if len(takeover.Assumed) != 1 {
				t.Errorf("got the assumptions %q, want one, about t-0", takeover.Assumed)
			}
		})
	}
}
