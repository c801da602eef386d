//go:build real

package realtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// DialKafka returns a Kafka client that is closed at the end of the test.
func DialKafka(t *testing.T, address string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(address)}, opts...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

// MinutesContext returns a context that expires after n minutes, or at the end of the test.
func MinutesContext(t *testing.T, n time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), n*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// Consume reads records until enough returns true, and returns how often it saw each value.
func Consume(ctx context.Context, t *testing.T, consumer *kgo.Client, enough func(map[string]int) bool) map[string]int {
	t.Helper()
	seen := map[string]int{}
	for !enough(seen) {
		fetches := consumer.PollFetches(ctx)
		// A slow broker may not have heard of a new topic yet. The client asks again until ctx ends.
		if err := fetches.Err(); err != nil && !errors.Is(err, kerr.UnknownTopicID) {
			t.Errorf("after %d records: %v", len(seen), err)
			return seen
		}
		fetches.EachRecord(func(r *kgo.Record) { seen[string(r.Value)]++ })
	}
	return seen
}

// AwaitFullISRs waits until a topic exists and all its replicas are in sync.
func AwaitFullISRs(t *testing.T, c *realkafka.Cluster, topic string) {
	t.Helper()
	wait.For(t, "all replicas of "+topic+" are in sync", func() bool {
		snapshot, err := realkafka.Snapshot(c.Conn, c.Chroot)
		assignment := snapshot.Topics[topic].Partitions
		if err != nil || len(assignment) == 0 {
			return false
		}
		for partition, replicas := range assignment {
			if len(snapshot.Partitions[topic+"-"+partition].ISR) != len(replicas) {
				return false
			}
		}
		return true
	})
}

// KeepProducing writes a record to the topic "kept" every 5 ms. stop ends that and waits for the last
// records. acknowledged is the set of acknowledged values; read it only after stop.
func KeepProducing(
	ctx context.Context, t *testing.T, producer *kgo.Client,
) (stop func(), acknowledged *map[string]bool) {
	var mu sync.Mutex
	acked := map[string]bool{}
	failures := map[string]int{}
	onResult := func(record *kgo.Record, err error) {
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			// The client may give up if a broker closes a new connection while it shuts down.
			failures[err.Error()]++
			return
		}
		acked[string(record.Value)] = true
	}

	loopCtx, cancel := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() {
		ticker := time.NewTicker(5 * time.Millisecond)
		defer ticker.Stop()
		for i := 0; ; i++ {
			select {
			case <-loopCtx.Done():
				return
			case <-ticker.C:
				producer.Produce(ctx, &kgo.Record{Topic: "kept", Value: fmt.Appendf(nil, "record-%d", i)}, onResult)
			}
		}
	})

	stop = func() {
		cancel()
		loop.Wait()
		if err := producer.Flush(ctx); err != nil {
			t.Errorf("flush: %v", err)
		}

		mu.Lock()
		defer mu.Unlock()
		for reason, count := range failures {
			t.Logf("%d records were not acknowledged: %s", count, reason)
		}
	}
	return stop, &acked
}

// ProduceMegabytes writes n uncompressed records of about 1 MB each to a partition.
func ProduceMegabytes(t *testing.T, c *realkafka.Cluster, topic string, partition int32, n int) {
	t.Helper()
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(c.Bootstrap(), ",")...),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
	)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	var records []*kgo.Record
	for i := range n {
		record := &kgo.Record{Topic: topic, Partition: partition, Key: fmt.Append(nil, i), Value: make([]byte, 900_000)}
		records = append(records, record)
	}
	if err := client.ProduceSync(clitest.TimeoutContext(t), records...).FirstErr(); err != nil {
		t.Fatalf("produce to %s-%d: %v", topic, partition, err)
	}
}
