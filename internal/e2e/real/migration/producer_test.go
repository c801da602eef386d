//go:build real

package migration_test

import (
	"cmp"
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

	// writeTimeout is how long a record may wait for its acknowledgement before its write counts as failed.
	writeTimeout = 10 * time.Second
)

// A steadyProducer writes numbered records to the topic "orders" with acks=all, and remembers which
// were acknowledged, and how soon. That lets a test check that a migration loses none, and stops no write.
type steadyProducer struct {
	t       *testing.T
	client  *kgo.Client
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu        sync.Mutex
	writes    []write // by the record's number
	countFrom int     // the writes before this one may have failed; see forgiveFailures
}

// A write is the fate of one record.
type write struct {
	sent, acknowledged time.Time // the latter is zero until then
}

func (w write) isAcknowledged() bool { return !w.acknowledged.IsZero() }

func (w write) failed() bool {
	return cmp.Or(w.acknowledged, time.Now()).Sub(w.sent) > writeTimeout
}

// startSteadyProducer creates the topic, and produces to it until finish is called or the test ends.
func startSteadyProducer(t *testing.T, c *realkafka.Cluster) *steadyProducer {
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)

	// Like Java's producer, this one soon asks again for a leader that has moved.
	const retryBackoff = 250 * time.Millisecond
	client, err := kgo.NewClient(append(c.ClientOptions(),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.MetadataMinAge(retryBackoff),
		kgo.RetryBackoffFn(func(int) time.Duration { return retryBackoff }),
	)...)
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
		p.mu.Lock()
		p.writes = append(p.writes, write{sent: time.Now()})
		p.mu.Unlock()

		p.client.TryProduce(context.Background(), record, func(_ *kgo.Record, err error) {
			p.mu.Lock()
			defer p.mu.Unlock()
			if err == nil {
				p.writes[n].acknowledged = time.Now()
			}
		})
		time.Sleep(100 * time.Millisecond)
	}
}

// countFailures returns how many writes have failed, and of how many.
func (p *steadyProducer) countFailures() (failed, total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	counted := p.writes[p.countFrom:]
	for _, w := range counted {
		if w.failed() {
			failed++
		}
	}
	return failed, len(counted)
}

// checkNoWriteFailed waits for the records that have been sent, and checks that each was acknowledged in time.
func (p *steadyProducer) checkNoWriteFailed() {
	p.t.Helper()
	p.awaitSentRecords(writeTimeout)
	failed, total := p.countFailures()
	p.t.Logf("%d of %d writes failed", failed, total)
	if failed > 0 {
		p.t.Errorf("%d of %d writes were not acknowledged within %v", failed, total, writeTimeout)
	}
}

// forgiveFailures waits until writes succeed again after a fault that no advice could have prevented, and
// then counts anew.
func (p *steadyProducer) forgiveFailures() {
	p.t.Helper()
	p.awaitSentRecords(migrationTimeout)
	failed, total := p.countFailures()
	p.t.Logf("%d of %d writes failed, which was unavoidable", failed, total)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.countFrom = len(p.writes)
}

// awaitSentRecords waits for at most limit, until each partition has acknowledged the records sent so far.
func (p *steadyProducer) awaitSentRecords(limit time.Duration) {
	p.mu.Lock()
	end := len(p.writes)
	p.mu.Unlock()

	isPending := func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		newest := p.writes[max(0, end-ordersPartitions):end]
		return slices.ContainsFunc(newest, func(w write) bool { return !w.isAcknowledged() })
	}
	for deadline := time.Now().Add(limit); isPending() && time.Now().Before(deadline); {
		time.Sleep(100 * time.Millisecond)
	}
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
	var acknowledged []string
	for n, w := range p.writes {
		if w.isAcknowledged() {
			acknowledged = append(acknowledged, strconv.Itoa(n))
		}
	}
	return acknowledged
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
