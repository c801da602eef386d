package audit

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check which problems kstate check --if-down holds against a stop, and what else its
// result tells a script. configuredSnapshot applies a change to healthyCluster (cluster_test.go), where
// brokers 1 to 3 all hold t-0 and u-0, with min.insync.replicas=1 and no unclean elections.

const safeToStop = "safe: every online partition will keep a leader and enough in-sync replicas"

var (
	withTNotOnBroker3         = withTopic("t", replicas(1, 2), leader(1), isr(1, 2))
	withTOnlyOnBroker3        = withTopic("t", replicas(3), leader(3), isr(3))
	withTBelowMinISRElsewhere = allOf(withTopic("t", replicas(1, 2), leader(1), isr(1)), withMinISR("t", "2"))
)

// A verdictTest checks how the verdict begins for stopping some brokers in a changed cluster.
type verdictTest struct {
	name       string
	change     func(*cluster)
	stop       []int32
	wantPrefix string
}

func runVerdictTests(t *testing.T, tests []verdictTest) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runRules(t, configuredSnapshot(tt.change))
			wantPrefix(t, stopVerdict(t, result, tt.stop...), tt.wantPrefix)
		})
	}
}

func TestIfDownIsSafeForBrokerThatIsAlreadyDown(t *testing.T) {
	runVerdictTests(t, []verdictTest{
		{
			name:       "one broker is down",
			change:     withBroker3Down,
			stop:       []int32{3},
			wantPrefix: "safe: broker 3 is already down",
		},
		{
			name:       "both brokers are down",
			change:     allOf(withBroker3Down, withTopic("t", replicas(1, 4), leader(1), isr(1))),
			stop:       []int32{3, 4},
			wantPrefix: "safe: they are already down",
		},
	})
}

func TestIfDownLetsOnlyTheBrokerInTroubleStop(t *testing.T) {
	runVerdictTests(t, []verdictTest{
		{
			name:       "it is the silent broker",
			change:     withSilentBroker(2),
			stop:       []int32{2},
			wantPrefix: safeToStop,
		},
		{
			name:       "it is the stalled follower",
			change:     withBroker3StalledOnU(state.FetchesNothing),
			stop:       []int32{3},
			wantPrefix: safeToStop,
		},
		{
			name:       "it is the failing leader",
			change:     withLeaderRejectingT0,
			stop:       []int32{1},
			wantPrefix: safeToStop,
		},
		{
			name:       "another broker is silent",
			change:     withSilentBroker(2),
			stop:       []int32{3},
			wantPrefix: "unsafe: another broker is already in trouble",
		},
		{
			name:       "another leader is failing",
			change:     withLeaderRejectingT0,
			stop:       []int32{3},
			wantPrefix: "unsafe: ZooKeeper does not show",
		},
	})
}

func TestIfDownIgnoresMissingKnowledgeThatCannotChangeVerdict(t *testing.T) {
	runVerdictTests(t, []verdictTest{
		{
			name:       "a state elsewhere keeps changing",
			change:     allOf(withTNotOnBroker3, withUnstable(statePath("t-0"))),
			stop:       []int32{3},
			wantPrefix: safeToStop,
		},
		{
			name:       "an assignment elsewhere keeps changing",
			change:     allOf(withTNotOnBroker3, withUnstable(znode.TopicPath("t"))),
			stop:       []int32{3},
			wantPrefix: "unknown: ",
		},
		{
			name:       "the harm is certain despite unknown configs",
			change:     allOf(withTOnlyOnBroker3, withoutStaticConfigs, withNoAuth(znode.ConfigBrokersPath)),
			stop:       []int32{3},
			wantPrefix: "unsafe: 1 partition would go offline",
		},
		{
			name:       "pasted output shows the harm",
			change:     allOf(asPaste, withTOnlyOnBroker3),
			stop:       []int32{3},
			wantPrefix: "unsafe: 1 partition would go offline",
		},
		{
			name:       "no config could elect a leader for an offline partition",
			change:     allOf(withTopic("t", replicas(4, 5), noLeader, isr(4)), withoutStaticConfigs, withMinISR("u", "1")),
			stop:       []int32{3},
			wantPrefix: safeToStop,
		},
	})
}

func TestIfDownOnlyMentionsProblemThatTheStopDoesNotAffect(t *testing.T) {
	result := runRules(t, configuredSnapshot(withTBelowMinISRElsewhere))

	wantPrefix(t, stopVerdict(t, result, 3), safeToStop+", except for 1 partition already below the minimum")
}

// In dual-write mode, a KRaft controller has taken over, and copies its metadata to ZooKeeper.
func TestIfDownInDualWriteConsidersOnlyWhatTheStopChanges(t *testing.T) {
	runVerdictTests(t, []verdictTest{
		{
			name:       "it has no replica",
			change:     allOf(inDualWrite, withBroker(4)),
			stop:       []int32{4},
			wantPrefix: safeToStop,
		},
		{
			name:       "it runs in KRaft mode",
			change:     allOf(inDualWrite, withTopic("t", replicas(1, 4), leader(1), isr(1, 4))),
			stop:       []int32{4},
			wantPrefix: safeToStop,
		},
		{
			name:       "another partition is below min ISR",
			change:     allOf(inDualWrite, withTBelowMinISRElsewhere),
			stop:       []int32{3},
			wantPrefix: safeToStop,
		},
		{
			name:       "its only replica is being deleted",
			change:     allOf(inDualWrite, withTOnlyOnBroker3, withDeletionOf("t")),
			stop:       []int32{3},
			wantPrefix: safeToStop,
		},
		{
			name:       "its partition is already offline",
			change:     allOf(inDualWrite, withTopic("t", replicas(4), noLeader, isr(4))),
			stop:       []int32{4},
			wantPrefix: safeToStop,
		},
	})
}

