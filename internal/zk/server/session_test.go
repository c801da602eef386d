package server

import (
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/util/clock"
	"kstate/internal/zk/jute"
)

// These tests check how sessions start, move between connections and end. Most of them use the raw
// client of client_test.go.

// With the default tick of 2 s, a timeout is between 4 and 40 s.
func TestSessionTimeoutsAreClamped(t *testing.T) {
	_, addr := startServer(t)
	tests := []struct{ requestedMillis, wantMillis int32 }{
		{0, 4000},
		{-5, 4000},
		{3999, 4000},
		{6000, 6000},
		{1 << 30, 40000},
	}
	for _, tt := range tests {
		client := dialRaw(t, addr)
		client.handshake(connectRequest{timeout: time.Duration(tt.requestedMillis) * time.Millisecond})
		if client.timeoutMillis != tt.wantMillis {
			t.Errorf("requested %d ms: got %d, want %d", tt.requestedMillis, client.timeoutMillis, tt.wantMillis)
		}
	}
}

func TestClientWithNewerZxidIsRefused(t *testing.T) {
	_, addr := startServer(t)
	client := dialRaw(t, addr)

	client.writeFrame(encodeConnect(connectRequest{lastZxid: 1 << 40, timeout: 10 * time.Second}))

	client.wantClosed()
}

func TestReconnectKeepsEphemeralsAndDropsWatches(t *testing.T) {
	_, addr := startServer(t)
	old := newClient(t, addr)
	old.mustCall(OpCreate, createBody("/e", nil, Ephemeral))
	old.mustCall(OpGetData, readBody("/e", withWatch))

	resumed := old.reconnect(addr)
	old.wantClosed()

	reply := resumed.mustCall(OpExists, readBody("/e", noWatch))
	stat := decodeStat(jute.NewDecoder(reply.body))
	checkEqual(t, "owner of /e", stat.EphemeralOwner, old.session)

	resumed.mustCall(OpSetData, setDataBody("/e", nil, AnyVersion))
	resumed.wantNoEvents()
}

func TestWrongPasswordLeavesSessionConnected(t *testing.T) {
	_, addr := startServer(t)
	owner := newClient(t, addr)
	request := owner.resumeRequest()
	request.passwd = make([]byte, passwdLen)

	other := dialRaw(t, addr)
	other.handshake(request)

	checkEqual(t, "session granted for a wrong password", other.session, noSession)
	other.wantClosed()
	owner.mustPing()
}

func TestCloseSessionSendsEventsThenReplyThenDisconnects(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	watcher := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/e", nil, Ephemeral))
	client.mustCall(OpExists, readBody("/e", withWatch))
	watcher.mustCall(OpExists, readBody("/e", withWatch))

	closeXid := client.send(OpCloseSession, nil)
	client.send(OpCreate, createBody("/after", nil, Persistent)) // must not be executed

	client.wantEvents("NodeDeleted /e")
	client.wantReply(closeXid)
	client.wantClosed()
	watcher.wantEvents("NodeDeleted /e")
	watcher.wantError(NoNode, OpExists, readBody("/after", noWatch))
	client.wantSessionGone(addr)
}

func TestCloseSessionIsOneTransaction(t *testing.T) {
	var lastTxn Txn
	store := newTestStore(t, func(o *Options) { o.OnTxn = func(txn Txn) { lastTxn = txn } })
	session, passwd := store.CreateSession(time.Second) // zxid 1
	checkEqual(t, "length of the password", len(passwd), 16)
	if session <= 0 || session>>56 != 0 {
		t.Errorf("got session %#x, want a positive ID whose top byte is 0", session)
	}
	mustApply(t, store, Create("/p", nil, Persistent))             // zxid 2
	mustApplyAs(t, store, session, Create("/p/b", nil, Ephemeral)) // zxid 3
	mustApplyAs(t, store, session, Create("/p/a", nil, Ephemeral)) // zxid 4
	watcher := &eventRecorder{}
	store.setWatch(watcher, "/p/a", ExistsWatch)
	store.setWatch(watcher, "/p", ChildWatch)

	checkEqual(t, "first CloseSession", store.CloseSession(session), true) // zxid 5
	checkEqual(t, "second CloseSession", store.CloseSession(session), false)

	// Both ephemeral znodes are deleted at the same zxid.
	watcher.wantEvents(t, "NodeDeleted /p/a", "NodeChildrenChanged /p")
	checkEqual(t, "last zxid", store.Zxid(), 5)
	parent, _ := store.Exists("/p")
	checkEqual(t, "pzxid of /p", parent.Pzxid, 5)
	checkEqual(t, "cversion of /p", parent.CVersion, 4)
	checkEqual(t, "number of children of /p", parent.NumChildren, 0)

	// The OnTxn hook sees the deletions in the order of their paths.
	checkEqual(t, "kind of the transaction", lastTxn.Kind, TxnCloseSession)
	checkEqual(t, "session of the transaction", lastTxn.Session, session)
	if len(lastTxn.Changes) != 2 {
		t.Fatalf("got changes %+v, want 2", lastTxn.Changes)
	}
	deletion := lastTxn.Changes[0]
	checkEqual(t, "first deleted path", deletion.Path, "/p/a")
	checkEqual(t, "owner before the deletion", deletion.Before.Stat.EphemeralOwner, session)
	checkEqual(t, "value after the deletion", deletion.After, nil)

	result, _ := store.Apply(session, Create("/late", nil, Persistent))
	checkEqual(t, "write in the closed session", result.Code, SessionExpired)
}

