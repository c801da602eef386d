package audit

import (
	"fmt"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check that running the rules allocates in proportion to the cluster, and not much for
// each partition. They use gridCluster (large_clusters_test.go): 12 brokers, 100 partitions per topic.

// disasters are ways to break a gridCluster. Each is applied once for every topic.
var disasters = map[string]func(c *cluster, topic string){
	"a broker is down": func(c *cluster, _ string) { c.removeBrokers(7) },
	"most brokers are down": func(c *cluster, _ string) {
		for id := int32(2); id < gridBrokers; id++ {
			c.removeBrokers(id)
		}
	},
	"the state znodes are gone": func(c *cluster, topic string) {
		for n := range partitionsPerTopic {
			c.Znodes.Remove(statePath(fmt.Sprint(topic, "-", n)))
		}
	},
	"the partition znodes are gone": func(c *cluster, topic string) {
		c.Znodes.Remove(znode.TopicPartitionsPath(topic))
	},
	"the controller epoch was reset": func(c *cluster, _ string) {
		c.Znodes.Make(znode.ControllerEpochPath).Data = []byte("0")
	},
	"deletions wait for a broker": func(c *cluster, topic string) {
		c.removeBrokers(7)
		c.Znodes.Make(znode.DeleteTopicPath(topic))
	},
}

// allocationsAfter measures Audit.Check on a gridCluster after a disaster.
func allocationsAfter(t *testing.T, disaster func(*cluster, string), topics int) (objects, bytes int) {
	c := gridCluster(topics)
	for i := range topics {
		disaster(c, numberedTopic(i))
	}
	a := mustAudit(t, c.Snapshot)
	return cost.Allocations(func() { a.Check() })
}

func TestCheckAllocatesLinearlyInEveryDisaster(t *testing.T) {
	skipUnlessMeasuringGrowth(t)
	const (
		topics                 = 12
		partitions             = topics * partitionsPerTopic
		maxObjectsPerPartition = 100
		maxBytesPerPartition   = 8000
	)

	for name, disaster := range disasters {
		t.Run(name, func(t *testing.T) {
			objectsInQuarter, _ := allocationsAfter(t, disaster, topics/4)
			objects, bytes := allocationsAfter(t, disaster, topics)
			t.Logf("%d objects and %d bytes per partition", objects/partitions, bytes/partitions)

			if objects > 5*objectsInQuarter {
				t.Errorf("got %d objects, want at most 5 times the %d for a quarter of the cluster", objects, objectsInQuarter)
			}
			if limit := maxObjectsPerPartition * partitions; objects > limit {
				t.Errorf("got %d objects, want at most %d", objects, limit)
			}
			if limit := maxBytesPerPartition * partitions; bytes > limit {
				t.Errorf("got %d bytes, want at most %d", bytes, limit)
			}
		})
	}
}

// A Finding takes about 300 bytes, so the list must be allocated once instead of growing by copying.
func TestFindingsAreNotCopied(t *testing.T) {
	skipUnlessMeasuringGrowth(t)
	const topics = 20
	const maxBytesPerFinding = 800

	// Leave each partition with only its second replica in sync.
	c := gridCluster(topics)
	for i := range topics {
		for n := range int32(partitionsPerTopic) {
			second := (n + 1) % gridBrokers
			c.setState(fmt.Sprintf("t%d-%d", i, n), leader(second), isr(second))
		}
	}
	a := mustAudit(t, c.Snapshot)

	var findings []finding.Finding
	_, bytes := cost.Allocations(func() { findings = a.Check() })

	if bytes > maxBytesPerFinding*len(findings) {
		t.Errorf("got %d bytes for %d findings, want at most %d for each", bytes, len(findings), maxBytesPerFinding)
	}
}
