//go:build real

package incidents_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check the diagnosis and the advice for incidents that look different on Kafka 2.2.
// cluster_test.go explains the cluster and the conditions of waitForAudit.

// The metadata of Kafka 2.2 can report a leader epoch that is too low, so an epoch below ZooKeeper's
// proves nothing. An epoch above ZooKeeper's still shows that the state znode was rolled back.
func TestRealRestoredStateIsDetectedOnKafka22(t *testing.T) {
	c := startIncidentCluster(t, "2.2.2", nil)
	c.mustChange("elect run --topic steady --partition 0 --leader 2") // raises the leader epoch
	c.waitForNoAlarms()

	c.editState("steady", func(state *model.LeaderIsrAndControllerEpoch) { state.LeaderEpoch = 0 })
	c.waitForAudit("state-differs-from-brokers partition=steady-0")
	c.checkKstate("audit", clitest.ExitFound, "ZooKeeper has leader epoch 0")

	// Raise the epochs, as the remedy does. kstate must notice that, and advise the next step.
	c.editState("steady", func(state *model.LeaderIsrAndControllerEpoch) { state.LeaderEpoch = 9 })
	_, err := c.Conn.Set(c.Chroot+znode.ControllerEpochPath, []byte("100001"), -1)
	c.must(err)
	c.waitForAudit(onlyAlarm("state-differs-from-brokers"))
	advice := c.kstate("audit").Out
	if !strings.Contains(advice, "kstate controller move") {
		t.Errorf("audit does not advise moving the controller:\n%s", advice)
	}
	if strings.Contains(advice, "restart") {
		t.Errorf("audit advises a needless restart:\n%s", advice)
	}

	c.mustChange("controller move")
	c.waitForNoAlarms()
	c.write("steady", 1)
}

// Kafka 2.2 can't cancel a reassignment. An operator has deleted the request for one whose target
// broker doesn't exist, and kstate must lead the way back to a healthy cluster.
func TestRealAbandonedReassignmentIsRepairedOnKafka22(t *testing.T) {
	c := startIncidentCluster(t, "2.2.2", nil)
	c.createAndWrite("orders", []int32{1, 2}, []int32{2, 3}, []int32{3, 1})

	// The controller's last step in starting a reassignment is to rewrite the request. Wait for that,
	// or it would recreate the deleted znode.
	c.Put(znode.ReassignPartitionsPath,
		`{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,9]}]}`)
	requestPath := c.Chroot + znode.ReassignPartitionsPath
	wait.For(t, "the start of the reassignment", func() bool {
		exists, stat, _ := c.Conn.Exists(requestPath)
		return exists && stat.Version > 0
	})
	c.must(c.Conn.Delete(requestPath, -1))

	wantSteps := []string{"controller move", "reassign --topic orders --partition 0 --replicas 1,2"}
	for _, command := range wantSteps {
		c.checkKstate("why broker 9", clitest.ExitFound, "kstate "+command)
		c.mustChange(command)
		c.write("orders", 1)
	}
	c.waitForNoAlarms()

	// The brokers' logs must also show that the problem is over.
	replay := clitest.Kstate(t, "replay", c.LogPath(1), c.LogPath(2), c.LogPath(3))
	_, summary, found := strings.Cut(replay.Out, "Summary of")
	if !found {
		t.Fatalf("replay printed no summary: %s", replay.Err)
	}
	for _, unwanted := range []string{"To act on", "the reassignment of"} {
		if strings.Contains(summary, unwanted) {
			t.Errorf("summary contains %q, want no open problem:\n%s", unwanted, summary)
		}
	}
}
