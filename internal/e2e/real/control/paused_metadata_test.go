//go:build real

package control_test

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// A broker that starts while the controller is paused must still get the cluster's metadata, and
// the pause must stay at the same step. op is the operator rig of rig_test.go.
func TestRealControlServesABrokerThatStartsDuringAPause(t *testing.T) {
	cluster := startProductionCluster(t, 3)
	op := newOperator(t, cluster)
	unrelated := op.createTopicWithProducer("unrelated", []int32{3, 1, 2})
	op.createTopicWithProducer("doomed", []int32{1, 2})
	cluster.KillBroker(3)
	op.waitForISR("unrelated", 1, 2)
	op.takeOverAndStepDeletion("doomed", pauseTimeoutFlag, "1h")

	waitForSameMetadata := func(wantTopics int) {
		t.Helper()
		wait.For(t, fmt.Sprintf("the same metadata with %d topics at brokers 3 and 1", wantTopics), func() bool {
			restarted := fetchMetadata(t, cluster, 3)
			return len(restarted.topics) == wantTopics && reflect.DeepEqual(restarted, fetchMetadata(t, cluster, 1))
		})
	}

	// During the pause, the restarted broker learns of both topics.
	op.restartKilledBroker(3)
	waitForSameMetadata(2)
	op.waitFor("PAUSED", "broker 3 is back", "no client impact yet")

	// Afterwards, it learns of the deletion, and catches up.
	op.resumeAndQuit()
	waitForSameMetadata(1)
	unrelated.waitForNewAcks()
	op.waitForISR("unrelated", 1, 2, 3)
	unrelated.checkNothingLost()
}

// clusterMetadata is a Metadata response in maps, so that its order doesn't matter.
type clusterMetadata struct {
	brokers map[int32]kmsg.MetadataResponseBroker
	topics  map[string]kmsg.MetadataResponseTopic
}

// fetchMetadata queries one broker. The result is empty if the broker does not respond.
func fetchMetadata(t *testing.T, cluster *realkafka.Cluster, broker int32) clusterMetadata {
	metadata := clusterMetadata{
		brokers: map[int32]kmsg.MetadataResponseBroker{},
		topics:  map[string]kmsg.MetadataResponseTopic{},
	}
	response, err := kmsg.NewPtrMetadataRequest().RequestWith(clitest.TimeoutContext(t), cluster.Client().SeedBrokers()[broker-1])
	if err != nil {
		return metadata
	}

	for _, b := range response.Brokers {
		metadata.brokers[b.NodeID] = b
	}
	for _, topic := range response.Topics {
		metadata.topics[*topic.Topic] = topic
	}
	return metadata
}
