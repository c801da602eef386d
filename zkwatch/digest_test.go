package zkwatch

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover digest authentication, for which Options.Digest holds "user:password".

// A login belongs to a connection, not to its session.
func TestDigestIsResentAfterReconnect(t *testing.T) {
	srv := newTestServer(t)
	ownerOnly := []server.ACL{{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("u:p")}}
	srv.createWithACL("/secret", []byte("s"), ownerOnly)

	stranger := srv.connect(Options{Digest: "u:wrong"})
	wantCodes(t, stranger.Do(newCall(getOp("/secret"))), "NOAUTH")

	owner := srv.connect(Options{Digest: "u:p"})
	for range 3 {
		wantCodes(t, owner.Do(newCall(getOp("/secret"))), "OK")
		srv.Cut(owner.State().SessionID)
	}
}

func TestSetACLMakesNewZnodesReadOnlyForOthers(t *testing.T) {
	const topic = "/brokers/topics/t"
	srv := newTestServer(t)
	srv.seed("/brokers/topics", "/config/topics")
	owner := srv.connect(Options{Digest: "u:p", SetACL: true, Gate: Controller()})
	stranger := srv.connect(Options{Gate: Controller()})

	wantCodes(t, owner.Do(newCall(createOp(topic, "x"))), "OK")

	wantCodes(t, stranger.Do(newCall(getOp(topic), setOp(topic, "y", anyVersion))), "OK NOAUTH")
}

// rejectDigest is a script for a scriptedServer. It rejects the login, but serves other requests.
func rejectDigest(xid, op int32) []byte {
	if op != opAuth {
		return nil
	}
	return replyFrame(replyHeader{xid: xid, code: model.CodeAuthFailed}, nil)
}

func TestDialFailsIfDigestIsRejected(t *testing.T) {
	srv := &scriptedServer{reply: rejectDigest}
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()

	_, err := Dial(ctx, Options{Servers: "bad", Dialer: srv.dialContext, Digest: "u:p", SessionTimeout: time.Second})

	wantError(t, "Dial", err, "refuses the digest login")
}

// After rejecting a login, a server may serve further requests before it closes the connection.
// Those requests would be anonymous.
func TestConnectionWithRejectedDigestIsNotUsed(t *testing.T) {
	// Only the second connection's login is rejected.
	var dials atomic.Int32
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		srv := &scriptedServer{}
		if dials.Add(1) == 2 {
			srv.reply = rejectDigest
		}
		return srv.dialContext(ctx, network, address)
	}
	conn := mustDial(t, Options{Servers: "bad", Dialer: dial, Digest: "u:p"})

	conn.session().currentLink().Close()
	wantCallSucceeds(t, conn, newCall(getOp("/a")))

	if got := dials.Load(); got < 3 {
		t.Errorf("the call used connection %d, want the third or a later one", got)
	}
}
