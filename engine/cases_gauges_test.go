package engine

import (
	"maps"
	"slices"
	"testing"

	"kstate/model"
)

// This file checks the cases of kind "metrics" in testdata/scenarios/engine_facts.json, which are about the
// controller's gauges. There is a type for each, with a sample in its comment. cases_facts_test.go loads them.

// A gaugeNamesFact lists all gauges:
//
//	"gauges": ["ActiveControllerCount", "OfflinePartitionsCount", ...]
type gaugeNamesFact struct {
	factHeader
	Gauges []string `json:"gauges"`
}

func (c *gaugeNamesFact) check(t *testing.T) {
	gauges := newMetricsFixture(t).gauges()

	wantEqual(t, "gauges", slices.Sorted(maps.Keys(gauges)), slices.Sorted(slices.Values(c.Gauges)))
}

// An inactiveGaugesFact gives the value of every count on a broker that isn't the controller:
//
//	"counts": 0
type inactiveGaugesFact struct {
	factHeader
	Counts int `json:"counts"`
}

func (c *inactiveGaugesFact) check(t *testing.T) {
	f := newMetricsFixture(t)
	f.controller.activeControllerID = 2 // the engine is broker 1

	for name, value := range f.gauges() {
		if name != "ZkMigrationState" { // not a count
			wantEqual(t, name+" on an inactive controller", value, c.Counts)
		}
	}
}

// A gaugeValueFact names a gauge, and defines it only in words. wantGaugeValues applies those definitions.
//
//	"what": "GlobalPartitionCount counts partitions with known leadership", "gauge": "GlobalPartitionCount"
type gaugeValueFact struct {
	factHeader
	Gauge string `json:"gauge"`
}

func (c *gaugeValueFact) check(t *testing.T) {
	want, known := wantGaugeValues[c.Gauge]
	if !known {
		t.Fatalf("unknown gauge %q", c.Gauge)
	}

	gauges := newMetricsFixture(t).gauges()

	wantEqual(t, c.Gauge, gauges[c.Gauge], want)
}

// wantGaugeValues holds the values of the gauges for newMetricsFixture.
var wantGaugeValues = map[string]int{
	"ActiveControllerCount":           1,
	"ControllerState":                 0,
	"ActiveBrokerCount":               2,
	"FencedBrokerCount":               0,
	"GlobalTopicCount":                2,
	"GlobalPartitionCount":            2, // t-0 and q-0 have leaders
	"OfflinePartitionsCount":          1,
	"PreferredReplicaImbalanceCount":  1,
	"TopicsToDeleteCount":             1,
	"ReplicasToDeleteCount":           2, // those of q that aren't deleted yet
	"TopicsIneligibleToDeleteCount":   1,
	"ReplicasIneligibleToDeleteCount": 1,
	"ZkMigrationState":                zkMigrationState,
}

// newMetricsFixture returns a controller with two brokers and two topics. The deletion of topic q is stuck.
func newMetricsFixture(t *testing.T) *fixture {
	q0 := model.TP("q", 0)
	q1 := model.TP("q", 1)
	f := newEventFixture(t) // an active controller
	f.addBrokers(1, 2)
	f.addPartition(q0, partitionSpec{Replicas: []int32{1, 2}})
	f.addPartition(q1, partitionSpec{Replicas: []int32{2, 1}})
	f.addPartition(t0, partitionSpec{Replicas: []int32{1, 2}})
	f.addPartition(t1, partitionSpec{Replicas: []int32{1}})

	f.ctx.PutReplicaState(replicaOn(1, q0), model.ReplicaDeletionSuccessful)
	f.ctx.PutReplicaState(replicaOn(2, q0), model.ReplicaDeletionIneligible)
	f.ctx.PutReplicaState(replicaOn(2, q1), model.ReplicaDeletionSuccessful)
	f.ctx.PutReplicaState(replicaOn(1, q1), model.ReplicaDeletionStarted)

	// The deletion gauges must not count these replicas, because topic t isn't queued.
	f.ctx.PutReplicaState(replicaOn(1, t0), model.ReplicaDeletionSuccessful)
	f.ctx.PutReplicaState(replicaOn(2, t0), model.ReplicaDeletionIneligible)
	f.ctx.PutReplicaState(replicaOn(1, t1), model.ReplicaDeletionSuccessful)

	// Neither partition has its preferred leader, but only t-0 counts as imbalanced.
	f.setLeader(t0, 2, withISR(2))
	f.setLeader(q0, 2, withISR(2))

	f.ctx.QueueTopicDeletion("q")
	f.ctx.MarkIneligible("q", model.OfflineReplicas)
	f.ctx.PutPartitionState(t1, model.OfflinePartition)
	return f
}

// zkMigrationState is the value of Kafka's ZkMigrationState.ZK, which means that the cluster uses
// ZooKeeper.
const zkMigrationState = 4

// gauges derives Kafka's metrics from the engine's state. The counts, which Kafka updates at the
// end of each event, are zero unless the engine is the active controller.
// Kafka: KafkaController.updateMetrics.
func (e *Engine) gauges() map[string]int {
	// An inactive controller reports the counts of an empty cluster.
	cluster := model.NewCluster()
	activeControllers := 0
	if e.IsActive() {
		cluster = e.ctx.Cluster
		activeControllers = 1
	}
	replicasToDelete, replicasIneligible := countReplicasToDelete(cluster)

	return map[string]int{
		"ZkMigrationState":                zkMigrationState,
		"ActiveControllerCount":           activeControllers,
		"ControllerState":                 int(e.controllerState()),
		"OfflinePartitionsCount":          cluster.OfflinePartitionCount,
		"PreferredReplicaImbalanceCount":  cluster.PreferredReplicaImbalanceCount,
		"GlobalTopicCount":                cluster.TopicCount,
		"GlobalPartitionCount":            countPartitionsWithLeadership(cluster),
		"TopicsToDeleteCount":             cluster.TopicsToBeDeleted.Len(),
		"ReplicasToDeleteCount":           replicasToDelete,
		"TopicsIneligibleToDeleteCount":   cluster.TopicsIneligibleForDeletion.Len(),
		"ReplicasIneligibleToDeleteCount": replicasIneligible,
		"ActiveBrokerCount":               len(cluster.Brokers()),
		"FencedBrokerCount":               0,
	}
}

// countPartitionsWithLeadership counts the partitions that have a leader and ISR record.
func countPartitionsWithLeadership(cluster *model.Cluster) int {
	count := 0
	for topic := range cluster.Entries() {
		for _, partition := range topic.Entries() {
			if partition.Leadership != nil {
				count++
			}
		}
	}
	return count
}

// countReplicasToDelete counts the replicas that remain in the topics queued for deletion, and how
// many of those replicas are ineligible for deletion.
func countReplicasToDelete(cluster *model.Cluster) (remaining, ineligible int) {
	for topic := range cluster.TopicsToBeDeleted.All() {
		for _, partition := range cluster.Topic(topic).Partitions() {
			for _, broker := range partition.Assignment.Replicas {
				replica, _ := partition.Replica(broker)
				if replica.State != model.ReplicaDeletionSuccessful {
					remaining++
				}
				if replica.State == model.ReplicaDeletionIneligible {
					ineligible++
				}
			}
		}
	}
	return remaining, ineligible
}
