package server

import (
	"net"
	"runtime"
	"strings"
	"testing"
	"time"
)

// These tests check how the server deals with slow clients, and how it shuts down. They use the raw
// client of client_test.go.

// A serverLog receives the lines that a server logs, one for each connection that closes.
type serverLog chan string

// install is an option of newTestServer.
func (l serverLog) install(o *ServerOptions) {
	o.Log = func(line string) { l <- line }
}

// wantLine waits for the next line and checks that it contains want.
func (l serverLog) wantLine(t *testing.T, want string) {
	t.Helper()
	select {
	case line := <-l:
		checkContains(t, "log line", line, want)
	case <-time.After(waitTimeout):
		t.Fatalf("timed out waiting for a log line with %q", want)
	}
}

func TestHandshakeTimesOut(t *testing.T) {
	log := make(serverLog, 10)
	shortTimeout := func(o *ServerOptions) { o.HandshakeTimeout = 50 * time.Millisecond }
	server := newTestServer(t, newTestStore(t), log.install, shortTimeout)

	client := dialRaw(t, mustListen(t, server))

	client.wantClosed()
	log.wantLine(t, "read the handshake")
}

func TestSlowReaderLosesConnectionButKeepsSession(t *testing.T) {
	store := newTestStore(t)
	log := make(serverLog, 10)
	server := newTestServer(t, store, log.install, func(o *ServerOptions) { o.MaxBacklog = 100_000 })
	addr := mustListen(t, server)
	client := newClient(t, addr)
	client.mustCall(OpAddWatch, addWatchBody("/", modeRecursive))

	// Cause large events, which the client doesn't read, until the server closes the connection.
	longPath := "/" + strings.Repeat("x", 50_000)
	mustApply(t, store, Create(longPath, nil, Persistent))
	for len(log) == 0 {
		mustApply(t, store, Set(longPath, nil, AnyVersion))
	}

	log.wantLine(t, "does not read")
	client.reconnect(addr) // fails the test if the session is gone
}

func TestUnreadRepliesDoNotBlockOtherClients(t *testing.T) {
	const (
		reads     = 100
		dataBytes = 500_000
	)
	server, addr := startServer(t)
	mustApply(t, server.Store(), Create("/big", make([]byte, dataBytes), Persistent))
	slow := newClient(t, addr)
	other := newClient(t, addr)

	for range reads {
		slow.send(OpGetData, readBody("/big", noWatch))
	}
	other.mustPing()

	// The slow client still gets all of its replies.
	const wantBytes = lengthBytes + dataBytes + statBytes
	for i := range reads {
		if got := len(slow.receive().body); got != wantBytes {
			t.Fatalf("reply %d: got %d bytes, want %d", i, got, wantBytes)
		}
	}
}

func TestCloseLeavesOnlySessionsBehind(t *testing.T) {
	goroutinesBefore := runtime.NumGoroutine()
	store := newTestStore(t)
	server := NewServer(store, ServerOptions{})
	addr := mustListen(t, server)

	// Connect clients in various states: idle, with an unread reply, watching, and before the handshake.
	var clients []*rawClient
	for range 5 {
		idle := newClient(t, addr)
		withUnreadReply := newPipeClient(t, server)
		withUnreadReply.send(OpPing, nil)
		clients = append(clients, idle, withUnreadReply)
	}
	clients[0].mustCall(OpAddWatch, addWatchBody("/", modeRecursive))
	dialRaw(t, addr)

	server.Close()

	checkEqual(t, "watchers", len(store.watchers), 0)
	checkEqual(t, "watched paths", len(store.watchersByPath), 0)
	for _, client := range clients {
		readUntilClosed(client)
	}
	checkEqual(t, "sessions", len(store.Sessions()), len(clients))
	if _, err := server.Dial("p"); err == nil {
		t.Error("Dial succeeded after Close, want an error")
	}
	waitForGoroutines(t, goroutinesBefore)
}

func TestCloseStopsListening(t *testing.T) {
	server, addr := startServer(t)
	newClient(t, addr)

	server.Close()

	if _, err := net.Dial("tcp", addr); err == nil {
		t.Errorf("connecting to %s succeeded after Close, want an error", addr)
	}
}

func readUntilClosed(client *rawClient) {
	for {
		if _, err := client.readFrame(); err != nil {
			return
		}
	}
}

// waitForGoroutines waits until at most limit goroutines are left.
func waitForGoroutines(t *testing.T, limit int) {
	t.Helper()
	deadline := time.Now().Add(waitTimeout)
	for runtime.NumGoroutine() > limit {
		if time.Now().After(deadline) {
			stacks := make([]byte, 1<<20)
			n := runtime.Stack(stacks, true)
			t.Fatalf("got %d goroutines, want at most %d:\n%s", runtime.NumGoroutine(), limit, stacks[:n])
		}
		runtime.Gosched()
	}
}
