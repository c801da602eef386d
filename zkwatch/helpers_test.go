package zkwatch

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"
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
