package drill

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
)

// watcher is a command that runs for as long as the round.
type watcher struct {
	name     string
	out, err sharedText
	ended    chan struct{}
}

type sharedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *sharedText) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *sharedText) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

func (w *watcher) runs() bool {
	select {
	case <-w.ended:
		return false
	default:
		return true
	}
}

// firstEvent is the first line that it has printed with this type of event, or "".
func (w *watcher) firstEvent(kind string) string {
	for line := range strings.Lines(w.out.String()) {
		var event struct{ Type string }
		if json.Unmarshal([]byte(line), &event) == nil && event.Type == kind {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

func (r *round) startWatchers() []*watcher {
	watch := r.startWatcher("watch")
	observe := r.startWatcher("observe", "--headless", "--state-change-log", "-")
	waitUntil(r.t, "watch follows the controller", func() bool { return watch.firstEvent("following") != "" || !watch.runs() })
	return []*watcher{watch, observe}
}

func (r *round) startWatcher(args ...string) *watcher {
	w := &watcher{name: args[0], ended: make(chan struct{})}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer close(w.ended)
		r.kstate(ctx, append(args, "--zookeeper", r.zkConnect), &w.out, &w.err)
	}()
	r.t.Cleanup(func() {
		cancel()
		<-w.ended
	})
	return w
}

func (r *round) checkWatchers(all []*watcher) {
	for _, w := range all {
		r.expect(KeepsRunning, w.runs(), "%s has ended: %s", w.name, &w.err)
		if diverged := w.firstEvent("diverged"); !r.expect(NoDivergence, diverged == "", "%s", diverged) {
			r.logf("%s has printed:\n%s", w.name, &w.out)
		}
	}
}
