//go:build real

package control_test

import (
	"path/filepath"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// tryOnAFork copies a real cluster after the tour, with broker 3 down, into a lab, and
// deletes a topic there. Nothing may be written to the real cluster.
func tryOnAFork(t *testing.T, c *realkafka.Cluster) {
	t.Helper()
	txns := c.ZooKeeper.Transactions()
	last := txns[len(txns)-1].Zxid
	fork := clitest.Launch(t, "lab", "--headless", "--fork", c.Connect())
	// A headless lab cannot start a broker, so the test continues in a lab of its own with the same znodes.
	tree := filepath.Join(t.TempDir(), "fork.json")
	clitest.Kstate(t, "export", "--zookeeper", fork.Addr, "--out", tree).Check(t, clitest.ExitOK, "", "znodes written")
	d := labtest.Start(t, lab.Options{Brokers: 3, Znodes: app.LabZnodes(labtest.LoadSnapshot(t, tree))})
	d.Await("every partition is online, broker 3 is down", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && f.View.PartitionCounts[model.OnlinePartition] == 3 && !f.View.IsLive(3)
	})
	d.Do(model.DeleteTopic{Topic: "clicks"})
	d.Await("broker 3 holds the deletion", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.View.IneligibleReason("clicks") == model.OfflineReplicas
	})
	d.Do(model.StartBroker{Broker: 3})
	d.Await("the topic is gone from the copy", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.View.TopicsToBeDeleted.Len() == 0 && !f.View.KnowsTopic("clicks")
	})
	if there, _, err := c.Conn.Exists(c.Chroot + model.TopicPath("clicks")); err != nil || !there {
		t.Errorf("the real topic: %v, %v", there, err)
	}
	sessions := 0
	for _, x := range c.ZooKeeper.Transactions() {
		switch {
		case x.Zxid <= last:
		case x.Type == "createSession":
			sessions++
		case x.Type != "closeSession":
			t.Errorf("written to the real cluster meanwhile: %v", x)
		}
	}
	if sessions != 1 {
		t.Errorf("%d sessions were opened on the real cluster, want 1", sessions)
	}
}
