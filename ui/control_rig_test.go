package ui

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// erasedData are what brokers erase of a topic.
type erasedData struct{ offsets, logs bool }

// controlRig is a dashboard in control mode, with its timeline and its session, on a cluster in memory. It runs in a
// synctest bubble. The dashboard gets a frame only when the test says so.
type controlRig struct {
	*screen
	t       *testing.T
	session *debugger.Session

	mu      sync.Mutex
	cluster *simCluster
	newest  model.Frame
	erased  erasedData
}

// newControlRig returns a paused controller, whose cluster has the topic orders.
func newControlRig(t *testing.T, w, h int) *controlRig {
	r := &controlRig{screen: newScreen(nil, w, h), t: t, cluster: newOrdersCluster([]int32{1, 2, 3})}
	r.cluster.engine.Close()
	r.cluster.write(server.Delete(model.ControllerPath, server.AnyVersion))
	settings := engine.DefaultConfig(1)
	brokerSettings := state.DefaultConfig().With(configWithMinISR(1))
	breakpoints := &debugger.Breakpoints{}
	r.session = debugger.NewSession(debugger.Options{
		Engine: engine.New(settings), Env: r, Mode: model.ControlMode, Paused: true, Breakpoints: breakpoints,
		DeadMan: 20 * time.Second, ReadingTime: 2 * time.Minute,
		HistoryBytes: 1 << 24, Znodes: func() model.Znodes { return new(r.znodes()) },
	})
	commands := make(chan model.Command, 1024)
	r.onCommand = func(c model.Command) { commands <- c }
	go r.session.Run(t.Context())
	go timeline.Run(t.Context(), timeline.Options{
		Frames: r.session.Frames(), Do: r.session.Do, Commands: commands, Breakpoints: breakpoints,
		Show: func(f model.Frame) { r.withLock(func() { r.newest = f }) },
		Snapshot: func() analysis.Snapshot {
			return analysis.Snapshot{Snapshot: state.Snapshot{Znodes: r.znodes(), Config: brokerSettings}, Controller: settings}
		},
	})
	r.advance(time.Second)
	r.showNewestFrame()
	return r
}

// withLock runs f, and then gives the session the inputs that it has caused.
func (r *controlRig) withLock(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
	for in, ok := r.cluster.Next(); ok; in, ok = r.cluster.Next() {
		r.session.Input(in.Of)
	}
}

func (r *controlRig) znodes() znodes.Tree {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.cluster.Store.Znodes()
}

func (r *controlRig) erasedSoFar() (erased erasedData) {
	r.withLock(func() { erased = r.erased })
	return erased
}

// requestDeletion does what follows the operator's consent to a plan.
func (r *controlRig) requestDeletion() {
	if err := r.session.AnnounceWrite(r.t.Context(), []string{model.DeleteTopicPath("orders")}, time.Now()); err != nil {
		r.t.Fatal(err)
	}
	r.withLock(func() { r.cluster.deleteTopic("orders") })
	r.advance(time.Second)
}

func (r *controlRig) advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// showNewestFrame gives the dashboard the newest frame.
func (r *controlRig) showNewestFrame() {
	var f model.Frame
	r.withLock(func() { f = r.newest })
	r.setFrame(&f)
	synctest.Wait()
}

// controllerFrame is the controller's state, whatever the screen shows.
func (r *controlRig) controllerFrame() model.Frame {
	f, err := r.session.Frame(context.Background())
	if err != nil {
		r.t.Fatal(err)
	}
	return f
}

// Perform and the methods after it are debugger.Environment.
func (r *controlRig) Perform(s model.Step) (result model.Result) {
	r.withLock(func() {
		if send, ok := s.(*model.Send); ok {
			r.erased.record(send)
		}
		result = r.cluster.Perform(s)
	})
	return result
}

func (r *controlRig) EventEnded(model.Event, *model.View, bool)  {}
func (r *controlRig) ExpireSession() error                       { return nil }
func (r *controlRig) Connection() model.Connection               { return model.Connection{Connected: true} }
func (r *controlRig) Channels() []model.Channel                  { return nil }
func (r *controlRig) Brokers(v *model.View) []model.BrokerStatus { return v.BrokerStatuses() }

func (l *erasedData) record(send *model.Send) {
	switch request := send.Request.(type) {
	case *model.UpdateMetadataRequest:
		for _, e := range request.Entries {
			l.offsets = l.offsets || e.Leadership.Leader == model.LeaderDuringDelete
		}
	case *model.StopReplicaRequest:
		l.logs = l.logs || slices.ContainsFunc(request.Entries, func(e model.StopReplicaEntry) bool { return e.Delete })
	}
}
