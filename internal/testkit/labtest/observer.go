package labtest

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/model/finding"
	"kstate/zkwatch"
)

// Observer is the dashboard of kstate observe without a terminal.
type Observer struct {
	attention   atomic.Pointer[finding.Attention]
	queryRounds atomic.Int64
}

// Observe starts an observer that doesn't query the brokers. It ends with the test.
func Observe(t testing.TB, zooKeeper string) *Observer {
	t.Helper()
	o := &Observer{}
	o.start(t, zooKeeper, nil)
	return o
}

// ObserveWithQueries is like Observe, but the observer queries the brokers, and more often than usual.
func ObserveWithQueries(t testing.TB, zooKeeper string) *Observer {
	t.Helper()
	const period = 500 * time.Millisecond

	o := &Observer{}
	prober := &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}, Optional: true, Pause: 2 * period}
	const switchedOn = true
	o.start(t, zooKeeper, analysis.NewPoller(countingAsker{prober, &o.queryRounds}, period, switchedOn))
	return o
}

// A countingAsker counts the rounds of queries that have begun.
type countingAsker struct {
	*probe.Prober
	rounds *atomic.Int64
}

func (a countingAsker) Ask(
	ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, read probe.Read,
) (state.BrokerAnswers, error) {
	a.rounds.Add(1)
	return a.Prober.Ask(ctx, snap, cluster, read)
}

// QueryRounds returns how many rounds of queries have begun.
func (o *Observer) QueryRounds() int64 { return o.queryRounds.Load() }

func (o *Observer) start(t testing.TB, zooKeeper string, poller *analysis.Poller) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	conn, err := source.Connect(ctx, zkwatch.Options{Servers: zooKeeper})
	if err != nil {
		t.Fatal(err)
	}

	show := func(s app.Screen) error {
		for {
			select {
			case f := <-s.Frames:
				o.attention.Store(f.Attention)
			case <-ctx.Done():
				return nil
			}
		}
	}
	ended := make(chan error, 1)
	options := app.ObserveOptions{Conn: conn, Source: zooKeeper, Poller: poller}
	go func() { ended <- app.Observe(ctx, options, show) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the observer has failed: %v", err)
		}
		conn.Close()
	})
}

// Attention returns the findings of the newest frame, or nil.
func (o *Observer) Attention() *finding.Attention { return o.attention.Load() }
