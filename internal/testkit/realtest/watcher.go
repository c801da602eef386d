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
	"kstate/model"
	"kstate/zkwatch"
)

// Watcher is an observer whose frames a test can check.
type Watcher struct {
	t    testing.TB
	Conn *zkwatch.Conn
	o    *observe.Observer

	mu      sync.Mutex
	latest  model.Frame
	notices []string // from all frames so far
	seen    uint64
	next    chan struct{} // closed when the next frame comes
}

// Watch observes a cluster until the test ends.
func Watch(t testing.TB, servers string, sessionTimeout time.Duration) *Watcher {
	t.Helper()
	return WatchAs(t, servers, sessionTimeout, "")
}

// WatchAs does the same with a digest user and password.
func WatchAs(t testing.TB, servers string, sessionTimeout time.Duration, digest string) *Watcher {
	t.Helper()
	conn, err := zkwatch.Dial(context.Background(), zkwatch.Options{Servers: servers, SessionTimeout: sessionTimeout, Digest: digest, Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	w := &Watcher{t: t, Conn: conn, next: make(chan struct{}),
		o: observe.New(observe.Options{Conn: conn, Source: servers, Config: state.DefaultConfig()})}
	ctx, cancel := context.WithCancel(context.Background())
	failed := make(chan error, 1)
	go func() { failed <- w.o.Run(ctx) }()
	taken := make(chan struct{})
	go func() {
		defer close(taken)
		for f := range w.o.Frames() {
			w.take(f)
		}
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-failed; err != nil {
			t.Errorf("the observer ended: %v", err)
		}
		<-taken
		conn.Close()
	})
	return w
}

func (w *Watcher) take(f model.Frame) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.latest = f
	for _, n := range f.Notices {
		if n.Seq > w.seen {
			w.seen = n.Seq
			w.notices = append(w.notices, n.Text)
		}
	}
	close(w.next)
	w.next = make(chan struct{})
}

func (w *Watcher) Frame() model.Frame {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.latest
}

func (w *Watcher) Said() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Join(w.notices, "\n")
}

// Await waits for a frame that meets a condition.
func (w *Watcher) Await(limit time.Duration, what string, holds func(f *model.Frame) bool) {
	w.t.Helper()
	deadline := time.After(limit)
	for {
		w.mu.Lock()
		f, next := w.latest, w.next
		w.mu.Unlock()
		if holds(&f) {
			return
		}
		select {
		case <-next:
		case <-deadline:
			w.t.Fatalf("no frame within %v in which %s; the last: %s, %+v, notices:\n%s", limit, what, PictureOf(&f), f.Connection, w.Said())
		}
	}
}

// Synced reports that everything has been read and the connection works.
func Synced(f *model.Frame) bool { return f.Connection.Connected && f.Progress == nil }
