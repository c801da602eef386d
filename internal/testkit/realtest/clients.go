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

func DialKafka(t *testing.T, address string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(address)}, opts...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

func Minutes(t *testing.T, n time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), n*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// Consume counts the records that it reads by their value, until enough returns true.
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

// WholeISRs waits until all replicas of a topic are in sync.
func WholeISRs(t *testing.T, c *realkafka.Cluster, topic string) {
	t.Helper()
	wait.For(t, "whole ISRs", func() bool {
		s, err := realkafka.Snapshot(c.Conn, c.Chroot)
		if err != nil || len(s.Topics[topic].Partitions) == 0 {
			return false
		}
		for p, replicas := range s.Topics[topic].Partitions {
			if len(s.Partitions[topic+"-"+p].ISR) != len(replicas) {
				return false
			}
		}
		return true
	})
}

// KeepProducing writes to the topic kept. stop ends that and waits for the last records.
func KeepProducing(ctx context.Context, t *testing.T, producer *kgo.Client) (stop func(), acknowledged *map[string]bool) {
	var mu sync.Mutex
	done := map[string]bool{}
	running, cancel := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() {
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for i := 0; ; i++ {
			select {
			case <-running.Done():
				return
			case <-tick.C:
			}
			producer.Produce(ctx, &kgo.Record{Topic: "kept", Value: fmt.Appendf(nil, "record-%d", i)}, func(r *kgo.Record, err error) {
				mu.Lock()
				defer mu.Unlock()
				if err == nil { // the client may give up if a broker closes a new connection while it shuts down
					done[string(r.Value)] = true
				}
			})
		}
	})
	return func() {
		cancel()
		loop.Wait()
		if err := producer.Flush(ctx); err != nil {
			t.Errorf("flush: %v", err)
		}
	}, &done
}

// ProduceMegabytes fills a partition with records of about 1 MB.
func ProduceMegabytes(t *testing.T, c *realkafka.Cluster, topic string, partition int32, n int) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(c.Bootstrap(), ",")...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var records []*kgo.Record
	for i := range n {
		records = append(records, &kgo.Record{Topic: topic, Partition: partition, Key: fmt.Append(nil, i), Value: make([]byte, 900_000)})
	}
	if err := client.ProduceSync(clitest.Soon(t), records...).FirstErr(); err != nil {
		t.Fatalf("produce to %s-%d: %v", topic, partition, err)
	}
}
