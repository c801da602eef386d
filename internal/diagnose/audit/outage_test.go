package audit

import (
	"errors"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// These tests check what makes kstate check --if-down call a stop unsafe, or refuse to judge it. They
// start from healthyCluster (cluster_test.go), where brokers 1 to 3 all hold t-0 and u-0, and broker 1
// is the controller. stopVerdict returns "safe: ", "unsafe: " or "unknown: ", followed by the reason.

// An ifDownTest asks whether some brokers may stop. Unless the change says otherwise,
// min.insync.replicas is 1 and unclean leader election is disabled.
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
			result := runAudit(t, clusterWith(withStaticMinISR(1), tt.change).Snapshot)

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
	stateOfULost := func(c *cluster) { c.Znodes.Remove(statePath("u-0")) }
	uncleanOnlyOnBroker2 := func(c *cluster) {
		c.setTopic("t", replicas(4, 2), noLeader, isr(4))
		c.setBrokerConfig("<default>", model.UncleanSetting, "false")
		c.setBrokerConfig("2", model.UncleanSetting, "true")
	}

	runIfDownTests(t, []ifDownTest{
		{
			name: "no obstacle", change: noChange, stop: []int32{1},
			wantVerdict: "safe", wantReason: "will keep a leader",
		},
		{
			name: "all brokers would stop", change: noChange, stop: []int32{1, 2, 3},
			wantVerdict: "unsafe", wantReason: "no other broker is up",
		},
		{
			name: "no such broker", change: noChange, stop: []int32{9},
			wantVerdict: "unknown", wantReason: "there is no broker 9",
		},
		{
			name: "pasted output shows too little", change: asPaste, stop: []int32{3},
			wantVerdict: "unknown", wantReason: "the paste shows no obstacle",
		},
		{
			name: "a topic keeps changing", change: withUnstable(model.TopicPath("t")), stop: []int32{3},
			wantVerdict: "unknown", wantReason: "try again",
		},
		{
			name:   "only candidate for leader",
			change: withTopic("t", replicas(3, 4), noLeader, isr(3)), stop: []int32{3},
			wantVerdict: "unsafe", wantReason: "only broker 3 can lead",
		},
		{
			name: "its registration is persistent", change: damage[rules.BrokerZnodePersistent], stop: []int32{3},
			wantVerdict: "unsafe", wantReason: "the controller wouldn't notice",
		},
		{
			name: "another registration is persistent", change: damage[rules.BrokerZnodePersistent], stop: []int32{2},
			wantVerdict: "unknown", wantReason: "is not tied to a session",
		},
		{
			name: "another broker times out", change: broker2TimesOut, stop: []int32{3},
			wantVerdict: "unknown", wantReason: "whether broker 2 can take over",
		},
		{
			name: "a follower is not fetching", change: damage[rules.FollowerNotFetching], stop: []int32{1},
			wantVerdict: "unsafe", wantReason: "are not replicating properly",
		},
		{
			name: "next controller would change a topic ID", change: withoutIDOfU, stop: []int32{1},
			wantVerdict: "unsafe", wantReason: "failover would do harm",
		},
		{
			name: "next controller would guess a leader", change: stateOfULost, stop: []int32{1},
			wantVerdict: "unsafe", wantReason: "is missing records",
		},
		{
			name: "it may be the last in-sync replica", change: stateOfULost, stop: []int32{3},
			wantVerdict: "unsafe", wantReason: "has lost the ISR",
		},
		{
			name: "next controller may elect uncleanly", change: uncleanOnlyOnBroker2, stop: []int32{1},
			wantVerdict: "unknown", wantReason: "false on the next controller",
		},
	})
}

func TestIfDownWithUnreadableZnodes(t *testing.T) {
	brokerConfigsHidden := withNoAuth(model.ConfigBrokersPath)

	runIfDownTests(t, []ifDownTest{
		{
			name: "its registration", change: withNoAuth(model.BrokerIDPath(3)), stop: []int32{3},
			wantVerdict: "unknown", wantReason: "whether broker 3 is up",
		},
		{
			name: "a topic that it may hold", change: withNoAuth(model.TopicPath("t")), stop: []int32{9},
			wantVerdict: "unknown", wantReason: "whether it has replicas",
		},
		{
			name: "a partition's state", change: withNoAuth(statePath("t-0")), stop: []int32{3},
			wantVerdict: "unknown", wantReason: "cannot tell",
		},
		{
			name: "one broker's configs", change: withNoAuth(model.BrokerConfigPath(1)), stop: []int32{3},
			wantVerdict: "unknown", wantReason: "min.insync.replicas is unknown",
		},
		{
			name:   "all configs, and none given",
			change: allOf(brokerConfigsHidden, withoutStaticConfigs), stop: []int32{3},
			wantVerdict: "unknown", wantReason: "min.insync.replicas is unknown",
		},
		{
			name: "all configs, but given with --override", change: brokerConfigsHidden, stop: []int32{3},
			wantVerdict: "safe", wantReason: "will keep a leader",
		},
	})
}

