package server

import (
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/util/clock"
	"kstate/internal/zk/jute"
)

func TestTimeoutsAreClamped(t *testing.T) {
	_, addr := startServer(t)
	for asked, want := range map[int32]int32{0: 4000, -5: 4000, 3999: 4000, 6000: 6000, 1 << 30: 40000} {
		c := dialRaw(t, addr)
		c.connect(0, asked, 0, nil)
		if c.timeoutMillis != want {
			t.Errorf("asked %d, got %d, want %d", asked, c.timeoutMillis, want)
		}
	}
}

func TestAClientThatIsAheadIsRefused(t *testing.T) {
	_, addr := startServer(t)
	c := dialRaw(t, addr)
	c.writeFrame(putBuffer(putInt64(putInt32(putInt64(putInt32(nil, 0), 1<<40), 10_000), 0), nil))
	c.wantClosed()
}

func TestReattachKeepsEphemeralsAndDropsWatches(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpCreate, createBody("/e", nil, Ephemeral))
	c.want(OK, OpGetData, readBody("/e", true))
	n := c.reconnect(addr) // the old connection still looks alive
	c.wantClosed()
	a := n.want(OK, OpExists, readBody("/e", false))
	if st := decodeStat(jute.NewDecoder(a.body)); st.EphemeralOwner != c.session {
		t.Errorf("%+v", st)
	}
	n.want(OK, OpSetData, setDataBody("/e", nil, -1))
	n.wantNoEvents()
}

func TestAWrongPasswordMovesNothing(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	n := dialRaw(t, addr)
	n.connect(0, 10_000, c.session, make([]byte, 16))
	if n.session != 0 {
		t.Error("the wrong password was taken")
	}
	n.wantClosed()
	c.wantNoEvents()
}

func TestCloseSessionSendsItsEventsThenTheReplyThenEnds(t *testing.T) {
	_, addr := startServer(t)
	c, w := newClient(t, addr), newClient(t, addr)
	c.want(OK, OpCreate, createBody("/e", nil, Ephemeral))
	c.want(OK, OpExists, readBody("/e", true))
	w.want(OK, OpExists, readBody("/e", true))
	xid := c.send(OpCloseSession, nil)
	c.send(OpCreate, createBody("/after", nil, 0)) // sent, but must not be carried out
	c.wantEvents("NodeDeleted /e")
	if a := c.receive(); a.xid != xid || a.code != OK {
		t.Errorf("reply %+v", a)
	}
	c.wantClosed()
	w.wantEvents("NodeDeleted /e")
	w.want(NoNode, OpExists, readBody("/after", false))
	c.wantSessionGone(addr)
}

func TestASilentSessionExpiresAndIsToldSo(t *testing.T) {
	store, _ := quietStore(t)
	store.opt.Now = nil
	s := newTestServer(t, store, func(o *ServerOptions) { o.TickTime = 100 * time.Millisecond })
	a, err := s.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := a.String()
	w := newClient(t, addr)
	silent := dialRaw(t, addr)
	silent.connect(0, 1500, 0, nil)
	silent.want(OK, OpCreate, createBody("/e", nil, Ephemeral))
	w.want(OK, OpExists, readBody("/e", true))
	heard := time.Now()
	silent.wantNoEvents()
	silent.wantClosed()
	if after := time.Since(heard); after < 1500*time.Millisecond {
		t.Errorf("expired %v after its last frame: early", after)
	}
	w.wantEvents("NodeDeleted /e")
	silent.wantSessionGone(addr)
}

func TestExpireNowClosesTheConnection(t *testing.T) {
	s, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpCreate, createBody("/e", nil, Ephemeral))
	if !s.Store().Expire(c.session) {
		t.Fatal("no such session")
	}
	c.wantClosed()
	c.wantSessionGone(addr)
	if _, code := s.Store().Exists("/e"); code != NoNode {
		t.Errorf("its ephemeral: %v", code)
	}
}

func TestSessionsExpireByTheClockOfTheServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, own := NewStore(Options{}), clock.New()
		s := NewServer(store, ServerOptions{Clock: own})
		defer s.Close()
		store.CreateSession(4100 * time.Millisecond)
		for range 100 { // ten seconds on the wall, and one on the clock
			done := own.Work()
			time.Sleep(10 * clock.Allowance)
			done()
		}
		time.Sleep(3099 * time.Millisecond)
		if len(store.Sessions()) != 1 {
			t.Fatal("it has expired while the server was busy")
		}
		time.Sleep(2 * time.Millisecond)
		if len(store.Sessions()) != 0 {
			t.Error("it has not expired at its deadline")
		}
	})
}

func TestCutAndPartition(t *testing.T) {
	s, addr := startServer(t)
	c := newClient(t, addr)
	if !s.Cut(c.session) || s.Cut(c.session) {
		t.Error("one connection to cut")
	}
	c.wantClosed()
	c = c.reconnect(addr)
	s.PartitionSession(c.session)
	c.wantClosed()
	n := dialRaw(t, addr)
	n.writeFrame(putBuffer(putInt64(putInt32(putInt64(putInt32(nil, 0), 0), 10_000), c.session), c.passwd))
	n.wantClosed()
	other := newClient(t, addr)
	other.wantNoEvents()
	s.HealSession(c.session)
	c.reconnect(addr).wantNoEvents()
}
