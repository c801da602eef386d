package zkwatch

import (
	"context"
	"errors"
	"testing"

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
