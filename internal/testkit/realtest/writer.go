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
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// Writer keeps writing to a topic of one partition with acks=all, and remembers what was acknowledged.
type Writer struct {
	t     *testing.T
	Topic string
	reach []kgo.Opt // the brokers
	stop  func()

	mu    sync.Mutex
	acked []string
	// A remedy that names a loss may lose acked[safe:healed], and no others.
	safe, healed int
}

// Topic creates a topic, and returns when its first records are written.
func (p *Prover) Topic(name string, settings map[string]string, replicas ...int32) *Writer {
	p.T.Helper()
	p.Cluster.CreateTopic(name, [][]int32{replicas}, settings)
	w := &Writer{t: p.T, Topic: name, reach: slices.Clip(p.Cluster.ClientOptions())}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			w.writeUntilError(ctx, strconv.Itoa(n)+"-")
		}
	})
	w.stop = func() { cancel(); running.Wait() }
	p.T.Cleanup(w.stop)
	w.Succeeds()
	p.writers = append(p.writers, w)
	return w
}

// writeUntilError uses a new client, which has no memory of topic ids and leader epochs.
func (w *Writer) writeUntilError(ctx context.Context, prefix string) {
	client, err := kgo.NewClient(append(w.reach, kgo.DisableIdempotentWrite(), kgo.ProducerLinger(0), kgo.ProduceRequestTimeout(time.Second))...)
	if err != nil {
		w.t.Error(err)
		return
	}
	defer client.Close()
	for n := 0; err == nil; n++ {
		time.Sleep(50 * time.Millisecond)
		value := prefix + strconv.Itoa(n)
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err = client.ProduceSync(attempt, &kgo.Record{Topic: w.Topic, Value: []byte(value)}).FirstErr()
		cancel()
		if err == nil {
			w.mu.Lock()
			w.acked = append(w.acked, value)
			w.mu.Unlock()
		}
	}
}

func (w *Writer) Count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acked)
}

// Succeeds waits for some more records to be acknowledged.
func (w *Writer) Succeeds() {
	w.t.Helper()
	want := w.Count() + 5
	wait.For(w.t, "writes to "+w.Topic, func() bool { return w.Count() >= want })
}

// AtRisk says that a replica is about to fall behind. It has all records so far.
func (w *Writer) AtRisk() { w.safe = w.Count() }

// CheckLosses stops the writer, and reads the topic up to its last record.
func (w *Writer) CheckLosses(r *model.Remedy) {
	w.t.Helper()
	w.stop()
	consumer, err := kgo.NewClient(append(w.reach, kgo.ConsumeTopics(w.Topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))...)
	if err != nil {
		w.t.Fatal(err)
	}
	defer consumer.Close()
	seen := Consume(clitest.Soon(w.t), w.t, consumer, func(seen map[string]int) bool { return seen[w.acked[len(w.acked)-1]] > 0 })
	named, lost := slices.Contains(r.Loses, w.Topic+"-0"), 0
	for i, value := range w.acked {
		if seen[value] > 0 {
			continue
		}
		if lost++; !named || i < w.safe || i >= w.healed {
			w.t.Fatalf("%s: record %d of %d is lost (at risk: %d to %d), and kstate said: %s", w.Topic, i, len(w.acked), w.safe, w.healed, r.Text(""))
		}
	}
	w.t.Logf("%s: %d records acknowledged, %d lost", w.Topic, len(w.acked), lost)
}
