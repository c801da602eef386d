package lab_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// With controller_mutation_rate=1, a client may create 1 partition a second, or 11 in a burst. The
// request that exceeds this is throttled, and later ones are rejected. Other clients are unaffected.
func TestControlHeedsQuotas(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	control := startControl(t, zooKeeper.Addr())
	controllerAddr := control.AwaitStderr(`listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller`)
	startBrokers(t, newBrokers(t, zooKeeper.Addr(), "", 1, broker.Settings{}))

	quota := znode.EncodeConfig(map[string]string{"controller_mutation_rate": "1.0"})
	mustCreateZnode(t, zooKeeper.Store(), znode.ConfigEntityPath(znode.ConfigTypeClients, "slow%20one"), quota)
	waitForBrokerCount(t, zooKeeper.Addr(), 1)
	observer := newKafkaClient(t, controllerAddr, kgo.ClientID("observer"))
	wait.For(t, "metadata with the broker and the controller", func() bool {
		return len(fetchMetadata(t, observer).Brokers) == 2
	})

	// The second request depends on the first, which overdraws the quota by 60-11 = 49 seconds.
	requests := []struct {
		name                     string
		clientID                 string
		partitions               int32
		wantError                model.KafkaError
		minThrottle, maxThrottle int32 // milliseconds
	}{
		{
			name: "exceeding the quota", clientID: "slow one", partitions: 60,
			wantError: model.ErrNone, minThrottle: 45_000, maxThrottle: 49_000,
		},
		{
			name: "already over the quota", clientID: "slow one", partitions: 1,
			wantError: model.ErrThrottlingQuotaExceeded, minThrottle: 15_000, maxThrottle: 49_000,
		},
		{
			name: "another client", clientID: "other", partitions: 1,
			wantError: model.ErrNone, minThrottle: 0, maxThrottle: 0,
		},
	}
	for i, tt := range requests {
		// Each request gets a new client, because a throttled one would wait before sending.
		client := newKafkaClient(t, controllerAddr, kgo.ClientID(tt.clientID))
		response := sendCreateTopic(t, client, fmt.Sprintf("t%d", i+1), tt.partitions)

		if got := model.KafkaError(response.Topics[0].ErrorCode); got != tt.wantError {
			t.Errorf("%s: got error %v, want %v", tt.name, got, tt.wantError)
		}
		if got := response.ThrottleMillis; got < tt.minThrottle || got > tt.maxThrottle {
			t.Errorf("%s: throttled for %d ms, want %d to %d", tt.name, got, tt.minThrottle, tt.maxThrottle)
		}
	}
}

// sendCreateTopic sends one CreateTopics request, and returns a response that has exactly one topic.
func sendCreateTopic(t *testing.T, client *kgo.Client, name string, partitions int32) *kmsg.CreateTopicsResponse {
	t.Helper()
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic = name
	topic.NumPartitions = partitions
	topic.ReplicationFactor = 1
	request := kmsg.NewPtrCreateTopicsRequest()
	request.TimeoutMillis = 20_000
	request.Topics = append(request.Topics, topic)

	response, err := request.RequestWith(clitest.TimeoutContext(t), client.SeedBrokers()[0])
	if err != nil {
		t.Fatalf("creating %s: %v", name, err)
	}
	if len(response.Topics) != 1 {
		t.Fatalf("creating %s: got %d topics in the response, want 1", name, len(response.Topics))
	}
	return response
}
