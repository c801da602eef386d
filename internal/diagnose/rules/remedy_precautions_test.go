package rules

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// newSingleReplicaCluster returns a cluster with brokers 1 and 2. Broker 1 is the controller, and broker
// 2 has the only replica of t-0.
func newSingleReplicaCluster() *state.Cluster {
	const (
		registration = `{"version":1,"host":"h","port":1,"jmx_port":-1}`
		ledByBroker2 = `{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":0,"isr":[2]}`
	)
	return newCluster(
		ephemeralZnode(model.ControllerPath, string(model.EncodeController(2, 1, 1, -1))),
		ephemeralZnode(model.BrokerIDPath(1), registration),
		ephemeralZnode(model.BrokerIDPath(2), registration),
		persistentZnode(model.TopicPath("t"), `{"partitions":{"0":[2]}}`),
		persistentZnode(model.TopicPartitionStatePath(model.TP("t", 0)), ledByBroker2),
	)
}

func TestStoppingOnlyReplicaHasSideEffect(t *testing.T) {
	plan := OfCluster(newSingleReplicaCluster()).WithPrecautions(stop(2))

	checkEqual(t, "harm", plan.harm, model.HarmsWrites)
	checkEqual(t, "side effects", plan.sideEffects.String(), "t-0 will be offline while broker 2 is stopped")
}

func TestBrokerWithInvalidRegistrationCountsAsRunning(t *testing.T) {
	// Broker 2 is down. Broker 3 has no replica, so only its malformed registration shows that it runs.
	cluster := newSingleReplicaCluster()
	cluster.Apply(model.Znode{Path: model.BrokerIDPath(2), Missing: true})
	cluster.Apply(ephemeralZnode(model.BrokerIDPath(3), "{"))

	got := OfCluster(cluster).stoppedBy(then(stop(2), stop(3)))

	checkList(t, "running brokers that the plan stops", got, 3)
}
