//go:build real

package incidents_test

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
)

// This file has the producers and consumers of an incidentCluster. Each call uses a new client, which
// has no cached metadata. The producers write to partition 0.

const smallRecordBytes = 100

// write produces small records with acks=all.
func (c *incidentCluster) write(topic string, count int) {
	c.t.Helper()
	c.mustProduce(topic, count, smallRecordBytes, kgo.AllISRAcks())
}

// writeWithAcks1 produces small records without waiting for the followers.
func (c *incidentCluster) writeWithAcks1(topic string, count int) {
	c.t.Helper()
	c.mustProduce(topic, count, smallRecordBytes, kgo.LeaderAck())
}

func (c *incidentCluster) mustProduce(topic string, count, recordBytes int, acks kgo.Acks) {
	c.t.Helper()
	if err := c.produce(clitest.TimeoutContext(c.t), topic, count, recordBytes, acks); err != nil {
		c.t.Fatalf("producing to %s: %v", topic, err)
	}
}

func (c *incidentCluster) produce(ctx context.Context, topic string, count, recordBytes int, acks kgo.Acks) error {
	broker1, _, _ := strings.Cut(c.Bootstrap(), ",")
	client, err := kgo.NewClient(
		kgo.SeedBrokers(broker1),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.ProducerBatchMaxBytes(50_000),
		kgo.RequiredAcks(acks),
		kgo.DisableIdempotentWrite(),
		kgo.ProduceRequestTimeout(clitest.Timeout),
		kgo.MetadataMinAge(100*time.Millisecond),
	)
	if err != nil {
		return err
	}
	defer client.Close()

	records := make([]*kgo.Record, count)
	for i := range records {
		records[i] = &kgo.Record{Topic: topic, Value: make([]byte, recordBytes)}
	}
	return client.ProduceSync(ctx, records...).FirstErr()
}

// startLoad produces with acks=1 at about the given rate, until stop is called.
func (c *incidentCluster) startLoad(topic string, bytesPerSecond int) (stop func()) {
	const recordBytes = 1000
	const burstsPerSecond = 5
	recordsPerBurst := bytesPerSecond / recordBytes / burstsPerSecond

	ctx, cancel := context.WithCancel(c.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.Tick(time.Second / burstsPerSecond)
		for ctx.Err() == nil {
			_ = c.produce(ctx, topic, recordsPerBurst, recordBytes, kgo.LeaderAck()) // fails when stopped
			<-tick
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// consumeAndCommit joins a group, polls once, commits the offsets and leaves.
func (c *incidentCluster) consumeAndCommit(ctx context.Context, group string, topics ...string) error {
	client, err := c.newClient(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topics...), kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	defer client.Close()

	pollErr := client.PollFetches(ctx).Err()
	commitErr := client.CommitUncommittedOffsets(ctx)
	return errors.Join(pollErr, commitErr)
}

func (c *incidentCluster) newClient(options ...kgo.Opt) (*kgo.Client, error) {
	brokers := strings.Split(c.Bootstrap(), ",")
	options = append(options, kgo.SeedBrokers(brokers...), kgo.MetadataMinAge(200*time.Millisecond))
	return kgo.NewClient(options...)
}
