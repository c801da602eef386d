//go:build real

package migration_test

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/realkafka"
)

const (
	ordersPartitions = 3
	endMarker        = "last" // the value of each partition's last record
)

// A steadyProducer writes numbered records to the topic "orders" with acks=all, and remembers which
// were acknowledged. That lets a test check that a migration loses none.
type steadyProducer struct {
	t       *testing.T
	client  *kgo.Client
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu           sync.Mutex
	acknowledged []string
}

// startSteadyProducer creates the topic, and produces to it until finish is called or the test ends.
func startSteadyProducer(t *testing.T, c *realkafka.Cluster) *steadyProducer {
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	client, err := kgo.NewClient(append(c.ClientOptions(), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	p := &steadyProducer{t: t, client: client, cancel: cancel}
	p.running.Go(func() { p.produce(ctx) })
	t.Cleanup(func() {
		p.stop()
		client.Close()
	})
	return p
}

func (p *steadyProducer) produce(ctx context.Context) {
	for n := 0; ctx.Err() == nil; n++ {
		record := &kgo.Record{Topic: "orders", Partition: int32(n % ordersPartitions), Value: []byte(strconv.Itoa(n))}
		p.client.TryProduce(context.Background(), record, p.onResponse)
		time.Sleep(100 * time.Millisecond)
	}
}

func (p *steadyProducer) onResponse(record *kgo.Record, err error) {
	if err != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.acknowledged = append(p.acknowledged, string(record.Value))
}

func (p *steadyProducer) stop() {
	p.cancel()
	p.running.Wait()
}

// finish stops the producer, writes endMarker to each partition, and returns the values of the
// numbered records that were acknowledged.
func (p *steadyProducer) finish() []string {
	p.stop()

	// A partition keeps its records in order, so this also waits for those that are still in flight.
	ctx, cancel := context.WithTimeout(p.t.Context(), migrationTimeout)
	defer cancel()
	for partition := range int32(ordersPartitions) {
		record := &kgo.Record{Topic: "orders", Partition: partition, Value: []byte(endMarker)}
		if err := p.client.ProduceSync(ctx, record).FirstErr(); err != nil {
			p.t.Fatalf("producing to orders-%d with acks=all: %v", partition, err)
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.acknowledged)
}

// checkRecordsKept reads each partition up to its endMarker, and checks that it saw every acknowledged value.
func checkRecordsKept(t *testing.T, c *realkafka.Cluster, acknowledged []string) {
	t.Helper()
	consumer, err := kgo.NewClient(append(c.ClientOptions(), kgo.ConsumeTopics("orders"))...)
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()

	ctx, cancel := context.WithTimeout(t.Context(), migrationTimeout)
	defer cancel()
	timesRead := map[string]int{}
	for timesRead[endMarker] < ordersPartitions && ctx.Err() == nil {
		consumer.PollFetches(ctx).EachRecord(func(record *kgo.Record) { timesRead[string(record.Value)]++ })
	}

	t.Logf("%d records were acknowledged", len(acknowledged))
	if len(acknowledged) == 0 {
		t.Error("the producer wrote nothing")
	}
	lost := slices.DeleteFunc(acknowledged, func(value string) bool { return timesRead[value] > 0 })
	if len(lost) > 0 {
		t.Errorf("acknowledged records were lost: %v", lost)
	}
}
