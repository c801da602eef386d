//go:build real

package remedies_test

import (
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// A repairCase sets up a fault on a real cluster, and applies the remedy that fixes it by editing a
// znode, a config or an ACL. Each case gets its own topic, which already has records.
type repairCase struct {
	name string // also the name of the topic

	// proposedBy names the functions or rule kinds in package rules that propose the edits.
	// TestEveryRemedyThatEditsHasARow checks that none is missing.
	proposedBy []string

	minVersion string            // the first Kafka release on which the fault can occur
	assignment [][]int32         // the topic's replica lists; nil means {{3, 2, 1}}
	config     map[string]string // the topic's config; nil means retention.ms=-1

	run func(r *repairer) // see repairer_test.go
}

// repairs run in this order, on one cluster. The groups are defined in repairs_*_test.go.
var repairs = slices.Concat(configRepairs, topicRepairs, requestRepairs, controllerRepairs, aclRepairs, stateRepairs)

// Running brokers can hide a bad repair, because they cache configs, partitions and epochs. So after
// all repairs, this test moves the controller and restarts each broker. Every topic must then still
// accept writes and have all its records.
func TestRealRemediesSurviveRestarts(t *testing.T) {
	for _, version := range []string{"3.9.2", "2.4.1"} {
		t.Run(version, func(t *testing.T) { testRepairs(t, realkafka.Require(t, version)) })
	}
}

func testRepairs(t *testing.T, jars *realkafka.Jars) {
	c := realkafka.StartCluster(t, jars, realkafka.Options{BrokerConf: map[string]string{
		"log.retention.check.interval.ms":      "1000",
		"replica.fetch.backoff.ms":             "200",
		"controlled.shutdown.retry.backoff.ms": "500",
	}})
	operator := newOperator(t, c, jars) // shared by all repairers; operator.T is set to the running subtest

	var repaired []*repairer
	for _, tt := range repairs {
		if jars.Version < tt.minVersion {
			continue
		}
		passed := t.Run(tt.name, func(t *testing.T) {
			operator.T = t
			r := &repairer{Operator: operator, topic: tt.name}
			r.createTopic(tt.assignment, tt.config)

			tt.run(r)

			r.writeRecords()
			r.waitUntilHealthy()
			repaired = append(repaired, r)
		})
		if !passed {
			return // the cluster may be broken
		}
	}

	operator.T = t
	restartAndApplyRetention(operator)

	for _, r := range repaired {
		t.Run(r.topic+"-after-restarts", func(t *testing.T) {
			operator.T = t
			r.writeRecords()
			r.checkRecordsKept()
		})
	}
}

// restartAndApplyRetention moves the controller, restarts each broker, and waits until all of them have
// deleted expired records. It tells that from a topic whose retention.ms it removes on purpose.
func restartAndApplyRetention(p *realtest.Operator) {
	canary := &repairer{Operator: p, topic: "unprotected"}
	canary.createTopic([][]int32{{1}, {2}, {3}}, nil)
	canary.overwriteConfig("")

	canary.moveController()
	for _, id := range p.Cluster.IDs() {
		p.Stop(id)
		p.Start(id)
		canary.waitUntilHealthy()
	}

	wait.For(p.T, "each broker to delete expired records", func() bool {
		offsets, err := p.Admin.ListStartOffsets(clitest.TimeoutContext(p.T), canary.topic)
		starts := offsets[canary.topic]
		return err == nil && min(starts[0].Offset, starts[1].Offset, starts[2].Offset) > 0
	})
}

// createAndRemove returns the run function for a znode that shouldn't exist, and only has to be deleted.
func createAndRemove(path, data string) func(*repairer) {
	return func(r *repairer) {
		r.Cluster.Put(path, data)
		r.applyRemedy("delete " + path)
	}
}
