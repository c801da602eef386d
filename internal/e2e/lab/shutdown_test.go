package lab_test

import (
	"path/filepath"
	"testing"
	"time"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

func TestARefusedShutdownIsSeenAndSaved(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3, NoTopics: true, TickTime: time.Minute,
		Setup: func(_ int32, s *broker.Settings) { s.ControlledShutdownBackoff = time.Hour }})
	l.Settled()
	if _, err := l.Cluster().Operate(t.Context(), model.CreateTopic{Topic: "t", Assignment: [][]int32{{2, 3}, {1, 2}}}); err != nil {
		t.Fatal(err)
	}
	awaitInSync := func(partition int32, replicas int) {
		l.Await("the ISR has its size", func(f *model.Frame) bool {
			led := f.View.Leadership(model.TP("t", partition))
			return led != nil && len(led.ISR) == replicas
		})
		l.Settled()
	}
	awaitInSync(0, 2)
	for partition, id := range []int32{3, 2} {
		go l.Cluster().Cluster().Broker(id).Stop(t.Context())
		awaitInSync(int32(partition), 1)
	}
	file := filepath.Join(t.TempDir(), "tree.json")
	clitest.Kstate(t, "export", "--zookeeper", l.Cluster().Addr(), "--ask-brokers", "--out", file)
	clitest.Kstate(t, "audit", "--tree", file).Check(t, clitest.ExitFound, "broker 2 is shutting down, but the controller won't approve it", "")
}
