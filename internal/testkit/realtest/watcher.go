//go:build real

package realtest

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/state"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// A Watcher runs kstate's observer on a cluster, and collects the frames that it would show on the
// dashboard.
type Watcher struct {
	t    testing.TB
	Conn *zkwatch.Conn

	mu            sync.Mutex
	latest        frame.Frame
	notices       []string // from all frames so far
	lastNoticeSeq uint64
	updated       chan struct{} // closed and replaced when a frame arrives
}

// Watch observes a cluster until the test ends.
func Watch(t testing.TB, servers string, sessionTimeout time.Duration) *Watcher {
	t.Helper()
	return WatchAs(t, servers, sessionTimeout, "")
}

// WatchAs is like Watch, but logs in to ZooKeeper with digest, which is "user:password".
func WatchAs(t testing.TB, servers string, sessionTimeout time.Duration, digest string) *Watcher {
	t.Helper()
	conn, err := zkwatch.Dial(context.Background(), zkwatch.Options{
		Servers:        servers,
		SessionTimeout: sessionTimeout,
		Digest:         digest,
		Gate:           zkwatch.ReadOnly(),
	})
	if err != nil {
		t.Fatal(err)
	}

	observer := observe.New(observe.Options{Conn: conn, Source: servers, Config: state.DefaultConfig()})
	ctx, cancel := context.WithCancel(context.Background())
	runErr := make(chan error, 1)
	go func() { runErr <- observer.Run(ctx) }()

	w := &Watcher{t: t, Conn: conn, updated: make(chan struct{})}
	var collector sync.WaitGroup
	collector.Go(func() {
		for f := range observer.Frames() {
			w.record(f)
		}
	})

	t.Cleanup(func() {
		cancel()
		if err := <-runErr; err != nil {
			t.Errorf("the observer failed: %v", err)
		}
		collector.Wait()
		conn.Close()
	})
	return w
}

func (w *Watcher) record(f frame.Frame) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.latest = f
	for _, notice := range f.Notices {
		if notice.Seq > w.lastNoticeSeq {
			w.lastNoticeSeq = notice.Seq
			w.notices = append(w.notices, notice.Text)
		}
	}

	close(w.updated)
	w.updated = make(chan struct{})
}

// Frame returns the latest frame.
func (w *Watcher) Frame() frame.Frame {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.latest
}

// Notices returns all notices so far, one per line.
func (w *Watcher) Notices() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Join(w.notices, "\n")
}

// Await waits for a frame that meets a condition.
func (w *Watcher) Await(limit time.Duration, what string, holds func(f *frame.Frame) bool) {
	w.t.Helper()
	deadline := time.After(limit)
	for {
		w.mu.Lock()
		shown := w.latest
		updated := w.updated
		w.mu.Unlock()
		if holds(&shown) {
			return
		}

		select {
		case <-updated:
		case <-deadline:
			w.t.Fatalf("no frame within %v in which %s; the last: %s, %+v, notices:\n%s",
				limit, what, SummaryOfFrame(&shown), shown.Connection, w.Notices())
		}
	}
}

// Synced reports whether the observer is connected and has read everything.
func Synced(f *frame.Frame) bool { return f.Connection.Connected && f.Progress == nil }
