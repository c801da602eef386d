package labtest

import (
	"context"
	"sync/atomic"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/model/finding"
	"kstate/zkwatch"
)

// Observer is the dashboard of kstate observe without a terminal. It does not query the brokers.
type Observer struct {
	attention atomic.Pointer[finding.Attention]
}

// Observe starts an observer, which ends with the test.
func Observe(t testing.TB, zooKeeper string) *Observer {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	conn, err := source.Connect(ctx, zkwatch.Options{Servers: zooKeeper})
	if err != nil {
		t.Fatal(err)
	}

	o := &Observer{}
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
	go func() { ended <- app.Observe(ctx, app.ObserveOptions{Conn: conn, Source: zooKeeper}, show) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the observer has failed: %v", err)
		}
		conn.Close()
	})
	return o
}

// Attention returns the findings of the newest frame, or nil.
func (o *Observer) Attention() *finding.Attention { return o.attention.Load() }
