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
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// A controlRig is a dashboard in control mode, where kstate is the controller of a real cluster. It has
// a real debugger session and timeline, but the cluster is a simCluster. The rig records which data
// the controller's requests would have erased on the brokers.
//
// It must run in a synctest bubble. The method advance moves the clock. The screen gets a frame only from
// showNewestFrame, so a test can press keys on a screen that is out of date:
//
//	r := newControlRig(t, 80, 24)
//	r.requestDeletion()
//	r.showNewestFrame()
//	r.pressKeys("space")
//	r.advance(time.Second)
//	got := r.erasedSoFar()
type controlRig struct {
	*screen
	t       *testing.T
	session *debugger.Session

	mu         sync.Mutex // guards the fields below
	cluster    *simCluster
	newest     frame.Frame
	erased     erasedData
	hasStandIn bool // for the marker of orders
}

// newControlRig returns a rig with a paused controller and the topic orders, on a screen of w by h cells.
func newControlRig(t *testing.T, w, h int) *controlRig {
	// The cluster's own controller sets up the topic, and then makes way for the session's.
	cluster := newOrdersCluster([]int32{1, 2, 3})
	cluster.engine.Close()
	cluster.write(server.Delete(znode.ControllerPath, server.AnyVersion))
	r := &controlRig{screen: newScreen(nil, w, h), t: t, cluster: cluster}

	controllerConfig := engine.DefaultConfig(1)
	brokerConfig := state.DefaultConfig().With(configWithMinISR(1))
	breakpoints := &debugger.Breakpoints{}
	r.session = debugger.NewSession(debugger.Options{
		Engine:       engine.New(controllerConfig),
		Env:          r,
		Mode:         frame.ControlMode,
		Paused:       true,
		Breakpoints:  breakpoints,
		DeadMan:      20 * time.Second,
		ReadingTime:  longestPause,
		HistoryBytes: rigHistoryBytes,
		ShowStandIn:  func(_ string, shown bool) { r.withLock(func() { r.hasStandIn = shown }) },
		Znodes:       func() history.Znodes { return new(r.znodes()) },
	})

	commands := make(chan command.Submission, 1024)
	r.onSubmit = func(s command.Submission) { commands <- s }
	go r.session.Run(t.Context())
	go timeline.Run(t.Context(), timeline.Options{
		Frames:      r.session.Frames(),
		Submit:      r.session.Submit,
		Commands:    commands,
		Breakpoints: breakpoints,
		Show:        r.receive,
		Snapshot: func() analysis.Snapshot {
			snapshot := state.Snapshot{Znodes: r.znodes(), Config: brokerConfig}
			return analysis.Snapshot{Snapshot: snapshot, Controller: controllerConfig}
		},
	})

	r.advance(time.Second)
	r.showNewestFrame()
	return r
}

const (
	longestPause    = 2 * time.Minute // how long a controlRig's controller waits for an inactive operator
	rigHistoryBytes = 16 << 20
)

// requestDeletion requests the deletion of orders, as kstate does after the operator has confirmed it.
func (r *controlRig) requestDeletion() {
	if err := r.session.RequestStepped(r.t.Context(), "orders"); err != nil {
		r.t.Fatal(err)
	}
	r.advance(time.Second)
}

// advance moves the clock, and waits until all goroutines are blocked.
func (r *controlRig) advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// receive keeps a frame for showNewestFrame.
func (r *controlRig) receive(f frame.Frame) {
	r.withLock(func() { r.newest = f })
}

func (r *controlRig) showNewestFrame() {
	var f frame.Frame
	r.withLock(func() { f = r.newest })
	r.setFrame(&f)
	r.receiveReplies()
	synctest.Wait()
}

// controllerFrame returns the controller's current state, which the screen may not show yet.
func (r *controlRig) controllerFrame() frame.Frame {
	f, err := r.session.Frame(context.Background())
	if err != nil {
		r.t.Fatal(err)
	}
	return f
}

func (r *controlRig) erasedSoFar() erasedData {
	var erased erasedData
	r.withLock(func() { erased = r.erased })
	return erased
}

func (r *controlRig) znodes() znodes.Tree {
	r.mu.Lock()
	defer r.mu.Unlock()

	tree := r.cluster.Store.Znodes()
	if standIn := znode.UnwrittenMarker("orders", 0); r.hasStandIn && tree.Find(standIn.Path) == nil {
		tree.Apply(&standIn)
	}
	return tree
}

// withLock runs f under r.mu, and then passes the cluster's pending inputs, such as fired watches, to
// the controller.
func (r *controlRig) withLock(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
	for in, ok := r.cluster.Next(); ok; in, ok = r.cluster.Next() {
		r.session.Input(in.Of)
	}
}

// Perform executes a step of the controller. With the methods after it, it implements debugger.Environment.
func (r *controlRig) Perform(step model.Step) (result model.Result) {
	r.withLock(func() {
		if send, ok := step.(*model.Send); ok {
			r.erased.record(send)
		}
		result = r.cluster.Perform(step)
	})
	return result
}

func (r *controlRig) EventEnded(model.Event, *model.View, bool)    {}
func (r *controlRig) ExpireSession() error                         { return nil }
func (r *controlRig) Connection() frame.Connection                 { return frame.Connection{Connected: true} }
func (r *controlRig) Channels() []model.Channel                    { return nil }
func (r *controlRig) Brokers(v *model.View) []history.BrokerStatus { return history.BrokerStatuses(v) }

// erasedData lists the two things that brokers erase when a topic is deleted.
type erasedData struct {
	offsets bool // the consumers' committed offsets
	logs    bool
}

// record adds what a broker erases when it gets a request.
func (e *erasedData) record(send *model.Send) {
	switch request := send.Request.(type) {
	case *model.UpdateMetadataRequest:
		for _, entry := range request.Entries {
			if entry.Leadership.Leader == model.LeaderDuringDelete {
				e.offsets = true
			}
		}
	case *model.StopReplicaRequest:
		if deletesReplicas(request) {
			e.logs = true
		}
	}
}

// deletesReplicas reports whether request is a StopReplica request with delete=true for any partition.
func deletesReplicas(request model.ControlRequest) bool {
	stop, ok := request.(*model.StopReplicaRequest)
	return ok && slices.ContainsFunc(stop.Entries, func(e model.StopReplicaEntry) bool { return e.Delete })
}
