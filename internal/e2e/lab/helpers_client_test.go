package lab_test

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// newKafkaClient returns an ordinary Kafka client, which is closed when the test ends.
func newKafkaClient(t *testing.T, bootstrapAddr string, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(bootstrapAddr))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// fetchMetadata asks the bootstrap server directly, to bypass the client's cache. It retries, because
// kstate withholds metadata until it knows a broker.
func fetchMetadata(t *testing.T, client *kgo.Client) *kmsg.MetadataResponse {
	t.Helper()
	var metadata *kmsg.MetadataResponse
	wait.For(t, "a metadata response", func() bool {
		var err error
		metadata, err = kmsg.NewPtrMetadataRequest().RequestWith(clitest.TimeoutContext(t), client.SeedBrokers()[0])
		return err == nil
	})
	return metadata
}

// createTopicWithRetries tries to create a topic with one replica per partition until it exists.
func createTopicWithRetries(t *testing.T, admin *kadm.Client, topic string, partitions int32) {
	t.Helper()
	wait.For(t, "the creation of "+topic, func() bool {
		created, err := admin.CreateTopic(clitest.TimeoutContext(t), partitions, 1, nil, topic)
		return errors.Join(err, created.Err) == nil || errors.Is(created.Err, kerr.TopicAlreadyExists)
	})
}

func checkErrorIs(t *testing.T, action string, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("%s: got error %v, want %v", action, got, want)
	}
}