func TestIfDownReportsObstaclesInDualWrite(t *testing.T) {
	runIfDownTests(t, []ifDownTest{
		{
			name: "no such broker", change: inDualWrite, stop: []int32{9},
			wantVerdict: "unknown", wantReason: "whether there is a broker 9",
		},
		{
			name:   "a topic keeps changing",
			change: allOf(inDualWrite, withUnstable(model.TopicPath("t"))), stop: []int32{3},
			wantVerdict: "unknown", wantReason: "try again",
		},
		{
			name: "a state is unreadable", change: allOf(inDualWrite, withNoAuth(statePath("t-0"))), stop: []int32{3},
			wantVerdict: "unknown", wantReason: "cannot tell",
		},
		{
			name:   "only replica",
			change: allOf(inDualWrite, withTopic("t", replicas(3), leader(3), isr(3))), stop: []int32{3},
			wantVerdict: "unsafe", wantReason: "Waiting will not help",
		},
	})
}

// A controller won't change a state that has a later epoch than its own. So t-0 gets a new leader
// here only if the simulation also replaces the controller.
func TestSimulatedStopFailsOverOnlyIfControllerStops(t *testing.T) {
	tests := []struct {
		name        string
		stop        int32
		wantOffline []model.TopicPartition
	}{
		{"the controller", 1, nil},
		{"another broker", 2, []model.TopicPartition{model.TP("t", 0)}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withState("t-0", leader(tt.stop), isr(1, 2, 3), controllerEpoch(2)))

			diff, err := stopOnCopy(t.Context(), c.Snapshot, state.ClusterOf(c.Snapshot), []int32{tt.stop})
			if err != nil {
				t.Fatal(err)
			}

			if diff.NoController != nil {
				t.Errorf("got no controller: %v", diff.NoController)
			}
			if !slices.Equal(diff.Offline, tt.wantOffline) {
				t.Errorf("got %v offline, want %v", diff.Offline, tt.wantOffline)
			}
		})
	}
}

func TestOutageThatLeavesNoControllerIsUnsafe(t *testing.T) {
	var outage Outage

	outage.setVerdict(&whatif.Difference{NoController: errors.New("its start fails")})

	wantEqual(t, "Safe", outage.Safe, false)
	wantContains(t, outage.Reason, "its start fails")
}

func TestIfDownNamesClientsOfInternalTopic(t *testing.T) {
	clientsByTopic := map[string]string{
		model.GroupMetadataTopic:    "all consumer groups",
		model.TransactionStateTopic: "all transactional producers",
	}
	for topic, clients := range clientsByTopic {
		t.Run(topic, func(t *testing.T) {
			c := clusterWith(withTopic(topic, replicas(3), leader(3), isr(3)))
			wantInOrder(t, stopVerdict(t, runRules(t, c.Snapshot), 3), "unsafe: ", clients)
		})
	}
}

// Whenever a broker stops, the controller tries to elect leaders for all offline partitions, even
// those that aren't on that broker.
func TestNoBrokerMayStopIfAnUnknownSettingCouldLoseRecords(t *testing.T) {
	c := clusterWith(withTopic("v", replicas(4, 2), noLeader, isr(4)))
	wantInOrder(t, stopVerdict(t, runRules(t, c.Snapshot), 3), "unknown: ", model.UncleanSetting)

	c.setTopicConfig("v", model.UncleanSetting, "false")
	wantPrefix(t, stopVerdict(t, runRules(t, c.Snapshot), 3), "safe: ")

	c.setTopicConfig("v", model.UncleanSetting, "true")
	wantPrefix(t, stopVerdict(t, runRules(t, c.Snapshot), 3), "unsafe: ")
}

// If querying the brokers for min.insync.replicas has just failed, --ask-brokers is no help.
func TestIfDownDoesNotAdviseAskingAgain(t *testing.T) {
	twoInSync := withState("t-0", leader(1), isr(1, 3))
	changes := map[string]func(*cluster){
		"the config is not in ZooKeeper":   twoInSync,
		"one config znode is unreadable":   withNoAuth(model.BrokerConfigPath(1)),
		"all config znodes are unreadable": allOf(withNoAuth(model.ConfigBrokersPath), twoInSync),
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			c := clusterWith(withoutStaticConfigs, change)
			c.firewallBrokers(1, 2, 3)

			verdict := stopVerdict(t, runRules(t, c.Snapshot), 3)

			wantPrefix(t, verdict, "unknown: ")
			wantAbsent(t, verdict, "--ask-brokers")
		})
	}
}
