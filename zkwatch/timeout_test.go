package zkwatch

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A server can grant sessions and yet respond to no request. Dial and an observer's reads must then
// fail instead of hanging, whereas a controller's calls wait for the server to recover.

var unresponsiveServers = []struct {
	name    string
	verdict server.Verdict // for every request
}{
	{"server closes the connection at every request", server.Verdict{Cut: server.CutBefore}},
	{"server responds only to pings", server.Verdict{DropReply: true}},
}

func TestDialFailsIfServerIsUnresponsive(t *testing.T) {
	for _, tt := range unresponsiveServers {
		runSimulated(t, tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			srv.applyToAllRequests(tt.verdict)
			opt := Options{Servers: "zk:2181", Dialer: srv.dialContext, SessionTimeout: time.Second}

			mustFinish(t, "Dial", func() {
				conn, err := Dial(t.Context(), opt)
				if err == nil {
					conn.Close()
					t.Error("Dial succeeded, want an error")
				}
			})

			if len(srv.takeRequests()) == 0 {
				t.Error("the server got no request, want Dial to fail only after sending one")
			}
		})
	}
}

func TestObserverReadsFailIfServerIsUnresponsive(t *testing.T) {
	const wantReason = "no usable answer within 1s"
	for _, tt := range unresponsiveServers {
		runSimulated(t, tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			srv.seed("/brokers/ids", "/brokers/topics/t=x")
			conn := srv.connect(Options{SessionTimeout: time.Second})
			srv.applyToAllRequests(tt.verdict)

			// ReadTree returns the reason. It names the server at the start, and once more in the cause.
			var err error
			mustFinish(t, "ReadTree", func() { _, err = conn.ReadTree(t.Context(), nil, nil) })
			wantError(t, "ReadTree", err, wantReason)
			if err != nil && strings.Count(err.Error(), "zk:2181") != 2 {
				t.Errorf("ReadTree: got error %q, want the server's address twice", err)
			}

			// Do returns only codes, so GaveUp has the reason.
			var result model.Result
			mustFinish(t, "Do", func() {
				result = conn.Do(newCall(getOp("/brokers/ids"), getOp("/brokers/topics/t"), existsOp("/brokers")))
			})
			wantCodes(t, result, "SESSIONEXPIRED SESSIONEXPIRED SESSIONEXPIRED")
			wantError(t, "GaveUp", conn.GaveUp(), wantReason)

			// A Mirror that can't make its initial copy closes its channel.
			mirror, err := conn.Mirror(MirrorOptions{})
			must(t, err)
			mustFinish(t, "the mirror", func() {
				for range mirror.Changes() {
				}
			})
			wantError(t, "Mirror", mirror.Err(), wantReason)
		})
	}
}

// The connection can also break between two requests, and never come back.
func TestObserverReadsFailIfServerIsUnreachable(t *testing.T) {
	reads := map[string]func(context.Context, *Conn) error{
		"Sync": func(ctx context.Context, conn *Conn) error { return conn.Sync(ctx) },
		"ReadTree": func(ctx context.Context, conn *Conn) error {
			_, err := conn.ReadTree(ctx, nil, nil)
			return err
		},
		"Grants": func(ctx context.Context, conn *Conn) error {
			_, err := conn.Grants(ctx, "/")
			return err
		},
		"WhoAmI": func(ctx context.Context, conn *Conn) error {
			_, err := conn.WhoAmI(ctx)
			return err
		},
	}
	for name, read := range reads {
		runSimulated(t, name, func(t *testing.T) {
			srv := newTestServer(t)
			var isGone atomic.Bool
			dial := func(ctx context.Context, network, address string) (net.Conn, error) {
				if isGone.Load() {
					return nil, errors.New("connection refused")
				}
				return srv.dialContext(ctx, network, address)
			}
			conn := srv.connect(Options{Dialer: dial, SessionTimeout: time.Second})

			isGone.Store(true)
			srv.Cut(conn.State().SessionID)
			synctest.Wait()

			var err error
			mustFinish(t, name, func() { err = read(t.Context(), conn) })
			wantError(t, name, err, "no usable answer within 1s", "connection refused")
		})
	}
}

// While a controller's call waits, the connection comes back again and again. State.Since must keep
// showing when the outage began, because no request has succeeded since.
func TestOutageLastsUntilServerResponds(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/a")
	states := newRecorder[State]()
	conn, _ := srv.connectController(Options{OnState: states.add})

	srv.applyToAllRequests(server.Verdict{Cut: server.CutBefore})
	results := newRecorder[model.Result]()
	go func() { results.add(conn.Do(newCall(getOp("/a")))) }()

	outageStart := waitForPhase(t, states, Disconnected).Since
	for range 3 {
		waitForPhase(t, states, Connected)
		got := waitForPhase(t, states, Disconnected).Since
		if !got.Equal(outageStart) {
			t.Errorf("got disconnected since %v, want %v", got, outageStart)
		}
	}

	// The call succeeds once the server recovers.
	srv.onRequest(nil)
	wantCodes(t, results.next(t, "the call's result"), "OK")
}
