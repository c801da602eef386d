package zkwatch

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover how sessions end and are replaced. A controller's connection has Options.OnInput,
// and opens a new session only after Proceed. An observer's does so by itself. The in-process server
// is in helpers_server_test.go, and the flakyNetwork that causes outages in helpers_network_test.go.

// When a controller's session ends, calls in flight fail, and no write or watch from the old session
// carries over to the new one.
func TestExpiredSessionLeavesNothingToNextSession(t *testing.T) {
	const topic = "/brokers/topics/t"
	const initialVersion = 0 // of both znodes
	srv := newTestServer(t)
	srv.seed("/controller_epoch=1", topic+"=a")
	network := newFlakyNetwork(srv)
	conn, inputs := srv.connectController(network.options())
	conn.Do(newCall(watched(getOp(topic)))) // this watch must end with the session
	oldSession := conn.State().SessionID

	// Start two writes during an outage. The first goes through Do, as part of a call that is fenced by
	// a check of the controller epoch. The second waits inside go-zookeeper.
	network.partition(t, oldSession)
	staleCall := []opCase{
		{op: setOp(topic, "stale", initialVersion), wantCheck: model.CodeSessionExpired, want: model.CodeSessionExpired},
		{op: getOp(topic), want: model.CodeSessionExpired},
	}
	results := newRecorder[model.Result]()
	go func() { results.add(conn.Do(fencedCall(initialVersion, opsOf(staleCall)...))) }()
	queuedWriteDone := startQueuedWrite(conn, topic, "stale")

	// The session expires, which ends both writes.
	srv.store.Expire(oldSession)
	srv.HealSession(oldSession)
	wantNextInput(t, inputs, "ZooKeeper session expired")
	wantOpCodes(t, results.next(t, "the call's result"), staleCall)
	mustFinish(t, "the queued write", func() { <-queuedWriteDone })
	if got := len(srv.store.Sessions()); got != 0 {
		t.Fatalf("got %d sessions after the writes ended, want none before Proceed", got)
	}

	conn.Proceed()
	wantCodes(t, conn.Do(newCall(getOp(topic))), "OK")
	wantNextInput(t, inputs, "new ZooKeeper session")

	// Neither stale write was applied, so this is the topic's first change. The old watch doesn't fire for it.
	srv.set(topic, "b")
	if got := conn.Do(newCall(getOp(topic))).Ops[0]; string(got.Data) != "b" || got.Stat.Version != 1 {
		t.Errorf("got data %q at version %d, want b at version 1", got.Data, got.Stat.Version)
	}
	if got := inputs.takeAll(); len(got) != 0 {
		t.Errorf("got further inputs %q, want none", got)
	}
}

// startQueuedWrite bypasses Do, and hands a write straight to the session's go-zookeeper client, which
// queues it until it has a connection. The returned channel is closed when the write has ended.
func startQueuedWrite(conn *Conn, path, data string) <-chan struct{} {
	const watch = false
	write := newClientRequest(opSetData, path, watch, func(client *zk.Conn, _ *clientRequest) error {
		_, err := client.Set(path, []byte(data), anyVersion)
		return err
	})
	go conn.session().submit(write)
	return write.done
}

func TestControllerOpensNewSessionOnlyAfterProceed(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/a=1")
	network := newFlakyNetwork(srv)
	conn, inputs := srv.connectController(network.options())
	oldSession := conn.State().SessionID

	// The session expires during an outage.
	network.partition(t, oldSession)
	srv.store.Expire(oldSession)
	srv.HealSession(oldSession)
	wantNextInput(t, inputs, "ZooKeeper session expired")

	// Until Proceed, there is no session.
	wantCodes(t, conn.Do(newCall(getOp("/a"))), "SESSIONEXPIRED")
	if got := len(srv.store.Sessions()); got != 0 {
		t.Fatalf("got %d sessions before Proceed, want none", got)
	}
	if got := conn.State(); got.Phase != Expired || got.SessionID != 0 {
		t.Errorf("got state %+v before Proceed, want Expired without a session", got)
	}

	// Proceed opens a new one, and calling it again has no effect.
	conn.Proceed()
	conn.Proceed()
	wantCodes(t, conn.Do(newCall(getOp("/a"))), "OK")
	wantNextInput(t, inputs, "new ZooKeeper session")
	if got := conn.State(); got.Phase != Connected || got.SessionID == oldSession {
		t.Errorf("got state %+v after Proceed, want Connected with a new session", got)
	}
	wantCodes(t, conn.Do(newCall(getOp("/a"))), "OK")
	if got := inputs.takeAll(); len(got) != 0 {
		t.Errorf("got further inputs %q, want none", got)
	}
}

