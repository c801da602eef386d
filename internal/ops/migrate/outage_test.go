package migrate

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// A broker that restarts in KRaft mode disappears from ZooKeeper, but must not be reported as dead.
//
// This test checks each step of the real migrations (see recorded_helpers_test.go) twice: as a live
// cluster, where kstate sees whether the KRaft controller is writing to ZooKeeper, and as a snapshot,
// which doesn't show that.
func TestMigrationIsNotReportedAsOutage(t *testing.T) {
	for i, step := range mustReadRecordedSteps(t) {
		if i == len(healthByStep) || healthByStep[i].step != step.Step {
			t.Fatalf("step %q is not in row %d of healthByStep", step.Step, i)
		}
		wantLive := healthByStep[i].live
		wantSnapshot := cmp.Or(healthByStep[i].snapshot, wantLive)

		t.Run(step.Step, func(t *testing.T) {
			cluster := step.observation().Cluster
			if got := describeHealth(cluster); got != wantLive {
				t.Errorf("live cluster:\n got %s\nwant %s", got, wantLive)
			}

			// The order in which the znodes arrive doesn't matter.
			for path := range step.Znodes {
				cluster.Apply(model.Znode{Path: path, Missing: true})
				cluster.Apply(step.znode(path))
			}
			if got := describeHealth(cluster); got != wantLive {
				t.Errorf("after deleting and restoring each znode:\n got %s\nwant %s", got, wantLive)
			}

			cluster.SetDualWrite(false)
			if got := describeHealth(cluster); got != wantSnapshot {
				t.Errorf("snapshot:\n got %s\nwant %s", got, wantSnapshot)
			}

			// A broker's state may be unknown, but must not be wrong.
			for _, broker := range cluster.Brokers() {
				mode := step.Want.Modes[fmt.Sprint(broker.ID)]
				wronglyDead := broker.State == "dead" && mode != Down && mode != ""
				wronglyLive := broker.State == "live" && mode == Down
				if wronglyDead || wronglyLive {
					t.Errorf("broker %d is reported as %s, but was really %s", broker.ID, broker.State, mode)
				}
			}
		})
	}
}

// describeHealth returns the state of each broker, and the number of partitions in each state.
func describeHealth(cluster *state.Cluster) string {
	health := report.BuildState(cluster, "", "")
	var brokers []string
	for _, broker := range health.Brokers {
		brokers = append(brokers, fmt.Sprintf("%d %s", broker.ID, broker.State))
	}

	partitions := health.Counts.Partitions
	text := fmt.Sprintf("%s; %d online", strings.Join(brokers, ", "), partitions.Online)
	if partitions.Offline > 0 {
		text += fmt.Sprintf(", %d offline", partitions.Offline)
	}
	if partitions.Unknown > 0 {
		text += fmt.Sprintf(", %d unknown", partitions.Unknown)
	}
	if cluster.Outdated() != "" {
		text += "; may be old"
	}
	return text
}

// healthByStep holds the expected results of describeHealth, in the order of the recorded steps.
var healthByStep = []struct {
	step     string
	live     string
	snapshot string // empty if it is the same as live
}{
	{step: "forward: before", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: controller provisioned", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: broker 1 in hybrid mode", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: broker 3 down", live: "1 live, 2 live, 3 dead; 5 online"},
	{step: "forward: about to claim", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: claimed", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: copying", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: writing back", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: dual write", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "forward: a topic made in dual write", live: "1 live, 2 live, 3 live; 6 online"},
	{
		step:     "forward: broker 1 in KRaft mode",
		live:     "1 live, 2 live, 3 live; 6 online",
		snapshot: "1 unknown, 2 live, 3 live; 6 online; may be old",
	},
	{
		step:     "forward: broker 2 in KRaft mode",
		live:     "1 live, 2 live, 3 live; 6 online",
		snapshot: "1 unknown, 2 unknown, 3 live; 4 online, 2 unknown; may be old",
	},
	{
		step:     "forward: broker 3 in KRaft mode",
		live:     "1 live, 2 live, 3 live; 6 online",
		snapshot: "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old",
	},
	{step: "forward: controller down in dual write", live: "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old"},
	{
		step:     "forward: controller back in dual write",
		live:     "1 live, 2 live, 3 live; 6 online",
		snapshot: "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old",
	},
	{step: "forward: finalized", live: "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old"},
	{step: "forward: a topic made after finalizing", live: "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old"},

	{step: "missing-broker: before", live: "1 live, 2 live, 3 live; 7 online"},
	{step: "missing-broker: a partition assigned to broker 7", live: "1 live, 2 live, 3 live, 7 dead; 7 online"},
	{step: "missing-broker: waits for broker 7", live: "1 live, 2 live, 3 live, 7 dead; 7 online"},
	{step: "missing-broker: ledger-0 back on brokers 1 and 2", live: "1 live, 2 live, 3 live; 7 online"},
	{step: "missing-broker: dual write", live: "1 live, 2 live, 3 live; 7 online"},

	{step: "back: before", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: dual write", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: broker 2 bounced", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: KRaft controller stopped", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: znodes deleted", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: broker 1 back in ZooKeeper mode", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: broker 2 back in ZooKeeper mode", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: broker 3 back in ZooKeeper mode", live: "1 live, 2 live, 3 live; 5 online"},
	{step: "back: broker 2 died", live: "1 live, 2 dead, 3 live; 5 online"},
	{step: "back: epoch raised", live: "1 live, 2 dead, 3 live; 5 online"},
	{step: "back: broker 2 back", live: "1 live, 2 live, 3 live; 5 online"},

	{step: "brokers-die: before", live: "1 live, 2 live, 3 live; 5 online"},
	{
		step:     "brokers-die: all in KRaft mode",
		live:     "1 live, 2 live, 3 live; 5 online",
		snapshot: "1 unknown, 2 unknown, 3 unknown; 0 online, 5 unknown; may be old",
	},
	{
		step:     "brokers-die: brokers 1 and 2 died",
		live:     "1 unknown, 2 unknown, 3 live; 4 online, 1 offline",
		snapshot: "1 unknown, 2 unknown, 3 unknown; 0 online, 5 unknown; may be old",
	},
	{
		step:     "brokers-die: broker 2 back",
		live:     "1 unknown, 2 live, 3 live; 4 online, 1 offline",
		snapshot: "1 unknown, 2 unknown, 3 unknown; 0 online, 5 unknown; may be old",
	},
}
