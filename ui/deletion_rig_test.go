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
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/zkwatch"
)

// deletionRig is a lab's dashboard, with an observer's beside it. The observer is connected to the lab's ZooKeeper.
// Both run in a synctest bubble, because an observer takes up to half a minute to come to rest.
type deletionRig struct {
	t             *testing.T
	lab, observer *manualScreen
	session       *debugger.Session
	journal       string // the observer's

	mu         sync.Mutex
	cluster    *simCluster
	silent     map[int32]*backlog
	rejectNext func(*model.Op) bool // the next such write fails; may be nil
}

// backlog has the requests that a silent broker has not answered.
type backlog struct {
	requests []model.ControlRequest
	since    int64
}

// manualScreen is a dashboard that gets a frame only when the test says so.
type manualScreen struct {
	*screen
	mu     sync.Mutex
	newest model.Frame
}

func (d *manualScreen) receive(f model.Frame) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.newest = f
}

func (d *manualScreen) showNewestFrame() {
	d.mu.Lock()
	f := d.newest
	d.mu.Unlock()
	d.setFrame(&f)
}

// rigControllerID is the broker that has the role. It holds no replicas.
const rigControllerID = 5

var rigTopics = map[string][][]int32{"orders": {{1, 2, 3}, {2, 3, 1}}, "clicks": {{2, 4}}}

func newDeletionRig(t *testing.T) *deletionRig {
	r := &deletionRig{t: t, silent: map[int32]*backlog{}, lab: &manualScreen{screen: newScreen(nil, 140, 40)}, observer: &manualScreen{screen: newScreen(nil, 140, 40)}}
	store := server.NewStore(server.Options{FirstZxid: 1})
	r.cluster = &simCluster{World: world.New(world.Options{Store: store, Respond: r.respond, May: r.may})}
	r.cluster.brokerSession = r.cluster.Session // a controller shares its broker's session
	for _, path := range []string{"/brokers", model.BrokerIDsPath, model.TopicsPath, "/admin", model.DeleteTopicsPath} {
		r.cluster.write(server.Create(path, nil, 0))
	}
	for id := range int32(rigControllerID) {
		r.cluster.startBroker(id + 1)
	}
	for _, name := range slices.Sorted(maps.Keys(rigTopics)) {
		r.cluster.createTopic(name, rigTopics[name]...)
	}
	r.startLab()
	time.Sleep(time.Second)
	r.startObserver(store)
	r.advance(time.Minute)
	return r
}

func (r *deletionRig) startLab() {
	settings := engine.DefaultConfig(rigControllerID)
	settings.AutoRebalance = false
	breakpoints := &debugger.Breakpoints{}
	r.session = debugger.NewSession(debugger.Options{Engine: engine.New(settings), Env: r, Mode: model.LabMode, Breakpoints: breakpoints,
		HistoryBytes: 1 << 24, Znodes: func() model.Znodes { return new(r.znodes()) }})
	commands := make(chan model.Command, 1024)
	r.lab.onCommand = func(c model.Command) { commands <- c }
	given := state.DefaultConfig().With(configWithMinISR(1))
	go r.session.Run(r.t.Context())
	go timeline.Run(r.t.Context(), timeline.Options{
		Frames: r.session.Frames(), Do: r.session.Do, Commands: commands, Breakpoints: breakpoints, Show: r.lab.receive,
		Snapshot: func() analysis.Snapshot {
			return analysis.Snapshot{Snapshot: state.Snapshot{Znodes: r.znodes(), Config: given}, Controller: settings}
		},
	})
}

func (r *deletionRig) startObserver(store *server.Store) {
	r.journal = filepath.Join(r.t.TempDir(), "journal")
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
	options := app.ObserveOptions{Conn: conn, Source: "lab", Given: configWithMinISR(1), Time: app.TimeOptions{HistoryBytes: 1 << 24}}
	options.Journal.Path = r.journal
	opened := make(chan app.Screen)
	go app.Observe(r.t.Context(), options, func(s app.Screen) error {
		opened <- s
		for f := range s.Frames {
			r.observer.receive(f)
		}
		return nil
	})
	r.observer.onCommand = (<-opened).Do
}

// advance lets time pass, and then updates both dashboards.
func (r *deletionRig) advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	r.lab.showNewestFrame()
	r.observer.showNewestFrame()
}

// withLock runs f, and then gives the controller the inputs that it has caused.
func (r *deletionRig) withLock(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cluster.Now = time.Now().UnixMilli() - 1
	f()
	for in, ok := r.cluster.Next(); ok; in, ok = r.cluster.Next() {
		r.session.Input(in.Of)
	}
}

func (r *deletionRig) znodes() znodes.Tree { return r.cluster.Store.Znodes() }

func (r *deletionRig) exists(path string) bool {
	_, code := r.cluster.Store.Exists(path)
	return code == server.OK
}

func (r *deletionRig) respond(id int32, request model.ControlRequest) (model.ControlResponse, bool) {
	b := r.silent[id]
	if b == nil {
		return world.Obey(id, request)
	}
	if b.requests == nil {
		b.since = time.Now().UnixMilli()
	}
	b.requests = append(b.requests, request)
	return model.ControlResponse{}, false
}

func (r *deletionRig) may(op *model.Op) bool {
	if r.rejectNext == nil || !r.rejectNext(op) {
		return true
	}
	r.rejectNext = nil
	return false
}

// Perform and the methods after it are debugger.Environment.
func (r *deletionRig) Perform(s model.Step) (result model.Result) {
	r.withLock(func() {
		if link, ok := s.(*model.Link); ok && r.silent[link.Broker.ID] != nil {
			r.silent[link.Broker.ID].requests = nil
		}
		result = r.cluster.Perform(s)
	})
	if isWrite(s) {
		time.Sleep(time.Millisecond) // the observer reads each write, so that a seed always plays the same
	}
	return result
}

func (r *deletionRig) Channels() (list []model.Channel) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(r.cluster.Links)) {
		ch := model.Channel{Broker: id, Connected: true}
		if b := r.silent[id]; b != nil && b.requests != nil {
			ch = model.Channel{Broker: id, Connected: true, Depth: len(b.requests), Head: "a request", HeadSince: b.since}
		}
		if r.cluster.Links[id] {
			list = append(list, ch)
		}
	}
	return list
}

func (r *deletionRig) EventEnded(model.Event, *model.View, bool)  {}
func (r *deletionRig) ExpireSession() error                       { return nil }
func (r *deletionRig) Connection() model.Connection               { return model.Connection{Connected: true} }
func (r *deletionRig) Brokers(v *model.View) []model.BrokerStatus { return v.BrokerStatuses() }
