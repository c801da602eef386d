package zkwatch

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"kstate/model"
)

func TestAnotherClusterIsRefused(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.seed("/a/cluster/id="+string(model.EncodeClusterID("A")), "/empty", "/damaged/cluster/id={")
	l.connect(Options{Servers: "lab:2181/a", ClusterID: "A"})
	for chroot, want := range map[string]*WrongClusterError{
		"/a":       {Server: "lab:2181/a", Want: "B", Found: "A"},
		"/empty":   {Server: "lab:2181/empty", Want: "B"},
		"/damaged": nil,
	} {
		_, err := Dial(context.Background(), Options{Servers: "lab:2181" + chroot, Dialer: l.dial, ClusterID: "B", SessionTimeout: limit})
		if wrong, ok := errors.AsType[*WrongClusterError](err); err == nil || ok != (want != nil) || ok && *wrong != *want {
			t.Errorf("%s: %v, want %v", chroot, err, want)
		}
	}
}

func TestAnotherClusterIsRefusedAfterAReconnection(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.seed("/cluster/id=" + string(model.EncodeClusterID("A")))
	states := newStream[State]()
	c := l.connect(Options{ClusterID: "A", OnState: states.put})
	awaitPhase(t, states, Connected)
	l.set("/cluster/id", string(model.EncodeClusterID("B")))
	must(t, c.EndSession())
	for {
		st := states.next(t, "the refusal")
		if st.Phase == Connected {
			t.Fatal("connected to another cluster")
		}
		if _, refused := errors.AsType[*WrongClusterError](st.Err); refused {
			break
		}
	}
	l.set("/cluster/id", string(model.EncodeClusterID("A")))
	awaitPhase(t, states, Connected)
}

// An ensemble with lower zxids turns the session away, and the session is given up only after twice its timeout.
func TestAnEnsembleThatIsBehindIsNamedAtOnce(t *testing.T) {
	t.Parallel()
	second, first := newLab(t), newLab(t) // zxids begin with the time
	first.seed("/cluster/id="+string(model.EncodeClusterID("A")), "/more/transactions/than/the/other")
	second.seed("/cluster/id=" + string(model.EncodeClusterID("B")))
	var socket atomic.Pointer[net.Conn]
	states := newStream[State]()
	c, err := Dial(t.Context(), Options{Servers: "lab:2181", ClusterID: "A", Gate: Controller(), SessionTimeout: limit, OnState: states.put, maxRetryPause: 20 * time.Millisecond,
		Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			if socket.Load() != nil {
				return second.dial(ctx, network, address)
			}
			conn, err := first.dial(ctx, network, address)
			socket.Store(&conn)
			return conn, err
		}})
	must(t, err)
	defer c.Close()
	wantCodes(t, c.Do(call(create(model.ControllerEpochPath, "1"))), "OK") // go-zookeeper sees only the zxids of its own requests
	(*socket.Load()).Close()
	for {
		st := states.next(t, "the other cluster")
		if st.Phase == Expired {
			t.Fatalf("the session was given up first: %v", st.Err)
		}
		if wrong, ok := errors.AsType[*WrongClusterError](st.Err); ok && wrong.Found == "B" {
			return
		}
	}
}

func TestReadOnlyWinsOverEveryGate(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	for _, gate := range []*Gate{Admin(), Controller()} {
		op := create(model.ControllerEpochPath, "1")
		_ = gate.Permit(op) // only an Admin gate takes it
		r := l.connect(Options{Gate: gate, ReadOnly: true}).Do(call(op))
		if r.Ops[0].Code != model.CodeReadOnlyMode {
			t.Errorf("%s: %s", gate, codes(r))
		}
	}
}
