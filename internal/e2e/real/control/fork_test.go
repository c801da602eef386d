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
	"kstate/model/command"
	"kstate/model/frame"
)

// checkForkLeavesClusterUntouched is a part of TestRealControlTour. It copies the real cluster into
// a lab, which is kstate's simulated cluster, and deletes a topic there. Nothing may be written to
// the real cluster. It expects that broker 3 is down and has a replica of "clicks".
func checkForkLeavesClusterUntouched(t *testing.T, cluster *realkafka.Cluster) {
	t.Helper()
	earlier := cluster.ZooKeeper.Transactions()
	lastZxidBeforeFork := earlier[len(earlier)-1].Zxid

	// A headless lab can't start a broker, so export its znodes and load them into an in-process lab.
	headless := clitest.Launch(t, "lab", "--headless", "--fork", cluster.Connect())
	exportFile := filepath.Join(t.TempDir(), "fork.json")
	export := clitest.Kstate(t, "export", "--zookeeper", headless.Addr, "--out", exportFile)
	export.Check(t, clitest.ExitOK, "", "znodes written")
	fork := labtest.Start(t, lab.Options{Brokers: 3, Znodes: app.LabZnodes(labtest.LoadSnapshot(t, exportFile))})
	fork.Await("all three partitions are online, and broker 3 is down", func(f *frame.Frame) bool {
		ready := labtest.Idle(f) && f.Controller.Self
		return ready && f.View.PartitionCounts[model.OnlinePartition] == 3 && !f.View.IsLive(3)
	})

	// In the fork, the deletion waits for broker 3, and completes once that is started.
	fork.Do(command.DeleteTopic{Topic: "clicks"})
	fork.Await("the deletion waits for broker 3", func(f *frame.Frame) bool {
		return labtest.Idle(f) && f.View.IneligibleReason("clicks") == model.OfflineReplicas
	})
	fork.Do(command.StartBroker{Broker: 3})
	fork.Await("the topic is gone from the copy", func(f *frame.Frame) bool {
		return labtest.Idle(f) && f.View.TopicsToBeDeleted.Len() == 0 && !f.View.KnowsTopic("clicks")
	})

	// The real ZooKeeper has seen only the session that read the znodes.
	checkTopicExists(t, cluster, "clicks")
	sessions := 0
	for _, txn := range cluster.ZooKeeper.Transactions() {
		if txn.Zxid <= lastZxidBeforeFork || txn.Type == "closeSession" {
			continue
		}
		if txn.Type == "createSession" {
			sessions++
		} else {
			t.Errorf("unexpected write to the real cluster: %v", txn)
		}
	}
	if sessions != 1 {
		t.Errorf("%d sessions were opened on the real cluster, want 1", sessions)
	}
}
