package audit

import (
	"errors"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check that kstate says "unknown" about what it couldn't read, instead of reporting a
// problem or calling it fine. They start from healthyCluster (cluster_test.go), where brokers 1 to 3
// all hold t-0 and u-0. withNoAuth denies kstate access to a znode.

func TestUnreadableStateIsNotAMissingLeader(t *testing.T) {
	unknown := []string{"Cannot tell whether t has a leader for 1 of 1 partition", "NOAUTH"}
	offline := []string{"t-0 is offline"}

	runOutputTests(t, []outputTest{
		{
			name: "state is unreadable", change: withNoAuth(statePath("t-0")), command: "why topic t",
			want: unknown, dontWant: offline,
		},
		{
			name:   "its parent is unreadable",
			change: withNoAuth(znode.TopicPartitionsPath("t")), command: "why topic t",
			want: unknown, dontWant: offline,
		},
		{
			name: "state is readable but malformed", change: withZnode(statePath("t-0"), "{"), command: "why topic t",
			want: offline,
		},
	})
}

func TestUnreadableStateIsNotCountedAsOffline(t *testing.T) {
	tests := []struct {
		name        string
		change      func(*cluster)
		wantOffline int
	}{
		{"state is unreadable", withNoAuth(statePath("t-0")), 0},
		{"its parent is unreadable", withNoAuth(znode.TopicPartitionsPath("t")), 0},
		{"state is readable but malformed", withZnode(statePath("t-0"), `{"leader":"x"}`), 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			health := mustAudit(t, clusterWith(tt.change).Snapshot).Cluster.Health()
			wantEqual(t, "offline partitions", health.Offline, tt.wantOffline)
		})
	}
}

func TestWhySaysHowToAuthenticateIfItNeedsUnreadableZnode(t *testing.T) {
	tests := []struct {
		subject    string
		unreadable string
		wantHint   bool
	}{
		{"topic t", statePath("t-0"), true},
		{"partition t-0", statePath("t-0"), true},
		{"replica t-0@1", statePath("t-0"), true},
		{"broker 2", "/brokers/ids", true},
		{"controller", "/controller", true},
		{"partition u-0", statePath("t-0"), false},
	}
	for _, tt := range tests {
		t.Run(tt.subject, func(t *testing.T) {
			text := whyText(t, clusterWith(withNoAuth(tt.unreadable)).Snapshot, tt.subject)
			wantContainsIf(t, tt.wantHint, text, "authenticate to ZooKeeper as the brokers do")
		})
	}
}

func TestWhyLeavesOutWhatIsUnreadable(t *testing.T) {
	stateHidden := withNoAuth(statePath("t-0"))
	topicHidden := withNoAuth(znode.TopicPath("t"))
	alsoBroker2Down := allOf(stateHidden, func(c *cluster) { c.removeBrokers(2) })

	runOutputTests(t, []outputTest{
		{
			name: "partition", change: stateHidden, command: "why partition t-0",
			want:     []string{"Cannot tell whether t-0 is online"},
			dontWant: []string{"in sync"},
		},
		{
			name: "replica", change: stateHidden, command: "why replica t-0@1",
			want:     []string{"Cannot tell whether the t-0 replica on broker 1 is in sync"},
			dontWant: []string{"no leader"},
		},
		{
			name: "replica on a dead broker", change: alsoBroker2Down, command: "why replica t-0@2",
			want:     []string{"is offline"},
			dontWant: []string{"no leader"},
		},
		{
			name: "dead broker", change: alsoBroker2Down, command: "why broker 2",
			want:     []string{"which partitions are offline without it", "authenticate"},
			dontWant: []string{"reassign"},
		},
		{
			name: "broker, with a state hidden", change: stateHidden, command: "why broker 2",
			want: []string{"(excluding the state of 1 partition that cannot be read)"},
		},
		{
			name: "broker, with a topic hidden", change: topicHidden, command: "why broker 2",
			want: []string{"(excluding 1 topic that cannot be read)"},
		},
		{
			name: "leadership, with a state hidden", change: stateHidden, command: "why leadership",
			want:     []string{"The leader distribution is unknown", "authenticate"},
			dontWant: []string{"balanced"},
		},
		{
			name: "leadership, with a topic hidden", change: topicHidden, command: "why leadership",
			want: []string{"The leader distribution is unknown: 1 topic cannot be read"},
		},
	})
}

// If a partition keeps changing while kstate reads it, its znodes may contradict one another.
func TestUnstablePartitionIsOnlyANoteButHidesNoOutage(t *testing.T) {
	c := clusterWith(withStaticMinISR(1), withUnstable("/brokers/topics/t/partitions/0"))

	// The ISR lists broker 3, which is no longer a replica. That is not reported as a problem.
	c.setReplicas("t", replicas(1, 2))
	result := runAudit(t, c.Snapshot)
	mustFind(t, result.Findings, rules.StillChanging)
	wantEqual(t, "number of findings", len(result.Findings), 1)

	// kstate can't tell whether the partition's leader may stop.
	_, err := result.IfDown(t.Context(), 1)
	if _, isUnknown := errors.AsType[*source.UnknownError](err); !isUnknown {
		t.Fatalf("stopping the leader: got the error %v, want a *source.UnknownError", err)
	}
	wantContains(t, err.Error(), "kept changing")

	// A broker that has nothing to do with the partition may stop.
	c.setState("t-0", leader(1), isr(1, 2))
	wantPrefix(t, stopVerdict(t, runAudit(t, c.Snapshot), 3), "safe: ")

	// An offline partition is still reported.
	c.setTopic("t", replicas(4), noLeader, isr(4))
	mustFind(t, runRules(t, c.Snapshot).Findings, rules.OfflinePartition)
}

func TestZooKeeperServerWithoutStatusIsUnknown(t *testing.T) {
	c := healthyCluster()
	c.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{
		{Address: "zk1:2181"},
		{Address: "zk2:2181", State: model.ServerUnreachable},
	}}

	texttest.CheckInOrder(t, auditText(t, c.Snapshot),
		"Unknown: whether ZooKeeper server zk1:2181 is working", "zk2:2181 is working: it cannot be reached")
}