func TestSessionExpiresExactlyAtDeadline(t *testing.T) {
	const timeout = 4 * time.Second
	fake := newFakeClock()
	store := newTestStore(t, withClock(fake))
	session, _ := store.CreateSession(timeout)
	withoutTimeout, _ := store.CreateSession(0)
	fake.advance(3 * time.Second)
	store.Touch(session)

	fake.advance(timeout - time.Nanosecond)
	checkEqual(t, "sessions expired just before the deadline", store.ExpireDue(), nil)

	fake.advance(time.Nanosecond)
	checkEqual(t, "sessions expired at the deadline", store.ExpireDue(), []int64{session})
	checkEqual(t, "Touch of the expired session", store.Touch(session), false)
	checkEqual(t, "Touch of the session without a timeout", store.Touch(withoutTimeout), true)
}

func TestIdleSessionExpiresAndIsDisconnected(t *testing.T) {
	const timeout = 1500 * time.Millisecond
	store := newTestStore(t, withRealClock)
	server := newTestServer(t, store, func(o *ServerOptions) { o.TickTime = 100 * time.Millisecond })
	addr := mustListen(t, server)
	watcher := newClient(t, addr)
	idle := dialRaw(t, addr)
	idle.handshake(connectRequest{timeout: timeout})
	idle.mustCall(OpCreate, createBody("/e", nil, Ephemeral))
	watcher.mustCall(OpExists, readBody("/e", withWatch))

	lastRequestAt := time.Now()
	idle.mustPing()
	idle.wantClosed()

	if elapsed := time.Since(lastRequestAt); elapsed < timeout {
		t.Errorf("the session expired %v after its last request, want at least %v", elapsed, timeout)
	}
	watcher.wantEvents("NodeDeleted /e")
	idle.wantSessionGone(addr)
}

func TestExpireClosesConnection(t *testing.T) {
	server, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/e", nil, Ephemeral))

	if !server.Store().Expire(client.session) {
		t.Fatal("Expire = false, want true for a live session")
	}

	client.wantClosed()
	client.wantSessionGone(addr)
	checkExists(t, server.Store(), "/e", NoNode)
}

// The server's clock stands still while work takes longer than clock.Allowance, so a busy server
// doesn't expire its sessions early.
func TestSessionsExpireByServerClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := NewStore(Options{})
		serverClock := clock.New()
		server := NewServer(store, ServerOptions{Clock: serverClock})
		defer server.Close()
		store.CreateSession(4100 * time.Millisecond)

		// This takes 10 s of wall time, but only 1 s on the server's clock.
		for range 100 {
			done := serverClock.Work()
			time.Sleep(10 * clock.Allowance)
			done()
		}

		time.Sleep(3099 * time.Millisecond)
		checkEqual(t, "sessions 1 ms before the deadline", len(store.Sessions()), 1)
		time.Sleep(2 * time.Millisecond)
		checkEqual(t, "sessions 1 ms after the deadline", len(store.Sessions()), 0)
	})
}

func TestCutAndPartition(t *testing.T) {
	server, addr := startServer(t)
	client := newClient(t, addr)

	// After a cut, the client can reconnect at once.
	checkEqual(t, "Cut of a connected session", server.Cut(client.session), true)
	checkEqual(t, "Cut of a disconnected session", server.Cut(client.session), false)
	client.wantClosed()
	client = client.reconnect(addr)

	// During a partition it can't, although other clients can connect.
	server.PartitionSession(client.session)
	client.wantClosed()
	retry := dialRaw(t, addr)
	retry.writeFrame(encodeConnect(client.resumeRequest()))
	retry.wantClosed()
	newClient(t, addr).mustPing()

	server.HealSession(client.session)
	client.reconnect(addr).mustPing()
}
