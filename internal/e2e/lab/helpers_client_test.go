package lab_test

import (
	"testing"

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
