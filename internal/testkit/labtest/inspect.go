package labtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// These helpers inspect what has happened in a Lab (see labtest.go): in the brokers, in the controller's
// history and in ZooKeeper.

// Received returns how many requests of one kind the brokers have received so far.
func (l *Lab) Received(key kmsg.Key) (count int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.events {
		if e.Kind == broker.Received && e.Request.Key() == key.Int16() {
			count++
		}
	}
	return count
}

// EventCount returns how many events the brokers have reported so far.
func (l *Lab) EventCount() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.events)
}

// LeaderAndISRRecipients returns the brokers that have received a LeaderAndIsr request for tp with the given leader
// epoch, other than as a new replica. It ignores the first skipEvents events (see EventCount).
func (l *Lab) LeaderAndISRRecipients(skipEvents int, tp model.TopicPartition, epoch int32) []int32 {
	l.mu.Lock()
	defer l.mu.Unlock()

	var brokers []int32
	for _, event := range l.events[skipEvents:] {
		request, ok := event.Request.(*kmsg.LeaderAndISRRequest)
		if !ok || event.Kind != broker.Received {
			continue
		}
		for _, topic := range request.TopicStates {
			for _, p := range topic.PartitionStates {
				if model.TP(topic.Topic, p.Partition) == tp && p.LeaderEpoch == epoch && !p.IsNew {
					brokers = append(brokers, event.Broker)
				}
			}
		}
	}
	slices.Sort(brokers)
	return slices.Compact(brokers)
}

// Tail returns the last n records of the history, the notices and the next step as text.
func Tail(f *frame.Frame, n int) string {
	var b strings.Builder
	for i := max(0, f.History.N-n); i < f.History.N; i++ {
		b.WriteString(RecordText(f.History.At(i)) + "\n")
	}
	for _, notice := range f.Notices {
		fmt.Fprintf(&b, "notice %d: %s\n", notice.Seq, notice.Text)
	}
	fmt.Fprintf(&b, "%s %s, position %d, at %v, %d queued",
		f.Run, f.Pause.Reason, f.Position, f.PendingStep, f.QueueLen)
	return b.String()
}

// RecordText returns a history record as one line. "»" marks an input, and "·" a step.
func RecordText(r *history.Record) string {
	if r.Input != nil {
		return "» " + r.Input.String()
	}
	return "· " + r.Step.String()
}

// Steps returns the steps of one type that come after position from in the history.
func Steps[S model.Step](f *frame.Frame, from uint64) []S {
	var steps []S
	for i := range f.History.N {
		record := f.History.At(i)
		if step, ok := record.Step.(S); ok && record.Position > from {
			steps = append(steps, step)
		}
	}
	return steps
}

// LastPosition returns the position of the newest record in the history, or 0.
func LastPosition(f *frame.Frame) uint64 {
	if f.History.N == 0 {
		return 0
	}
	return f.History.At(f.History.N - 1).Position
}

// State reads the state znode of a partition.
func (l *Lab) State(tp model.TopicPartition) model.LeaderIsrAndControllerEpoch {
	l.T.Helper()
	path := znode.TopicPartitionStatePath(tp)
	data, stat, code := l.Cluster().Store().Get(path)
	if code != server.OK {
		l.T.Fatalf("get %s: %s", path, code)
	}

	leadership, ok, err := znode.DecodePartitionState(path, data)
	if err != nil || !ok {
		l.T.Fatalf("decode %s: %q: %v", path, data, err)
	}
	leadership.PartitionEpoch = stat.Version
	return leadership
}

// Deletions records which znodes are deleted, in order.
type Deletions struct {
	mu    sync.Mutex
	paths []string
}

// Notify receives the events. It implements server.Watcher.
func (d *Deletions) Notify(e server.Event) {
	if e.Type == model.NodeDeleted {
		d.mu.Lock()
		d.paths = append(d.paths, e.Path)
		d.mu.Unlock()
	}
}

// List returns the paths deleted so far.
func (d *Deletions) List() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.paths)
}

// WatchDeletions records what is deleted at or below the given paths.
func (l *Lab) WatchDeletions(paths ...string) *Deletions {
	l.T.Helper()
	deletions := &Deletions{}
	for _, path := range paths {
		if code := l.Cluster().Store().Watch(deletions, path); code != server.OK {
			l.T.Fatalf("watch %s: %s", path, code)
		}
	}
	return deletions
}
