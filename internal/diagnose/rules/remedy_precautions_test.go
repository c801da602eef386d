package rules

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// newSingleReplicaCluster returns a cluster with brokers 1 and 2. Broker 1 is the controller, and broker
// 2 has the only replica of t-0.
func newSingleReplicaCluster() *state.Cluster {
	const (
		registration = `{"version":1,"host":"h","port":1,"jmx_port":-1}`
		ledByBroker2 = `{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":0,"isr":[2]}`
	)
	return newCluster(
		ephemeralZnode(znode.ControllerPath, string(znode.EncodeController(2, 1, 1, -1))),
		ephemeralZnode(znode.BrokerIDPath(1), registration),
		ephemeralZnode(znode.BrokerIDPath(2), registration),
		persistentZnode(znode.TopicPath("t"), `{"partitions":{"0":[2]}}`),
		persistentZnode(znode.TopicPartitionStatePath(model.TP("t", 0)), ledByBroker2),
	)
}

func TestStoppingOnlyReplicaHasSideEffect(t *testing.T) {
	plan := OfCluster(newSingleReplicaCluster()).WithPrecautions(stop(2))

	checkEqual(t, "harm", plan.harm, finding.HarmsWrites)
	checkEqual(t, "side effects", plan.sideEffects.String(), "t-0 will be offline while broker 2 is stopped")
}

func TestBrokerWithInvalidRegistrationCountsAsRunning(t *testing.T) {
	// Broker 2 is down. Broker 3 has no replica, so only its malformed registration shows that it runs.
	cluster := newSingleReplicaCluster()
	cluster.Apply(model.Znode{Path: znode.BrokerIDPath(2), Missing: true})
	cluster.Apply(ephemeralZnode(znode.BrokerIDPath(3), "{"))

	got := OfCluster(cluster).stoppedBy(sequence(stop(2), stop(3)))

	checkList(t, "running brokers that the plan stops", got, 3)
}
