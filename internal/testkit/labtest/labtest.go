package labtest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Timeout is how long a test waits for something that must happen.
const Timeout = wait.Timeout

// Lab is a lab with its controller. A test uses it like a dashboard: it sends commands
// and gets frames.
type Lab struct {
	*app.Lab
	T testing.TB
	// Press gives a command as the screen does. It is nil unless the lab was started by StartWithScreen.
	Press func(model.Command)

	mu     sync.Mutex
	latest model.Frame
	events []broker.Event
	next   chan struct{} // closed when the next frame or event arrives
}

// Start starts a lab, which ends with the test. Its controller does not move leadership
// back to preferred replicas by itself.
func Start(t testing.TB, cluster lab.Options, change ...func(*app.LabOptions)) *Lab {
	t.Helper()
	return start(t, false, cluster, change)
}

// StartWithScreen is Start with the frames of a screen: they have findings, and the answers to Press.
func StartWithScreen(t testing.TB, cluster lab.Options, change ...func(*app.LabOptions)) *Lab {
	t.Helper()
	return start(t, true, cluster, change)
}

func start(t testing.TB, screen bool, cluster lab.Options, change []func(*app.LabOptions)) *Lab {
	t.Helper()
	d := &Lab{T: t, next: make(chan struct{})}
	cluster.OnBrokerEvent = d.noteEvent
	opt := app.LabOptions{Cluster: cluster, KeepLeaders: true}
	for _, f := range change {
		f(&opt)
	}
	var err error
	if d.Lab, err = app.StartLab(context.Background(), opt); err != nil {
		t.Fatal(err)
	}
	shown := d.Session().Frames()
	if screen {
		s := d.Screen(t.Context())
		shown, d.Press = s.Frames, s.Do
	}
	ended := make(chan struct{})
	var frames sync.WaitGroup
	frames.Go(func() {
		for {
			select {
			case f, open := <-shown:
				if !open {
					return
				}
				d.take(f)
			case <-ended:
				return
			}
		}
	})
	t.Cleanup(func() {
		if t.Failed() {
			f := d.Frame()
			t.Logf("at the end:\n%s", Tail(&f, 60))
		}
		close(ended)
		frames.Wait()
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	})
	return d
}

func (d *Lab) take(f model.Frame) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.latest = f
	close(d.next)
	d.next = make(chan struct{})
}

func (d *Lab) noteEvent(e broker.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.events = append(d.events, e)
	close(d.next)
	d.next = make(chan struct{})
}

// Frame returns the newest frame.
func (d *Lab) Frame() model.Frame {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.latest
}

// Received returns how many requests of one kind the brokers have received so far.
func (d *Lab) Received(key kmsg.Key) (count int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range d.events {
		if e.Kind == broker.Received && e.Request.Key() == key.Int16() {
			count++
		}
	}
	return count
}

// EventCount returns how many events the brokers have reported so far.
func (d *Lab) EventCount() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.events)
}

