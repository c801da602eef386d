package ui

import (
	"context"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/app"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/timeline"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A deletionRig shows one cluster on two dashboards. The lab's dashboard belongs to the controller, so
// it knows the truth. The observer's is only connected to ZooKeeper, and has to infer what the
// controller does. Tests change the cluster, let time pass, and compare the two:
//
//	r := newDeletionRig(t)
//	r.withLock(func() { r.cluster.killBroker(3).changes.DeleteTopic("orders") })
//	r.advance(observerSettleTime)
//	checkContains(t, "the observer", r.observer.text(), "broker 3")
//
// It must run in a synctest bubble, because an observer takes up to half a minute to settle.
type deletionRig struct {
	t           *testing.T
	lab         *manualScreen
	observer    *manualScreen
	session     *debugger.Session // the lab's
	journalPath string            // the observer's

	mu         sync.Mutex // guards the fields below
	cluster    *simCluster
	silent     map[int32]*backlog   // brokers that are registered, but don't respond
	rejectNext func(*model.Op) bool // if not nil, ZooKeeper rejects the next write that matches
}

// A backlog has the requests to which a silent broker has not responded.
type backlog struct {
	requests []model.ControlRequest
	since    int64 // when the first one arrived, in Unix milliseconds
}

// observerSettleTime is long enough for an observer to wait for an expected write, give up on it, and start over.
const observerSettleTime = 40 * time.Second

// The rig has brokers 1 to 5. The last one is the controller, and holds no replicas.
const rigControllerID = 5

// rigTopics has the replicas of each partition, by topic.
var rigTopics = map[string][][]int32{
	"orders": {{1, 2, 3}, {2, 3, 1}},
	"clicks": {{2, 4}},
}

func newDeletionRig(t *testing.T) *deletionRig {
	r := &deletionRig{
		t:        t,
		lab:      &manualScreen{screen: newScreen(nil, 140, 40)},
		observer: &manualScreen{screen: newScreen(nil, 140, 40)},
		silent:   map[int32]*backlog{},
	}

	// This simCluster has no controller of its own, because the lab's session runs one.
	store := server.NewStore(server.Options{FirstZxid: 1})
	r.cluster = &simCluster{World: world.New(world.Options{Store: store, Respond: r.respond, May: r.allowWrite})}
	r.cluster.initZooKeeper()
	r.cluster.startBrokers(rigControllerID)
	for _, name := range slices.Sorted(maps.Keys(rigTopics)) {
		r.cluster.createTopic(name, rigTopics[name]...)
	}

	r.startLab()
	time.Sleep(time.Second)
	r.startObserver(store)
	r.advance(time.Minute)
	return r
}

// startLab starts the controller, and connects r.lab to it.
func (r *deletionRig) startLab() {
	controllerConfig := engine.DefaultConfig(rigControllerID)
	controllerConfig.AutoRebalance = false
	brokerConfig := state.DefaultConfig().With(configWithMinISR(1))
	breakpoints := &debugger.Breakpoints{}
	r.session = debugger.NewSession(debugger.Options{
		Engine:       engine.New(controllerConfig),
		Env:          r,
		Mode:         frame.LabMode,
		Breakpoints:  breakpoints,
		HistoryBytes: rigHistoryBytes,
		Znodes:       func() history.Znodes { return new(r.cluster.Store.Znodes()) },
	})

	commands := make(chan command.Submission, 1024)
	r.lab.onSubmit = func(s command.Submission) { commands <- s }
	go r.session.Run(r.t.Context())
	go timeline.Run(r.t.Context(), timeline.Options{
		Frames:      r.session.Frames(),
		Submit:      r.session.Submit,
		Commands:    commands,
		Breakpoints: breakpoints,
		Show:        r.lab.receive,
		Snapshot: func() analysis.Snapshot {
			snapshot := state.Snapshot{Znodes: r.cluster.Store.Znodes(), Config: brokerConfig}
			return analysis.Snapshot{Snapshot: snapshot, Controller: controllerConfig}
		},
	})
}

// startObserver starts an observer of store over an in-memory connection, and connects r.observer to it.
func (r *deletionRig) startObserver(store *server.Store) {
	r.journalPath = filepath.Join(r.t.TempDir(), "journal")
	zk := server.NewServer(store, server.ServerOptions{})
	dial := func(context.Context, string, string) (net.Conn, error) { return zk.Dial("observer") }
	conn, err := zkwatch.Dial(r.t.Context(), zkwatch.Options{Servers: "127.0.0.1:2181", Dialer: dial})
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() {
		conn.Close()
		zk.Close()
		time.Sleep(time.Minute) // the client's goroutines end on timers
	})

	options := app.ObserveOptions{
		Conn:   conn,
		Source: "lab",
		Given:  configWithMinISR(1),
		Time:   app.TimeOptions{HistoryBytes: rigHistoryBytes},
	}
	options.Journal.Path = r.journalPath
	started := make(chan app.Screen)
	go app.Observe(r.t.Context(), options, func(backend app.Screen) error {
		started <- backend
		for f := range backend.Frames {
			r.observer.receive(f)
		}
		return nil
	})
	backend := <-started
	r.observer.onSubmit = backend.Submit
}

