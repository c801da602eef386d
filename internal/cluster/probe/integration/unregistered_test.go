package integration_test

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/lab/broker"
	"kstate/model/command"
	"kstate/model/znode"
)

// expire ends a broker's session for good, and returns the address that it had registered.
func (l *probedLab) expire(id int32, mode command.Behavior) (address string) {
	b := l.Cluster().Cluster().Broker(id)
	endpoint, _ := b.Address()
	b.SetBehavior(broker.Behavior{Mode: mode, ZooKeeperCut: true})

	store := l.Cluster().Store()
	registration, _ := store.Exists(znode.BrokerIDPath(id))
	store.Expire(registration.EphemeralOwner)
	return fmt.Sprint("127.0.0.1:", endpoint.Port)
}

func checkConditions(t *testing.T, cluster *state.Cluster, want ...state.Condition) {
	t.Helper()
	for i, condition := range want {
		if got := cluster.Condition(int32(i + 1)); got != condition {
			t.Errorf("broker %d: got condition %d, want %d", i+1, got, condition)
		}
	}
}

func TestBrokersAreFoundAlthoughNoneIsRegistered(t *testing.T) {
	probed := startProbedLab(t)
	probed.Pause() // as in Kafka, no controller is left to react
	first := probed.expire(1, command.Well)
	probed.expire(2, command.Well)

	if answers := probed.ask().BrokerAnswers(); answers.Asked() {
		t.Errorf("without an address: got %+v, want no answers", answers)
	}

	probed.prober.Bootstrap = []string{first}
	checkConditions(t, probed.ask(), state.BrokerCutOffFromZooKeeper, state.BrokerCutOffFromZooKeeper)
}

func TestSilentBootstrapServerIsTakenForTheMissingBroker(t *testing.T) {
	probed := startProbedLab(t)
	probed.prober.Bootstrap = []string{probed.expire(2, command.Frozen)}
	probed.AwaitSettled()

	checkConditions(t, probed.ask(), state.BrokerUp, state.BrokerHung)
}
