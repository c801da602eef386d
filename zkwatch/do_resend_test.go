package zkwatch

import (
	"fmt"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// Like Kafka's client, Conn.Do resends a request whose response was lost. In these tests the server
// closes the connection either before it executes a request (CutBefore) or after (CutAfter).

// The request is resent in the same session. If the server has already executed it, the second
// attempt conflicts with the first.
func TestWriteIsResentAfterLostResponse(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/controller_epoch=1", "/brokers/topics/t=a", "/brokers/topics/u=a")
	resends := newRecorder[Resend]()
	conn := srv.connect(Options{Gate: Controller(), OnResend: resends.add})
	session := conn.State().SessionID

	tests := []struct {
		name     string
		cut      server.Cut
		op       model.Op
		wantCode string
	}{
		{"create not executed", server.CutBefore, createOp("/brokers/topics/n1", "x"), "OK"},
		{"create executed", server.CutAfter, createOp("/brokers/topics/n2", "x"), "NODEEXISTS"},
		{"conditional set not executed", server.CutBefore, setOp("/brokers/topics/t", "x", 0), "OK"},
		{"conditional set executed", server.CutAfter, setOp("/brokers/topics/u", "x", 0), "BADVERSION"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv.cutOnce(server.OpMulti, tt.cut) // a fenced write is a multi
			call := fencedCall(0, tt.op)

			wantCodes(t, conn.Do(call), tt.wantCode)

			got := resends.next(t, "a resend")
			if got.Attempt != 2 {
				t.Errorf("OnResend: got attempt %d, want 2", got.Attempt)
			}
			if got.Ops[0].Path != tt.op.Path {
				t.Errorf("OnResend: got path %s, want %s", got.Ops[0].Path, tt.op.Path)
			}
			if got.Purpose != call.Purpose {
				t.Errorf("OnResend: got purpose %q, want %q", got.Purpose, call.Purpose)
			}
		})
	}

	if got := conn.State().SessionID; got != session {
		t.Errorf("got session 0x%x, want the original 0x%x", got, session)
	}
}

// The connection breaks twice while many requests are in flight. Every write must take effect, and
// only those in flight may be resent.
func TestPipelinedWritesSurviveLostConnections(t *testing.T) {
	const topics = 200
	srv := newTestServer(t)
	srv.seed("/controller_epoch=1", "/brokers/topics")
	resentPaths := map[string]bool{}
	conn := srv.connect(Options{
		Gate:     Controller(),
		OnResend: func(resend Resend) { resentPaths[resend.Ops[0].Path] = true },
	})
	requests := 0
	srv.onRequest(func(server.Request) server.Verdict {
		requests++
		if requests == 20 || requests == 70 {
			return server.Verdict{Cut: server.CutBefore}
		}
		return server.Verdict{}
	})
	call := fencedCall(0)
	for i := range topics {
		call.Ops = append(call.Ops, createOp(fmt.Sprintf("/brokers/topics/t%03d", i), "x"))
	}

	result := conn.Do(call)

	for i, got := range result.Ops {
		path := call.Ops[i].Path
		createdByFirstAttempt := got.Code == model.CodeNodeExists && resentPaths[path]
		if got.Code != model.CodeOK && !createdByFirstAttempt {
			t.Errorf("%s: got %s, want OK, or NODEEXISTS after a resend", path, got.Code)
		}
	}
	if got := len(resentPaths); got == 0 || got > 2*defaultWindow {
		t.Errorf("got %d resent requests, want 1 to %d", got, 2*defaultWindow)
	}
	if created, _, _ := srv.store.Children("/brokers/topics"); len(created) != topics {
		t.Errorf("got %d topics, want %d", len(created), topics)
	}
}
