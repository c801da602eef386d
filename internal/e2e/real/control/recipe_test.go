//go:build real

package control_test

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// The operator follows the recipe in the help of "kstate control" on a cluster that is in use: take
// over, step a deletion, elect leaders and hand the role back. No write may fail, and no leader may
// change without being asked for.
func TestRealControlRecipeFromHelp(t *testing.T) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{BrokerConf: map[string]string{
		"default.replication.factor":   "2",
		"zookeeper.session.timeout.ms": "18000",
	}})
	cluster.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}}, nil)
	cluster.CreateTopic("doomed", [][]int32{{1, 2, 3}}, nil)
	stopProducing := produceWithoutErrors(t, cluster, "orders")

	// orders-0 needs a preferred election, and orders-1 does not.
	op := newOperator(t, cluster)
	op.reorderReplicas("orders", "3,2,1")
	bystander := model.TP("orders", 1)
	bystanderBefore := op.stateOfPartition(bystander)

	// Take over. kstate adopts the settings of the current controller.
	oldController := cluster.ControllerID()
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	op.startKstate(140, 40, "--audit-log", auditLog)
	op.waitFor("STANDBY", fmt.Sprintf("Broker %d is the controller", oldController), "M take over")
	adoptedSettings := fmt.Sprintf("settings from broker %d: auto.leader.rebalance.enable=false", oldController)
	op.press(keyTakeOver).waitFor("won't change any leaders", adoptedSettings, "y apply")
	op.press(keyYes).waitFor("done; kstate is the controller")
	wait.For(t, "a topic with the brokers' default replication factor", func() bool {
		const useDefault = -1
		created, _ := kadm.NewClient(cluster.Client()).ValidateCreateTopics(clitest.TimeoutContext(t), useDefault, useDefault, nil, "plain")
		return created["plain"].ReplicationFactor == 2
	})

	// Step a deletion. The logs stay until the step that is marked NO WAY BACK.
	op.waitUntilIdle("RUNNING")
	op.openDeletionPlan("doomed")
	op.press("Enter").waitFor("s step  y delete", "times out (120 s at most")
	op.press(keyStartStepping).waitFor("[4 Step]", "no client impact yet", "abandoning your deletion in")
	op.stepUpToLogErasure()
	op.checkLogsOnDisk("doomed", 3)
	op.takeStep()
	op.waitForLogsOnDisk("doomed", 0)
	op.Await(clitest.Timeout, "the end of the deletion", func(screen string) bool {
		op.Keys(keyStep)
		return strings.Contains(screen, "doomed was deleted")
	})

	// Elect the preferred leaders. The old leader stays until the operator confirms.
	op.waitUntilIdle("RUNNING")
	op.press(keyElect).waitFor("orders-0", "no data loss", "y elect")
	op.checkLeader("orders", 1)
	op.press(keyYes).waitFor("RUNNING", "1 of 1 partition elected")

	// Hand the role back.
	op.press(keyQuit).waitFor("a broker will take over")
	op.press(keyYes).waitFor("is the controller now")
	op.waitFor(fmt.Sprintf("broker %d is the controller now", cluster.ControllerID()))
	stopProducing()

	op.checkLeader("orders", 3)
	if got := op.stateOfPartition(bystander); !reflect.DeepEqual(got, bystanderBefore) {
		t.Errorf("%s has state %+v, want it unchanged at %+v", bystander, got, bystanderBefore)
	}
	checkAuditLog(t, auditLog, []string{
		fmt.Sprintf("take over from broker %d as the controller", oldController),
		"delete topic doomed",
		"elect preferred leaders for all partitions",
	})
}

// checkAuditLog checks that the log has all three stages of each change, and ends with kstate's
// resignation.
func checkAuditLog(t *testing.T, path string, wantChanges []string) {
	t.Helper()
	records := clitest.AuditedStages(t, path)
	for _, change := range wantChanges {
		for _, stage := range []string{"intent ", "outcome ", "end "} {
			want := stage + change
			if !slices.ContainsFunc(records, func(record string) bool { return strings.HasPrefix(record, want) }) {
				t.Errorf("the audit log has %q, want %q among them", records, want)
			}
		}
	}
	if got, want := records[len(records)-1], "end resign as the controller"; got != want {
		t.Errorf("the audit log ends with %q, want %q", got, want)
	}
}
