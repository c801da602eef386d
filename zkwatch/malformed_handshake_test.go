package zkwatch

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

// In these tests a scriptedServer (helpers_wire_test.go) misbehaves on its first connection only.
// handshakeFrame takes a timeout in milliseconds, a session ID and the password's length. rawFrame
// takes the length to announce and the bytes to send.

func TestDialSurvivesMalformedHandshake(t *testing.T) {
	// A handshake has 16 bytes of version, timeout and session ID, and then the password with its length.
	passwordLongerThanFrame := slices.Concat(make([]byte, 16), ints(0x7fffffff), make([]byte, validPasswordLength))
	tests := []struct {
		name      string
		handshake []byte
		wantLog   string
	}{
		{
			name:      "too short",
			handshake: rawFrame(10, make([]byte, 10)),
			wantLog:   "a handshake of 10 bytes",
		},
		{
			name:      "too long",
			handshake: rawFrame(5000, make([]byte, 5000)),
			wantLog:   "a handshake of 5000 bytes",
		},
		{
			name:      "huge length",
			handshake: rawFrame(0xfffffff0, nil),
			wantLog:   "a handshake of 4294967280 bytes",
		},
		{
			name:      "another protocol",
			handshake: []byte("HTTP/1.1 400 Bad Request\r\n\r\n"),
			wantLog:   `begins with "HTTP"`,
		},
		{
			name:      "zero timeout",
			handshake: handshakeFrame(0, validSessionID, validPasswordLength),
			wantLog:   "a session timeout of 0 ms",
		},
		{
			name:      "negative timeout",
			handshake: handshakeFrame(-5, validSessionID, validPasswordLength),
			wantLog:   "a session timeout of -5 ms",
		},
		{
			name:      "long password",
			handshake: handshakeFrame(validTimeoutMillis, validSessionID, 300),
			wantLog:   "a password of 300 bytes",
		},
		{
			name:      "password longer than the frame",
			handshake: rawFrame(36, passwordLongerThanFrame),
			wantLog:   "a buffer of 2147483647",
		},
		{
			name:      "no session",
			handshake: handshakeFrame(0, 0, validPasswordLength),
			wantLog:   "refuses to open a session",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := &scriptedServer{handshake: tt.handshake}
			log := newRecorder[string]()

			conn := mustDial(t, Options{Servers: "bad", Dialer: srv.dialContext, Log: log.add})

			wantCallSucceeds(t, conn, newCall(getOp("/a")))
			if got := strings.Join(log.takeAll(), "\n"); !strings.Contains(got, tt.wantLog) {
				t.Errorf("got log %q, want it to contain %q", got, tt.wantLog)
			}
		})
	}
}

// When the client resumes its session, it must not accept another one in its place.
func TestReconnectRejectsDifferentSession(t *testing.T) {
	// The first connection opens session 0x63 and breaks at the first getData. Later ones offer 0x1234.
	srv := &scriptedServer{
		handshake: handshakeFrame(validTimeoutMillis, 0x63, validPasswordLength),
		reply: func(xid, op int32) []byte {
			if op != opGetData {
				return nil
			}
			return rawFrame(0, nil)
		},
	}
	conn := mustDial(t, Options{Servers: "bad", Dialer: srv.dialContext})

	results := newRecorder[model.Result]()
	go func() { results.add(conn.Do(newCall(getOp("/a")))) }()

	wait.For(t, "the error about the session", func() bool {
		err := conn.State().Err
		return err != nil && strings.Contains(err.Error(), "asked for session 0x63")
	})
	wantError(t, "State", conn.State().Err, "asked for session 0x63, but the server opened 0x1234")

	// The call never gets a result from the wrong session, so it ends only when the Conn is closed.
	conn.Close()
	wantCodes(t, results.next(t, "the call's result"), "SESSIONEXPIRED")
}