func TestObserverRenewsExpiredSession(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/a=1")
	states := newRecorder[State]()
	conn := srv.connect(Options{OnState: states.add})
	waitForPhase(t, states, Connected)

	for range 3 {
		srv.store.Expire(conn.State().SessionID)

		waitForPhase(t, states, Expired)
		waitForPhase(t, states, Connected)
		wantCodes(t, conn.Do(newCall(getOp("/a"))), "OK")
	}
}

// A server whose zxid is behind the client's closes the connection at each attempt to resume the session.
// The client can't tell it from a server that has lost its quorum and may recover. It therefore gives
// the session up, but only after twice its timeout.
func TestStuckSessionIsGivenUp(t *testing.T) {
	t.Parallel()
	const sessionTimeout = time.Second
	const highZxid, lowZxid = 1 << 40, 1
	ahead := newServerAtZxid(t, highZxid)
	behind := newServerAtZxid(t, lowZxid)

	var dialTarget atomic.Pointer[server.Server]
	dialTarget.Store(ahead)
	inputs := newRecorder[string]()
	conn := mustDial(t, Options{
		Servers:        "zk",
		SessionTimeout: sessionTimeout,
		Dialer:         func(context.Context, string, string) (net.Conn, error) { return dialTarget.Load().Dial("") },
		OnInput:        func(input model.Input) { inputs.add(input.String()) },
	})
	wantCodes(t, conn.Do(newCall(existsOp("/"))), "OK")

	// Move the client to the server that is behind.
	start := time.Now()
	dialTarget.Store(behind)
	ahead.Cut(conn.State().SessionID)

	wantNextInput(t, inputs, "ZooKeeper session expired")
	if took := time.Since(start); took < 2*sessionTimeout {
		t.Errorf("the session was given up after %v, want at least %v", took, 2*sessionTimeout)
	}
	wantError(t, "State", conn.State().Err, "opens a new session")

	// That server does accept a new session.
	conn.Proceed()
	wantCodes(t, conn.Do(newCall(existsOp("/"))), "OK")
	wantNextInput(t, inputs, "new ZooKeeper session")
}

func newServerAtZxid(t *testing.T, firstZxid int64) *server.Server {
	store := server.NewStore(server.Options{FirstZxid: firstZxid})
	srv := server.NewServer(store, server.ServerOptions{TickTime: 50 * time.Millisecond})
	t.Cleanup(func() { srv.Close() })
	return srv
}

func TestStatesAreReportedInOrder(t *testing.T) {
	srv := newTestServer(t)
	states := newRecorder[State]()
	conn := srv.connect(Options{OnState: states.add})

	// The call returns once the client has reconnected.
	srv.Cut(conn.State().SessionID)
	mustFinish(t, "a call after the cut", func() { conn.Do(newCall(existsOp("/"))) })
	go conn.Close()

	var phases []Phase
	for !slices.Contains(phases, Closed) {
		phases = append(phases, states.next(t, "a state").Phase)
	}
	phases = slices.Compact(phases) // a state can change within a phase

	want := []Phase{Connected, Disconnected, Connected, Closed}
	last := phases[max(0, len(phases)-len(want)):]
	if !slices.Equal(last, want) {
		t.Errorf("got phases %v, want them to end with %v", phases, want)
	}
}
