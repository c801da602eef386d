package observe

// This file defines liveObserver, which runs an Observer against an in-process ZooKeeper server
// that holds testCluster. A test changes znodes on the server, then waits for the frame, notice or
// event that must follow:
//
//	live := startObserver(t)
//	live.delete(broker2Path)
//	live.waitForFrame("broker 2 is gone", func(f *frame.Frame) bool { return !f.View.IsLive(2) })

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// testStuckAfter is how long an Observer from startWithIdleController lets the controller's work
// wait before it raises an alert.
const testStuckAfter = time.Second

// A liveObserver is a running Observer together with its ZooKeeper server.
type liveObserver struct {
	t *testing.T

	store       *server.Store
	server      *server.Server
	requests    atomic.Int64 // received from clients, not counting pings
	networkDown atomic.Bool  // makes new connections fail

	conn      *zkwatch.Conn
	observer  *Observer
	runResult chan error  // receives the result of Observer.Run
	frame     frame.Frame // the last one that waitForFrame received
}

// startObserver starts a server and an Observer, and waits until all znodes have been read.
func startObserver(t *testing.T) *liveObserver {
	t.Helper()
	return startObserverWith(t, func(*Observer) {})
}

// startObserverWith is like startObserver. Before the Observer runs, it applies setup to the
// znodes and calls configure.
func startObserverWith(t *testing.T, configure func(*Observer), setup ...server.Op) *liveObserver {
	t.Helper()
	live := &liveObserver{t: t, runResult: make(chan error, 1)}
	live.startServer(setup)
	live.connect()

	live.observer = New(Options{Conn: live.conn, Source: "lab:1", Config: state.DefaultConfig()})
	configure(live.observer)

	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	go func() { live.runResult <- live.observer.Run(ctx) }()
	live.waitUntilLoaded()
	return live
}

// startWithIdleController starts an Observer with short timeouts and records its events. Broker 1
// is registered as the controller, but does nothing: the test makes the controller's writes.
func startWithIdleController(t *testing.T) (*liveObserver, *eventLog) {
	t.Helper()
	events := &eventLog{}
	live := startObserverWith(t, func(o *Observer) {
		o.out.onEvent = events.add
		o.checks.timeouts = state.Timeouts{StuckAfter: testStuckAfter}
		o.checks.period = 20 * time.Millisecond
	})

	// This znode must exist before the controller does, or the controller would have no watch on it.
	live.create("/isr_change_notification", "")
	session, _ := live.store.CreateSession(time.Hour)
	live.mustApply(session, server.Create("/controller", []byte(controllerIsBroker1), server.Ephemeral))

	live.waitForFrame("the controller is active", func(f *frame.Frame) bool { return f.Controller.Status == "active" })
	return live, events
}

func (l *liveObserver) startServer(setup []server.Op) {
	l.t.Helper()
	l.store = server.NewStore(server.Options{Intercept: l.countRequest})

	var znodes []server.Znode
	for path, data := range testCluster {
		znodes = append(znodes, server.Znode{Path: path, Data: []byte(data)})
	}
	if err := l.store.Load(znodes); err != nil {
		l.t.Fatal(err)
	}

	session, _ := l.store.CreateSession(time.Hour)
	for _, op := range setup {
		l.mustApply(session, op)
	}

	l.server = server.NewServer(l.store, server.ServerOptions{TickTime: 100 * time.Millisecond})
	l.t.Cleanup(func() { l.server.Close() })
}

// countRequest lets every request through, and counts those that came over a connection.
func (l *liveObserver) countRequest(r server.Request) server.Verdict {
	if r.Peer != "" {
		l.requests.Add(1)
	}
	return server.Verdict{}
}

// connect opens the Observer's connection, which is an in-memory pipe.
func (l *liveObserver) connect() {
	l.t.Helper()
	dial := func(context.Context, string, string) (net.Conn, error) {
		if l.networkDown.Load() {
			return nil, errors.New("the network is down")
		}
		return l.server.Dial("observer")
	}

	conn, err := zkwatch.Dial(context.Background(), zkwatch.Options{
		Servers:        "lab:1",
		SessionTimeout: 2 * time.Second,
		Gate:           zkwatch.ReadOnly(),
		ClusterID:      "A",
		Dialer:         dial,
	})
	if err != nil {
		l.t.Fatal(err)
	}
	l.t.Cleanup(conn.Close)
	l.conn = conn
}

