package zkwatch

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// waitLimit is how long a test waits for something that must happen. It can be long, because only a
// failing test waits to the end. Tests also use it as a timeout that a slow machine won't reach.
const waitLimit = time.Minute

// runSimulated is t.Run with a simulated clock: a timeout takes no time, and a slow machine causes none.
func runSimulated(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			t.Cleanup(func() { time.Sleep(time.Minute) }) // let go-zookeeper's goroutines end
			test(t)
		})
	})
}

// mustDial returns a connection that is closed when the test ends. The session timeout defaults to
// two seconds.
func mustDial(t testing.TB, opt Options) *Conn {
	t.Helper()
	if opt.SessionTimeout == 0 {
		opt.SessionTimeout = 2 * time.Second
	}
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()

	conn, err := Dial(ctx, opt)
	must(t, err)
	t.Cleanup(conn.Close)
	return conn
}

// A recorder queues the values that a callback receives, so that a test can wait for them:
//
//	states := newRecorder[State]()
//	srv.connect(Options{OnState: states.add})
//	state := states.next(t, "the first state")
type recorder[T any] struct{ values chan T }

func newRecorder[T any]() *recorder[T] { return &recorder[T]{values: make(chan T, 10000)} }

func (r *recorder[T]) add(value T) { r.values <- value }

// next removes and returns the oldest value, waiting for one if necessary. what describes the value
// in the failure message.
func (r *recorder[T]) next(t testing.TB, what string) T {
	t.Helper()
	select {
	case value := <-r.values:
		return value
	case <-time.After(waitLimit):
		t.Fatalf("waited %v for %s", waitLimit, what)
		panic("unreachable")
	}
}

// takeAll removes and returns the values recorded so far, without waiting.
func (r *recorder[T]) takeAll() []T {
	var all []T
	for {
		select {
		case value := <-r.values:
			all = append(all, value)
		default:
			return all
		}
	}
}

// waitForPhase skips states until it finds one in the given phase, and returns that state.
func waitForPhase(t testing.TB, states *recorder[State], phase Phase) State {
	t.Helper()
	for {
		state := states.next(t, phase.String())
		if state.Phase == phase {
			return state
		}
	}
}

// wantNextInput waits for the next input of a controller's connection and compares it with want.
func wantNextInput(t testing.TB, inputs *recorder[string], want string) {
	t.Helper()
	if got := inputs.next(t, want); got != want {
		t.Fatalf("got input %q, want %q", got, want)
	}
}

// wantError checks that err is not nil and that its message contains each of the parts.
func wantError(t testing.TB, what string, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Errorf("%s: got no error, want one containing %q", what, parts)
		return
	}
	for _, part := range parts {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%s: got error %q, want it to contain %q", what, err, part)
		}
	}
}

// mustFinish runs f in another goroutine and fails the test if f doesn't return within waitLimit.
func mustFinish(t testing.TB, what string, f func()) {
	t.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()

	select {
	case <-done:
	case <-time.After(waitLimit):
		t.Fatalf("%s did not finish within %v:\n%s", what, waitLimit, allStacks())
	}
}

// allStacks returns the stack traces of all goroutines.
func allStacks() []byte {
	buf := make([]byte, 1<<20)
	return buf[:runtime.Stack(buf, true)]
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// limit is how long a test waits for something that must happen. It can be long, because
// only a failing test waits to the end.
const limit = time.Minute

// lab is an embedded ZooKeeper server with a hook for each request.
type lab struct {
	t      testing.TB
	store  *server.Store
	server *server.Server

	mu        sync.Mutex
	intercept func(server.Request) server.Verdict
	requests  []server.Request
	txns      []server.Txn
}

func newLab(t testing.TB) *lab {
	l := &lab{t: t}
	l.store = server.NewStore(server.Options{
		FirstZxid: 1, // the default comes from the date, which is too early on a simulated clock
		Intercept: func(r server.Request) server.Verdict {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.requests = append(l.requests, r)
			if l.intercept == nil {
				return server.Verdict{}
			}
			return l.intercept(r)
		},
		OnTxn: func(x server.Txn) {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.txns = append(l.txns, x)
		},
	})
	l.server = server.NewServer(l.store, server.ServerOptions{TickTime: 100 * time.Millisecond})
	t.Cleanup(func() { l.server.Close() })
	return l
}

// onRequest sets the hook.
func (l *lab) onRequest(f func(server.Request) server.Verdict) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.intercept = f
}

