package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check what makes kstate check --if-down call a stop unsafe, or refuse to judge it. They
// start from healthyCluster (cluster_test.go), where brokers 1 to 3 all hold t-0 and u-0, and broker 1
// is the controller. stopVerdict returns "safe: ", "unsafe: " or "unknown: ", followed by the reason.

// An ifDownTest asks whether some brokers may stop. Unless the change says otherwise, kstate was told with
// --override that min.insync.replicas is 1 and unclean leader election is disabled.
type ifDownTest struct {
	name        string
	change      func(*cluster)
	stop        []int32
	wantVerdict string // "safe", "unsafe" or "unknown"
	wantReason  string // a part of the reason
}

func runIfDownTests(t *testing.T, tests []ifDownTest) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runAudit(t, configuredSnapshot(tt.change))

			verdict := stopVerdict(t, result, tt.stop...)

			wantPrefix(t, verdict, tt.wantVerdict+": ")
			wantContains(t, verdict, tt.wantReason)
		})
	}
}

func TestIfDownReportsObstacles(t *testing.T) {
	broker2TimesOut := func(c *cluster) {
		c.response(2).Gaps = []state.Gap{{About: state.AboutOffsets, Why: state.TimedOut}}
	}
	// Without its state znode, nobody knows the leader or the ISR of u-0.
	stateOfULost := func(c *cluster) { c.Znodes.Remove(statePath("u-0")) }
	// t-0 is offline. If broker 2 became the controller, its own config would let it elect itself.
	uncleanOnlyOnBroker2 := func(c *cluster) {
		c.setTopic("t", replicas(4, 2), noLeader, isr(4))
		c.setBrokerConfig("<default>", model.UncleanSetting, "false")
		c.setBrokerConfig("2", model.UncleanSetting, "true")
	}

	runIfDownTests(t, []ifDownTest{
		{
			name:        "no obstacle",
			change:      noChange,
			stop:        []int32{1},
			wantVerdict: "safe",
			wantReason:  "will keep a leader",
		},
		{
			name:        "all brokers would stop",
			change:      noChange,
			stop:        []int32{1, 2, 3},
			wantVerdict: "unsafe",
			wantReason:  "no other broker is up",
		},
		{
			name:        "no such broker",
			change:      noChange,
			stop:        []int32{9},
			wantVerdict: "unknown",
			wantReason:  "there is no broker 9",
		},
		{
			name:        "the cluster is known only from pasted kafka-topics output",
			change:      asPaste,
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "the paste shows no obstacle",
		},
		{
			name:        "a topic keeps changing",
			change:      withUnstable(znode.TopicPath("t")),
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "try again",
		},
		{
			name:        "only candidate for leader",
			change:      withTopic("t", replicas(3, 4), noLeader, isr(3)),
			stop:        []int32{3},
			wantVerdict: "unsafe",
			wantReason:  "broker 3 may be needed",
		},
		{
			name:        "its registration is persistent",
			change:      withPersistentRegistration(3),
			stop:        []int32{3},
			wantVerdict: "unsafe",
			wantReason:  "the controller wouldn't notice",
		},
		{
			name:        "another registration is persistent",
			change:      withPersistentRegistration(3),
			stop:        []int32{2},
			wantVerdict: "unknown",
			wantReason:  "is not tied to a session",
		},
		{
			name:        "another broker times out",
			change:      broker2TimesOut,
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "whether broker 2 can take over",
		},
		{
			name:        "a follower is not fetching",
			change:      withBroker3StalledOnU(state.FetchesNothing),
			stop:        []int32{1},
			wantVerdict: "unsafe",
			wantReason:  "are not replicating properly",
		},
		{
			name:        "u has lost its topic ID, so the next controller would assign another",
			change:      withoutIDOfU,
			stop:        []int32{1},
			wantVerdict: "unsafe",
			wantReason:  "failover would do harm",
		},
		{
			name:        "next controller would guess a leader",
			change:      stateOfULost,
			stop:        []int32{1},
			wantVerdict: "unsafe",
			wantReason:  "is missing records",
		},
		{
			name:        "it may be the last in-sync replica",
			change:      stateOfULost,
			stop:        []int32{3},
			wantVerdict: "unsafe",
			wantReason:  "has lost the ISR",
		},
		{
			name:        "next controller may elect uncleanly",
			change:      uncleanOnlyOnBroker2,
			stop:        []int32{1},
			wantVerdict: "unknown",
			wantReason:  "false on the next controller",
		},
	})
}

func TestIfDownWithUnreadableZnodes(t *testing.T) {
	brokerConfigsHidden := withNoAuth(znode.ConfigBrokersPath)

	runIfDownTests(t, []ifDownTest{
		{
			name:        "its registration",
			change:      withNoAuth(znode.BrokerIDPath(3)),
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "whether broker 3 is up",
		},
		{
			name:        "a topic that it may hold",
			change:      withNoAuth(znode.TopicPath("t")),
			stop:        []int32{9},
			wantVerdict: "unknown",
			wantReason:  "whether it has replicas",
		},
		{
			name:        "a partition's state",
			change:      withNoAuth(statePath("t-0")),
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "cannot tell",
		},
		{
			name:        "one broker's configs",
			change:      withNoAuth(znode.BrokerConfigPath(1)),
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "min.insync.replicas is unknown",
		},
		{
			name:        "all configs, without the default --override",
			change:      allOf(brokerConfigsHidden, withoutStaticConfigs),
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "min.insync.replicas is unknown",
		},
		{
			name:        "all configs, with the default --override",
			change:      brokerConfigsHidden,
			stop:        []int32{3},
			wantVerdict: "safe",
			wantReason:  "will keep a leader",
		},
	})
}

// In dual-write mode, a KRaft controller has taken over, and copies its metadata to ZooKeeper.
func TestIfDownReportsObstaclesInDualWrite(t *testing.T) {
	runIfDownTests(t, []ifDownTest{
		{
			name:        "no such broker",
			change:      inDualWrite,
			stop:        []int32{9},
			wantVerdict: "unknown",
			wantReason:  "whether there is a broker 9",
		},
		{
			name:        "a topic keeps changing",
			change:      allOf(inDualWrite, withUnstable(znode.TopicPath("t"))),
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "try again",
		},
		{
			name:        "a state is unreadable",
			change:      allOf(inDualWrite, withNoAuth(statePath("t-0"))),
			stop:        []int32{3},
			wantVerdict: "unknown",
			wantReason:  "cannot tell",
		},
		{
			name:        "only replica",
			change:      allOf(inDualWrite, withTopic("t", replicas(3), leader(3), isr(3))),
			stop:        []int32{3},
			wantVerdict: "unsafe",
			wantReason:  "Waiting will not help",
		},
	})
}
