//go:build real

package incidents_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// TestRealPlansKeepAcknowledgedRecords has two changes that lose records if a plan rests on old or partial knowledge.
func TestRealPlansKeepAcknowledgedRecords(t *testing.T) {
	x := startRealIncidents(t, "3.9.2", map[string]string{"replica.lag.time.max.ms": "600000", "auto.leader.rebalance.enable": "false"})
	x.drainPastAStalledFollower()
	x.cancelAfterTheOldReplicaHasDied()
}

func (x *realIncident) drainPastAStalledFollower() {
	x.c.CreateTopic("stalled", [][]int32{{1, 2, 3}}, nil)
	x.write("stalled", 10, 100)
	drain := "elect drain --broker 1 --topic stalled --listener-name CLIENT --save " + filepath.Join(x.t.TempDir(), "order.json")
	code, said := x.ch.ConfirmAfter(drain, func() {
		x.c.Link(1).CutFollower(2)
		if err := x.produce(clitest.Soon(x.t), "stalled", 100, 100, kgo.LeaderAck()); err != nil {
			x.t.Fatal(err)
		}
		x.expect("high-watermark-stuck partition=stalled-0 broker=2")
	})
	if code != clitest.ExitError || !strings.Contains(said, "with leader 2, but now it would be") {
		x.t.Errorf("exit code %d\n%s", code, said)
	}
	x.says(clitest.ExitError, "elect run --leader 2 --topic stalled --dry-run", "is not fetching")
	x.ch.JSON(clitest.ExitOK, drain)
	x.c.Link(1).Repair()
	x.hasRecords("stalled", 110)
}

func (x *realIncident) cancelAfterTheOldReplicaHasDied() {
	x.c.CreateTopic("moving", [][]int32{{3}}, nil)
	x.write("moving", 50, 100)
	x.c.Link(3).CutFollower(1)
	x.c.Link(2).CutFollower(1)
	x.ch.JSON(clitest.ExitOK, "reassign --topic moving --partition 0 --replicas 2,1 --timeout 0")
	wait.For(x.t, "broker 2 has caught up", func() bool {
		l, _ := x.state("moving")
		return len(l.ISR) == 2
	})
	code, said := x.ch.ConfirmAfter("reassign --cancel --topic moving --partition 0 --bootstrap-server "+x.c.Bootstrap(), func() {
		x.c.TermBroker(3)
		x.write("moving", 100, 100)
	})
	if code != clitest.ExitError || !strings.Contains(said, "no data loss") || !strings.Contains(said, "nothing was written because the cluster has changed") {
		x.t.Errorf("exit code %d\n%s", code, said)
	}
	x.hasRecords("moving", 150)
}

// hasRecords waits until consumers can read so many records of partition 0.
func (x *realIncident) hasRecords(topic string, count int64) {
	x.t.Helper()
	admin := kadm.NewClient(x.c.Client())
	wait.For(x.t, topic+" has all acknowledged records", func() bool {
		ends, err := admin.ListEndOffsets(clitest.Soon(x.t), topic)
		return err == nil && ends[topic][0].Offset == count
	})
}