// cutNetwork drops the connection until restoreNetwork, and waits for the Observer to notice.
func (l *liveObserver) cutNetwork() {
	l.t.Helper()
	l.networkDown.Store(true)
	l.server.Cut(l.conn.State().SessionID)
	l.waitForFrame("the connection is lost", func(f *frame.Frame) bool { return !f.Connection.Connected })
}

func (l *liveObserver) restoreNetwork() { l.networkDown.Store(false) }

// noSession is the session ID for writes that create no ephemeral znode.
const noSession = 0

func (l *liveObserver) mustApply(session int64, op server.Op) {
	l.t.Helper()
	result, _ := l.store.Apply(session, op)
	if result.Code != server.OK {
		l.t.Fatalf("%s %s: %s", op.Kind, op.Path, result.Code)
	}
}

func (l *liveObserver) create(path, data string) {
	l.t.Helper()
	l.mustApply(noSession, server.Create(path, []byte(data), server.Persistent))
}

func (l *liveObserver) set(path, data string) {
	l.t.Helper()
	l.mustApply(noSession, server.Set(path, []byte(data), server.AnyVersion))
}

func (l *liveObserver) delete(path string) {
	l.t.Helper()
	l.mustApply(noSession, server.Delete(path, server.AnyVersion))
}

// createFirstPartition creates the state znode of partition 0 of topic, and its parents below the
// topic's znode.
func (l *liveObserver) createFirstPartition(topic, partitionState string) {
	l.t.Helper()
	tp := model.TP(topic, 0)
	l.create(znode.TopicPartitionsPath(topic), "")
	l.create(znode.TopicPartitionPath(tp), "")
	l.create(znode.TopicPartitionStatePath(tp), partitionState)
}

// waitForFrame receives frames until one matches, and leaves that one in l.frame.
func (l *liveObserver) waitForFrame(what string, matches func(*frame.Frame) bool) {
	l.t.Helper()
	deadline := time.After(testTimeout)
	for {
		select {
		case f, open := <-l.observer.Frames():
			if !open {
				l.t.Fatalf("the frames ended before one in which %s", what)
			}
			l.frame = f
			if matches(&f) {
				return
			}
		case <-deadline:
			l.t.Fatalf("no frame in which %s; the last one has connection %+v and notices %+v",
				what, l.frame.Connection, l.frame.Notices)
		}
	}
}

// waitForNextFrame receives one frame into l.frame. It fails the test if the deadline has passed,
// which ends a caller's loop even if frames keep coming.
func (l *liveObserver) waitForNextFrame(deadline time.Time) {
	l.t.Helper()
	if time.Now().After(deadline) {
		l.t.Fatalf("timed out; the last frame has brokers %+v and notices %+v", l.frame.Brokers, l.frame.Notices)
	}
	l.waitForFrame("anything has changed", func(*frame.Frame) bool { return true })
}

func (l *liveObserver) waitUntilLoaded() {
	l.t.Helper()
	l.waitForFrame("all znodes have been read", func(f *frame.Frame) bool { return f.Progress == nil })
}

// waitForNotice waits for a frame with a notice that contains all the phrases.
func (l *liveObserver) waitForNotice(phrases ...string) {
	l.t.Helper()
	l.waitForFrame("a notice says "+strings.Join(phrases, " and "), func(f *frame.Frame) bool {
		return hasNotice(f.Notices, phrases...)
	})
}

// checkNotice checks that l.frame has a notice that contains all the phrases.
func (l *liveObserver) checkNotice(phrases ...string) {
	l.t.Helper()
	if !hasNotice(l.frame.Notices, phrases...) {
		l.t.Errorf("got notices %+v, want one that contains %q", l.frame.Notices, phrases)
	}
}

// hasNotice reports whether one of the notices contains all the phrases.
func hasNotice(notices []frame.Notice, phrases ...string) bool {
	return slices.ContainsFunc(notices, func(n frame.Notice) bool { return containsAll(n.Text, phrases) })
}

func containsAll(text string, phrases []string) bool {
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			return false
		}
	}
	return true
}

// An eventLog collects the events that a running Observer reports.
type eventLog struct {
	mu     sync.Mutex
	events []Event
}

func (l *eventLog) add(e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.events = append(l.events, e)
}

// waitFor returns the first event that matches, waiting for it if necessary.
func (l *eventLog) waitFor(t *testing.T, what string, matches func(Event) bool) Event {
	t.Helper()
	var found Event
	wait.For(t, "the event for "+what, func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		i := slices.IndexFunc(l.events, matches)
		if i < 0 {
			return false
		}
		found = l.events[i]
		return true
	})
	return found
}
