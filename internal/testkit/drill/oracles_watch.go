package drill

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
)

// This file checks that kstate watch and kstate observe keep running through a whole round
// (KeepsRunning), and that their model of the controller matches the real one (NoDivergence).

// A watcher is a kstate command that runs in the background until the test ends.
type watcher struct {
	name           string
	stdout, stderr lockedBuffer
	exited         chan struct{} // closed when the command returns
}

func (r *round) startWatchers() []*watcher {
	watch := r.startWatcher("watch")
	observe := r.startWatcher("observe", "--headless", "--state-change-log", "-")
	waitUntil(r.t, "watch follows the controller", func() bool {
		return watch.firstEvent("following") != "" || !watch.isRunning()
	})
	return []*watcher{watch, observe}
}

func (r *round) startWatcher(args ...string) *watcher {
	w := &watcher{name: args[0], exited: make(chan struct{})}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer close(w.exited)
		r.kstate(ctx, append(args, "--zookeeper", r.zkConnect), &w.stdout, &w.stderr)
	}()

	r.t.Cleanup(func() {
		cancel()
		<-w.exited
	})
	return w
}

func (r *round) checkWatchers(watchers []*watcher) {
	for _, w := range watchers {
		r.expect(KeepsRunning, w.isRunning(), "%s exited early: %s", w.name, &w.stderr)

		divergence := w.firstEvent("diverged")
		r.expect(NoDivergence, divergence == "", "%s", divergence)
		if divergence != "" {
			r.logf("output of %s:\n%s", w.name, &w.stdout)
		}
	}
}

func (w *watcher) isRunning() bool {
	select {
	case <-w.exited:
		return false
	default:
		return true
	}
}

// firstEvent returns the first line of output that is a JSON event of the given type, or "".
func (w *watcher) firstEvent(eventType string) string {
	for line := range strings.Lines(w.stdout.String()) {
		var event struct{ Type string }
		err := json.Unmarshal([]byte(line), &event)
		if err == nil && event.Type == eventType {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// A lockedBuffer collects output that can be read while it is being written.
type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
