//go:build real

package realtest

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/remedytest"
	"kstate/internal/testkit/wait"
	"kstate/model/finding"
)

// A Writer keeps writing to a single-partition topic with acks=all, and remembers which records were
// acknowledged, so that CheckLosses can tell which of them were lost.
type Writer struct {
	t             *testing.T
	Topic         string
	clientOptions []kgo.Opt
	stop          func()

	mu    sync.Mutex
	acked []string // the acknowledged values, in order

	// A remedy that warns of data loss may lose acked[riskStart:riskEnd], and no other records.
	riskStart, riskEnd int
}

// CreateTopicWithWriter creates a single-partition topic and starts a Writer on it. It returns once the first records
// are acknowledged.
func (p *Operator) CreateTopicWithWriter(name string, settings map[string]string, replicas ...int32) *Writer {
	p.T.Helper()
	p.Cluster.CreateTopic(name, [][]int32{replicas}, settings)
	w := &Writer{t: p.T, Topic: name, clientOptions: p.Cluster.ClientOptions()}

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for generation := 0; ctx.Err() == nil; generation++ {
			w.writeUntilError(ctx, strconv.Itoa(generation)+"-")
		}
	})
	w.stop = func() {
		cancel()
		running.Wait()
	}
	p.T.Cleanup(w.stop)

	w.AwaitWrites()
	p.writers = append(p.writers, w)
	return w
}

func (w *Writer) newClient(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(slices.Concat(w.clientOptions, options)...)
}

// writeUntilError writes numbered records until a write fails. Each call uses a new client, which has
// no cached topic IDs or leader epochs.
func (w *Writer) writeUntilError(ctx context.Context, prefix string) {
	client, err := w.newClient(kgo.DisableIdempotentWrite(), kgo.ProducerLinger(0), kgo.ProduceRequestTimeout(time.Second))
	if err != nil {
		w.t.Error(err)
		return
	}
	defer client.Close()

	for n := 0; ; n++ {
		time.Sleep(50 * time.Millisecond)
		value := prefix + strconv.Itoa(n)
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := client.ProduceSync(attempt, &kgo.Record{Topic: w.Topic, Value: []byte(value)}).FirstErr()
		cancel()
		if err != nil {
			return
		}

		w.mu.Lock()
		w.acked = append(w.acked, value)
		w.mu.Unlock()
	}
}

// Count returns the number of records acknowledged so far.
func (w *Writer) Count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acked)
}

// AwaitWrites waits until five more records are acknowledged.
func (w *Writer) AwaitWrites() {
	w.t.Helper()
	want := w.Count() + 5
	wait.For(w.t, "writes to "+w.Topic, func() bool { return w.Count() >= want })
}

// MarkAtRisk marks the point from which records may be lost. Call it just before a replica that has all
// records so far falls behind.
func (w *Writer) MarkAtRisk() { w.riskStart = w.Count() }

// mayLoseRecords reports whether a remedy warns of data loss in the writer's topic.
func (w *Writer) mayLoseRecords(remedy *finding.Remedy) bool {
	return slices.Contains(remedy.Loses, w.Topic+"-0")
}

// CheckLosses stops the writer and reads the topic back. An acknowledged record may be missing only
// if it was at risk and the remedy warned of the loss.
func (w *Writer) CheckLosses(remedy *finding.Remedy) {
	w.t.Helper()
	w.stop()
	consumer, err := w.newClient(kgo.ConsumeTopics(w.Topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	if err != nil {
		w.t.Fatal(err)
	}
	defer consumer.Close()
	lastValue := w.acked[len(w.acked)-1]
	seen := Consume(clitest.TimeoutContext(w.t), w.t, consumer, func(seen map[string]int) bool { return seen[lastValue] > 0 })

	lost := 0
	for i, value := range w.acked {
		if seen[value] > 0 {
			continue
		}
		lost++
		atRisk := w.riskStart <= i && i < w.riskEnd
		if !atRisk || !w.mayLoseRecords(remedy) {
			w.t.Fatalf("%s: record %d of %d is lost (at risk: %d to %d), and the remedy was: %s",
				w.Topic, i, len(w.acked), w.riskStart, w.riskEnd, remedytest.Text(remedy))
		}
	}
	w.t.Logf("%s: %d records acknowledged, %d lost", w.Topic, len(w.acked), lost)
}
