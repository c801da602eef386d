//go:build real

package remedies_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

func TestRealRemediesBefore24(t *testing.T) {
	zooKeeper := realkafka.StartZooKeeper(t, realkafka.Require(t, realkafka.Versions[0]))
	jars := realkafka.Require(t, "2.2.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{ZooKeeper: zooKeeper.Addr,
		BrokerConf: map[string]string{"controlled.shutdown.retry.backoff.ms": "500"}})
	p := &realtest.Prover{T: t, Cluster: c, Jars: jars, Admin: kadm.NewClient(c.Client()), Down: map[int32]bool{}}
	r := &repairer{Prover: p, topic: "orders"}

	// Broker 1 misses records, and is before broker 2 in two lists. Broker 3 is the last in sync.
	r.createTopic([][]int32{{1, 3, 2}, {3, 1, 2}, {2, 1, 3}}, nil)
	p.Stop(1)
	r.writeRecords()
	p.Stop(2)
	wait.For(t, "that only broker 3 is in sync", func() bool {
		return !slices.ContainsFunc([]int32{0, 1, 2}, func(n int32) bool { return !strings.Contains(r.readZnode(r.statePath(n)), `"isr":[3]`) })
	})
	p.Stop(3)
	must(r.T, os.RemoveAll(c.DataDir(3)))
	p.Start(1, 2)
	r.AwaitController()

	// These brokers answer LISTENER_NOT_FOUND for any partition without a leader.
	old := r.overwriteZnode(r.statePath(0), r.state(9, 1))
	r.auditUntil("that the edit is found", func(report *adviceReport) bool {
		return slices.ContainsFunc(report.Problems, func(f model.Finding) bool { return f.Kind == "state-differs-from-brokers" })
	})
	r.overwriteZnode(r.statePath(0), old)

	r.applyRemedy("has lost its disk, reorder the replicas for 2 partitions")
	r.waitUntilHealthy()
	r.writeRecords()
	r.checkRecordsKept()
}
