package zkwatch

import (
	"context"
	"fmt"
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

// A change is one event, no matter how often the path was read with a watch. Kafka relies
// on this: it has one watcher for everything.
func TestManyArmsOneEvent(t *testing.T) {
	l := newLab(t)
	l.seed("/k/brokers/topics/t=a")
	c, in := controllerConn(l, Options{Servers: "lab/k"})
	topic := watched(get("/brokers/topics/t"))
	wantCodes(t, c.Do(call(topic, topic, watched(exists("/brokers/topics/t")), watched(children("/brokers/topics/t")), watched(exists("/controller")),
		watched(exists("/controller")), watched(children("/brokers/topics")))), "OK OK OK OK NONODE NONODE OK")
	l.set("/k/brokers/topics/t", "b")
	l.set("/k/brokers/topics/t", "c")
	l.seed("/k/controller")
	l.remove("/k/brokers/topics/t")
	l.remove("/k/controller")
	wantCodes(t, c.Do(call(exists("/brokers/topics/t"))), "NONODE")
	want := []string{"watch fired: NodeDataChanged /brokers/topics/t", "watch fired: NodeCreated /controller",
		"watch fired: NodeDeleted /brokers/topics/t", "watch fired: NodeChildrenChanged /brokers/topics"}
	if got := in.drained(); !slices.Equal(got, want) {
		t.Errorf("inputs\n%q, want\n%q", got, want)
	}
}

// go-zookeeper's own event channel holds six events and drops the rest. We must not lose
// any.
func TestNoEventIsDropped(t *testing.T) {
	l := newLab(t)
	c, in := controllerConn(l, Options{})
	k := &model.Call{}
	const n = 2000
	for i := range n {
		path := fmt.Sprintf("/t/%04d", i)
		l.seed(path)
		k.Ops = append(k.Ops, watched(get(path)))
	}
	c.Do(k)
	for i := range n {
		l.set(fmt.Sprintf("/t/%04d", i), "x")
	}
	for i := range n {
		if got, want := in.next(t, "an event"), fmt.Sprintf("watch fired: NodeDataChanged /t/%04d", i); got != want {
			t.Fatalf("input %q, want %q", got, want)
		}
	}
}

// An event must arrive before any result that shows its change.
func TestEventBeforeResult(t *testing.T) {
	l := newLab(t)
	l.seed("/controller_epoch=0")
	var told atomic.Int64
	c := l.connect(Options{Gate: Controller(), OnInput: func(model.Input) { told.Add(1) }})
	for i := range 300 {
		c.Do(call(watched(get("/controller_epoch"))))
		if i%2 == 0 {
			c.Do(call(set("/controller_epoch", fmt.Sprint(i), -1)))
		} else {
			l.set("/controller_epoch", fmt.Sprint(i))
			if r := c.Do(call(get("/controller_epoch"))); string(r.Ops[0].Data) != fmt.Sprint(i) {
				t.Fatalf("read %q after %d was set", r.Ops[0].Data, i)
			}
		}
		if n := told.Load(); n != int64(i+1) {
			t.Fatalf("%d events after %d changes", n, i+1)
		}
	}
}

// After a reconnect, the missed events must come before any result, even that of a request
// that waited inside go-zookeeper, which itself re-arms watches too late.
func TestMissedEventsComeBeforeResults(t *testing.T) {
	l := newLab(t)
	l.seed("/brokers/topics/t=a", "/brokers/topics/u=a", "/brokers/ids/1")
	states, dials := newStream[State](), newStream[string]()
	c, in := controllerConn(l, Options{OnState: states.put, Dialer: l.dialTelling(dials)})
	c.Do(call(watched(get("/brokers/topics/t")), watched(get("/brokers/topics/u")), watched(children("/brokers/ids")), watched(exists("/controller")), watched(exists("/feature"))))
	session := c.State().SessionID
	dials.drained()
	l.server.PartitionSession(session)
	awaitPhase(t, states, Disconnected)
	dials.next(t, "the dial after the loss") // from now on the client doesn't write to the old link
	l.set("/brokers/topics/t", "b")
	l.seed("/brokers/ids/2", "/controller")
	f := newGetRequest("/brokers/topics/t", false)
	go c.session().submit(f) // it waits in the client's queue
	l.server.HealSession(session)
	within(t, "the queued read", func() { <-f.done })
	if string(f.data) != "b" {
		t.Fatalf("read %q", f.data)
	}
	got := in.drained()
	slices.Sort(got)
	want := []string{"watch fired: NodeChildrenChanged /brokers/ids", "watch fired: NodeCreated /controller", "watch fired: NodeDataChanged /brokers/topics/t"}
	if !slices.Equal(got, want) {
		t.Fatalf("inputs before the result\n%q, want\n%q", got, want)
	}
	// Other watches are armed again, and no event comes twice.
	l.set("/brokers/topics/t", "c")
	l.set("/brokers/topics/u", "b")
	l.seed("/feature")
	c.Do(call(exists("/")))
	want = []string{"watch fired: NodeDataChanged /brokers/topics/u", "watch fired: NodeCreated /feature"}
	if got := in.drained(); !slices.Equal(got, want) {
		t.Errorf("inputs %q, want %q", got, want)
	}
}

func awaitPhase(t testing.TB, states *stream[State], phase Phase) State {
	t.Helper()
	for {
		if st := states.next(t, phase.String()); st.Phase == phase {
			return st
		}
	}
}

func TestSetWatchesGoOutInChunks(t *testing.T) {
	w := newWatchTable()
	for i := range 5000 {
		w.data[fmt.Sprintf("/brokers/topics/t/partitions/%d/state", i)] = true
		w.child[fmt.Sprintf("/brokers/topics/t%d", i)] = true
	}
	w.exist["/controller"] = true
	n := 0
	for _, s := range w.chunks(watchChunkBytes) {
		size := 28
		for _, list := range [][]string{s.data, s.exist, s.child} {
			for _, p := range list {
				size += 4 + len(p)
				n++
			}
		}
		if size > watchChunkBytes {
			t.Errorf("a chunk of %d bytes", size)
		}
	}
	if n != 10001 {
		t.Errorf("%d watches in the chunks", n)
	}
	if len(newWatchTableChunks()) != 0 {
		t.Error("chunks of nothing")
	}
}

func newWatchTableChunks() []watchSet { w := newWatchTable(); return w.chunks(watchChunkBytes) }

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
