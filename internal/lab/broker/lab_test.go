package broker

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file defines testLab, which runs simulated brokers and a ZooKeeper server on loopback
// sockets. There is no real controller: the test sends the controller's requests itself, and
// responds to the brokers' requests through a fakeController. For example:
//
//	lab := startLab(t, labOptions{})                // start brokers 1 to 3
//	lab.sendMetadata(toBrokers(1, 2, 3))            // tell them where the controller is
//	lab.sendLeaderAndISR(state, toBrokers(1, 2, 3)) // give them a partition
//
// The methods that send requests are in lab_requests_test.go.

// labClusterID is the cluster ID that the first broker writes to ZooKeeper.
const labClusterID = "a3N0YXRlLWxhYi1jbHVzdA"

type testLab struct {
	t          *testing.T
	ctx        context.Context
	store      *server.Store // ZooKeeper's data
	cluster    *Cluster
	controller *fakeController

	mu       sync.Mutex
	observed []Event
}

type labOptions struct {
	brokers    []int32  // default: 1, 2, 3
	settings   Settings // for each broker
	clock      Clock    // default: the real clock
	chroot     string
	intercept  func(server.Request) server.Verdict // injects faults into ZooKeeper
	noObserver bool                                // don't record events, which would keep every request in memory
}

// startLab starts ZooKeeper and the brokers. When the test ends, it stops them and checks that no
// goroutine has leaked.
func startLab(t *testing.T, opts labOptions) *testLab {
	t.Helper()
	goroutinesBefore := countGoroutines()
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	t.Cleanup(cancel)
	lab := &testLab{t: t, ctx: ctx, store: server.NewStore(server.Options{Intercept: opts.intercept})}

	zooKeeper := server.NewServer(lab.store, server.ServerOptions{})
	addr, err := zooKeeper.Listen("127.0.0.1:0")
	must(t, err)

	cfg := Config{ZooKeeper: []string{addr.String()}, Chroot: opts.chroot, Clock: opts.clock}
	if !opts.noObserver {
		cfg.Observe = lab.observe
	}
	lab.cluster = New(cfg)
	lab.controller = startFakeController(t)
	t.Cleanup(func() {
		lab.controller.close()
		lab.cluster.Close()
		zooKeeper.Close()
		checkNoLeakedGoroutines(t, goroutinesBefore)
	})

	if opts.brokers == nil {
		opts.brokers = []int32{1, 2, 3}
	}
	for _, id := range opts.brokers {
		_, err := lab.cluster.Add(id, opts.settings)
		must(t, err)
	}
	must(t, lab.cluster.Start(ctx))
	return lab
}

func (l *testLab) broker(id int32) *Broker { return l.cluster.Broker(id) }

// replica returns the state of a broker's replica of tp, or the zero value if it has none.
func (l *testLab) replica(id int32, tp model.TopicPartition) Hosted {
	replica, _ := l.broker(id).Snapshot().Find(tp)
	return replica
}

// snapshots returns a snapshot of each broker, sorted by ID.
func (c *Cluster) snapshots() []Snapshot {
	var snapshots []Snapshot
	for _, id := range c.IDs() {
		snapshots = append(snapshots, c.Broker(id).Snapshot())
	}
	return snapshots
}

func (l *testLab) waitFor(what string, cond func() bool) {
	l.t.Helper()
	if !wait.Within(wait.Timeout, cond) {
		l.t.Fatalf("timed out waiting for %s\n%+v", what, l.cluster.snapshots())
	}
}

// Events.

func (l *testLab) observe(event Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.observed = append(l.observed, event)
}

// events returns a broker's events of one kind so far.
func (l *testLab) events(id int32, kind Kind) []Event {
	l.mu.Lock()
	defer l.mu.Unlock()
	var events []Event
	for _, event := range l.observed {
		if event.Broker == id && event.Kind == kind {
			events = append(events, event)
		}
	}
	return events
}

// countRequests counts those of a broker's events of one kind whose request has the given API key.
func (l *testLab) countRequests(id int32, kind Kind, key int16) int {
	count := 0
	for _, event := range l.events(id, kind) {
		if event.Request != nil && event.Request.Key() == key {
			count++
		}
	}
	return count
}

// waitForEvent waits until a broker has exactly one event of the given kind, and returns it.
func (l *testLab) waitForEvent(id int32, kind Kind) Event {
	l.t.Helper()
	l.waitFor(fmt.Sprintf("one %s event of broker %d", kind, id), func() bool { return len(l.events(id, kind)) == 1 })
	return l.events(id, kind)[0]
}

// ZooKeeper.

// znode returns the data and stat of a znode that must exist.
func (l *testLab) znode(path string) (string, server.Stat) {
	l.t.Helper()
	data, stat, code := l.store.Get(path)
	if code != server.OK {
		l.t.Fatalf("get %s: %v", path, code)
	}
	return string(data), stat
}

func (l *testLab) createZnode(path, data string) {
	l.t.Helper()
	result, _ := l.store.Apply(noSession, server.Create(path, []byte(data), server.Persistent))
	if result.Code != server.OK {
		l.t.Fatalf("create %s: %v", path, result.Code)
	}
}

func (l *testLab) children(path string) []string {
	names, _, _ := l.store.Children(path)
	return names
}

func (l *testLab) isRegistered(id int32) bool {
	_, _, code := l.store.Get(znode.BrokerIDPath(id))
	return code == server.OK
}