// advance moves the clock, and then updates both dashboards.
func (r *deletionRig) advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	r.lab.showNewestFrame()
	r.observer.showNewestFrame()
}

// withLock runs f under r.mu, and then passes the cluster's pending inputs, such as fired watches, to
// the controller.
func (r *deletionRig) withLock(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cluster.Now = time.Now().UnixMilli() - 1 // a step adds one millisecond
	f()
	for in, ok := r.cluster.Next(); ok; in, ok = r.cluster.Next() {
		r.session.Input(in.Of)
	}
}

// exists reports whether ZooKeeper has a znode at path.
func (r *deletionRig) exists(path string) bool {
	_, code := r.cluster.Store.Exists(path)
	return code == server.OK
}

func (r *deletionRig) isMarkedForDeletion(topic string) bool {
	return r.exists(znode.DeleteTopicPath(topic))
}

// respond returns a broker's response to a request. A silent broker adds the request to its backlog instead.
func (r *deletionRig) respond(broker int32, request model.ControlRequest) (model.ControlResponse, bool) {
	pending := r.silent[broker]
	if pending == nil {
		return worldtest.Obey(broker, request)
	}
	if pending.requests == nil {
		pending.since = time.Now().UnixMilli()
	}
	pending.requests = append(pending.requests, request)
	return model.ControlResponse{}, false
}

// allowWrite applies r.rejectNext to a write by the controller.
func (r *deletionRig) allowWrite(op *model.Op) bool {
	if r.rejectNext == nil || !r.rejectNext(op) {
		return true
	}
	r.rejectNext = nil
	return false
}

// Perform executes a step of the controller. With the methods after it, it implements debugger.Environment.
func (r *deletionRig) Perform(step model.Step) (result model.Result) {
	r.withLock(func() {
		// Opening or closing a channel to a broker discards the requests that were pending on it.
		if link, ok := step.(*model.Link); ok && r.silent[link.Broker.ID] != nil {
			r.silent[link.Broker.ID].requests = nil
		}
		result = r.cluster.Perform(step)
	})
	if isWrite(step) {
		time.Sleep(time.Millisecond) // let the observer read each write, so that runs are repeatable
	}
	return result
}

func (r *deletionRig) Channels() []model.Channel {
	r.mu.Lock()
	defer r.mu.Unlock()

	var channels []model.Channel
	for _, broker := range slices.Sorted(maps.Keys(r.cluster.Links)) {
		if !r.cluster.Links[broker] {
			continue
		}
		channel := model.Channel{Broker: broker, Connected: true}
		if pending := r.silent[broker]; pending != nil && pending.requests != nil {
			channel.Depth = len(pending.requests)
			channel.Head = "a request"
			channel.HeadSince = pending.since
		}
		channels = append(channels, channel)
	}
	return channels
}

func (r *deletionRig) EventEnded(model.Event, *model.View, bool)    {}
func (r *deletionRig) ExpireSession() error                         { return nil }
func (r *deletionRig) Connection() frame.Connection                 { return frame.Connection{Connected: true} }
func (r *deletionRig) Brokers(v *model.View) []history.BrokerStatus { return history.BrokerStatuses(v) }

// A manualScreen receives frames from another goroutine, but shows one only in showNewestFrame.
type manualScreen struct {
	*screen
	mu     sync.Mutex
	newest frame.Frame
}

func (s *manualScreen) receive(f frame.Frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.newest = f
}

func (s *manualScreen) showNewestFrame() {
	s.mu.Lock()
	f := s.newest
	s.mu.Unlock()
	s.setFrame(&f)
}
