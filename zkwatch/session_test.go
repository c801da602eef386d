package zkwatch

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/zk/server"
	"kstate/model"
)

// controllerConn is a Conn whose inputs a test can read.
func controllerConn(l *lab, opt Options) (*Conn, *stream[string]) {
	in := newStream[string]()
	opt.OnInput = func(s model.Input) { in.put(s.String()) }
	if opt.Gate == nil {
		opt.Gate = Controller()
	}
	return l.connect(opt), in
}

func awaitPhase(t testing.TB, states *stream[State], phase Phase) State {
	t.Helper()
	for {
		if st := states.next(t, phase.String()); st.Phase == phase {
			return st
		}
	}
}

// When a session ends, calls in flight fail, the next session waits for Proceed, and
// nothing from the old session is sent in the new one.
func TestExpiryHandsOver(t *testing.T) {
	l := newLab(t)
	l.seed("/controller_epoch=1", "/brokers/topics/t=a")
	states, dials := newStream[State](), newStream[string]()
	c, in := controllerConn(l, Options{OnState: states.put, Dialer: l.dialTelling(dials)})
	c.Do(call(watched(get("/brokers/topics/t"))))
	old := c.State().SessionID
	dials.drained()
	l.server.PartitionSession(old)
	awaitPhase(t, states, Disconnected)
	dials.next(t, "the dial after the loss") // from now on the client doesn't write to the old link

	results := make(chan model.Result, 1)
	fenced := call(set("/brokers/topics/t", "stale", 0), get("/brokers/topics/t"))
	fenced.Fenced = true
	go func() { results <- c.Do(fenced) }()
	stale := newClientRequest(opSetData, "/brokers/topics/t", false, func(conn *zk.Conn, _ *clientRequest) error {
		_, err := conn.Set("/brokers/topics/t", []byte("stale"), -1)
		return err
	})
	s := c.session()
	go s.submit(stale) // it waits in the client's queue

	l.store.Expire(old)
	l.server.HealSession(old)
	if got := in.next(t, "the expiry"); got != "ZooKeeper session expired" {
		t.Fatalf("input %q", got)
	}
	within(t, "the outstanding call", func() {
		wantCodes(t, <-results, "SESSIONEXPIRED/SESSIONEXPIRED SESSIONEXPIRED")
		<-stale.done
	})
	wantCodes(t, c.Do(call(get("/brokers/topics/t"))), "SESSIONEXPIRED")
	if n := len(l.store.Sessions()); n != 0 {
		t.Fatalf("%d sessions before Proceed", n)
	}
	if st := c.State(); st.Phase != Expired || st.SessionID != 0 {
		t.Errorf("state %+v", st)
	}

	c.Proceed()
	c.Proceed() // no effect
	wantCodes(t, c.Do(call(get("/brokers/topics/t"))), "OK")
	if got := in.next(t, "the renewal"); got != "new ZooKeeper session" {
		t.Fatalf("input %q", got)
	}
	if st := c.State(); st.Phase != Connected || st.SessionID == old {
		t.Errorf("state %+v", st)
	}
	l.set("/brokers/topics/t", "b") // the old watch is gone
	if r := c.Do(call(get("/brokers/topics/t"))); string(r.Ops[0].Data) != "b" || r.Ops[0].Stat.Version != 1 {
		t.Errorf("%+v: something stale was written", r.Ops[0])
	}
	if got := in.drained(); len(got) != 0 {
		t.Errorf("more inputs: %q", got)
	}
}

// An observer gets a new session at once.
func TestObserverRenewsByItself(t *testing.T) {
	l := newLab(t)
	l.seed("/a=1")
	states := newStream[State]()
	c := l.connect(Options{OnState: states.put})
	awaitPhase(t, states, Connected)
	for range 3 {
		l.store.Expire(c.State().SessionID)
		awaitPhase(t, states, Expired)
		awaitPhase(t, states, Connected)
		wantCodes(t, c.Do(call(get("/a"))), "OK")
	}
}

// A server that is behind the client closes the connection every time. So does one that has
// lost its quorum, but that one may recover. So the session is given up only after twice
// its timeout.
func TestStuckSessionIsGivenUp(t *testing.T) {
	t.Parallel()
	stores := [2]*server.Store{server.NewStore(server.Options{FirstZxid: 1 << 40}), server.NewStore(server.Options{FirstZxid: 1})}
	var servers [2]*server.Server
	for i, s := range stores {
		servers[i] = server.NewServer(s, server.ServerOptions{TickTime: 50 * time.Millisecond})
		defer servers[i].Close()
	}
	var at atomic.Int32
	in := newStream[string]()
	log := newStream[string]()
	c := dialTest(t, Options{Servers: "lab", SessionTimeout: time.Second, Log: log.put,
		Dialer:  func(context.Context, string, string) (net.Conn, error) { return servers[at.Load()].Dial("") },
		OnInput: func(s model.Input) { in.put(s.String()) }})
	wantCodes(t, c.Do(call(exists("/"))), "OK")
	began := time.Now()
	at.Store(1)
	servers[0].Cut(c.State().SessionID)
	if got := in.next(t, "the expiry"); got != "ZooKeeper session expired" {
		t.Fatalf("input %q", got)
	}
	if d := time.Since(began); d < 2*time.Second {
		t.Errorf("given up after %v already", d)
	}
	if err := c.State().Err; err == nil || !strings.Contains(err.Error(), "opens a new session") {
		t.Errorf("error %v", err)
	}
	c.Proceed()
	wantCodes(t, c.Do(call(exists("/"))), "OK")
	if got := in.next(t, "the renewal"); got != "new ZooKeeper session" {
		t.Fatalf("input %q", got)
	}
}

func TestStatesAreToldInOrder(t *testing.T) {
	l := newLab(t)
	states := newStream[State]()
	c := l.connect(Options{OnState: states.put})
	l.server.Cut(c.State().SessionID)
	within(t, "a call after the cut", func() { c.Do(call(exists("/"))) })
	go c.Close()
	var phases []Phase
	for len(phases) == 0 || phases[len(phases)-1] != Closed {
		st := states.next(t, "a state")
		if len(phases) == 0 || phases[len(phases)-1] != st.Phase {
			phases = append(phases, st.Phase)
		}
	}
	if want := []Phase{Connected, Disconnected, Connected, Closed}; !slices.Equal(phases[len(phases)-min(4, len(phases)):], want) {
		t.Errorf("phases %v, want %v at the end", phases, want)
	}
}
