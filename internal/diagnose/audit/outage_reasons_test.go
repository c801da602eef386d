package audit

import (
	"errors"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check single facts about the verdict of kstate check --if-down. They start from healthyCluster
// (cluster_test.go), where brokers 1 to 3 all hold t-0 and u-0, and broker 1 is the controller. stopVerdict
// takes the brokers to stop, and returns "safe: ", "unsafe: " or "unknown: ", followed by the reason.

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
			texttest.CheckInOrder(t, stopVerdict(t, runRules(t, c.Snapshot), 3), "unsafe: ", clients)
		})
	}
}

// Whenever a broker stops, the controller tries to elect leaders for all offline partitions, even
// those that aren't on that broker.
func TestNoBrokerMayStopIfAnUnknownSettingCouldLoseRecords(t *testing.T) {
	c := clusterWith(withMinISR("t", "1"), withMinISR("u", "1"), withTopic("v", replicas(4, 2), noLeader, isr(4)))
	texttest.CheckInOrder(t, stopVerdict(t, runRules(t, c.Snapshot), 3), "unknown: ", model.UncleanSetting)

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
		"one config znode is unreadable":   withNoAuth(znode.BrokerConfigPath(1)),
		"all config znodes are unreadable": allOf(withNoAuth(znode.ConfigBrokersPath), twoInSync),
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
