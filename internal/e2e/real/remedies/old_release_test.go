//go:build real

package remedies_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/finding"
)

// Kafka before 2.4 has no API for reassignments or unclean elections, so the remedy for a lost disk
// takes other steps there. Following them must keep every acknowledged record. The repairer is
// explained in repairer_test.go.
func TestRealLostDiskRemedyBeforeKafka24(t *testing.T) {
	jars := realkafka.Require(t, "2.2.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{
		BrokerConf: map[string]string{"controlled.shutdown.retry.backoff.ms": "500"},
	})
	r := &repairer{Operator: newOperator(t, c, jars), topic: "orders"}

	// Broker 1 misses records. It precedes broker 2 in two replica lists, so a plain unclean election
	// would choose it there.
	r.createTopic([][]int32{{1, 3, 2}, {3, 1, 2}, {2, 1, 3}}, nil)
	r.Stop(1)
	r.writeRecords()

	// Broker 3 is the last replica in sync, and loses its disk.
	r.Stop(2)
	wait.For(t, "broker 3 to be alone in every ISR", func() bool {
		for partition := range r.partitions {
			if !strings.Contains(r.readZnode(r.statePath(partition)), `"isr":[3]`) {
				return false
			}
		}
		return true
	})
	r.Stop(3)
	must(t, os.RemoveAll(c.DataDir(3)))
	r.Start(1, 2)
	r.AwaitController()

	// These brokers respond with LISTENER_NOT_FOUND for a partition without a leader. That must not
	// keep kstate from noticing an edited state znode.
	edited := r.encodeState(model.LeaderAndIsr{Leader: 1, LeaderEpoch: 9, ISR: []int32{1}})
	original := r.overwriteZnode(r.statePath(0), edited)
	r.waitForAudit("audit to notice the edit", func(report *auditReport) bool {
		return slices.ContainsFunc(report.Problems, func(f finding.Finding) bool {
			return f.Kind == "state-differs-from-brokers"
		})
	})
	r.overwriteZnode(r.statePath(0), original)

	r.applyRemedy("has lost its disk, reorder the replicas for 2 partitions")
	r.waitUntilHealthy()
	r.writeRecords()
	r.checkRecordsKept()
}