// A script that waits for a safe verdict gives up if Outage.Never lists a partition.
func TestIfDownSaysWhetherWaitingHelps(t *testing.T) {
	tests := []struct {
		name   string
		change func(*cluster)
		want   string // why waiting won't make it safe to stop broker 3, or "" if it will
	}{
		{name: "a follower can catch up", change: withTopic("t", replicas(3, 1), leader(3), isr(3))},
		{
			name:   "enough followers can catch up",
			change: allOf(withState("t-0", leader(1), isr(1, 3)), withMinISR("t", "2")),
		},
		{
			name:   "there is no other replica",
			change: withTopic("t", replicas(3), leader(3), isr(3)),
			want:   "no other broker has a replica of t-0",
		},
		{
			name:   "there are too few other replicas",
			change: withMinISR("t", "3"),
			want:   "the other brokers have fewer replicas than min.insync.replicas for t-0",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			outage, err := runRules(t, configuredSnapshot(tt.change)).IfDown(t.Context(), 3)
			if err != nil || outage.Safe {
				t.Fatalf("got %q, want unsafe", formatVerdict(outage, err))
			}

			_, reason, isHopeless := strings.Cut(outage.Reason, "Waiting will not help: ")
			wantEqual(t, "why waiting won't help", reason, tt.want)
			wantEqual(t, "Never lists t-0", slices.Contains(outage.Never, "t-0"), isHopeless)
		})
	}
}

func TestIfDownWarnsOfLostOffsetsOnlyInTheirTopic(t *testing.T) {
	tests := []struct {
		topic       string // loses records to an unclean election when broker 3 stops
		wantClients []string
	}{
		{model.GroupMetadataTopic, []string{rules.EffectOfLostRecords(model.GroupMetadataTopic)}},
		{"v", nil},
	}
	for _, tt := range tests {
		t.Run(tt.topic, func(t *testing.T) {
			change := allOf(withTopic(tt.topic, replicas(3, 1), leader(3), isr(3)), withUncleanElection(tt.topic))

			outage, err := runRules(t, configuredSnapshot(change)).IfDown(t.Context(), 3)
			if err != nil {
				t.Fatal(err)
			}

			wantEqual(t, "partitions that lose records", len(outage.Lost), 1)
			if !slices.Equal(outage.Clients, tt.wantClients) {
				t.Errorf("got the effects on clients %q, want %q", outage.Clients, tt.wantClients)
			}
		})
	}
}

// A broker that hasn't deleted its logs after ten minutes may be broken. It may stop, but no other may
// rely on it.
func TestIfDownIsUnknownWhileAnotherBrokerKeepsDeletedLogs(t *testing.T) {
	c := clusterWith(withStaticMinISR(1), withDeletionBegun)
	c.deleteLogs("t", 1, 2)

	result := runRules(t, c.busySnapshotAfter(10*time.Minute))

	wantPrefix(t, stopVerdict(t, result, 2),
		"unknown: cannot tell whether it is safe to stop broker 2: broker 3 has not deleted its logs")
	wantPrefix(t, stopVerdict(t, result, 3), "safe: ")
}

// min.insync.replicas may be 3, so even two remaining replicas prove nothing.
func TestIfDownIsUnknownIfAnISRShrinksAndMinISRIsUnknown(t *testing.T) {
	const twoRemain = "unknown: cannot tell whether it is safe to stop broker 3: " +
		"2 partitions would be left with 2 replicas in sync (t-0, u-0), and ZooKeeper does not show min.insync.replicas"

	runVerdictTests(t, []verdictTest{
		{
			name:       "two replicas remain",
			change:     withoutStaticConfigs,
			stop:       []int32{3},
			wantPrefix: twoRemain,
		},
		{
			name:       "the brokers don't report the setting",
			change:     allOf(withoutStaticConfigs, withBrokersQueried),
			stop:       []int32{3},
			wantPrefix: twoRemain,
		},
		{
			name:       "the cluster is in dual-write mode",
			change:     allOf(withoutStaticConfigs, inDualWrite),
			stop:       []int32{3},
			wantPrefix: twoRemain,
		},
		{
			name:       "every topic has its own value",
			change:     allOf(withoutStaticConfigs, withMinISR("t", "2"), withMinISR("u", "2")),
			stop:       []int32{3},
			wantPrefix: safeToStop,
		},
		{
			name:       "no ISR shrinks",
			change:     allOf(withoutStaticConfigs, withBroker(4)),
			stop:       []int32{4},
			wantPrefix: safeToStop,
		},
	})
}
