package cli

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	. "kstate/internal/testkit/clitest"
	"kstate/model"
)

// writer keeps writing to a topic of one partition with acks=all, and remembers what was acknowledged.
type writer struct {
	t     *testing.T
	topic string
	reach []kgo.Opt // the brokers
	stop  func()

	mu    sync.Mutex
	acked []string
	// A remedy that names a loss may lose acked[safe:healed], and no others.
	safe, healed int
}

// topic creates a topic, and returns when its first records are written.
func (p *prover) topic(name string, settings map[string]string, replicas ...int32) *writer {
	p.t.Helper()
	p.c.CreateTopic(name, [][]int32{replicas}, settings)
	w := &writer{t: p.t, topic: name, reach: slices.Clip(p.c.ClientOptions())}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			w.writeUntilError(ctx, strconv.Itoa(n)+"-")
		}
	})
	w.stop = func() { cancel(); running.Wait() }
	p.t.Cleanup(w.stop)
	w.succeeds()
	p.writers = append(p.writers, w)
	return w
}

// writeUntilError uses a new client, which has no memory of topic ids and leader epochs.
func (w *writer) writeUntilError(ctx context.Context, prefix string) {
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
		err = client.ProduceSync(attempt, &kgo.Record{Topic: w.topic, Value: []byte(value)}).FirstErr()
		cancel()
		if err == nil {
			w.mu.Lock()
			w.acked = append(w.acked, value)
			w.mu.Unlock()
		}
	}
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acked)
}

// succeeds waits for some more records to be acknowledged.
func (w *writer) succeeds() {
	w.t.Helper()
	want := w.count() + 5
	Await(w.t, "writes to "+w.topic, func() bool { return w.count() >= want })
}

// atRisk says that a replica is about to fall behind. It has all records so far.
func (w *writer) atRisk() { w.safe = w.count() }

// checkLosses stops the writer, and reads the topic up to its last record.
func (w *writer) checkLosses(r *model.Remedy) {
	w.t.Helper()
	w.stop()
	consumer, err := kgo.NewClient(append(w.reach, kgo.ConsumeTopics(w.topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))...)
	if err != nil {
		w.t.Fatal(err)
	}
	defer consumer.Close()
	seen := consume(Soon(w.t), w.t, consumer, func(seen map[string]int) bool { return seen[w.acked[len(w.acked)-1]] > 0 })
	named, lost := slices.Contains(r.Loses, w.topic+"-0"), 0
	for i, value := range w.acked {
		if seen[value] > 0 {
			continue
		}
		if lost++; !named || i < w.safe || i >= w.healed {
			w.t.Fatalf("%s: record %d of %d is lost (at risk: %d to %d), and kstate said: %s", w.topic, i, len(w.acked), w.safe, w.healed, r.Text(""))
		}
	}
	w.t.Logf("%s: %d records acknowledged, %d lost", w.topic, len(w.acked), lost)
}
