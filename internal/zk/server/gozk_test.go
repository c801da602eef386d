package server

import (
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
)

// These tests use the server through go-zookeeper, the client library that kstate itself uses.

// discardLogger drops go-zookeeper's log lines.
type discardLogger struct{}

func (discardLogger) Printf(string, ...any) {}

// newGoZookeeperClient returns a client that gets its connections from dial, and its session events.
func newGoZookeeperClient(t testing.TB, dial func() (net.Conn, error)) (*zk.Conn, <-chan zk.Event) {
	t.Helper()
	const unusedAddr = "127.0.0.1:1" // the dialer ignores it
	client, events, err := zk.Connect([]string{unusedAddr}, 10*time.Second,
		zk.WithLogger(discardLogger{}),
		zk.WithLogInfo(false),
		zk.WithDialer(func(string, string, time.Duration) (net.Conn, error) { return dial() }),
	)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client, events
}

// waitForState discards session events until one has the given state.
func waitForState(t *testing.T, events <-chan zk.Event, want zk.State) {
	t.Helper()
	timeout := time.After(waitTimeout)
	for {
		select {
		case event := <-events:
			if event.State == want {
				return
			}
		case <-timeout:
			t.Fatalf("timed out waiting for %v", want)
		}
	}
}

func mustCreate(t *testing.T, client *zk.Conn, path string, flags int32) {
	t.Helper()
	if _, err := client.Create(path, nil, flags, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatalf("create %s: %v", path, err)
	}
}

func TestGoZookeeperOverInMemoryConnection(t *testing.T) {
	store := newTestStore(t)
	server := newTestServer(t, store)
	client, _ := newGoZookeeperClient(t, func() (net.Conn, error) { return server.Dial("client") })
	mustCreate(t, client, "/a", Persistent)
	_, _, watch, err := client.GetW("/a")
	if err != nil {
		t.Fatal(err)
	}

	// A successful multi changes the znode and fires the watch.
	checkVersion0 := &zk.CheckVersionRequest{Path: "/a", Version: 0}
	results, err := client.Multi(checkVersion0, &zk.SetDataRequest{Path: "/a", Data: []byte("x"), Version: 0})
	if err != nil || len(results) != 2 {
		t.Fatalf("first multi: got %+v, %v, want 2 results and no error", results, err)
	}
	checkEqual(t, "version after the multi", results[1].Stat.Version, 1)
	event := <-watch
	checkEqual(t, "type of the event", event.Type, zk.EventNodeDataChanged)
	checkEqual(t, "path of the event", event.Path, "/a")

	// A failed multi still has a result for each operation.
	results, err = client.Multi(checkVersion0, &zk.DeleteRequest{Path: "/a", Version: AnyVersion})
	if err != zk.ErrBadVersion || len(results) != 2 {
		t.Fatalf("second multi: got %+v, %v, want 2 results and %v", results, err, zk.ErrBadVersion)
	}
	checkEqual(t, "error of the check", results[0].Error, zk.ErrBadVersion)

	if err := client.AddAuth("digest", []byte("nocolon")); err != nil {
		t.Errorf("AddAuth: %v", err)
	}

	session := client.SessionID()
	client.Close()
	waitFor(t, "Close to end the session", func() bool {
		return len(store.Ephemerals(session)) == 0 && len(store.Sessions()) == 0
	})
}

func TestGoZookeeperResumesSessionAfterCut(t *testing.T) {
	if testing.Short() {
		t.Skip("go-zookeeper sleeps a second before it reconnects: not in -short")
	}
	t.Parallel()
	store := newTestStore(t, withRealClock)
	server := newTestServer(t, store)
	client, events := newGoZookeeperClient(t, func() (net.Conn, error) { return server.Dial("client") })
	waitForState(t, events, zk.StateHasSession)
	session := client.SessionID()
	mustCreate(t, client, "/e", zk.FlagEphemeral)
	_, _, watch, err := client.ExistsW("/missed")
	if err != nil {
		t.Fatal(err)
	}

	server.Cut(session)
	mustApply(t, store, Create("/missed", nil, Persistent))
	waitForState(t, events, zk.StateHasSession)

	// The client gets the event that it missed while it was disconnected.
	select {
	case event := <-watch:
		checkEqual(t, "type of the missed event", event.Type, zk.EventNodeCreated)
	case <-time.After(waitTimeout):
		t.Error("timed out waiting for the missed event")
	}

	_, stat, err := client.Exists("/e")
	if err != nil {
		t.Fatal(err)
	}
	checkEqual(t, "session after the cut", client.SessionID(), session)
	checkEqual(t, "owner of /e", stat.EphemeralOwner, session)
}

// A server refuses a client that has seen a later zxid than its own. A new, empty server must
// therefore start with a higher zxid, so that the client can learn that its session has expired.
func TestGoZookeeperRecoversWhenServerIsReplaced(t *testing.T) {
	if testing.Short() {
		t.Skip("go-zookeeper sleeps a second before it reconnects: not in -short")
	}
	t.Parallel()
	original := newTestServer(t, NewStore(Options{}))
	var current atomic.Pointer[Server]
	current.Store(original)
	client, events := newGoZookeeperClient(t, func() (net.Conn, error) { return current.Load().Dial("client") })
	waitForState(t, events, zk.StateHasSession)
	for i := range 500 {
		mustCreate(t, client, fmt.Sprintf("/n%d", i), Persistent)
	}

	replacement := NewServer(NewStore(Options{}), ServerOptions{})
	defer replacement.Close()
	current.Store(replacement)
	original.Close()

	waitForState(t, events, zk.StateExpired)
	waitForState(t, events, zk.StateHasSession)
	if exists, _, err := client.Exists("/n0"); exists || err != nil {
		t.Errorf("Exists(/n0) on the new server = %v, %v, want false, nil", exists, err)
	}
}
