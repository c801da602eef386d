//go:build real

package control_test

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// brokerMetadata is what a broker tells clients, without its order.
type brokerMetadata struct {
	brokers map[int32]kmsg.MetadataResponseBroker
	topics  map[string]kmsg.MetadataResponseTopic
}

// metadataOf is empty if the broker does not answer.
func (x *pausing) metadataOf(id int32) brokerMetadata {
	m := brokerMetadata{map[int32]kmsg.MetadataResponseBroker{}, map[string]kmsg.MetadataResponseTopic{}}
	answer, err := kmsg.NewPtrMetadataRequest().RequestWith(clitest.Soon(x.t), x.c.Client().SeedBrokers()[id-1])
	if err != nil {
		return m
	}
	for _, b := range answer.Brokers {
		m.brokers[b.NodeID] = b
	}
	for _, topic := range answer.Topics {
		m.topics[*topic.Topic] = topic
	}
	return m
}

// A broker restarts while a deletion is stepped. There are three ZooKeeper servers and three brokers, which ask for a
// login.
func TestRealControlServesABrokerThatStartsDuringAPause(t *testing.T) {
	c := startProductionCluster(t, 3)
	x := &pausing{t: t, c: c}
	agreeOn := func(topics int) func() bool {
		return func() bool {
			m := x.metadataOf(3)
			return len(m.topics) == topics && reflect.DeepEqual(m, x.metadataOf(1))
		}
	}
	unrelated := x.writeTo("unrelated", 3, 1, 2)
	x.writeTo("doomed", 1, 2)
	x.beginSteppedDeletion("doomed", "--dead-man", "1h")

	c.KillBroker(3)
	x.startAgain(3)
	wait.For(t, "the same metadata during the pause", agreeOn(2))
	x.Await(clitest.Timeout, "the same step", clitest.Holding("PAUSED", "broker 3 has restarted", "no client impact yet"))

	x.continueAndQuit()
	wait.For(t, "the same metadata after the deletion", agreeOn(1))
	unrelated.Succeeds()
	x.awaitISR("unrelated", 1, 2, 3)
	unrelated.CheckLosses(&model.Remedy{})
}
