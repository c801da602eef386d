//go:build real

package control_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/finding"
)

// A producer writes to a topic of one partition in the background, with acks=all. It tolerates
// failed writes, and remembers which records were acknowledged.
type producer struct {
	t      *testing.T
	writer *realtest.Writer
}

// createTopicWithProducer creates a topic of one partition, and returns once a producer has written
// its first records.
func (op *operator) createTopicWithProducer(topic string, replicas []int32) *producer {
	op.t.Helper()
	tester := &realtest.Operator{T: op.t, Cluster: op.cluster}
	return &producer{t: op.t, writer: tester.CreateTopicWithWriter(topic, nil, replicas...)}
}

// waitForNewAcks waits until a few more records are acknowledged, which shows that the partition is
// available.
func (p *producer) waitForNewAcks() {
	p.t.Helper()
	p.writer.AwaitWrites()
}

// waitForTotalAcks waits until at least n records have been acknowledged in all.
func (p *producer) waitForTotalAcks(n int) {
	p.t.Helper()
	wait.For(p.t, fmt.Sprint(n, " acknowledged records"), func() bool { return p.writer.Count() >= n })
}

// checkNothingLost stops the producer, and checks that every acknowledged record can be read.
func (p *producer) checkNothingLost() {
	p.t.Helper()
	p.writer.CheckLosses(&finding.Remedy{}) // an empty remedy permits no loss
}

// produceWithoutErrors writes to all partitions of a topic until stop is called or the test ends.
// The client has its default retries, and any write that still fails also fails the test.
func produceWithoutErrors(t *testing.T, cluster *realkafka.Cluster, topic string) (stop func()) {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(cluster.Bootstrap(), ",")...),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	write := func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute) // Java's delivery.timeout.ms
		defer cancel()
		if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr(); err != nil {
			t.Errorf("a write to %s: %v", topic, err)
		}
	}
	write()

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			write()
			time.Sleep(50 * time.Millisecond)
		}
	})

	stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		client.Close()
	})
	t.Cleanup(stop)
	return stop
}
