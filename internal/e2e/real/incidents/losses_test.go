//go:build real

package incidents_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// A plan that was safe when kstate showed it can lose records by the time the operator confirms it.
// kstate must check again, and refuse. cluster_test.go explains the cluster and its helpers.
func TestRealPlansKeepAcknowledgedRecords(t *testing.T) {
	c := startIncidentCluster(t, "3.9.2", map[string]string{
		"replica.lag.time.max.ms":      "600000", // a stalled follower stays in the ISR
		"auto.leader.rebalance.enable": "false",
	})
	drainAfterFollowerStalls(c)
	cancelAfterOldReplicaStops(c)
}

// drainAfterFollowerStalls moves leadership off broker 1. The plan picks broker 2, which then misses
// records that were written with acks=1.
func drainAfterFollowerStalls(c *incidentCluster) {
	c.CreateTopic("stalled", [][]int32{{1, 2, 3}}, nil)
	c.write("stalled", 10)

	orderFile := filepath.Join(c.t.TempDir(), "order.json")
	drain := "elect drain --broker 1 --topic stalled --listener-name CLIENT --save " + orderFile
	stallBroker2 := func() {
		c.Link(1).CutFollower(2)
		c.writeWithAcks1("stalled", 100)
		c.waitForAudit("high-watermark-stuck partition=stalled-0 broker=2")
	}
	checkRefusedAfter(c, drain, stallBroker2, "with leader 2, but now it would be")

	// Asking for broker 2 explicitly is refused too, but a new plan avoids it.
	c.checkKstate("elect run --leader 2 --topic stalled --dry-run", clitest.ExitError, "is not fetching")
	c.mustChange(drain)
	c.Link(1).Repair()
	waitForHighWatermark(c, "stalled", 10+100)
}

// cancelAfterOldReplicaStops cancels a reassignment from broker 3 to brokers 2 and 1. By the time that
// is confirmed, only broker 2 has the newest records.
func cancelAfterOldReplicaStops(c *incidentCluster) {
	c.CreateTopic("moving", [][]int32{{3}}, nil)
	c.write("moving", 50)

	// Broker 2 catches up. Broker 1 can't fetch, so the reassignment doesn't finish.
	c.Link(3).CutFollower(1)
	c.Link(2).CutFollower(1)
	c.mustChange("reassign --topic moving --partition 0 --replicas 2,1 --timeout 0")
	c.waitForISRSize("moving", 2)

	cancel := "reassign --cancel --topic moving --partition 0 --bootstrap-server " + c.Bootstrap()
	stopBroker3 := func() {
		c.TermBroker(3)
		c.write("moving", 100)
	}
	checkRefusedAfter(c, cancel, stopBroker3, "no data loss", "nothing was written because the cluster has changed")
	waitForHighWatermark(c, "moving", 50+100)
}

// checkRefusedAfter starts a command, calls changeCluster while the command waits for confirmation,
// and then confirms. The command must fail, and its plan and error together must contain wantTexts.
func checkRefusedAfter(c *incidentCluster, command string, changeCluster func(), wantTexts ...string) {
	c.t.Helper()
	code, output := c.changer.ConfirmAfter(command, changeCluster)
	if code != clitest.ExitError {
		c.t.Errorf("kstate %s: exit code %d, want %d\n%s", command, code, clitest.ExitError, output)
	}
	for _, want := range wantTexts {
		if !strings.Contains(output, want) {
			c.t.Errorf("kstate %s: output lacks %q:\n%s", command, want, output)
		}
	}
}

// waitForHighWatermark waits until consumers can read partition 0 up to the given offset.
func waitForHighWatermark(c *incidentCluster, topic string, want int64) {
	c.t.Helper()
	admin := kadm.NewClient(c.Client())
	wait.For(c.t, fmt.Sprintf("a high watermark of %d in %s-0", want, topic), func() bool {
		ends, err := admin.ListEndOffsets(clitest.TimeoutContext(c.t), topic)
		return err == nil && ends[topic][0].Offset == want
	})
}
