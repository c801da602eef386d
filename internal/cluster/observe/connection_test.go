package observe

// These tests check what a running Observer (see live_observer_test.go) shows while its
// connection to ZooKeeper is lost.

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model/frame"
	"kstate/zkwatch"
)

func TestLostConnectionKeepsLastKnownCluster(t *testing.T) {
	t.Parallel()
	live := startObserver(t)
	lastHeard := live.frame.Connection.Heard

	// The frame says since when it is out of date.
	live.cutNetwork()
	lost := live.frame.Connection
	if now := time.Now().UnixMilli(); lost.Since < lastHeard || lost.Since > now {
		t.Errorf("got Connection.Since = %d, want it between %d and %d", lost.Since, lastHeard, now)
	}
	checkContains(t, "connection status", lost.Text, "disconnected: ")
	live.checkNotice("kstate is missing changes")

	// Frames keep coming, with the old cluster and the same time.
	live.delete(broker1Path)
	live.waitForFrame("broker 1 still seems live", func(f *frame.Frame) bool {
		return !f.Connection.Connected && f.View.IsLive(1) && f.Connection.Since == lost.Since
	})

	live.restoreNetwork()
	live.waitForFrame("broker 1 is gone", func(f *frame.Frame) bool { return f.Connection.Connected && !f.View.IsLive(1) })
	live.checkNotice("up to date again")
}

// ticketLogin is a SASL login that sends nothing, and fails once its ticket has expired.
type ticketLogin struct{ expired atomic.Bool }

func (l *ticketLogin) User() string                      { return "ann" }
func (l *ticketLogin) String() string                    { return "ann" }
func (l *ticketLogin) Refused() string                   { return "" }
func (l *ticketLogin) Next([]byte) ([]byte, bool, error) { return nil, true, nil }

func (l *ticketLogin) Begin(context.Context, string) (zkwatch.SASLExchange, error) {
	if l.expired.Load() {
		return nil, errors.New("the ticket has expired")
	}
	return l, nil
}

// The failed login is the reason to show, even though another server refuses the connection.
func TestExpiredTicketIsReportedOnReconnect(t *testing.T) {
	t.Parallel()
	live := startObserver(t)

	// Replace the Observer with one that logs in, and that has one reachable server out of two.
	login := &ticketLogin{}
	dial := func(_ context.Context, _, address string) (net.Conn, error) {
		if address == "down:1" {
			return nil, errors.New("connection refused")
		}
		return live.server.Dial("ann")
	}
	conn, err := zkwatch.Dial(t.Context(), zkwatch.Options{Servers: "up:1,down:1", SASL: login, Dialer: dial})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	live.observer = New(Options{Conn: conn, Config: state.DefaultConfig()})
	go live.observer.Run(t.Context())
	live.waitUntilLoaded()

	login.expired.Store(true)
	live.server.Cut(conn.State().SessionID)
	live.waitForNotice("kstate is missing changes: cannot authenticate: the ticket has expired")
	checkContains(t, "connection status", live.frame.Connection.Text, "the ticket has expired")

	login.expired.Store(false)
	live.waitForNotice("up to date again")
}