// ToldOf returns the brokers that have received a LeaderAndIsr request with this
// partition and leader epoch. It ignores the first from events.
func (d *Lab) ToldOf(from int, tp model.TopicPartition, epoch int32) []int32 {
	d.mu.Lock()
	defer d.mu.Unlock()
	var ids []int32
	for _, e := range d.events[from:] {
		r, ok := e.Request.(*kmsg.LeaderAndISRRequest)
		if !ok || e.Kind != broker.Received {
			continue
		}
		for _, t := range r.TopicStates {
			for _, p := range t.PartitionStates {
				if t.Topic == tp.Topic && p.Partition == tp.Partition && p.LeaderEpoch == epoch && !p.IsNew {
					ids = append(ids, e.Broker)
				}
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Tail returns the last n records of the history, the notices and the next step as text.
func Tail(f *model.Frame, n int) string {
	var b strings.Builder
	for i := max(0, f.History.N-n); i < f.History.N; i++ {
		b.WriteString(RecordText(f.History.At(i)) + "\n")
	}
	for _, n := range f.Notices {
		fmt.Fprintf(&b, "notice %d: %s\n", n.Seq, n.Text)
	}
	fmt.Fprintf(&b, "%s %s, position %d, at %v, %d queued", f.Run, f.StopReason, f.Position, f.At, f.QueueLen)
	return b.String()
}

// RecordText returns a record as one line.
func RecordText(r *model.Record) string {
	if r.Input != nil {
		return "» " + r.Input.String()
	}
	return "· " + r.Step.String()
}

// Await waits until the condition is true for a frame, and returns that frame.
func (d *Lab) Await(what string, holds func(f *model.Frame) bool) model.Frame {
	d.T.Helper()
	deadline := time.After(Timeout)
	for {
		d.mu.Lock()
		f, next := d.latest, d.next
		d.mu.Unlock()
		if f.Position > 0 && holds(&f) {
			return f
		}
		select {
		case <-next:
		case <-deadline:
			d.T.Fatalf("within %v no frame in which %s", Timeout, what)
		}
	}
}

// Do sends a command and returns the notice that answers it. If the notice is an error,
// the test fails.
func (d *Lab) Do(c model.Command) string {
	d.T.Helper()
	n := d.Ask(c)
	if n.Level > model.Info {
		d.T.Fatalf("%T: %s", c, n.Text)
	}
	return n.Text
}

// Ask sends a command and returns the notice that answers it.
func (d *Lab) Ask(c model.Command) model.Notice {
	d.T.Helper()
	f := d.Frame()
	before := lastNotice(&f)
	d.Session().Do(c)
	f = d.Await(fmt.Sprintf("%T is answered", c), func(f *model.Frame) bool { return lastNotice(f) > before })
	return f.Notices[slices.IndexFunc(f.Notices, func(n model.Notice) bool { return n.Seq > before })] // those of a scenario's setup leave a gap
}

func lastNotice(f *model.Frame) uint64 {
	if len(f.Notices) == 0 {
		return 0
	}
	return f.Notices[len(f.Notices)-1].Seq
}

// Idle reports whether the controller has nothing to do.
func Idle(f *model.Frame) bool { return f.At == nil && f.QueueLen == 0 && f.Run != model.Waiting }

// Settled waits until the controller has handled all that happened before the call, is active and idle, and
// all its requests are answered.
func (d *Lab) Settled() model.Frame {
	d.T.Helper()
	var position uint64
	wait.For(d.T, "the controller has settled", func() bool {
		f, err := d.Flush(d.T.Context())
		// The controller's own writes cause notifications. They have arrived if it took no step since the last flush.
		rested := f.Position == position
		position = f.Position
		return err == nil && rested && isSettled(&f)
	})
	return d.Await("that is shown", func(f *model.Frame) bool { return f.Position >= position && isSettled(f) })
}

func isSettled(f *model.Frame) bool {
	unanswered := slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 })
	return Idle(f) && f.Controller.Self && !unanswered
}

// Online waits until this many partitions and replicas are online.
func (d *Lab) Online(partitions, replicas int) model.Frame {
	d.T.Helper()
	return d.Await(fmt.Sprintf("%d partitions and %d replicas are online", partitions, replicas), func(f *model.Frame) bool {
		return Idle(f) && f.View.PartitionCounts[model.OnlinePartition] == partitions && f.View.ReplicaCounts[model.OnlineReplica] == replicas
	})
}

// Up waits until all default topics are online.
func (d *Lab) Up() model.Frame {
	d.T.Helper()
	d.Online(6, 15)
	return d.Settled()
}

// Cut kills a broker and ends its session at once.
func (d *Lab) Cut(id int32) model.Frame {
	d.T.Helper()
	session := d.Cluster().Cluster().Broker(id).SessionID()
	d.Do(model.KillBroker{Broker: id})
	d.Cluster().Store().Expire(session)
	return d.Await(fmt.Sprintf("broker %d is gone", id), func(f *model.Frame) bool {
		return f.View.Broker(id) == nil && Idle(f)
	})
}

// Back starts a broker and waits until the controller has noticed it.
func (d *Lab) Back(id int32) model.Frame {
	d.T.Helper()
	d.Do(model.StartBroker{Broker: id})
	d.Await(fmt.Sprintf("broker %d is back", id), func(f *model.Frame) bool { return f.View.Broker(id) != nil && Idle(f) })
	return d.Settled()
}

// Step takes a step of the given size, and waits until the controller is paused again or
// has nothing to do.
func (d *Lab) Step(g model.Grain) model.Frame {
	d.T.Helper()
	f := d.Frame()
	at := f.Position
	d.Session().Do(model.StepBy{Grain: g, Position: at})
	return d.Await("the step is taken", func(f *model.Frame) bool { return f.Run == model.Paused && f.Position > at })
}

// Held waits until the controller is paused at a step.
func (d *Lab) Held() model.Frame {
	d.T.Helper()
	return d.Await("a step is at hand", func(f *model.Frame) bool { return f.Run == model.Paused && f.At != nil })
}

// Pause pauses the controller.
func (d *Lab) Pause() {
	d.T.Helper()
	d.Session().Do(model.Pause{})
	d.Await("it is paused", func(f *model.Frame) bool { return f.Run == model.Paused })
}

// Continue lets the controller run again.
func (d *Lab) Continue() {
	d.T.Helper()
	d.Session().Do(model.Continue{})
	d.Await("it runs", func(f *model.Frame) bool { return f.Run != model.Paused })
}

// Steps returns the steps of one type that come after position from in the history.
func Steps[S model.Step](f *model.Frame, from uint64) []S {
	var out []S
	for i := range f.History.N {
		if r := f.History.At(i); r.Position > from {
			if s, ok := r.Step.(S); ok {
				out = append(out, s)
			}
		}
	}
	return out
}

// Records returns the position of the newest record.
func Records(f *model.Frame) uint64 {
	if f.History.N == 0 {
		return 0
	}
	return f.History.At(f.History.N - 1).Position
}

// State reads the state znode of a partition.
func (d *Lab) State(tp model.TopicPartition) model.LeaderIsrAndControllerEpoch {
	d.T.Helper()
	path := model.TopicPartitionStatePath(tp)
	data, st, code := d.Cluster().Store().Get(path)
	if code != server.OK {
		d.T.Fatalf("get %s: %s", path, code)
	}
	l, ok, err := model.DecodePartitionState(path, data)
	if err != nil || !ok {
		d.T.Fatalf("%s: %q: %v", path, data, err)
	}
	l.PartitionEpoch = st.Version
	return l
}

// Deletions records which znodes are deleted, in order.
type Deletions struct {
	mu    sync.Mutex
	paths []string
}

// Notify receives the events. It implements server.Watcher.
func (n *Deletions) Notify(e server.Event) {
	if e.Type == model.NodeDeleted {
		n.mu.Lock()
		n.paths = append(n.paths, e.Path)
		n.mu.Unlock()
	}
}

// List returns the paths deleted so far.
func (n *Deletions) List() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.paths)
}

// WatchDeletions records what is deleted at or below the given paths.
func (d *Lab) WatchDeletions(paths ...string) *Deletions {
	d.T.Helper()
	n := &Deletions{}
	for _, p := range paths {
		if code := d.Cluster().Store().Watch(n, p); code != server.OK {
			d.T.Fatalf("watch %s: %s", p, code)
		}
	}
	return n
}