// asked lists the requests since the last call.
func (l *lab) asked() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []string
	for _, r := range l.requests {
		line := r.Op.String()
		for _, p := range r.Paths {
			line += " " + p
		}
		for _, op := range r.Ops {
			line += fmt.Sprintf(" %s:%s", op.Kind, op.Path)
		}
		out = append(out, line)
	}
	l.requests = nil
	return out
}

func (l *lab) dial(_ context.Context, _, address string) (net.Conn, error) {
	return l.server.Dial(address)
}

// seed creates znodes and their parents. Each is given as path or path=data.
func (l *lab) seed(znodes ...string) {
	l.t.Helper()
	for _, z := range znodes {
		path, data, hasData := strings.Cut(z, "=")
		for i := 1; i < len(path); i++ {
			if path[i] == '/' {
				l.store.Apply(0, server.Create(path[:i], nil, 0))
			}
		}
		var payload []byte
		if hasData {
			payload = []byte(data)
		}
		if r, _ := l.store.Apply(0, server.Create(path, payload, 0)); r.Code != server.OK {
			l.t.Fatalf("seed %s: %s", path, r.Code)
		}
	}
}

func (l *lab) set(path, data string) {
	l.t.Helper()
	if r, _ := l.store.Apply(0, server.Set(path, []byte(data), -1)); r.Code != server.OK {
		l.t.Fatalf("set %s: %s", path, r.Code)
	}
}

func (l *lab) remove(path string) {
	l.t.Helper()
	if r, _ := l.store.Apply(0, server.Delete(path, -1)); r.Code != server.OK {
		l.t.Fatalf("delete %s: %s", path, r.Code)
	}
}

// connect connects to the lab, with test defaults for options that are not set.
func (l *lab) connect(opt Options) *Conn {
	l.t.Helper()
	if opt.Servers == "" {
		opt.Servers = "lab:2181"
	}
	if opt.Dialer == nil {
		opt.Dialer = l.dial
	}
	return dialTest(l.t, opt)
}

// dialTelling is dial, and reports each attempt.
func (l *lab) dialTelling(dials *stream[string]) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		dials.put(address)
		return l.dial(ctx, network, address)
	}
}

func dialTest(t testing.TB, opt Options) *Conn {
	t.Helper()
	if opt.SessionTimeout == 0 {
		opt.SessionTimeout = 2 * time.Second
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	c, err := Dial(ctx, opt)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// stream collects values from callbacks, so that a test can wait for them.
type stream[T any] struct{ ch chan T }

func (s *stream[T]) put(v T) { s.ch <- v }

func (s *stream[T]) next(t testing.TB, what string) T {
	t.Helper()
	select {
	case v := <-s.ch:
		return v
	case <-time.After(limit):
		t.Fatalf("waited %v for %s", limit, what)
		panic("unreachable")
	}
}

// drained returns the values that have come so far.
func (s *stream[T]) drained() []T {
	var out []T
	for {
		select {
		case v := <-s.ch:
			out = append(out, v)
		default:
			return out
		}
	}
}

// within runs f and fails the test if it takes too long.
func within(t testing.TB, what string, f func()) {
	t.Helper()
	done := make(chan struct{})
	go func() { defer close(done); f() }()
	select {
	case <-done:
	case <-time.After(limit):
		t.Fatalf("%s did not return within %v", what, limit)
	}
}

func call(ops ...model.Op) *model.Call { return &model.Call{Purpose: "test", Ops: ops} }

func get(path string) model.Op    { return model.Op{Kind: model.OpGet, Path: path} }
func exists(path string) model.Op { return model.Op{Kind: model.OpExists, Path: path} }
func create(path, data string) model.Op {
	return model.Op{Kind: model.OpCreate, Path: path, Data: []byte(data)}
}
func set(path, data string, version int32) model.Op {
	return model.Op{Kind: model.OpSet, Path: path, Data: []byte(data), Version: version}
}
func remove(path string, version int32) model.Op {
	return model.Op{Kind: model.OpDelete, Path: path, Version: version}
}
