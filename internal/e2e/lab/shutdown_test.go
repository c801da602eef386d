package lab_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The controller refuses the controlled shutdown of a partition's last in-sync replica. An export that
// queries the brokers must preserve the evidence, so that an audit of the file can report it.
func TestRefusedShutdownIsVisibleInExport(t *testing.T) {
	t.Parallel()
	cluster := startLabWith(t, lab.Options{
		Brokers:  3,
		NoTopics: true,
		TickTime: time.Minute,
		// A refused broker keeps waiting to retry for the rest of the test.
		Setup: func(_ int32, s *broker.Settings) { s.ControlledShutdownBackoff = time.Hour },
	})
	cluster.AwaitSettled()
	topic := command.CreateTopic{Topic: "t", Assignment: [][]int32{{2, 3}, {1, 2}}}
	if _, err := cluster.Cluster().Operate(t.Context(), topic); err != nil {
		t.Fatal(err)
	}
	waitForISRSize(cluster, model.TP("t", 0), 2)

	// Once broker 3 has stopped, broker 2 can leave the ISR of t-1, but not that of t-0.
	go cluster.broker(3).Stop(t.Context())
	waitForISRSize(cluster, model.TP("t", 0), 1)
	go cluster.broker(2).Stop(t.Context())
	waitForISRSize(cluster, model.TP("t", 1), 1)

	exportFile := tempPath(t, "tree.json")
	runKstate(t, "export --ask-brokers", "--zookeeper", cluster.addr(), "--out", exportFile)
	out := runKstate(t, "audit --tree", exportFile)
	checkStdout(t, out, clitest.ExitFound, "broker 2 is shutting down, but the controller won't approve it")
}

// waitForISRSize waits until a partition's ISR has the given size and the controller is idle.
func waitForISRSize(cluster labCluster, tp model.TopicPartition, size int) {
	cluster.T.Helper()
	cluster.Await(fmt.Sprintf("%s has %d in-sync replicas", tp, size), func(f *frame.Frame) bool {
		leadership := f.View.Leadership(tp)
		return leadership != nil && len(leadership.ISR) == size
	})
	cluster.AwaitSettled()
}
